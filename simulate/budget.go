package simulate

import (
	"cmp"
	"math"
	"slices"
	"time"

	"example.com/preemption"
)

// A budget is what the simulation keeps of a disruption budget.
type budget struct {
	spec   *Budget                         // nil: it stays as it is charged
	object *preemption.PodDisruptionBudget // as it was at the start

	all, owned int // pods under it that are wanted, and those of them with an owner
	healthy    int
	allowed    int32
	disrupted  map[string]bool // charged already
	stale      bool
	short      bool    // fewer are healthy than its owner wants
	met        bool    // its owner wants some healthy pods, and has them
	outages    outages // times at which it was short

	published *preemption.PodDisruptionBudget // what the scheduler sees
	observed  bool                            // allowed is still that of the start
	lost      bool                            // a healthy pod, since the last recount
	broken    *BrokenBudget
}

// setBudgets takes over the budgets of the cluster and of the world.
func (s *Simulation) setBudgets() error {
	specs := make(map[name]*Budget, len(s.world.Budgets))
	for i := range s.world.Budgets {
		b := &s.world.Budgets[i]
		specs[name{b.Namespace, b.Name}] = b
	}
	s.budgets = make(map[string][]*budget)
	add := func(object *preemption.PodDisruptionBudget, spec *Budget) {
		if object.MinAvailable != nil && (spec == nil || spec.MinAvailable == nil && spec.MaxUnavailable == nil) {
			spec = &Budget{PodDisruptionBudget: object, MinAvailable: object.MinAvailable}
		}
		b := &budget{spec: spec, object: object, allowed: object.Allowed, disrupted: make(map[string]bool)}
		b.published, b.observed = object, spec != nil && spec.Observed
		for _, pod := range object.Disrupted {
			b.disrupted[pod] = spec == nil
		}
		s.budgets[object.Namespace] = append(s.budgets[object.Namespace], b)
		s.touch(b)
	}
	for _, object := range s.cluster.DisruptionBudgets() {
		n := name{object.Namespace, object.Name}
		spec := specs[n]
		delete(specs, n)
		if spec != nil {
			object = spec.PodDisruptionBudget
		}
		add(object, spec)
	}
	// Those that the cluster does not have come behind, by name.
	rest := make([]*Budget, 0, len(specs))
	for _, spec := range specs {
		rest = append(rest, spec)
	}
	slices.SortFunc(rest, func(a, b *Budget) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	for _, spec := range rest {
		add(spec.PodDisruptionBudget, spec)
	}
	return nil
}

// budgetsOver returns the budgets that cover a pod. An empty selector covers every pod of the namespace, as for the
// disruption controller. With AsKubeScheduler, one that Kubernetes would refuse covers none, unless PDBs are respected.
func (s *Simulation) budgetsOver(p *preemption.Pod) []*budget {
	var over []*budget
	anyLabels := !s.asKubeScheduler || s.evaluator.Budgets == preemption.BudgetsRespected
	for _, b := range s.budgets[p.Namespace] {
		if b.object.Selector.Matches(p.Labels) && (anyLabels || b.object.Selector.Validate() == nil) {
			over = append(over, b)
		}
	}
	return over
}

// count adds pods that are wanted, and pods that are healthy.
func (b *budget) count(o *owner, wanted, healthy int) {
	b.all += wanted
	if o != nil {
		b.owned += wanted
	}
	b.healthy += healthy
}

// availability is what the disruption controller would see: a minimum that is a
// number counts pods, every other limit goes by what the pods' owners want.
func (b *budget) availability(healthy int) preemption.Availability {
	expected := cmp.Or(b.spec.Expected, b.owned)
	if b.spec.MinAvailable != nil && !b.spec.MinAvailable.Percent {
		expected = b.all
	}
	return b.spec.availability(expected, healthy)
}

// recountAllowed returns what the budget allows now.
func (b *budget) recountAllowed() (int32, error) {
	if b.observed {
		return b.object.Allowed, nil
	}
	return b.availability(b.healthy).DisruptionsAllowed()
}

// desired is how many healthy pods the budget's owner wants at least: where that
// is no more than there could be, a great many healthy pods less those that may
// be disrupted.
func (b *budget) desired() (int, error) {
	const many = math.MaxInt32 / 2
	allowed, err := b.availability(many).DisruptionsAllowed()
	if err != nil || allowed == 0 {
		return 0, err // nothing is expected
	}
	return many - int(allowed), nil
}

// touch marks a budget to be recounted.
func (s *Simulation) touch(b *budget) {
	if !b.stale {
		b.stale = true
		s.stale = append(s.stale, b)
	}
}

// recount lets budgets whose pods have changed allow what they allow now. The
// disruption controller does it some time later.
func (s *Simulation) recount() error {
	for _, b := range s.stale {
		b.stale = false
		if b.spec == nil {
			if s.statusLags() {
				if err := s.publish(b, b.object.Disrupted); err != nil {
					return err
				}
			}
			continue
		}
		allowed, err := b.recountAllowed()
		if err != nil {
			return err
		}
		if allowed > b.allowed && s.evaluator.Budgets == preemption.BudgetsRespected {
			s.wake() // a victim may not be protected any more
		}
		desired, err := b.desired()
		if err != nil {
			return err
		}
		b.allowed, b.short, b.met = allowed, b.healthy < desired, desired > 0 && b.healthy >= desired
		s.recounted = append(s.recounted, b)
		b.noteShortfall(desired)
		var disrupted []string
		if b.observed {
			disrupted = b.object.Disrupted
		}
		if err := s.publish(b, disrupted); err != nil {
			return err
		}
	}
	if len(s.stale) > 0 {
		s.retryEvictions()
	}
	s.stale = s.stale[:0]
	return nil
}

// publish shows the scheduler what the budget allows.
func (s *Simulation) publish(b *budget, disrupted []string) error {
	object := *b.object
	object.Allowed, object.Disrupted = b.allowed, disrupted
	if b.spec != nil && b.spec.MinAvailable != object.MinAvailable {
		object.MinAvailable = nil // the world's limit holds, so the cluster must not count by another
	}
	b.published = &object
	return s.cluster.SetBudget(&object)
}

func (s *Simulation) statusLags() bool {
	return s.world.Lag && s.asKubeScheduler && s.evaluator.Budgets == preemption.BudgetsAsUpstream
}

func (b *budget) noteShortfall(desired int) {
	if least := b.spec.MinAvailable; least != nil && !least.Percent {
		desired = least.Value // even if no pod is left
	}
	if b.healthy < desired && (b.lost || b.broken != nil) {
		b.breaks().Shortfall = max(b.breaks().Shortfall, desired-b.healthy)
	}
	if b.lost = false; b.broken != nil {
		b.broken.Lasts = b.healthy < desired
	}
}

func (b *budget) breaks() *BrokenBudget {
	if b.broken == nil {
		b.broken = &BrokenBudget{Budget: b.object}
	}
	return b.broken
}

// judge finds out which budgets the eviction of the victims violates, charging
// each as the eviction API does. It returns the number of violating victims: the one
// that the scheduler saw, unless its view lags.
func (s *Simulation) judge(victims []*life, at, seen int) int {
	violating, taken := 0, make(map[*budget]int32)
	for _, v := range victims {
		before := len(s.violations)
		for _, b := range v.budgets {
			s.touch(b) // the cluster charges it, which a recount takes back
			if b.disrupted[v.pod.Name] || v.condition&(Unready|Failing|Static) != 0 || v.obstacle != "" {
				continue
			}
			if taken[b]++; b.allowed < 1 {
				s.violations = append(s.violations, Violation{At: s.now, Budget: b.object, Victim: v.pod, Preemption: at})
				broken := b.breaks()
				broken.Race = broken.Race || s.statusLags() && taken[b] <= b.published.Allowed
			} else {
				b.allowed--
			}
			if b.spec == nil {
				b.disrupted[v.pod.Name] = true
			}
		}
		violating += min(len(s.violations)-before, 1)
	}
	if s.statusLags() {
		return violating
	}
	return seen
}

// want counts a pod among those that its owner counts on, or no longer.
func (s *Simulation) want(l *life, wanted bool) {
	if l.wanted == wanted {
		return
	}
	l.wanted = wanted
	s.change(l, step(wanted), 0)
}

// setHealth counts a pod as healthy, or no longer.
func (s *Simulation) setHealth(l *life, healthy bool) {
	if l.healthy == healthy {
		return
	}
	l.healthy = healthy
	s.change(l, 0, step(healthy))
	l.workload.countHealthy(step(healthy))
	s.notify(l.workload)
	for _, b := range l.budgets {
		b.observed, b.lost = false, b.lost || !healthy
	}
}

func step(up bool) int {
	if up {
		return 1
	}
	return -1
}

func (s *Simulation) change(l *life, wanted, healthy int) {
	l.owner.count(wanted, healthy)
	if l.owner != nil {
		s.shaken = append(s.shaken, l.owner)
	}
	for _, b := range l.budgets {
		b.count(l.owner, wanted, healthy)
		s.touch(b)
	}
}

// An outage of something lasts from one time to another.
type outages struct {
	list []Outage
	open bool
}

// set says whether it is down now.
func (o *outages) set(down bool, now time.Duration) {
	switch {
	case down && !o.open:
		o.list = append(o.list, Outage{From: now, Lasts: true})
	case !down && o.open:
		last := &o.list[len(o.list)-1]
		last.To, last.Lasts = now, false
	}
	o.open = down
}
