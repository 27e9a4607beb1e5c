package simulate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"example.com/preemption"
)

// A Workload is a controller with its pods. The kind of its owner selects the behaviour:
// "StatefulSet", "DaemonSet", "Job", or for any other that of a Deployment.
type Workload struct {
	Namespace string
	Owner     preemption.Owner
	// Members are its pods in the cluster, terminating ones included.
	Members []Member
	// Replicas is how many pods a Deployment or Job wants to run.
	Replicas int
	// Slots are the pod names that a StatefulSet wants, by ordinal, or the nodes of a
	// DaemonSet.
	Slots []string
	// NewPod returns a pending pod of the current template. Node is "" except for a
	// DaemonSet. If it is nil, the workload only replaces lost pods by copies.
	NewPod func(name, node string) (*preemption.Pod, error)
	// Ordered makes a StatefulSet wait until all lower ordinals are healthy.
	Ordered bool
	Update  Update
	Job     JobPolicy
	// Stage delays the controller. Stage 0 begins at the start, and each further one when nothing
	// is left to happen. Until then the workload neither changes nor replaces its pods.
	//
	// To delete a workload at a later stage, add one with the same namespace and owner that has no
	// members, replicas or slots. Pods that are healthy at that moment count as succeeded.
	Stage int
}

// A Member is a pod of a workload.
type Member struct {
	Name string
	// Node is the node that a DaemonSet's pod is for. The pod is deleted if that is not among the Slots.
	// Leave it empty for a pod that may stay but is never replaced, as under a new NoSchedule taint.
	Node     string
	Outdated bool // made from an earlier template
}

// An Update says how outdated pods are replaced. The zero value replaces one at a time.
type Update struct {
	Recreate                 bool // a Deployment creates pods once all outdated ones are gone
	Paused                   bool // a paused Deployment, or the OnDelete strategy
	MaxSurge, MaxUnavailable int
	Partition                int // a StatefulSet's first so many slots stay outdated
	// Rescaled says that a Deployment's replicas changed together with its template. It
	// then scales the outdated pods first.
	Rescaled bool
	// Replaced says that the workload itself was deleted and created again. All outdated pods are
	// then deleted at once, whatever its kind.
	Replaced bool
}

// A JobPolicy says what losing a pod means to a Job.
type JobPolicy struct {
	// Retries is how many more pod failures it survives, for each pod with PerIndex.
	Retries  int
	PerIndex bool
	// Ignore and Fail are the actions of a podFailurePolicy that matches a disruption.
	Ignore, Fail bool
	// AwaitTermination makes it react once a pod is gone, not when its deletion begins.
	AwaitTermination bool
	// Finishes lets its healthy pods succeed whenever nothing else is left to happen. With
	// Required too, no later [Workload.Stage] begins unless all its pods have succeeded.
	Finishes, Required bool
}

// A WorkloadReport is about a workload that failed or lacks pods at the end.
type WorkloadReport struct {
	Workload *Workload
	Failed   bool
	Missing  int // pods of the current template that are never created
	Reason   string
	// WaitsFor is the member whose readiness or termination the controller waits for, if that is
	// the reason.
	WaitsFor *preemption.Pod
}

// A controller is the state of a Workload.
type controller struct {
	*Workload
	members []*life // once adopted; may include pods that are gone
	adopted bool
	deleted bool    // by a later stage
	vacant  []*line // that lost their pod and await another
	dirty   bool
	serial  int    // of the last pod name
	refusal string // why the last pod could not be created
	missing int
	healthy int  // members
	down    bool // it lost its last healthy member while it wanted one

	oldReplicas, newReplicas int // a Deployment's ReplicaSets

	failures      int // a Job's
	notBefore     time.Duration
	timer         *item // ends the back-off
	failedIndexes int
	succeeded     int
	failure       string
}

type membership struct {
	workload *controller
	*Member
}

func (w *controller) slotted() bool {
	return w.Owner.Kind == "StatefulSet" || w.Owner.Kind == "DaemonSet"
}

// countHealthy adds to the healthy members of a workload, which may be nil.
func (w *controller) countHealthy(n int) {
	if w == nil {
		return
	}
	w.healthy += n
	wantsPods := !w.deleted && (w.Replicas > 0 || len(w.Slots) > 0)
	w.down = w.down || w.healthy == 0 && wantsPods
}

