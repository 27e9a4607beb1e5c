package wholecycle

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	fwk "k8s.io/kube-scheduler/framework"
)

// PodTopologySpread compares a zone's count of pods with the lowest count. To keep that minimum up to date, it tracks
// only the two zones that were lowest, which is enough while the pods of one node come and go. But the preemption for a
// group puts victims back in all zones. Once both tracked zones have overtaken a third, the minimum is too high, so the
// scheduler spares a pod that breaks the skew. And a terminating victim is counted when it is put back, although it was
// not counted before.

const zoneRankerName = "ZoneRanker"

// A zoneRanker is a plugin that runs after PodTopologySpread. Of zones with equal counts, that plugin tracks those that
// come first in a map. The ranker chooses them by name instead, so that the same seed always gives the same answer.
type zoneRanker struct {
	fixesCounts bool // it also corrects both faults after each change
}

func (zoneRanker) Name() string { return zoneRankerName }

func (zoneRanker) PreFilter(_ context.Context, state fwk.CycleState, pod *v1.Pod, _ []fwk.NodeInfo) (*fwk.PreFilterResult, *fwk.Status) {
	if len(pod.Spec.TopologySpreadConstraints) == 0 {
		return nil, fwk.NewStatus(fwk.Skip)
	}
	return nil, rankZones(state, nil)
}

func (r zoneRanker) PreFilterExtensions() fwk.PreFilterExtensions {
	if r.fixesCounts {
		return r
	}
	return nil
}

func (zoneRanker) AddPod(_ context.Context, state fwk.CycleState, member *v1.Pod, added fwk.PodInfo, n fwk.NodeInfo) *fwk.Status {
	return correct(state, member, added.GetPod(), n.Node(), -1)
}

func (zoneRanker) RemovePod(_ context.Context, state fwk.CycleState, member *v1.Pod, removed fwk.PodInfo, n fwk.NodeInfo) *fwk.Status {
	return correct(state, member, removed.GetPod(), n.Node(), +1)
}

// correct adds to a zone's count if PodTopologySpread has just changed that for a terminating pod.
func correct(state fwk.CycleState, member, other *v1.Pod, n *v1.Node, by int) *fwk.Status {
	spread := member.Spec.TopologySpreadConstraints[0]
	selector, err := metav1.LabelSelectorAsSelector(spread.LabelSelector)
	if err != nil {
		return fwk.AsStatus(err)
	}
	inPool := labels.SelectorFromSet(member.Spec.NodeSelector).Matches(labels.Set(n.Labels))
	if other.DeletionTimestamp != nil && inPool && selector.Matches(labels.Set(other.Labels)) {
		return rankZones(state, map[string]int{n.Labels[spread.TopologyKey]: by})
	}
	return rankZones(state, nil)
}

// rankZones makes PodTopologySpread track the two lowest zones of a pod's only constraint, once their counts are corrected.
// The type of that plugin's state is not exported, but its fields are.
func rankZones(state fwk.CycleState, corrections map[string]int) *fwk.Status {
	data, err := state.Read("PreFilterPodTopologySpread")
	if err != nil {
		return fwk.AsStatus(err)
	}
	spread := reflect.ValueOf(data).Elem()
	counts := spread.FieldByName("TpValueToMatchNum").Index(0).Interface().(map[string]int)
	for zone, by := range corrections {
		counts[zone] += by
	}
	tracked := spread.FieldByName("CriticalPaths").Index(0).Elem()
	zones := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[a], counts[b]), cmp.Compare(a, b))
	})
	for i, zone := range zones[:min(len(zones), tracked.Len())] {
		tracked.Index(i).FieldByName("TopologyValue").SetString(zone)
		tracked.Index(i).FieldByName("MatchNum").SetInt(int64(counts[zone]))
	}
	return nil
}
