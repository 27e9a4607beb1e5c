package cycles

import (
	"fmt"
	"slices"

	"example.com/preemption"
)

// A Service has a controller. It acts like a Deployment, or like a Job that restarts all its pods if one is lost.
type Service struct {
	// Template needs an Owner, whose name is also its label "app".
	Template           preemption.Pod
	Replicas           int
	Surge, Unavailable int // how many more or fewer pods it may have in a rollout
	ReadyAfter         int
	MinAvailable       int // of its PDB; zero for none
	Gang               bool
	Denied             bool // none of its pods can be evicted

	pods      []string // the oldest first
	outdated  int      // the pods with a lower serial number than this belong to an old revision
	serial    map[string]int
	published int // one more than the ready pods that its PDB was last computed from
}

// Deploy adds a service. Its pods start on the first of these nodes that take them, and it keeps as many as fit.
func (s *Site) Deploy(v *Service, nodesFor func() []*preemption.Node) {
	v.serial = make(map[string]int)
	s.services = append(s.services, v)
	for placed := range v.Replicas {
		p, nodes := v.newPod(), nodesFor()
		i := slices.IndexFunc(nodes, func(n *preemption.Node) bool { return s.takes(p, n) })
		if i < 0 {
			v.Replicas = placed
			break
		}
		p.NodeName, p.Start = nodes[i].Name, At(-1-int(86400*s.luck("start", p.Name)))
		s.Put(p)
	}
}

// RollOut replaces all pods of a service.
func (s *Site) RollOut(v *Service) { v.outdated, s.changed = len(v.serial), true }

// Scale changes the replicas of a service.
func (s *Site) Scale(v *Service, by int) { v.Replicas, s.changed = v.Replicas+by, true }

// DeleteOldest deletes the running pod of a service that was created first.
func (s *Site) DeleteOldest(v *Service) {
	if running := s.podsOf(v, isRunning); len(running) > 0 {
		s.delete(running[0], preemption.TerminatingOther)
	}
}

func (v *Service) newPod() *preemption.Pod {
	p, n := v.Template.Clone(), len(v.serial)
	p.Name = fmt.Sprint(p.Owner.Name, "-", n*7919%100003) // as in Kubernetes, a name does not tell the age
	p.UID, p.Labels = p.Name, map[string]string{"app": p.Owner.Name}
	if v.Gang {
		p.Group = fmt.Sprint(p.Owner.Name, "-", v.outdated)
	}
	v.serial[p.Name], v.pods = n, append(v.pods, p.Name)
	return p
}

func (v *Service) isOld(p *preemption.Pod) bool { return v.serial[p.Name] < v.outdated }

func (s *Site) serviceOf(p *preemption.Pod) *Service {
	if i := slices.IndexFunc(s.services, func(v *Service) bool { return v.Template.Owner == p.Owner }); i >= 0 {
		return s.services[i]
	}
	return nil
}

func (s *Site) podsOf(v *Service, passes func(*preemption.Pod) bool) (pods []*preemption.Pod) {
	for _, name := range v.pods {
		if p := s.pods[name]; p != nil && passes(p) {
			pods = append(pods, p)
		}
	}
	return pods
}

func (s *Site) count(v *Service, passes func(*preemption.Pod) bool) int {
	return len(s.podsOf(v, passes))
}

// run records that a pod is bound. A service's pod becomes ready later.
func (s *Site) run(p *preemption.Pod, node string) {
	bound := s.pods[p.Name].Clone()
	bound.NodeName, bound.Start, bound.NominatedNode = node, At(s.Now), ""
	if v := s.serviceOf(p); v != nil {
		bound.NotReady = true
		s.After(v.ReadyAfter, func() {
			if starting := s.pods[p.Name]; starting != nil && !s.isDead(node) {
				ready := starting.Clone()
				ready.NotReady = false
				s.Put(ready)
			}
		})
	}
	s.Put(bound)
}

func (s *Site) control(v *Service) {
	v.pods = slices.DeleteFunc(v.pods, func(name string) bool { return s.pods[name] == nil })
	if v.Gang {
		s.controlGang(v)
		return
	}
	for _, p := range s.podsOf(v, isLive) {
		if v.isOld(p) && (!isReady(p) || s.count(v, isReady) > v.Replicas-v.Unavailable) {
			s.withdraw(p)
		}
	}
	live := s.podsOf(v, isLive)
	current := len(live) - len(slices.DeleteFunc(slices.Clone(live), func(p *preemption.Pod) bool { return !v.isOld(p) }))
	for range min(v.Replicas-current, v.Replicas+v.Surge-len(live)) {
		s.Submit(v.newPod())
	}
}

func (s *Site) controlGang(v *Service) {
	live := s.podsOf(v, isLive)
	if len(live) == v.Replicas && !slices.ContainsFunc(live, v.isOld) {
		return
	}
	for _, p := range live {
		s.withdraw(p)
	}
	v.outdated = len(v.serial)
	members := make([]*preemption.Pod, v.Replicas)
	for i := range members {
		members[i] = v.newPod()
	}
	s.Submit(members...)
}

// withdraw deletes a pod for its controller. A pending one is gone at once.
func (s *Site) withdraw(p *preemption.Pod) {
	if p.NodeName != "" {
		s.delete(p, preemption.TerminatingOther)
		return
	}
	s.dequeue(p)
	s.Remove(p)
}

// publishPDB acts only if the number of ready pods has changed, so a charge that a scheduler forgets to take back stays.
func (s *Site) publishPDB(v *Service) {
	if v.MinAvailable == 0 {
		return
	}
	if ready := s.count(v, isReady); ready+1 != v.published {
		v.published = ready + 1
		selector := &preemption.Selector{MatchLabels: map[string]string{"app": v.Template.Owner.Name}}
		pdb := &preemption.PodDisruptionBudget{Name: v.Template.Owner.Name, Selector: selector, Allowed: int32(max(ready-v.MinAvailable, 0))}
		s.check(s.SetBudget(pdb))
	}
}
