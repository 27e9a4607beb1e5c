package preemption

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"example.com/preemption/internal/index"
)

// SetBudget adds the budget at the end, or replaces the one of the same name in
// its place. If only the number of allowed disruptions changed, the cost is
// constant, or, where it passes zero, O(pods under the budget); else it asks the
// selector about every bound pod of the namespace.
func (c *Cluster) SetBudget(b *PodDisruptionBudget) error {
	if b == nil {
		return errors.New("preemption: the disruption budget is nil")
	}
	if b.Name == "" {
		return errors.New("preemption: disruption budget without a name")
	}
	c.ready()
	e, known := c.budgets.find(b)
	if !known {
		e = c.budgets.add(b)
		c.engine.addBudget(e)
		c.coverAnew(e, b.Selector)
		return nil
	}
	old := e.budget
	if sameSelector(old.Selector, b.Selector) {
		e.budget = b
		c.engine.setBudget(e)
		c.coverDisrupted(old, b)
		return nil
	}
	c.budgets.replace(e, b)
	c.engine.setBudget(e)
	c.coverAnew(e, b.Selector)
	return nil
}

// RemoveBudget removes the budget of that name.
func (c *Cluster) RemoveBudget(namespace, name string) error {
	e, known := c.budgets.find(&PodDisruptionBudget{Namespace: namespace, Name: name})
	if !known {
		return fmt.Errorf("preemption: disruption budget %s/%s: there is no budget of that name to remove", namespace, name)
	}
	c.budgets.remove(e)
	c.coverAnew(e, nil)
	if c.budgets.sparse() {
		c.budgets.renumber()
		c.covers.rekey()
		c.engine.renumberBudgets()
	}
	return nil
}

// addBudget is SetBudget for construction.
func (c *Cluster) addBudget(b *PodDisruptionBudget) error {
	if _, known := c.budgets.find(b); known {
		return fmt.Errorf("preemption: disruption budget %s: there already is a budget of that name", b)
	}
	if b.Name == "" {
		return errors.New("preemption: disruption budget without a name")
	}
	c.budgets.add(b)
	return nil
}

// coverAnew finds the pods that a budget covers once its selector is another one, or
// that it no longer covers.
func (c *Cluster) coverAnew(b *budgetEntry, selector *Selector) {
	x := recovering{Cluster: c, budget: b, moves: make(map[int32]int32)}
	if selector != nil && selector.Validate() == nil {
		selector := selector.listed()
		x.selects = func(labels map[string]string) bool { return c.release.selects(selector, labels) }
	}
	var ids [someAtATime]int32
	n := 0
	for id := range c.pods.names.Within(b.budget.Namespace) {
		ids[n] = id
		if n++; n == len(ids) {
			x.look(ids[:])
			n = 0
		}
	}
	x.look(ids[:n])
	c.engine.covered(x.changed)
}

// A recovering is a budget's search for the pods that it comes to cover, or leaves.
type recovering struct {
	*Cluster
	budget  *budgetEntry
	selects func(labels map[string]string) bool // nil: covers none
	// moves says from which set of budgets to which pods go: those under the same
	// budgets go the same way.
	moves   map[int32]int32
	changed []int32
}

// someAtATime pods are looked at in steps, each for all of them before the next: pods
// lie far apart, and so memory has many of them on the way at the same time.
const someAtATime = 64

// look looks at pods, among which may be some of another namespace, or gone.
func (x *recovering) look(ids []int32) {
	var (
		pods     [someAtATime]*Pod
		labels   [someAtATime]map[string]string
		selected [someAtATime]bool
	)
	bound := ids[:0]
	for _, id := range ids {
		if e := x.pods.at(id); e.pod != nil && e.home != none {
			pods[len(bound)] = e.pod
			bound = append(bound, id)
		}
	}

	// Which of them the selector chooses. Many have no labels.
	if x.selects != nil {
		for i := range bound {
			labels[i] = pods[i].Labels
		}
		unlabelled := x.selects(nil)
		for i := range bound {
			selected[i] = len(labels[i]) > 0 || unlabelled
		}
		for i := range bound {
			selected[i] = selected[i] && x.selects(labels[i])
		}
	}

	// Those with which that is not as it was. Those that were covered are in the
	// namespace for sure.
	budget := x.budget.budget
	changed := bound[:0]
	for i, id := range bound {
		covered := slices.Contains(x.covers.budgets(x.pods.at(id).cover), x.budget)
		if covered || selected[i] && pods[i].Namespace == budget.Namespace {
			if covered != (selected[i] && !slices.Contains(budget.Disrupted, pods[i].Name)) {
				changed = append(changed, id)
			}
		}
	}
	for _, id := range changed {
		x.move(x.pods.at(id))
	}
	x.changed = append(x.changed, changed...)
}

