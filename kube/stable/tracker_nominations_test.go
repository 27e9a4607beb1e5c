package stable_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

// The team runs a pod of 4 CPUs, and the pod "urgent" needs 4 more. Node n has room for both, so only the limit calls for a victim.
func TestALateReportNominatesNoPodAboveALimit(t *testing.T) {
	type step func(*testing.T, *stable.Tracker)
	reportPod := func(change func(*v1.Pod)) step {
		return func(_ *testing.T, tracker *stable.Tracker) {
			urgent := podOn("", "urgent", 9, "cpu", "4")
			change(urgent)
			tracker.OnUpdate(nil, urgent)
		}
	}
	report := func(node string) step { return reportPod(func(p *v1.Pod) { p.Status.NominatedNodeName = node }) }
	reportSuccessor := reportPod(func(p *v1.Pod) { p.UID, p.Status.NominatedNodeName = "successor", "n" })
	setLimit := func(cpus int64) step {
		return func(t *testing.T, tracker *stable.Tracker) {
			if err := tracker.SetQueue(&preemption.Queue{Name: "team", Limit: preemption.Resources{"cpu": cpus * 1000}}); err != nil {
				t.Fatal(err)
			}
		}
	}
	preempt := func(t *testing.T, tracker *stable.Tracker) {
		if victims := preemptForUrgent(t, tracker); fmt.Sprint(victims) != "[default/teammate]" {
			t.Fatalf("the victims are %v, but the limit holds only without the teammate", victims)
		}
	}
	nominate := func(nodes ...string) step {
		return func(t *testing.T, tracker *stable.Tracker) {
			tracker.Do(func(c *preemption.Cluster) {
				for _, node := range nodes {
					if err := c.Nominate(c.Pod("default", "urgent"), node); err != nil {
						t.Fatal(err)
					}
				}
			})
		}
	}
	forget := func(_ *testing.T, tracker *stable.Tracker) {
		tracker.Forget(&preemption.Pod{Namespace: "default", Name: "teammate", UID: "uid-teammate"})
	}

	for _, test := range []struct {
		name        string
		steps       []step
		nominatedTo string
	}{
		{"the report is late", []step{preempt, forget, report("n")}, ""},
		{"the report comes twice", []step{preempt, forget, report("n"), report("n")}, ""},
		{"another update comes first", []step{preempt, forget, report(""), report("n")}, ""},
		{"an older nomination is reported first", []step{preempt, nominate("small"), forget, report("n"), report("small")}, ""},
		{"one call has made and cleared the nomination", []step{nominate("n", ""), report("n")}, ""},
		{"the second eviction fails too", []step{preempt, forget, preempt, forget, report("n")}, ""},
		{"the pod evicts again after the report", []step{preempt, forget, report("n"), preempt}, "n"},
		{"the pod evicts again before the report", []step{preempt, forget, preempt, report("n")}, "n"},
		{"the eviction succeeds", []step{preempt, report("n")}, "n"},
		{"the limit has room for both by now", []step{preempt, forget, setLimit(8), report("n")}, "n"},
		{"a lowered limit leaves the nomination", []step{preempt, setLimit(2), report("n")}, "n"},
		{"a nomination above a lowered limit is reported after an older clearing", []step{report("small"), nominate("n"), report(""), report("n")}, "n"},
		{"it stays away once a decision has cleared it", []step{nominate("n"), nominate(""), report("n")}, ""},
		{"somebody else clears it after a failed request", []step{preempt, forget, preempt, report("n"), report("")}, ""},
		{"another scheduler nominates the pod", []step{report("n")}, "n"},
		{"it does so again after a decision has cleared that", []step{report("small"), nominate(""), report("n")}, "n"},
		{"a new pod has taken the name", []step{preempt, forget, reportSuccessor}, "n"},
	} {
		for name, newTracker := range map[string]func(*testing.T, ...metav1.Object) *stable.Tracker{"default": trackerOf, "imitation": imitationOf} {
			t.Run(name+"/"+test.name, func(t *testing.T) {
				tracker := newTracker(t, nodeWith("n", "cpu", "8", "pods", "9"), nodeWith("small", "cpu", "1", "pods", "9"),
					podOn("n", "teammate", 0, "cpu", "4"), podOn("", "urgent", 9, "cpu", "4"))
				setLimit(4)(t, tracker)
				tracker.SetQueueOf(func(*v1.Pod) string { return "team" })
				for _, step := range test.steps {
					step(t, tracker)
				}
				nominatedTo := ""
				tracker.Do(func(c *preemption.Cluster) {
					for _, n := range c.Nodes() {
						if len(c.NominatedTo(n.Name)) > 0 {
							nominatedTo = n.Name
						}
					}
				})
				if nominatedTo != test.nominatedTo || tracker.Err() != nil {
					t.Errorf("the pod is nominated to %q, want %q; the tracker's error is %v", nominatedTo, test.nominatedTo, tracker.Err())
				}
			})
		}
	}
}

