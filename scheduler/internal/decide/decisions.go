package decide

import (
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"

	"example.com/preemption/internal/evictedfor"
	"example.com/preemption/internal/library"
	"example.com/preemption/kube/stable/ledger"
)

// The library limits how often a preemptor evicts while its victims are stuck. It counts by [preemption.Pod.EvictedFor], which
// each victim's condition carries to the next leader.

func asPreemptor(pod *v1.Pod) evictedfor.Preemptor {
	return evictedfor.PreemptorNamed(pod.Namespace, pod.Name, string(pod.UID))
}

// evictedFor returns the decision that a pod's condition names, or "".
func evictedFor(pod *v1.Pod) string {
	if _, c := podutil.GetPodCondition(&pod.Status, v1.DisruptionTarget); ledger.Preempted(pod) {
		return evictedfor.InMessage(c.Message)
	}
	return ""
}

// nameDecision gives a round its EvictedFor.
func (r *round) nameDecision() {
	details := []string{strconv.FormatInt(time.Now().UnixNano(), 10)}
	for _, victim := range r.victims {
		details = append(details, string(victim.UID))
	}
	members := r.owner.turn().pods
	r.evictedFor = evictedfor.Decision(asPreemptor(members[0]), asPreemptor(members[len(members)-1]), details...)
	r.d.siblings.chosen.add(r)
}

// signed returns the preemptor for a victim's condition. kube-scheduler's executor uses the scheduler's name only there.
func (r *round) signed() upstream.ExecutorPreemptor {
	return signedPreemptor{r.preemptor, r.evictedFor}
}

type signedPreemptor struct {
	upstream.ExecutorPreemptor
	evictedFor string
}

func (p signedPreemptor) SchedulerName() string {
	return p.ExecutorPreemptor.SchedulerName() + evictedfor.Note(p.evictedFor)
}

// chosenVictims remembers the decision of each victim. The informer lags, and a condition can be overwritten.
type chosenVictims struct {
	mu    sync.Mutex
	byUID map[types.UID]chosenVictim
}

type chosenVictim struct {
	pod        *v1.Pod
	evictedFor string
	roundEnds  <-chan struct{}
}

func (x *chosenVictims) add(r *round) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byUID == nil {
		x.byUID = map[types.UID]chosenVictim{}
	}
	for _, pod := range r.victims {
		if running(pod) && !r.d.siblings.requests.evicted(pod) {
			x.byUID[pod.UID] = chosenVictim{pod, r.evictedFor, r.done}
		}
	}
}

// leavingVictims forgets the victims that are gone or have been spared, and returns the others.
func (d *Decider) leavingVictims() map[types.UID]chosenVictim {
	x := &d.siblings.chosen
	x.mu.Lock()
	defer x.mu.Unlock()
	maps.DeleteFunc(x.byUID, func(_ types.UID, v chosenVictim) bool {
		select {
		case <-v.roundEnds:
			pod := d.latest(v.pod)
			return pod == nil || running(pod) && !d.siblings.requests.evicted(pod)
		default:
			return false
		}
	})
	return maps.Clone(x.byUID)
}

// victimsByPreemptor returns the victims that are not gone yet.
func (d *Decider) victimsByPreemptor() map[evictedfor.Preemptor][]chosenVictim {
	victims := map[types.UID]chosenVictim{}
	for _, pod := range d.index.terminating() {
		victims[pod.UID] = chosenVictim{pod: pod, evictedFor: evictedFor(pod)}
	}
	maps.Copy(victims, d.leavingVictims())
	byPreemptor := map[evictedfor.Preemptor][]chosenVictim{}
	for _, v := range victims {
		for _, p := range evictedfor.PreemptorsOf(v.evictedFor) {
			byPreemptor[p] = append(byPreemptor[p], v)
		}
	}
	return byPreemptor
}

// readDecisions returns a stuck victim of a pod or group, or nil. It also reports whether the preemptor may evict nobody more.
func (g *guard) readDecisions(members []*v1.Pod) (stuckVictim *v1.Pod, areUsedUp bool) {
	if len(g.stuck) == 0 {
		return nil, false
	}
	victimsOf := g.d.victimsByPreemptor()
	decisionsFor := func(pods ...*v1.Pod) (decisions evictedfor.Decisions, stuck []*v1.Pod) {
		decisions = evictedfor.Decisions{}
		for _, pod := range pods {
			for _, v := range victimsOf[asPreemptor(pod)] {
				victim := g.stuck[v.pod.UID]
				if decisions.Add(v.evictedFor, victim != nil); victim != nil {
					stuck = append(stuck, victim)
				}
			}
		}
		return decisions, stuck
	}
	own, stuck := decisionsFor(members...)
	if len(stuck) == 0 {
		return nil, false
	}
	for _, pod := range members {
		delete(victimsOf, asPreemptor(pod))
	}
	return slices.MinFunc(stuck, compareNames), own.AreUsedUp(func(yield func(evictedfor.Decisions) bool) {
		pods, _ := g.d.state.lister.Pods(g.namespace).List(labels.Everything()) // an informer does not fail
		for _, pod := range pods {
			if metav1.GetControllerOfNoCopy(pod) == nil || victimsOf[asPreemptor(pod)] == nil || !g.d.sharesDecisions(pod, members[0]) {
				continue
			}
			if decisions, _ := decisionsFor(pod); !yield(decisions) {
				return
			}
		}
	})
}

func (d *Decider) sharesDecisions(pod, with *v1.Pod) bool {
	p, _ := d.state.convert(pod) // one that is invalid is no sibling
	other, _ := d.state.convert(with)
	return p != nil && other != nil && library.Rules.SharesDecisions(p, other)
}