// move has a pod covered by the budget, or no longer.
func (x *recovering) move(e *podEntry) {
	old := e.cover
	if set, known := x.moves[old]; known {
		// A set that pods have come to is not left again here, so its number stays.
		e.cover = x.covers.join(set, e.home)
	} else {
		over := x.covers.budgets(old)
		e.cover = x.covers.enter(withBudget(over, x.budget, !slices.Contains(over, x.budget)), e.home)
		x.moves[old] = e.cover
	}
	x.covers.leave(old, e.home)
}

// withBudget returns a set of budgets, in the order of charging, with one more or
// with one less.
func withBudget(set []*budgetEntry, b *budgetEntry, more bool) []*budgetEntry {
	at, _ := slices.BinarySearchFunc(set, b, compareOrder)
	if more {
		return spliced(set, at, at, b)
	}
	return spliced(set, at, at+1)
}

// coverDisrupted finds the budgets over the pods that one came to list as disrupted,
// or no longer does.
func (c *Cluster) coverDisrupted(old, b *PodDisruptionBudget) {
	if slices.Equal(old.Disrupted, b.Disrupted) {
		return
	}
	var changed []int32
	for _, name := range slices.Concat(old.Disrupted, b.Disrupted) {
		if id := c.pods.find(b.Namespace, name); id >= 0 && c.slotOf(id) != nil {
			changed = c.coverAgain(id, changed)
		}
	}
	c.engine.covered(changed)
}

// cover finds the budgets that bear on the eviction of a bound pod.
func (c *Cluster) cover(id int32) {
	e := c.pods.at(id)
	old := e.cover
	// The new set is entered before the old one is left, so that a number cannot
	// come to stand for another set unnoticed.
	e.cover = c.covers.enter(c.budgets.over(c.release, e.pod), e.home)
	c.covers.leave(old, e.home)
}

// coverAgain is cover after budgets changed. The pod is appended to the list if
// another set of budgets covers it now.
func (c *Cluster) coverAgain(id int32, changed []int32) []int32 {
	old := c.pods.at(id).cover
	if c.cover(id); c.pods.at(id).cover != old {
		changed = append(changed, id)
	}
	return changed
}

// classify is [Release.FilterVictimsWithPDBViolation] with the cluster's budgets.
func (c *Cluster) classify(victims []*Victim) ([]Violation, []*Victim) {
	return c.release.classify(victims, c.coverage(victims))
}

// coverage returns which budgets are over the pods of these victims, as found
// before. Only budgets that cover one of them take part, so the cost does not
// depend on how many others there are.
func (c *Cluster) coverage(victims []*Victim) coverage {
	if c.budgets.count() == 0 {
		return coverage{}
	}
	// Mostly the pods are asked about in the order in which they come here, and so looked
	// for by name no more than once.
	type covered struct {
		pod *Pod
		set int32
	}
	seen := make([]covered, 0, len(victims))
	relevant := make([]*budgetEntry, 0, len(victims))
	for _, v := range victims {
		for _, p := range v.Pods {
			var set int32
			if v.number > 0 {
				set = c.pods.at(v.number - 1).cover
			} else {
				set = c.coverOf(p)
			}
			seen = append(seen, covered{p, set})
			relevant = append(relevant, c.covers.budgets(set)...)
		}
	}
	slices.SortFunc(relevant, compareOrder)
	relevant = slices.Compact(relevant)
	budgets := make([]*PodDisruptionBudget, len(relevant))
	for i, b := range relevant {
		budgets[i] = b.budget
	}
	var scratch []int
	next := 0
	return coverage{budgets, func(p *Pod) []int {
		var set int32
		if next < len(seen) && seen[next].pod == p {
			set = seen[next].set
			next++
		} else {
			set = c.coverOf(p)
		}
		scratch = scratch[:0]
		for _, b := range c.covers.budgets(set) {
			i, _ := slices.BinarySearchFunc(relevant, b, compareOrder)
			scratch = append(scratch, i)
		}
		return scratch
	}}
}

// coverOf returns the set of budgets over a pod. An extender may name one that the cluster lacks.
func (c *Cluster) coverOf(p *Pod) int32 {
	if id := c.pods.find(p.Namespace, p.Name); id != none {
		return c.pods.at(id).cover
	}
	return noCover
}

func compareOrder(a, b *budgetEntry) int { return cmp.Compare(a.order, b.order) }

