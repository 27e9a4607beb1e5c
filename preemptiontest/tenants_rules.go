package preemptiontest

import (
	"cmp"
	"math"
	"math/big"
	"slices"

	"example.com/preemption"
)

// The rules of docs/tenants.md, written down plainly. They recount everything for each question,
// and share no code with the library's search.

// tenants is a cluster and a gang that wants in.
type tenants struct {
	cluster   *preemption.Cluster
	evaluator *preemption.Evaluator
	gang      *preemption.Gang
	home      string
	queues    map[string]*preemption.Queue
	orders    []preemption.Order // by which plans are compared
	units     []unit
	nominated []*preemption.Pod // but for the members
}

// A unit is a pod or an atomic group. If it has a minimum it is elastic.
type unit struct {
	*preemption.Victim
	minimum int
}

// A podSet is the victims of a plan.
type podSet map[*preemption.Pod]bool

func hasTenants(c *preemption.Cluster) bool {
	elastic := func(g *preemption.PodGroup) bool { return g.DisruptionMode == preemption.DisruptAll && g.MinCount > 0 }
	state := c.State()
	hasGroups := state.CustomGroups || !c.Release().Before(preemption.Release137)
	return len(state.Queues) > 0 || hasGroups && slices.ContainsFunc(state.PodGroups, elastic)
}

func newTenants(c *preemption.Cluster, e *preemption.Evaluator, g *preemption.Gang) *tenants {
	state := c.State()
	t := &tenants{cluster: c, evaluator: e, gang: g, home: g.Members[0].Queue, queues: map[string]*preemption.Queue{"": {}}}
	t.orders = slices.Insert(preemption.DefaultOrders(), 2, preemption.LowestCost)
	for _, q := range state.Queues {
		t.queues[q.Name] = q
	}
	seen := podSet{}
	for _, n := range c.Nodes() {
		for _, v := range c.Release().Victims(n, c, c.Groups()) {
			u := unit{Victim: v}
			for _, g := range state.PodGroups {
				if v.Kind == preemption.KindPodGroup && g.Name == v.Group && g.Namespace == v.Pods[0].Namespace {
					u.minimum = g.MinCount
				}
			}
			if !seen[v.Pods[0]] {
				seen[v.Pods[0]], t.units = true, append(t.units, u)
			}
		}
	}
	for _, p := range state.Pods {
		if p.NodeName == "" && p.NominatedNode != "" && !t.isMember(p) {
			t.nominated = append(t.nominated, p)
		}
	}
	return t
}

func (t *tenants) isMember(p *preemption.Pod) bool {
	return slices.ContainsFunc(t.gang.Members, func(m *preemption.Pod) bool { return m.String() == p.String() })
}

// path lists a queue and its ancestors.
func (t *tenants) path(queue string) []string {
	if parent := t.queues[queue].Parent; parent != "" {
		return append([]string{queue}, t.path(parent)...)
	}
	return []string{queue}
}

func (t *tenants) side(a, b string) []string {
	return slices.DeleteFunc(t.path(a), func(q string) bool { return slices.Contains(t.path(b), q) })
}

func (t *tenants) guarantee(queue, resource string) *big.Int {
	amount, stated := t.queues[queue].Guarantee[resource]
	sum := big.NewInt(amount)
	for name, child := range t.queues {
		if !stated && queue != "" && child.Parent == queue {
			sum.Add(sum, t.guarantee(name, resource))
		}
	}
	return sum
}

func request(p *preemption.Pod, resource string) int64 {
	if resource == preemption.PodCount {
		return 1
	}
	return p.Requests[resource]
}

func anyRequests(pods []*preemption.Pod, resource string) bool {
	return slices.ContainsFunc(pods, func(p *preemption.Pod) bool { return request(p, resource) > 0 })
}

func (t *tenants) use(queue, resource string, pods []*preemption.Pod) *big.Int {
	sum := new(big.Int)
	for _, p := range pods {
		if slices.Contains(t.path(p.Queue), queue) {
			sum.Add(sum, big.NewInt(request(p, resource)))
		}
	}
	return sum
}

func (t *tenants) over(queue string, pods []*preemption.Pod) func(resource string) bool {
	return func(resource string) bool { return t.use(queue, resource, pods).Cmp(t.guarantee(queue, resource)) > 0 }
}

func running(pods []*preemption.Pod) []*preemption.Pod {
	return slices.DeleteFunc(slices.Clone(pods), func(p *preemption.Pod) bool { return p.Termination != preemption.NotTerminating })
}

// counted returns the pods that count as use without the victims.
func (t *tenants) counted(gone podSet) []*preemption.Pod {
	pods := slices.Clone(t.nominated)
	for _, u := range t.units {
		pods = append(pods, slices.DeleteFunc(running(u.Pods), func(p *preemption.Pod) bool { return gone[p] })...)
	}
	return pods
}