// addWorkloads indexes the members and queues the workloads that have something to do.
func (s *Simulation) addWorkloads() error {
	s.membership = make(map[name]membership)
	for _, spec := range s.world.Workloads {
		w := &controller{Workload: spec}
		s.workloads = append(s.workloads, w)
		for i := range w.Members {
			m := &w.Members[i]
			p, n := s.cluster.Pod(w.Namespace, m.Name), name{w.Namespace, m.Name}
			switch {
			case p == nil || s.membership[n].workload != nil:
				return fmt.Errorf("simulate: pod %s/%s of %s is not in the cluster, or is a member twice", w.Namespace, m.Name, w.Owner)
			case p.Termination != preemption.NotTerminating:
			case m.Outdated:
				w.oldReplicas++
			default:
				w.newReplicas++
			}
			if p.NodeName != "" && p.Termination == preemption.NotTerminating && s.condition(p)&(Unready|Starting) == 0 {
				w.healthy++
			}
			s.membership[n] = membership{w, m}
		}
		if w.Update.Rescaled && w.oldReplicas > 0 && w.newReplicas == 0 {
			w.oldReplicas = w.Replicas
		}
		if w.Stage > 0 { // what is reported if its stage never begins
			w.missing = max(w.Replicas, len(w.Slots)) - w.newReplicas
			w.refusal = "it waits for an earlier Job to finish"
		}
		if w.oldReplicas > 0 || w.newReplicas != w.Replicas || w.slotted() || w.Update.Rescaled {
			s.notify(w)
		}
	}
	slices.SortStableFunc(s.workloads, compareWorkloads)
	return nil
}

func compareWorkloads(a, b *controller) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Owner.Name, b.Owner.Name), cmp.Compare(a.Owner.Kind, b.Owner.Kind))
}

// notify has the workload's controller, if there is one, look at it again.
func (s *Simulation) notify(w *controller) {
	if w != nil && !w.dirty && w.Stage <= s.stage {
		w.dirty = true
		s.dirty = append(s.dirty, w)
	}
}

// runControllers syncs the workloads that have changed and publishes PDB statuses.
func (s *Simulation) runControllers() error {
	for len(s.dirty) > 0 {
		batch := s.dirty
		s.dirty = nil
		slices.SortStableFunc(batch, compareWorkloads)
		if s.world.ReverseControllers {
			slices.Reverse(batch)
		}
		for _, w := range batch {
			w.dirty = false
			if err := s.sync(w); err != nil {
				return fmt.Errorf("%s/%s: %w", w.Namespace, w.Owner, err)
			}
		}
	}
	return s.recount()
}

func (s *Simulation) sync(w *controller) error {
	if !w.adopted { // no sooner, since nothing happens to most workloads
		w.adopted = true
		for _, m := range w.Members {
			if p := s.cluster.Pod(w.Namespace, m.Name); p != nil && (p.NodeName != "" || s.lives[nameOf(p)] != nil) {
				w.members = append(w.members, s.life(p))
			}
		}
	}
	w.members = slices.DeleteFunc(w.members, func(l *life) bool { return l.phase == phaseGone })
	w.refusal = ""
	if w.deleted {
		return s.syncDeleted(w)
	}
	if w.Update.Replaced {
		if err := s.deleteOutdated(w); err != nil {
			return err
		}
	}
	switch w.Owner.Kind {
	case "StatefulSet":
		return s.syncStatefulSet(w)
	case "DaemonSet":
		return s.syncDaemonSet(w)
	case "Job":
		return s.syncJob(w)
	}
	return s.syncDeployment(w)
}

func (l *life) active() bool { return l.phase == phasePending || l.phase == phaseBound }

// revision returns the active members that are outdated, or those that are not, and
// counts the healthy among them.
func (w *controller) revision(outdated bool) (pods []*life, healthy int) {
	for _, l := range w.members {
		if l.active() && l.outdated == outdated {
			pods = append(pods, l)
			if l.healthy {
				healthy++
			}
		}
	}
	return pods, healthy
}