func sameSelector(a, b *Selector) bool {
	if a == nil || b == nil {
		return a == b
	}
	return maps.Equal(a.MatchLabels, b.MatchLabels) &&
		slices.EqualFunc(a.MatchExpressions, b.MatchExpressions, func(x, y Requirement) bool {
			return x.Key == y.Key && x.Operator == y.Operator && slices.Equal(x.Values, y.Values)
		})
}

// spliced returns a new list with a part replaced.
func spliced[T any](list []T, from, to int, by ...T) []T {
	out := make([]T, 0, len(list)+len(by))
	return append(append(append(out, list[:from]...), by...), list[to:]...)
}

// budgetEntry is what the cluster keeps for a budget.
type budgetEntry struct {
	budget *PodDisruptionBudget
	order  int32 // of charging; an update keeps it, later budgets have greater ones
	plain  bool  // the label that it is filed under is all that its selector asks for
	// Where it is filed. The budget may no longer tell, if it was changed in place.
	key   objectKey
	label label
	keyed bool // under that label
}

// budgetIndex finds the budgets over a pod: by namespace, and there by one label
// that the budget requires to have one value, which most budgets have.
type budgetIndex struct {
	byName      map[objectKey]*budgetEntry
	byNamespace map[string]*namespaceBudgets
	next        int32
	found       []*budgetEntry // what over has returned
}

type namespaceBudgets struct {
	keyed  []keyedBudgets // in the order of their keys; mostly one or two
	others []*budgetEntry // that require no label to have one value
}

// keyedBudgets are filed under labels of one key.
type keyedBudgets struct {
	key     string
	byValue map[string][]*budgetEntry
}

// find returns where the budgets of a key are, or would be.
func (n *namespaceBudgets) find(key string) (at int, found bool) {
	return slices.BinarySearchFunc(n.keyed, key, func(k keyedBudgets, key string) int { return strings.Compare(k.key, key) })
}

type label struct{ key, value string }

func newBudgetIndex() budgetIndex {
	return budgetIndex{byName: make(map[objectKey]*budgetEntry), byNamespace: make(map[string]*namespaceBudgets)}
}

func (x *budgetIndex) count() int { return len(x.byName) }

func (x *budgetIndex) find(b *PodDisruptionBudget) (*budgetEntry, bool) {
	e, ok := x.byName[objectKey{b.Namespace, b.Name}]
	return e, ok
}

// inOrder returns the budgets in the order of charging.
func (x *budgetIndex) inOrder() []*budgetEntry {
	return slices.SortedFunc(maps.Values(x.byName), compareOrder)
}

func (x *budgetIndex) add(b *PodDisruptionBudget) *budgetEntry {
	e := &budgetEntry{budget: b, order: x.next, key: objectKey{b.Namespace, b.Name}}
	x.next++
	x.byName[e.key] = e
	x.file(e)
	return e
}

func (x *budgetIndex) remove(e *budgetEntry) {
	x.unfile(e)
	delete(x.byName, e.key)
}

// replace gives the entry a budget with another selector.
func (x *budgetIndex) replace(e *budgetEntry, b *PodDisruptionBudget) {
	x.unfile(e)
	e.budget = b
	x.file(e)
}

// file puts the entry where over looks for it, if its selector can match.
func (x *budgetIndex) file(e *budgetEntry) {
	s := e.budget.Selector
	e.plain = false
	if s == nil || s.Validate() != nil {
		return
	}
	n := x.byNamespace[e.key.namespace]
	if n == nil {
		n = &namespaceBudgets{}
		x.byNamespace[e.key.namespace] = n
	}
	l, ok := required(s)
	e.label, e.keyed = l, ok
	e.plain = ok && len(s.MatchLabels)+len(s.MatchExpressions) == 1
	if !ok {
		n.others = append(n.others, e)
		return
	}
	at, found := n.find(l.key)
	if !found {
		n.keyed = slices.Insert(n.keyed, at, keyedBudgets{l.key, make(map[string][]*budgetEntry)})
	}
	byValue := n.keyed[at].byValue
	byValue[l.value] = append(byValue[l.value], e)
}

func (x *budgetIndex) unfile(e *budgetEntry) {
	n := x.byNamespace[e.key.namespace]
	if n == nil {
		return
	}
	is := func(o *budgetEntry) bool { return o == e }
	if l := e.label; !e.keyed {
		n.others = slices.DeleteFunc(n.others, is)
	} else if at, found := n.find(l.key); found {
		byValue := n.keyed[at].byValue
		if list := slices.DeleteFunc(byValue[l.value], is); len(list) > 0 {
			byValue[l.value] = list
		} else if delete(byValue, l.value); len(byValue) == 0 {
			n.keyed = slices.Delete(n.keyed, at, at+1)
		}
	}
	if len(n.others) == 0 && len(n.keyed) == 0 {
		delete(x.byNamespace, e.key.namespace)
	}
}