func (t *tenants) alone(p *preemption.Pod) *preemption.Victim {
	return t.cluster.Release().PodVictim(p, t.cluster.Node(p.NodeName), t.cluster.Groups())
}

// victims groups the pods that go into what is evicted together. It reports false if a group is
// left below its minimum.
func (t *tenants) victims(gone podSet) (list []unit, ok bool) {
	for _, u := range t.units {
		lost := slices.DeleteFunc(slices.Clone(u.Pods), func(p *preemption.Pod) bool { return !gone[p] })
		stopped, kept := running(lost), len(running(u.Pods))-len(running(lost))
		switch {
		case len(lost) == 0:
			continue
		case u.minimum == 0 && len(lost) == len(u.Pods):
			list = append(list, u)
			continue
		case u.minimum == 0 || len(stopped) > 0 && kept > 0 && kept < u.minimum:
			return nil, false
		case len(stopped) > 0 && kept == 0:
			end := &preemption.Victim{Kind: u.Kind, Group: u.Group, Priority: math.MinInt32, Pods: stopped}
			for _, p := range stopped {
				end.Priority = max(end.Priority, t.alone(p).Priority)
				end.Nodes = append(end.Nodes, t.cluster.Node(p.NodeName))
			}
			list = append(list, unit{end, u.minimum})
			lost = slices.DeleteFunc(lost, func(p *preemption.Pod) bool { return slices.Contains(stopped, p) })
		}
		for _, p := range lost {
			list = append(list, unit{Victim: t.alone(p)})
		}
	}
	return list, true
}

// core returns what rule 6 puts back of a victim.
func (u unit) core() []*preemption.Pod {
	pods := running(u.Pods)
	if u.minimum == 0 {
		return pods
	}
	slices.SortFunc(pods, func(a, b *preemption.Pod) int {
		return preemption.CompareImportance(preemption.NewPodVictim(b, nil), preemption.NewPodVictim(a, nil))
	})
	return pods[:min(u.minimum, len(pods))]
}

// systemCritical is the lowest priority of a critical pod.
const systemCritical = 2_000_000_000

// outranks reports whether priorities let a preemptor evict a victim.
func outranks(e *preemption.Evaluator, priority int32, v *preemption.Victim) bool {
	return v.Priority < priority || e.AnyPriority && v.Priority < systemCritical
}

// outside reports whether pods of that queue and priority are outside the quotas.
func (t *tenants) outside(queue string, priority int32) bool {
	return len(t.queues) > 1 && (priority >= systemCritical || t.queues[queue].ByPriority)
}

// governed lists the resources that some guarantee names and one of the pods requests.
func (t *tenants) governed(pods []*preemption.Pod) (resources []string) {
	for _, q := range t.queues {
		for resource := range q.Guarantee {
			if anyRequests(pods, resource) && !slices.Contains(resources, resource) {
				resources = append(resources, resource)
			}
		}
	}
	return resources
}

// guaranteed reports whether a ByPriority preemptor has to spare some pods, given those that are left.
func (t *tenants) guaranteed(pods, left, placed []*preemption.Pod) bool {
	held := t.governed(pods)
	if asked := slices.DeleteFunc(slices.Clone(held), func(r string) bool { return !anyRequests(placed, r) }); len(asked) > 0 {
		held = asked
	}
	bound := slices.DeleteFunc(slices.Clone(left), func(p *preemption.Pod) bool { return p.NodeName == "" })
	return len(held) > 0 && slices.ContainsFunc(t.side(pods[0].Queue, t.home), func(queue string) bool {
		return !slices.ContainsFunc(held, t.over(queue, slices.Concat(bound, pods)))
	})
}

// holding returns the nominated pods that keep their place against a member.
func (t *tenants) holding(m *preemption.Pod, nominated []*preemption.Pod) []*preemption.Pod {
	return slices.DeleteFunc(slices.Clone(nominated), func(p *preemption.Pod) bool {
		alone := []*preemption.Pod{p}
		borrows := t.queues[t.home].ByPriority && !t.guaranteed(alone, t.counted(nil), []*preemption.Pod{m})
		return p.Priority < m.Priority && (p.Queue == t.home || t.outside(p.Queue, p.Priority) || m.Priority >= systemCritical || borrows)
	})
}

func (t *tenants) permits(u unit) bool {
	if u.minimum > 0 {
		return !slices.ContainsFunc(u.Pods, func(p *preemption.Pod) bool { return !t.permits(unit{Victim: t.alone(p)}) })
	}
	queue, eligible := u.Pods[0].Queue, t.evaluator.Eligible
	reclaimed := queue != t.home && !t.outside(queue, u.Priority) && !t.outside(t.home, t.gang.Priority)
	return (reclaimed || outranks(t.evaluator, t.gang.Priority, u.Victim)) &&
		!slices.ContainsFunc(u.Pods, func(p *preemption.Pod) bool { return p.Queue != queue }) &&
		!slices.ContainsFunc(u.Nodes, func(n *preemption.Node) bool { return eligible != nil && !eligible(t.gang.Members[0], u.Victim, n) })
}

