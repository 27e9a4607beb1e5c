package decide

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

func TestRecentVictimsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var recent recentVictims
		add := func(i int) {
			recent.add([]*v1.Pod{{UID: types.UID(fmt.Sprint(i)),
				OwnerReferences: []metav1.OwnerReference{{Kind: "Job", Name: "job", Controller: new(true)}}}})
		}
		for i := range 10_000 {
			add(i)
		}
		time.Sleep(59 * time.Minute)
		add(10_000)
		if pods := recent.list(); len(pods) != 10_000 || pods[0].UID != "1" {
			t.Errorf("%d victims are kept, want the newest 10,000", len(pods))
		}
		time.Sleep(2 * time.Minute)
		if pods := recent.list(); len(pods) != 1 || pods[0].UID != "10000" {
			t.Errorf("%d victims are kept, want only that of the last hour", len(pods))
		}
	})
}
