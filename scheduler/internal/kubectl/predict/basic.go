package predict

import (
	"strings"

	"example.com/preemption/simulate"
)

var withoutGang = strings.NewReplacer("beyond the gang's minimum", "beside the rest of its group", "the gang", "its group")

// rewordBasicGroups takes the gang out of the reasons for a basic group's pods. The simulation knows such a group only as
// a gang, but the user has not asked for one.
func (m *Model) rewordBasicGroups(r *simulate.Report) {
	for i := range r.Events {
		if e := &r.Events[i]; e.Reason != "" && m.situation.InBasicGroup(e.Pod) {
			e.Reason = withoutGang.Replace(e.Reason)
		}
	}
	for i := range r.Pods {
		if p := &r.Pods[i]; p.Reason != "" && m.situation.InBasicGroup(p.Pod) {
			p.Reason = withoutGang.Replace(p.Reason)
		}
	}
}
