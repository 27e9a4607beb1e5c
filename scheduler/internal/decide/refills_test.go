package decide

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"
)

// deciderSeeing returns a Decider whose informer has these pods.
func deciderSeeing(t *testing.T, pods ...*v1.Pod) *Decider {
	store := cache.NewIndexer(cache.MetaNamespaceKeyFunc,
		cache.Indexers{indexName: indexKeys, cache.NamespaceIndex: cache.MetaNamespaceIndexFunc})
	for _, pod := range pods {
		if err := store.Add(pod); err != nil {
			t.Fatal(err)
		}
	}
	return &Decider{index: podIndex{store}, state: &state{lister: corelisters.NewPodLister(store)}, siblings: &siblings{}}
}

func jobPod(job, node string) *v1.Pod {
	name := job + "-" + node
	return &v1.Pod{Spec: v1.PodSpec{NodeName: node}, Name: name, UID: types.UID(name),
		OwnerReferences: []metav1.OwnerReference{{Kind: "Job", Name: job, Controller: new(true)}}}
}

func clearAndReject(d *Decider, pod *v1.Pod) {
	d.noteCleared(&preemptor{pods: []*v1.Pod{pod}}, []string{pod.Spec.NodeName})
	d.noteRejection(pod)
}

func wantAvoided(t *testing.T, d *Decider, pod *v1.Pod, want string) {
	t.Helper()
	futile, doubtful := d.nodesToAvoid(pod)
	slices.Sort(futile)
	if got := fmt.Sprint("futile ", futile, ", doubtful ", doubtful); got != want {
		t.Errorf("for %s: %s; want %s", pod.Name, got, want)
	}
}

func TestOnlyARejectionOnAClearedNodeCounts(t *testing.T) {
	for name, change := range map[string]func(*v1.Pod){
		"rejected":           func(*v1.Pod) {},
		"rejected elsewhere": func(p *v1.Pod) { p.Spec.NodeName = "other" },
		"another pod":        func(p *v1.Pod) { p.UID = "other" },
		"ended":              func(p *v1.Pod) { p.Status.StartTime = new(metav1.Now()) },
		"deleted":            func(p *v1.Pod) { p.DeletionTimestamp = new(metav1.Now()) },
		"never bound":        func(p *v1.Pod) { p.Spec.NodeName, p.Status.NominatedNodeName = "", "cleared" },
	} {
		d, pod := deciderSeeing(t), jobPod("urgent", "cleared")
		d.noteCleared(&preemptor{pods: []*v1.Pod{pod}}, []string{"cleared"})
		change(pod)
		d.noteRejection(pod)
		if nodes := d.refills.events(); (len(nodes) > 0) != (name == "rejected") {
			t.Errorf("%s: the nodes %v are passed over", name, nodes)
		}
	}
}

func TestRejectionOfAnyMemberOfTheGroupCounts(t *testing.T) {
	d, members := deciderSeeing(t), []*v1.Pod{jobPod("gang", "n1"), jobPod("gang", "n2")}
	for _, pod := range members {
		pod.Spec.SchedulingGroup = &v1.PodSchedulingGroup{PodGroupName: new("gang")}
	}
	d.noteCleared(&preemptor{pods: members}, []string{"n1", "n2"})
	d.noteRejection(members[1])
	wantAvoided(t, d, jobPod("other", ""), "futile [], doubtful [n2]")
}

func TestWorkloadIsBlamedAfterASecondNode(t *testing.T) {
	bare := func(app, node string) *v1.Pod {
		pod := jobPod(app, node)
		pod.OwnerReferences, pod.Labels = nil, map[string]string{"app": app}
		return pod
	}
	for _, podOf := range []func(workload, node string) *v1.Pod{jobPod, bare} {
		synctest.Test(t, func(t *testing.T) {
			d := deciderSeeing(t)
			for range 2 {
				clearAndReject(d, podOf("tuner", "n1"))
				wantAvoided(t, d, podOf("tuner", ""), "futile [n1], doubtful []")
				wantAvoided(t, d, podOf("other", ""), "futile [], doubtful [n1]")
			}
			for _, node := range []string{"n2", "n1", "n1", "n1"} {
				clearAndReject(d, podOf("tuner", node))
				time.Sleep(refillMemory / 2)
				d.refills.forgetOlder(refillMemory)
				wantAvoided(t, d, podOf("tuner", ""), "futile [], doubtful []")
				wantAvoided(t, d, podOf("other", ""), "futile [], doubtful []")
			}
			clearAndReject(d, podOf("other", "n1"))
			wantAvoided(t, d, podOf("other", ""), "futile [n1], doubtful []")
		})
	}
}

func TestRejectionForRoomThatWasTakenIsNotBlamedOnThePod(t *testing.T) {
	const taken, rejected = "futile [n1], doubtful []", "futile [], doubtful [n1]"
	for name, c := range map[string]struct {
		change func(*v1.Pod)
		want   string
	}{
		"just bound":        {func(*v1.Pod) {}, taken},
		"just started":      {func(p *v1.Pod) { p.Status.StartTime = new(metav1.Now().Rfc3339Copy()) }, taken},
		"there before":      {func(p *v1.Pod) { p.Status.StartTime = new(metav1.Unix(1, 0)) }, rejected},
		"only nominated":    {func(p *v1.Pod) { p.Spec.NodeName, p.Status.NominatedNodeName = "", "n1" }, rejected},
		"of this scheduler": {func(p *v1.Pod) { p.Spec.SchedulerName = "" }, rejected},
	} {
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(time.Second / 2)
			neighbour := jobPod("neighbour", "n1")
			neighbour.Spec.SchedulerName = "second"
			c.change(neighbour)
			d := deciderSeeing(t, neighbour)
			clearAndReject(d, jobPod("urgent", "n1"))
			wantAvoided(t, d, jobPod(name, ""), c.want)
		})
	}
}