// A laggingTeam is an API server with the pods of one team. Its events reach the tracker in order, but late.
type laggingTeam struct {
	tracker *stable.Tracker
	pods    map[string]*v1.Pod
	events  []func()
}

func (w *laggingTeam) change(name string, change func(*v1.Pod)) {
	if w.pods[name] != nil {
		p := w.pods[name].DeepCopy()
		change(p)
		w.pods[name], w.events = p, append(w.events, func() { w.tracker.OnUpdate(nil, p) })
	}
}

func (w *laggingTeam) remove(name string) {
	if p := w.pods[name]; p != nil {
		delete(w.pods, name)
		w.events = append(w.events, func() { w.tracker.OnDelete(p) })
	}
}

// schedule does for one pod what the guide says, but leaves in the API the nominations that Forget takes.
func (w *laggingTeam) schedule(t *testing.T, pod *preemption.Pod, evictionFails func() bool) {
	var r *preemption.Result
	var err error
	w.tracker.Do(func(c *preemption.Cluster) {
		if r, err = new(preemption.Evaluator).Preempt(t.Context(), c, pod); err == nil {
			err = c.Commit(r)
		}
	})
	if err == nil && r.Outcome == preemption.OutcomeFits {
		err = w.tracker.Assume(pod, r.Node.Name)
		w.change(pod.Name, func(p *v1.Pod) { p.Spec.NodeName = r.Node.Name })
	}
	if err != nil {
		t.Fatal(err)
	}
	nominate := func(name, node string) { w.change(name, func(p *v1.Pod) { p.Status.NominatedNodeName = node }) }
	if r.Outcome == preemption.OutcomePreempt {
		nominate(pod.Name, r.Node.Name)
	} else if r.Nomination == preemption.ClearNomination {
		nominate(pod.Name, "")
	}
	for i, victim := range r.Delete {
		if evictionFails() {
			w.tracker.Forget(r.Delete[i:]...)
			break
		}
		w.remove(victim.Name)
	}
	for _, lower := range r.ClearNominations {
		nominate(lower.Name, "")
	}
}

func TestALimitHoldsAlthoughEvictionsFailAndEventsAreLate(t *testing.T) {
	const limit = 8
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		w := &laggingTeam{tracker: trackerOf(t, nodeWith("a", "cpu", "6", "pods", "99"), nodeWith("b", "cpu", "6", "pods", "99")), pods: map[string]*v1.Pod{}}
		if err := w.tracker.SetQueue(&preemption.Queue{Name: "team", Limit: preemption.Resources{"cpu": limit * 1000}}); err != nil {
			t.Fatal(err)
		}
		w.tracker.SetQueueOf(func(*v1.Pod) string { return "team" })
		for cycle := range 20 {
			arrival := podOn("", fmt.Sprint("p", cycle), int32(cycle+random.IntN(8)), "cpu", fmt.Sprint(1+random.IntN(4)))
			w.pods[arrival.Name] = arrival
			w.change(arrival.Name, func(*v1.Pod) {})
			for len(w.events) > 0 && random.IntN(6) > 0 {
				w.events[0]()
				w.events = w.events[1:]
			}
			for _, pod := range w.tracker.Pending(v1.DefaultSchedulerName) {
				w.schedule(t, pod, func() bool { return random.IntN(3) == 0 })
			}
			use := int64(0)
			for _, p := range w.pods {
				if p.Spec.NodeName != "" {
					use += p.Spec.Containers[0].Resources.Requests.Cpu().Value()
				}
			}
			if use > limit {
				t.Errorf("seed %d, cycle %d: the team runs %d CPUs, above its limit of %d", seed, cycle, use, limit)
				break
			}
		}
	}
}
