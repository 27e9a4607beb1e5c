package preemption

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// A Gang is a group of pending pods that preempts as one: a training job is of
// no use unless enough of its pods start together.
type Gang struct {
	Namespace, Name string // of the pod group, for messages
	// Priority is the group's. Victims have to be below it, whatever the members'
	// own priorities are.
	Priority int32
	// Policy is the group's own preemption policy.
	Policy GangPolicy
	// Members are the pods to place, in order.
	Members []*Pod
	// MinCount is how many members have to be placed for the gang to start. Zero
	// means all of them.
	MinCount int
	// Required is how many of the first members have to be among those placed, such as a
	// launcher without which the workers are of no use.
	Required int
	// Within is the key of a node label. If it is set, all members go to nodes with one value of
	// that label, such as a rack. Nodes without the label are out. If pods of the members' groups
	// are running, the members join them in their domain.
	Within string
}

// String returns namespace/name.
func (g *Gang) String() string { return g.Namespace + "/" + g.Name }

// GangPolicy is the preemption policy of a group.
type GangPolicy uint8

const (
	// GangPolicyUnset leaves it to the members: if one has PreemptNever, the gang
	// may not preempt. (In 1.37 with the feature gate PodGroupPreemptionPolicy on,
	// which is off by default, an unset policy stands for GangPreempts.)
	GangPolicyUnset GangPolicy = iota
	GangPreempts
	GangNeverPreempts
)

func (g *Gang) mayPreempt() bool {
	if g.Policy != GangPolicyUnset {
		return g.Policy == GangPreempts
	}
	return !slices.ContainsFunc(g.Members, func(p *Pod) bool { return p.PreemptionPolicy == PreemptNever })
}

// preemptor returns the pod that stands for the gang when Eligible is asked: its first member, at the gang's
// priority. Callers may compare pointers, so it is a copy only if the priorities differ.
func (g *Gang) preemptor() *Pod {
	first := g.Members[0]
	if first.Priority == g.Priority {
		return first
	}
	raised := *first
	raised.Priority = g.Priority
	return &raised
}

// A Planner finds room for a gang: [GivenPlacement] or [BestPlacement]. Nil is
// GivenPlacement{}.
type Planner interface {
	// plan says where the members go, and which victims have to leave for it. Without
	// evict no pod is evicted, and the plan places as many members as it can.
	plan(q *gangQuery, evict bool) (*gangPlan, error)
	// placer returns the custom placer, if any.
	placer() Placer
}

// Reasons of [GangResult], in kube-scheduler's words.
const (
	ReasonOngoing       = "ongoing preemption on nominated nodes"
	ReasonNoGangVictims = "No preemption victims found for incoming preemptor"
)

// ErrGangRelease is returned for a gang in a cluster of a release before 1.37, unless it has
// [ClusterState.CustomGroups]. Up to 1.35 kube-scheduler does not preempt for groups, and 1.36
// schedules the whole gang again for every reprieve, which this package does not model.
var ErrGangRelease = errors.New("preemption for groups is modelled from release 1.37 on; " +
	"for gangs of a custom scheduler set ClusterState.CustomGroups")

