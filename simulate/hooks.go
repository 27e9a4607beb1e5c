package simulate

import (
	"iter"
	"time"

	"example.com/preemption"
)

// Hooks connect a simulation to state that the library does not model, such as quotas,
// volumes and devices. Each may be nil. They must not modify the cluster or the pods.
//
// The Profile of the scheduler module supplies kube-scheduler's volumes, devices and scores for them.
// If your hooks keep state, use the World for one run only. That state is not compared in the search
// for a [Cycle].
type Hooks struct {
	// Admit sees each pod that arrives from outside the cluster or that a [Workload]
	// creates. It returns the pod to create, under the same name, or why there is none. A
	// workload tries again when another pod is gone.
	Admit func(p *preemption.Pod) (admitted *preemption.Pod, refusal string, err error)
	// Configure may change the evaluator for one scheduling cycle. Create settings that depend on the
	// time here, such as [preemption.EndingWithin], because those of the [Policy] never see the clock move.
	Configure func(e *preemption.Evaluator, p *preemption.Pod, now time.Time)
	// Decided sees each scheduling cycle before it takes effect.
	Decided func(Decision) error
	// Choose picks one of the feasible nodes, in place of [World.Placer].
	Choose func(c *preemption.Cluster, p *preemption.Pod, feasible iter.Seq2[*preemption.Node, error]) (*preemption.Node, error)
	// Bind is called before a pod is bound, Remove after one is gone.
	Bind   func(c *preemption.Cluster, p *preemption.Pod, n *preemption.Node) error
	Remove func(p *preemption.Pod) error
	// Obstacle says why a bound pod cannot start, or "" if it can. It is asked after Bind and
	// about pods that are [Starting], and again whenever a pod is gone. Until the answer is ""
	// the pod holds its capacity and is not healthy.
	Obstacle func(p *preemption.Pod, node string) string
	// Direct reports whether a pending pod bypasses the scheduler, as with spec.nodeName. It is
	// then tried before all others. Configure has to confine it to its node.
	Direct func(p *preemption.Pod) bool
}

// A Decision is one scheduling cycle. Cluster is valid only during the call of the hook.
type Decision struct {
	At        time.Duration
	Cluster   *preemption.Cluster
	Evaluator preemption.Evaluator
	// Pods has the pod or the gang's pending members, Originals the first life of each.
	Pods, Originals []*preemption.Pod
	Result          *preemption.Result     // for a pod
	Gang            *preemption.GangResult // for a gang
}

// A Condition is how a pod of the cluster differs from an ordinary one. Conditions are
// combined with |, and replacements do not inherit them.
type Condition uint8

const (
	Unready  Condition = 1 << iota // bound, but never healthy
	Failing                        // healthy until the start, as when its node is lost then
	Stuck                          // once deleted, it never finishes terminating
	Static                         // evicting it only replaces its mirror pod and frees nothing
	Held                           // pending, but never tried; it keeps its nomination
	Starting                       // bound, and healthy once [Hooks.Obstacle] lets it start
)

// A Refusal is an arriving pod that [Hooks.Admit] refused.
type Refusal struct {
	Pod    *preemption.Pod
	Reason string
}

func (s *Simulation) condition(p *preemption.Pod) Condition {
	if s.world.Condition == nil {
		return 0
	}
	return s.world.Condition(p)
}

func (s *Simulation) isDirect(p *preemption.Pod) bool {
	return s.world.Hooks.Direct != nil && s.world.Hooks.Direct(p)
}

func (s *Simulation) admit(p *preemption.Pod) (*preemption.Pod, string, error) {
	if s.world.Hooks.Admit == nil {
		return p, "", nil
	}
	return s.world.Hooks.Admit(p)
}

// arriveAdmitted lets a pod arrive that does not exist yet, if it is admitted.
func (s *Simulation) arriveAdmitted(p *preemption.Pod) error {
	if s.cluster.Pod(p.Namespace, p.Name) == p {
		return s.arrive(p)
	}
	admitted, refusal, err := s.admit(p)
	if err != nil || refusal != "" {
		s.refusals = append(s.refusals, Refusal{p, refusal})
		return err
	}
	return s.arrive(admitted)
}

func (s *Simulation) decided(lives []*life, d Decision) error {
	if s.world.Hooks.Decided == nil {
		return nil
	}
	d.At, d.Cluster = s.now, s.cluster
	for _, l := range lives {
		d.Pods, d.Originals = append(d.Pods, s.cluster.Pod(l.pod.Namespace, l.pod.Name)), append(d.Originals, l.original)
	}
	return s.world.Hooks.Decided(d)
}

func (s *Simulation) configured(p *preemption.Pod) preemption.Evaluator {
	if s.world.Hooks.Configure == nil {
		return s.evaluator
	}
	e := s.evaluator
	s.world.Hooks.Configure(&e, p, s.clock())
	return e
}

// Outcome returns that of the pod or gang.
func (d Decision) Outcome() preemption.Outcome {
	if d.Gang != nil {
		return d.Gang.Outcome
	}
	return d.Result.Outcome
}

// Victims returns those of the pod or gang.
func (d Decision) Victims() []*preemption.Victim {
	if d.Gang != nil {
		return d.Gang.Victims
	}
	return d.Result.Victims
}
