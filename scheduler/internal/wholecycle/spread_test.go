package wholecycle

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"

	v1 "k8s.io/api/core/v1"
	fwk "k8s.io/kube-scheduler/framework"
)

// PodTopologySpread compares a zone's count of pods with the lowest count. To keep that minimum up to date, it tracks
// only the two zones that were lowest, which is enough while the pods of one node come and go. But the preemption for a
// group puts victims back in all zones. Once both tracked zones have overtaken a third, the minimum is too high, so the
// scheduler spares a pod that breaks the skew.

const zoneRankerName = "ZoneRanker"

// A zoneRanker is a plugin that runs after PodTopologySpread. Of zones with equal counts, that plugin tracks those that
// come first in a map. The ranker chooses them by name instead, so that the same seed always gives the same answer.
type zoneRanker struct {
	fixesMinimum bool // it also ranks the zones again after each change, which kube-scheduler does not
}

func (zoneRanker) Name() string { return zoneRankerName }

func (zoneRanker) PreFilter(_ context.Context, state fwk.CycleState, pod *v1.Pod, _ []fwk.NodeInfo) (*fwk.PreFilterResult, *fwk.Status) {
	if len(pod.Spec.TopologySpreadConstraints) == 0 {
		return nil, fwk.NewStatus(fwk.Skip)
	}
	return nil, rankZones(state)
}

func (r zoneRanker) PreFilterExtensions() fwk.PreFilterExtensions {
	if r.fixesMinimum {
		return r
	}
	return nil
}

func (zoneRanker) AddPod(_ context.Context, state fwk.CycleState, _ *v1.Pod, _ fwk.PodInfo, _ fwk.NodeInfo) *fwk.Status {
	return rankZones(state)
}

func (zoneRanker) RemovePod(_ context.Context, state fwk.CycleState, _ *v1.Pod, _ fwk.PodInfo, _ fwk.NodeInfo) *fwk.Status {
	return rankZones(state)
}

// rankZones makes PodTopologySpread track the two lowest zones of a pod's only constraint. The type of that plugin's
// state is not exported, but its fields are.
func rankZones(state fwk.CycleState) *fwk.Status {
	data, err := state.Read("PreFilterPodTopologySpread")
	if err != nil {
		return fwk.AsStatus(err)
	}
	spread := reflect.ValueOf(data).Elem()
	counts := spread.FieldByName("TpValueToMatchNum").Index(0).Interface().(map[string]int)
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
