package preemption

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"example.com/preemption/internal/columnar"
)

// gangFilters are the filters as Prepare shows them to be for the members of a gang. One whose
// Prepare returns nil for every member is absent.
type gangFilters struct {
	sortedFilters
	gang    *Gang
	present []Filter
	// local says that no filter needs dry runs but NodeResources and NodePorts, so that nodes do
	// not depend on each other.
	local  bool
	onNode [][]nodeStatuser // by member: custom filters that look at the node alone
	// kinds has, for each member, the first member that the filters cannot tell from it.
	// Unless they are local, each is a kind of its own.
	kinds []int
	// builtin says that all filters that need dry runs are this package's.
	builtin bool
	// alike is kinds as the built-in filters and custom node filters see them, local or not.
	alike []int
}

// newGangFilters classifies the filters.
func newGangFilters(ctx context.Context, filters []Filter, g *Gang, view View) (*gangFilters, error) {
	f := &gangFilters{sortedFilters: sortFilters(filters), gang: g}
	f.onNode, f.kinds, f.local = make([][]nodeStatuser, len(g.Members)), upTo(len(g.Members)), true
	f.alike, f.builtin = upTo(len(g.Members)), true
	concerned := make([]bool, len(f.own))
	for i, m := range g.Members {
		var active activeFilters
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if err := active.prepare(f.own, m, view); err != nil {
			return nil, fmt.Errorf("preemption: pod %s: prepare: %w", m, err)
		}
		for k, p := range active.prepared {
			concerned[k] = concerned[k] || p != nil
			if _, onNode := p.(nodeStatuser); p != nil && !onNode && !isTopologyFilter(f.own[k]) {
				f.builtin = false
			}
		}
		f.onNode[i], f.local = active.onNode, f.local && !active.dryRun
	}
	f.present = replaceOwn(filters, func(x Filter) Filter {
		if !concerned[0] {
			x = nil
		}
		concerned = concerned[1:]
		return x
	})
	if f.local {
		f.kinds = f.alike
	}
	return f, f.findAlike(ctx, view)
}

// replaceOwn returns the filters with each one that the engine does not compute replaced, or
// dropped where replace returns nil.
func replaceOwn(filters []Filter, replace func(Filter) Filter) []Filter {
	list := make([]Filter, 0, len(filters))
	for _, f := range filters {
		switch x := f.(type) {
		case all:
			f = all(replaceOwn(x, replace))
		case nodeFilter, nodePorts, nodeResources, nil:
		default:
			if f = replace(f); f == nil {
				continue
			}
		}
		list = append(list, f)
	}
	return list
}

// findAlike groups the members that are alike. Custom node filters may read anything of a pod, so
// members are compared by the nodes that these reject.
func (f *gangFilters) findAlike(ctx context.Context, view View) error {
	members, nodes := f.gang.Members, view.Nodes()
	var keys map[string]bool
	if !f.local {
		keys = labelsRead(members, view)
	}
	custom := f.ownRules || slices.ContainsFunc(f.onNode, func(l []nodeStatuser) bool { return len(l) > 0 })
	rejected := make([]columnar.NodeSet, len(members))
	var firsts []int
	for i, m := range members {
		for j := 0; custom && len(members) > 1 && j < len(nodes); j++ {
			rejects, err := f.customRejects(i, nodes[j])
			if err != nil {
				return err
			}
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			rejected[i].Set(j, rejects)
		}
		k := slices.IndexFunc(firsts, func(k int) bool {
			return alike(members[k], m) && slices.Equal(rejected[k], rejected[i]) &&
				(f.local || sameLabels(members[k], m, keys))
		})
		if k < 0 {
			firsts = append(firsts, i)
		} else {
			f.alike[i] = firsts[k]
		}
	}
	return nil
}

// alike reports whether two pods are the same to the built-in filters that look at one node.
func alike(a, b *Pod) bool {
	return a.Priority == b.Priority && maps.Equal(a.Requests, b.Requests) && slices.Equal(a.HostPorts, b.HostPorts) &&
		maps.Equal(a.NodeSelector, b.NodeSelector) && slices.Equal(a.Tolerations, b.Tolerations) &&
		a.Constraints.equal(b.Constraints)
}

// byKind lists the members of each kind, the kinds in the order of their first members.
func (f *gangFilters) byKind() [][]int { return listByFirst(f.kinds) }