// broken names the first of rules 2 to 7 that a plan breaks, "" if none.
func (t *tenants) broken(gone podSet, placed []*preemption.Pod) string {
	victims, ok := t.victims(gone)
	if !ok {
		return "minimum"
	}
	if slices.ContainsFunc(victims, func(u unit) bool { return !t.permits(u) }) {
		return "priority"
	}
	left := t.counted(gone)
	after := slices.Concat(left, placed)
	for _, queue := range t.path(t.home) {
		for resource, limit := range t.queues[queue].Limit {
			if anyRequests(placed, resource) && t.use(queue, resource, after).Cmp(big.NewInt(limit)) > 0 {
				return "limit"
			}
		}
	}
	asked := t.governed(placed)
	for _, u := range victims {
		core := u.core()
		if len(core) == 0 || t.outside(core[0].Queue, u.Priority) || t.outside("", t.gang.Priority) {
			continue
		}
		there := core[0].Queue
		if t.queues[t.home].ByPriority {
			if t.guaranteed(core, left, placed) {
				return "borrowed"
			}
			continue
		}
		if there == t.home {
			is, was := t.over(t.home, after), t.over(t.home, t.counted(nil))
			if slices.ContainsFunc(asked, func(r string) bool { return is(r) && !was(r) }) {
				return "stay"
			}
			continue
		}
		if ours := t.side(t.home, there); len(asked) == 0 || slices.ContainsFunc(asked, t.over(ours[len(ours)-1], after)) {
			return "claim"
		}
		for _, queue := range t.side(there, t.home) {
			over := t.over(queue, slices.Concat(left, core))
			if !slices.ContainsFunc(asked, func(r string) bool { return anyRequests(core, r) && over(r) }) {
				return "borrowed"
			}
		}
	}
	return ""
}

// violations counts the pods of a legal plan that violate a PDB.
func (t *tenants) violations(gone podSet) int {
	units, _ := t.victims(gone)
	var victims []*preemption.Victim
	for _, u := range units {
		victims = append(victims, u.Victim)
	}
	compare := t.evaluator.Compare
	if compare == nil {
		compare = preemption.CompareImportance
	}
	slices.SortFunc(victims, func(a, b *preemption.Victim) int {
		return cmp.Or(compare(b, a), cmp.Compare(a.Pods[0].UID, b.Pods[0].UID))
	})
	return t.cluster.Release().CountViolations(victims, t.cluster.DisruptionBudgets())
}

// cost returns the criteria of a legal plan in their order; less is better.
func (t *tenants) cost(gone podSet) []int64 {
	if len(gone) == 0 {
		return nil
	}
	own, top, ended, sum, start := int64(0), int64(math.MinInt64), int64(0), int64(0), int64(math.MaxInt64)
	cost := new(big.Int)
	for p := range gone {
		top, sum = max(top, int64(p.Priority)), sum+int64(p.Priority)+1<<31
		cost.Add(cost, big.NewInt(p.Cost))
	}
	for p := range gone {
		if int64(p.Priority) == top && !p.Start.IsZero() {
			start = min(start, p.Start.UnixNano())
		}
	}
	victims, _ := t.victims(gone)
	for _, u := range victims {
		if u.minimum > 0 && len(u.Pods) > u.minimum {
			ended++
		}
		if queue := u.Pods[0].Queue; queue == t.home || t.outside(queue, u.Priority) {
			own = 1
		}
	}
	high, low := new(big.Int).DivMod(cost, big.NewInt(1<<62), new(big.Int))
	criteria := map[string][]int64{
		preemption.FewestViolations.Name:      {int64(t.violations(gone))},
		preemption.LowestHighestPriority.Name: {top, ended},
		preemption.LowestCost.Name:            {high.Int64(), low.Int64()},
		preemption.LowestPrioritySum.Name:     {sum},
		preemption.FewestPods.Name:            {int64(len(gone))},
		preemption.LatestStart.Name:           {-start},
	}
	var list []int64
	for _, o := range t.orders {
		list = append(list, criteria[o.Name]...)
	}
	if t.orders[0].Name == preemption.FewestViolations.Name {
		return slices.Insert(list, 1, own)
	}
	return slices.Insert(list, 0, own)
}

// monotoneOrders reports whether the orders are the default ones, with or without LowestCost. Under
// these no victim that could be spared improves a plan, so the best of all sets is the best plan.
func (t *tenants) monotoneOrders() bool {
	others := slices.DeleteFunc(slices.Clone(t.orders), func(o preemption.Order) bool { return o.Name == preemption.LowestCost.Name })
	return slices.EqualFunc(others, preemption.DefaultOrders(), func(a, b preemption.Order) bool { return a.Name == b.Name })
}
