package decide

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// A victim is denied three times. For twenty minutes after that, either one other victim is denied, or ever new ones are.
func TestOnlyNewDenialsKeepAnOldOneFresh(t *testing.T) {
	for _, everNew := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			f := failures{byUID: map[types.UID]failure{}}
			deny := func(victim string) {
				f.note(&v1.Pod{UID: types.UID(victim)}, errors.New("the webhook denied the request"))
				time.Sleep(10 * time.Second)
				f.prune(func(*v1.Pod) bool { return true })
			}
			for range maxDenials {
				deny("first")
			}
			for began := time.Now(); time.Since(began) < 20*time.Minute; {
				victim := "other"
				if everNew {
					victim = time.Now().String()
				}
				deny(victim)
			}
			if avoided := f.lasting(time.Now(), briefOutage).Has("first"); avoided != everNew {
				t.Errorf("with ever new victims %t, the first is avoided: %t", everNew, avoided)
			}
		})
	}
}
