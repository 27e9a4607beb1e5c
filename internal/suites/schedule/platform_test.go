package schedule_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// A platform plays a scene over many cycles. Its nodes have 8 GPUs. The expected values of its tests are model-labelled.
type platform struct {
	*scene
	victims []string
	refusal map[string]string // the last one, by pod

	// ends reports whether a terminating pod is gone by now. Nil goes by its date.
	ends func(*preemption.Pod) bool
	// replaces says that each victim is replaced at once.
	replaces      bool
	stoppedAtOnce int // the victims that started in the cycle that evicts them
}

func newPlatform(t *testing.T, nodes int) *platform {
	s := &platform{scene: newScene(t, 0), refusal: make(map[string]string)}
	for i := range nodes {
		s.addNode(fmt.Sprint("n", i), fmt.Sprint(i), preemption.Resources{gpu: 8, preemption.PodCount: 110})
	}
	return s
}

func (s *platform) addNode(name, zone string, size preemption.Resources) {
	s.must(s.AddNode(&preemption.Node{Name: name, Labels: map[string]string{"host": name, "zone": zone}, Allocatable: size}))
}

// sized is the only pod of a Job, with so many GPUs.
func sized(gpus int64, name string, priority int32, node string) *preemption.Pod {
	p := pod(name, priority, node)
	p.Requests[gpu] = gpus
	return p
}

// fill gives each empty node a low pod that takes it whole.
func (s *platform) fill(queue string) {
	for _, n := range s.Nodes() {
		if len(s.PodsOn(n)) == 0 {
			s.add(inQueue(queue, sized(8, "low-"+n.Name, 0, n.Name)))
		}
	}
}

// job adds copies of a pod. They are a gang if the pod has a group.
func (s *platform) job(like *preemption.Pod, size int) (pods []*preemption.Pod) {
	if like.Group != "" {
		s.must(s.SetPodGroup(&preemption.PodGroup{Name: like.Group, DisruptionMode: preemption.DisruptAll}))
	}
	for i := range size {
		p := like.Clone()
		p.Name = fmt.Sprint(like.Name, "-", i)
		p.UID, pods = p.Name, append(pods, p)
	}
	s.add(pods...)
	return pods
}

func inGroup(group string, p *preemption.Pod) *preemption.Pod {
	p.Group = group
	return p
}

func ofService(app string, p *preemption.Pod) *preemption.Pod {
	p.Owner, p.Labels = preemption.Owner{Kind: "Service", Name: app}, map[string]string{"app": app}
	return p
}

// play runs a cycle every five seconds.
func (s *platform) play(span time.Duration) {
	s.Helper()
	for end := s.now.Add(span); s.now.Before(end); s.now = s.now.Add(5 * time.Second) {
		s.cycleAt(s.now)
	}
}

func (s *platform) cycleAt(told time.Time) {
	s.Helper()
	for _, p := range s.State().Pods {
		if isLeaving(p) && (s.ends == nil && !p.TerminatesAt.After(s.now) || s.ends != nil && s.ends(p)) {
			s.must(s.RemovePod("", p.Name))
		}
	}
	for d, err := range s.Schedule(s.Context(), told, s.adjust) {
		s.must(err)
		s.must(checkCause(d))
		s.refusal[d.Pods[0].Name] = d.Refusal
		for _, p := range d.Stop {
			if s.victims = append(s.victims, p.Name); p.Start.Equal(told) {
				s.stoppedAtOnce++
			}
			if s.replaces {
				again := p.Clone()
				again.Name, again.NodeName = fmt.Sprint("again-", len(s.victims)), ""
				again.UID, again.Termination, again.TerminatesAt, again.Arrived = again.Name, preemption.NotTerminating, time.Time{}, time.Time{}
				s.add(again)
			}
		}
	}
}

func (s *platform) stop(pods ...*preemption.Pod) {
	for _, p := range pods {
		s.change(p.Name, func(p *preemption.Pod) { deleted(p, s.now.Add(p.GracePeriod)) })
	}
}

// nodesOf returns the different nodes on which some pods run.
func (s *platform) nodesOf(pods ...*preemption.Pod) (nodes []string) {
	for _, p := range pods {
		if p = cmp.Or(s.Pod("", p.Name), new(preemption.Pod)); p.NodeName != "" && !isLeaving(p) && !slices.Contains(nodes, p.NodeName) {
			nodes = append(nodes, p.NodeName)
		}
	}
	return nodes
}

// want checks the number of victims so far, and that some pods run.
func (s *platform) want(victims int, running ...*preemption.Pod) {
	s.Helper()
	if len(s.victims) != victims {
		s.Errorf("after %v the victims are %v, want %d", s.now.Sub(noon), s.victims, victims)
	}
	if i := slices.IndexFunc(running, func(p *preemption.Pod) bool { return s.nodesOf(p) == nil }); i >= 0 {
		s.Errorf("after %v %s does not run: %s", s.now.Sub(noon), running[i].Name, s.refusal[running[i].Name])
	}
}

// withAndWithoutTeams runs a test twice. Its team is guaranteed so many GPUs, and the other nothing. Without teams both names are empty.
func withAndWithoutTeams(t *testing.T, nodes int, gpus int64, test func(s *platform, team, other string)) {
	t.Run("no teams", func(t *testing.T) { test(newPlatform(t, nodes), "", "") })
	t.Run("teams", func(t *testing.T) {
		s := newPlatform(t, nodes)
		s.guarantee("ads", preemption.Resources{gpu: gpus})
		s.guarantee("lab", nil)
		test(s, "ads", "lab")
	})
}