// listByFirst lists the members that have the same first member.
func listByFirst(firsts []int) [][]int {
	lists := make([][]int, len(firsts))
	for i, first := range firsts {
		lists[first] = append(lists[first], i)
	}
	return slices.DeleteFunc(lists, func(l []int) bool { return l == nil })
}

// commonest lists the members of the kind that has the most.
func (f *gangFilters) commonest() []int {
	return slices.MaxFunc(f.byKind(), func(a, b []int) int { return len(a) - len(b) })
}

// rejects reports whether a node is infeasible for a member whatever pods are on it. It is with
// an error.
func (f *gangFilters) rejects(member int, n *Node) (bool, error) {
	for i := range f.rules {
		if r := &f.rules[i]; r.builtin && !r.answer(f.gang.Members[member], n).Fits() {
			return true, nil
		}
	}
	return f.customRejects(member, n)
}

func (f *gangFilters) customRejects(member int, n *Node) (bool, error) {
	for i := range f.rules {
		if r := &f.rules[i]; !r.builtin && !r.answer(f.gang.Members[member], n).Fits() {
			return true, nil
		}
	}
	for _, x := range f.onNode[member] {
		if status, err := x.NodeStatus(n); err != nil {
			return true, &StepError{Step: "begin", Node: n.Name, Err: err}
		} else if !status.Fits() {
			return true, nil
		}
	}
	return false, nil
}

// prepareBeside prepares the filters for a member. The caller adds the members that are placed,
// whose nodes are given, to every dry run. A filter that is not concerned with the member in the
// view may be so beside them, as when one repels it: that filter is prepared again, with a view
// that shows them, and does not hear of them a second time.
func (f *gangFilters) prepareBeside(m *Pod, view View, placed []*Node) (Prepared, error) {
	if f.local {
		return prepare(f.present, m, view)
	}
	shown := &placedView{View: view, gang: f.gang, members: make(map[*Node][]*Pod)}
	for i, n := range placed {
		if n != nil {
			shown.members[n] = append(shown.members[n], f.gang.Members[i])
		}
	}
	if len(shown.members) == 0 {
		return prepare(f.present, m, view)
	}
	return prepare(replaceOwn(f.present, func(x Filter) Filter { return besideMembers{x, shown} }), m, view)
}

// placedView is a view with the members that are placed so far.
type placedView struct {
	View
	gang    *Gang
	members map[*Node][]*Pod
}

func (v *placedView) PodsOn(n *Node) []*Pod {
	if members := v.members[n]; len(members) > 0 {
		return slices.Concat(v.View.PodsOn(n), members)
	}
	return v.View.PodsOn(n)
}

// NominatedTo leaves the members out: they are being placed anew.
func (v *placedView) NominatedTo(node string) []*Pod {
	return slices.DeleteFunc(slices.Clone(v.View.NominatedTo(node)), v.gang.member)
}

func (v *placedView) Release() Release {
	if r, ok := v.View.(ReleaseView); ok {
		return r.Release()
	}
	return ReleaseNewest
}

func (v *placedView) NamespaceLabels() map[string]map[string]string {
	if n, ok := v.View.(NamespaceView); ok {
		return n.NamespaceLabels()
	}
	return nil
}

type besideMembers struct {
	Filter
	shown *placedView
}

func (f besideMembers) Prepare(m *Pod, view View) (Prepared, error) {
	p, err := f.Filter.Prepare(m, view)
	if p != nil || err != nil {
		return p, err
	}
	if p, err = f.Filter.Prepare(m, f.shown); p == nil || err != nil {
		return nil, err
	}
	return preparedBeside{p, f.shown}, nil
}

type preparedBeside struct {
	Prepared
	shown *placedView
}

func (p preparedBeside) Begin(n *Node) (DryRun, error) {
	run, err := p.Prepared.Begin(n)
	return runBeside{run, p.shown}, err
}

// runBeside is a dry run that began with the members in place.
type runBeside struct {
	DryRun
	shown *placedView
}

func (r runBeside) withoutQuirks() { withoutQuirks(r.DryRun) }

func (r runBeside) Add(p *Pod, on *Node) error {
	if slices.Contains(r.shown.members[on], p) {
		return nil
	}
	return r.DryRun.Add(p, on)
}