// PreemptGroup decides what to evict for a gang:
//
//   - It waits for pods that are being moved for it; see [Pod.AwaitedOn].
//   - With nothing to place, or if the planner places all members with no pod
//     evicted, the gang fits. If no pod may be evicted MinCount of them are enough.
//   - If its policy forbids it to preempt it is ineligible; see [GangPolicyUnset].
//   - It waits while, on a node that a member is nominated to, a pod that it may evict
//     is terminating by preemption; since 1.38 also if its policy forbids it to
//     preempt.
//   - Otherwise the planner says where the members go, and which pods have to leave
//     for it. If fewer than MinCount members can be placed preemption is unhelpful.
//
// Victims are units of strictly lower priority, or with AnyPriority of any, on whatever node, that
// Eligible accepts; it is asked about the first member, or about a copy of it that has the gang's
// priority. Accept is asked about a plan that evicts: for each node used, with the first member there
// and all victims of the plan. After a veto the planners search for another plan, and also ask Accept
// about parts of plans, in no order.
//
// With [ClusterState.CustomGroups] or tenants, a gang never evicts its own group, takes the place of
// nominees at the gang's priority, and does not wait on a node that has become infeasible.
//
// In a cluster with a [Queue] or an elastic [PodGroup], plans follow the rules that [Queue]
// describes instead, and Trace is not told. [LowestCost] in Orders then has a say in how plans rank.
//
// Trace is told about the reprieve at a given placement, of which BestPlacement may try several.
// [BudgetsRespected] looks at the victims in question for the places used. It ignores Victims,
// Orders (but for that), Contrast, Sampling, Extenders, Parallelism and Statuses.
//
// The cluster is left unchanged. An error means that there is no decision.
//
// It corresponds to PodGroupEvaluator.Preempt of kube-scheduler 1.37 and later. For
// earlier releases see [ErrGangRelease].
func (e *Evaluator) PreemptGroup(ctx context.Context, c *Cluster, g *Gang, planner Planner) (*GangResult, error) {
	if !c.groupRelease().rules().gangs {
		return nil, fmt.Errorf("preemption: gang %s: release %s: %w", g, c.Release(), ErrGangRelease)
	}
	if err := g.validate(c); err != nil {
		return nil, err
	}
	if err := errors.Join(e.Budgets.validate(), e.validateEligible()); err != nil {
		return nil, fmt.Errorf("preemption: gang %s: %w", g, err)
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if len(g.Members) == 0 {
		r := &GangResult{Gang: g, Release: c.groupRelease(), Outcome: OutcomeFits, Budgets: e.Budgets, Exact: true}
		return r, nil
	}
	if planner == nil {
		planner = GivenPlacement{}
	}
	c = e.settingStuckPodsApart(ctx, c, g.preemptor())
	q, err := e.sparingOwnGroups(c, g.Members...).newGangQuery(ctx, c, g)
	if err != nil {
		return nil, err
	}
	return q.decide(planner)
}

func (g *Gang) minCount() int {
	if g.MinCount == 0 {
		return len(g.Members)
	}
	return max(g.MinCount, g.Required)
}

// least returns the smallest sum of some amount over members that are enough to start.
func (g *Gang) least(amount func(member *Pod) int64) (sum int64) {
	amounts := make([]int64, len(g.Members))
	for i, m := range g.Members {
		amounts[i] = amount(m)
	}
	slices.Sort(amounts[g.Required:])
	for _, a := range amounts[:g.minCount()] {
		sum = saturated(sum, a)
	}
	return sum
}

// validate refuses a gang that makes no sense, or that has nowhere to go.
func (g *Gang) validate(c *Cluster) error {
	if len(c.Nodes()) == 0 {
		return fmt.Errorf("preemption: gang %s: %w", g, ErrNoNodes)
	}
	if g.MinCount < 0 || g.MinCount > len(g.Members) {
		return fmt.Errorf("preemption: gang %s: minimum count %d of %d members", g, g.MinCount, len(g.Members))
	}
	if g.Required < 0 || g.Required > len(g.Members) {
		return fmt.Errorf("preemption: gang %s: %d required of %d members: want a number from 0 to that of the members",
			g, g.Required, len(g.Members))
	}
	sum := committed{}
	seen := make(map[string]bool, len(g.Members))
	for i, m := range g.Members {
		if m == nil {
			return fmt.Errorf("preemption: gang %s: member %d is nil", g, i)
		}
		if err := c.validatePending(m); err != nil {
			return err
		}
		if first := g.Members[0]; m.Queue != first.Queue {
			return fmt.Errorf("preemption: gang %s: member %s is in %s, but member %s is in %s: a gang has one queue",
				g, m, queueName(m.Queue), first, queueName(first.Queue))
		}
		if seen[m.String()] {
			return fmt.Errorf("preemption: gang %s: member %s is there twice", g, m)
		}
		seen[m.String()] = true
		sum = sum.plus(m.Requests)
	}
	if !sum.small() {
		return fmt.Errorf("preemption: gang %s: %w", g, errOverflow)
	}
	return nil
}

// membership returns a test for the gang's pods. It is asked about every nominee for every member, so it
// does not search the list.
func (g *Gang) membership() func(*Pod) bool {
	byUID, byName := make(map[string]bool, len(g.Members)), make(map[objectKey]*Pod, len(g.Members))
	for _, m := range g.Members {
		byUID[m.UID], byName[objectKey{m.Namespace, m.Name}] = true, m
	}
	return func(p *Pod) bool {
		namesake := byName[objectKey{p.Namespace, p.Name}]
		return p.UID != "" && byUID[p.UID] || namesake != nil && samePod(namesake, p)
	}
}
