package schedule_test

import (
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
)

// crowded has enough nodes for a gang to search only a shortlist of them. Two nodes are a rack. All but the last node run a
// low pod, and the later a node is, the longer its pod has run. So the first nodes have the best victims.
func crowded(t *testing.T, queue string) *scene {
	s := newScene(t, 70)
	if queue != "" {
		s.guarantee(queue, nil)
	}
	for i := range 69 {
		p := inQueue(queue, pod(fmt.Sprint("low", i), 1, fmt.Sprint("n", i)))
		p.Start = noon.Add(-time.Duration(1+i) * time.Hour)
		s.add(p)
	}
	return s
}

// The job is restarted with a second worker. Its old pod takes five minutes to leave the last node.
func TestARestartedJobCountsOnItsOldPodAmongManyNodes(t *testing.T) {
	for within, want := range map[string]string{"": "stop low0", "rack": "stop low68"} {
		withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
			s := prepare(crowded(t, ""))
			s.gang(preemption.PodGroup{Name: "g", Within: within}, 2, 5)
			s.add(inGroup("g", deleted(pod("old", 5, "n69"), noon.Add(5*time.Minute))))
			s.expect(want)
		})
	}
}

// The other node of the old pod's rack cannot be had, so the job has to leave that rack.
func TestARestartedJobTakesOneRackAmongManyNodes(t *testing.T) {
	s := crowded(t, "")
	s.change("low68", func(p *preemption.Pod) { p.Priority = 9 })
	s.gang(preemption.PodGroup{Name: "g", Within: "rack"}, 2, 5)
	s.add(inGroup("g", deleted(pod("old", 5, "n69"), noon.Add(5*time.Minute))))
	s.expect("stop low0, stop low1")
}

// The nominee on the last node has a higher priority than the gang, but it holds nothing against the gang's members.
func TestAGangTakesANomineesRoomAmongManyNodes(t *testing.T) {
	for name, prepare := range map[string]func(*testing.T) (*scene, *preemption.Pod, *preemption.Pod){
		"kube-scheduler goes by the members, which are higher still": func(t *testing.T) (*scene, *preemption.Pod, *preemption.Pod) {
			s := crowded(t, "")
			state := s.State()
			state.AsKubeScheduler = true
			s.rebuild(state)
			return s, pod("nominee", 7, ""), pod("member", 9, "")
		},
		"the nominee would borrow": func(t *testing.T) (*scene, *preemption.Pod, *preemption.Pod) {
			s := crowded(t, "lab")
			s.guarantee("ads", preemption.Resources{gpu: 2})
			return s, inQueue("lab", pod("nominee", 7, "")), inQueue("ads", pod("member", 5, ""))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, nominee, first := prepare(t)
			s.must(s.Nominate(nominee, "n69"))
			second := first.Clone()
			second.Name, second.UID = "second", "second"
			r, err := new(preemption.Evaluator).PreemptGroup(t.Context(), s.Cluster, &preemption.Gang{Priority: 5, Members: []*preemption.Pod{first, second}}, preemption.BestPlacement{})
			if s.must(err); len(r.Delete) != 1 {
				t.Errorf("it evicts %v, want one victim", r.Delete)
			}
		})
	}
}

// A job runs on the last two nodes, and has run the longest. After the first gang's decision both its pods are deleted.
func TestAGangWaitsForAJobThatHasBegunToEndAmongManyNodes(t *testing.T) {
	s := crowded(t, "")
	s.must(s.RemovePod("", "low68"))
	s.must(s.SetPodGroup(&preemption.PodGroup{Name: "job", DisruptionMode: preemption.DisruptAll, Priority: 1}))
	for _, node := range []string{"n68", "n69"} {
		p := inGroup("job", pod("on-"+node, 1, node))
		p.Start = noon.Add(-100 * time.Hour)
		s.add(p)
	}
	s.gang(preemption.PodGroup{Name: "first"}, 2, 5)
	s.expect("stop low0, stop low1")
	for _, name := range []string{"on-n68", "on-n69"} {
		s.change(name, func(p *preemption.Pod) { deleted(p, noon.Add(time.Second)) })
	}
	s.gang(preemption.PodGroup{Name: "second"}, 3, 5)
	s.expect("stop low2")
}