// createMember creates a pod, in the place of a lost one if there is any. It reports
// false if that is not possible now.
func (s *Simulation) createMember(w *controller, slot string, outdated bool) (bool, error) {
	if err := context.Cause(s.ctx); err != nil {
		return false, err
	}
	var n *line
	i := slices.IndexFunc(w.vacant, func(n *line) bool { return n.slot == slot && (w.slotted() || n.last.outdated == outdated) })
	if i >= 0 {
		n = w.vacant[i]
	}
	node := ""
	if w.Owner.Kind == "DaemonSet" {
		node = slot
	}
	p, err := w.newPod(s.memberName(w, n, slot), node, n, outdated)
	if err != nil || p == nil {
		return false, err
	}
	if p, w.refusal, err = s.admit(p); err != nil || w.refusal != "" {
		s.refused = append(s.refused, w)
		return false, err
	}
	if n != nil {
		w.vacant = slices.Delete(w.vacant, i, i+1)
		s.want(n.last, false)
		err = s.create(n, Recreation{Pod: p}, n.lostTo)
	} else {
		s.membership[nameOf(p)] = membership{w, &Member{Name: p.Name, Node: node}}
		err = s.arrive(p)
	}
	if err != nil {
		return false, err
	}
	l := s.lives[nameOf(p)]
	l.outdated, l.onlyOn = outdated, node
	w.members = append(w.members, l)
	return true, nil
}

func (s *Simulation) memberName(w *controller, vacant *line, slot string) string {
	switch {
	case w.Owner.Kind == "StatefulSet":
		return slot
	case vacant != nil:
		return lifeName(vacant.original.Name, vacant.lives+1)
	}
	for ; ; w.serial++ {
		n := name{w.Namespace, fmt.Sprintf("%s-%d", w.Owner.Name, w.serial+1)}
		if s.byName[n] == nil && s.cluster.Pod(n.namespace, n.name) == nil {
			return n.name
		}
	}
}

// newPod prefers a copy of a pod of the same revision to the template: the copy has what
// admission webhooks added. It returns nil if there is neither.
func (w *controller) newPod(podName, node string, vacant *line, outdated bool) (*preemption.Pod, error) {
	var like *life
	if vacant != nil && (vacant.last.outdated == outdated || w.NewPod == nil) {
		like = vacant.last
	} else if !w.slotted() {
		if i := slices.IndexFunc(w.members, func(l *life) bool { return l.outdated == outdated }); i >= 0 {
			like = w.members[i]
		}
	}
	switch {
	case like != nil:
		p := pendingCopy(like.pod)
		p.Name, p.UID = podName, ""
		return p, nil
	case w.NewPod != nil:
		return w.NewPod(podName, node)
	}
	return nil, nil
}

// vacate tells a workload that it loses a pod to a preemption, or to none.
func (s *Simulation) vacate(l *life, cause int) {
	l.lostTo = cause
	l.workload.vacant = append(l.workload.vacant, l.line)
	s.notify(l.workload)
}

// abandon ends the vacant lines that the workload no longer wants.
func (s *Simulation) abandon(w *controller, unwanted func(*line) bool) {
	w.vacant = slices.DeleteFunc(w.vacant, func(n *line) bool {
		if !unwanted(n) {
			return false
		}
		s.want(n.last, false)
		return true
	})
}

// reason says why the workload does not create a pod that it lacks.
func (w *controller) reason() string {
	switch l := w.awaited(); {
	case l == nil:
		return cmp.Or(w.failure, w.refusal, "its controller waits for other pods to become ready or to terminate")
	case l.phase == phaseTerminating:
		return fmt.Sprintf("its controller waits for pod %s to terminate", l.pod)
	default:
		return fmt.Sprintf("its controller waits for pod %s to become ready", l.pod)
	}
}

// awaited returns the unhealthy member that holds the controller up, or nil. Of several it is the
// first by name, shorter names first, which is a StatefulSet's lowest ordinal.
func (w *controller) awaited() *life {
	if w.failure != "" || w.refusal != "" {
		return nil
	}
	unhealthy := slices.DeleteFunc(slices.Clone(w.members), func(l *life) bool { return l.healthy || l.phase == phaseGone })
	if len(unhealthy) == 0 {
		return nil
	}
	return slices.MinFunc(unhealthy, func(a, b *life) int {
		return cmp.Or(len(a.pod.Name)-len(b.pod.Name), comparePods(a.pod, b.pod))
	})
}

func (w *controller) report() WorkloadReport {
	r := WorkloadReport{Workload: w.Workload, Failed: w.failure != "", Missing: max(w.missing, 0), Reason: w.reason()}
	if l := w.awaited(); l != nil {
		r.WaitsFor = l.pod
	}
	return r
}