// sparse reports whether most numbers of budgets in the order of charging are
// those of budgets that are gone.
func (x *budgetIndex) sparse() bool { return int(x.next) > 2*x.count()+16 }

// renumber closes the gaps in the order of charging.
func (x *budgetIndex) renumber() {
	for i, e := range x.inOrder() {
		e.order = int32(i)
	}
	x.next = int32(x.count())
}

// required returns a label that the selector requires to have one value: of
// several the one with the least key.
func required(s *Selector) (l label, ok bool) {
	if len(s.MatchLabels) > 0 {
		key := slices.Min(slices.Collect(maps.Keys(s.MatchLabels)))
		return label{key, s.MatchLabels[key]}, true
	}
	for _, r := range s.MatchExpressions {
		if r.Operator == SelectorIn && len(r.Values) == 1 {
			return label{r.Key, r.Values[0]}, true
		}
	}
	return label{}, false
}

// over returns the budgets that bear on the eviction of the pod, in the order of
// charging: those that cover it and do not list it as disrupted. It is for updates: the
// next call uses the memory again.
func (x *budgetIndex) over(r Release, p *Pod) []*budgetEntry {
	n := x.byNamespace[p.Namespace]
	if n == nil {
		return nil
	}
	found := x.found[:0]
	take := func(list []*budgetEntry) {
		for _, e := range list {
			selected := e.plain || e.budget.Selector != nil && r.selects(e.budget.Selector, p.Labels)
			if selected && !slices.Contains(e.budget.Disrupted, p.Name) {
				found = append(found, e)
			}
		}
	}
	take(n.others)
	if len(p.Labels) >= len(n.keyed) { // by whichever are fewer
		for _, k := range n.keyed {
			if value, ok := p.Labels[k.key]; ok {
				take(k.byValue[value])
			}
		}
	} else if len(p.Labels) > 0 {
		for key, value := range p.Labels {
			if at, ok := n.find(key); ok {
				take(n.keyed[at].byValue[value])
			}
		}
	}
	slices.SortFunc(found, compareOrder)
	x.found = found
	return found
}

// noCover is the number of the empty set of budgets.
const noCover = -1

// coverSets numbers the sets of budgets that bear on pods. Many pods share one.
type coverSets struct {
	sets   []coverSet
	byKey  map[string]int32
	unused []int32
}

type coverSet struct {
	over []*budgetEntry // in the order of charging
	// pods is how many pods the set bears on, homes how many of them on which nodes,
	// by the nodes' numbers.
	pods  int
	homes index.Counts
}

func newCoverSets() coverSets { return coverSets{byKey: make(map[string]int32)} }

// budgets returns the budgets of a set.
func (x *coverSets) budgets(set int32) []*budgetEntry {
	if set == noCover {
		return nil
	}
	return x.sets[set].over
}

// enter counts a pod on the node into the set of these budgets and returns its
// number.
func (x *coverSets) enter(over []*budgetEntry, home int32) int32 {
	if len(over) == 0 {
		return noCover
	}
	set, known := x.byKey[coverKey(over)] // a key that is not kept is not allocated
	if !known {
		if n := len(x.unused); n > 0 {
			set, x.unused = x.unused[n-1], x.unused[:n-1]
		} else {
			set = int32(len(x.sets))
			x.sets = append(x.sets, coverSet{})
		}
		x.sets[set] = coverSet{over: slices.Clone(over)}
		x.byKey[coverKey(over)] = set
	}
	return x.join(set, home)
}

// join counts a pod on the node into a set that has pods.
func (x *coverSets) join(set, home int32) int32 {
	if set != noCover {
		x.sets[set].pods++
		x.sets[set].homes.Add(home)
	}
	return set
}

// leave undoes enter.
func (x *coverSets) leave(set int32, home int32) {
	if set == noCover {
		return
	}
	s := &x.sets[set]
	s.homes.Remove(home)
	if s.pods--; s.pods == 0 {
		delete(x.byKey, coverKey(s.over))
		*s = coverSet{}
		x.unused = append(x.unused, set)
	}
}

// rekey follows a change of the budgets' numbers.
func (x *coverSets) rekey() {
	clear(x.byKey)
	for i := range x.sets {
		if over := x.sets[i].over; over != nil {
			x.byKey[coverKey(over)] = int32(i)
		}
	}
}

func coverKey(over []*budgetEntry) string {
	var buf [64]byte
	key := buf[:0]
	for _, e := range over {
		key = binary.LittleEndian.AppendUint32(key, uint32(e.order))
	}
	return string(key)
}
