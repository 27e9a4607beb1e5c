package simulation

import (
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"

	"example.com/preemption/scheduler/internal/statustext"
)

// The expected values of these scenes are model-labelled.

func (p *play) whyPending(name string) string {
	if _, c := podutil.GetPodCondition(&p.pods[name].Status, v1.PodScheduled); c != nil {
		return c.Message
	}
	return ""
}

// No victim ends, and a drain replaces the condition of each one.
func TestThePluginRemembersADecisionThatAConditionHasLost(t *testing.T) {
	var urgent string
	scene(func(p *play) func() {
		web := service("web", 10, 1000, 30)
		for range 8 {
			p.fill("a", web).hangs = true
		}
		var drain func()
		drain = func() {
			for name := range p.victims {
				p.updatePod(name, func(pod *v1.Pod) { setCondition(pod, v1.DisruptionTarget, "EvictionByEvictionAPI") })
			}
			if time.Since(p.began) < 10*time.Minute {
				p.in(20, drain)
			}
		}
		return func() {
			urgent = p.addPod(service("urgent", 5000, 1000, 30))
			p.in(20, drain)
		}
	}).play(t, "{}", func(p *play) {
		if len(p.victims) != 3 || !strings.Contains(p.whyPending(urgent), statustext.StuckTooOften) {
			t.Errorf("want three victims, and an event that says why: %s\n%s", p.whyPending(urgent), p.story())
		}
	})
}

// A job's old pod has 300 seconds of grace, which is far beyond the limit of other waits.
func TestARestartedJobWaitsUntilItsOldPodIsOverdue(t *testing.T) {
	for name, tt := range map[string]struct {
		args     string
		isGang   bool
		stopsIn  float64
		victims  int
		startsBy float64
	}{
		"a pod":                      {"{}", false, 300, 0, 311},
		"a pod that may wait anyway": {waitArgs, false, 300, 0, 311},
		"a gang":                     {"{}", true, 300, 0, 311},
		"a pod whose old one hangs":  {"{}", false, never, 1, 352},
		"a gang whose old pod hangs": {"{}", true, never, 1, 352},
	} {
		t.Run(name, func(t *testing.T) {
			var next, why string
			scene(func(p *play) func() {
				job := service("train", 5000, 1000, 300)
				if job.kind = "Job"; tt.isGang {
					p.addGroup(job, 1)
				}
				p.fill("a", job)
				p.fill("a", service("web", 10, 1000, 30))
				return func() {
					p.end("train-01", tt.stopsIn)
					next = p.addPod(job)
					p.in(200, func() { why = p.whyPending(next) })
				}
			}).playWith(t, farmProfile(t, tt.args, false), func(p *play) {
				saysWhy := tt.isGang || strings.Contains(why, "waiting for its job's old pods") // kube-scheduler drops a nominated group's message
				if len(p.victims) != tt.victims || p.pendingFor(next) > tt.startsBy || !saysWhy {
					t.Errorf("after 200 seconds it says %q\n%s", why, p.story())
				}
			})
		})
	}
}
