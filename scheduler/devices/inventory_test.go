package devices

import (
	"context"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
)

func planGang(t testing.TB, objects kube.Objects, x *inventory, members int, withSum bool) func() (victims int) {
	state, err := objects.State(preemption.Release137)
	judgeDevices(state)
	if withSum {
		countWholeDevices(x, state)
	}
	cluster, clusterErr := preemption.NewCluster(state)
	return func() int {
		e := preemption.Evaluator{Filters: append(preemption.DefaultFilters(), devicesFilter(t.Context(), x))}
		result, planErr := e.PreemptGroup(t.Context(), cluster, &preemption.Gang{Priority: 1000, Members: state.Pods[:members]}, &preemption.BestPlacement{})
		if err := errors.Join(err, clusterErr, planErr); err != nil {
			t.Fatal(err)
		}
		return len(result.Delete)
	}
}

func TestTheExampleOnOtherClusters(t *testing.T) {
	type objects = kube.Objects
	for name, c := range map[string]struct {
		change  func(*objects, *inventory)
		victims int
	}{
		"whole GPUs":                  {func(*objects, *inventory) {}, 3},
		"a GPU that can be shared":    {func(_ *objects, x *inventory) { x.slices["n0"][0].Spec.Devices[0].AllowMultipleAllocations = new(true) }, 1},
		"a member's claim is missing": {func(o *objects, _ *inventory) { o.Pods[0].Spec.ResourceClaims[0].ResourceClaimName = new("absent") }, 0},
		"three GPUs are free, and the fourth is withdrawn from its pod": {func(o *objects, x *inventory) {
			o.Pods, x.slices["n0"][0].Spec.Devices = slices.Delete(o.Pods, 3, 6), x.slices["n0"][0].Spec.Devices[:3]
		}, 0},
	} {
		for _, withSum := range []bool{false, true} {
			t.Run(fmt.Sprint(name, "/", withSum), func(t *testing.T) {
				o, x := fullCluster(1, 4, 3, 1)
				c.change(&o, x)
				if victims := planGang(t, o, x, 3, withSum)(); victims != c.victims {
					t.Errorf("%d victims, want %d", victims, c.victims)
				}
			})
		}
	}
}

func BenchmarkGangOfCustomScheduler(b *testing.B) {
	objects, x := fullCluster(1000, 8, 32, 8)
	for _, withSum := range []bool{false, true} {
		plan := planGang(b, objects, x, 32, withSum)
		b.Run(fmt.Sprint("sum=", withSum), func(b *testing.B) {
			for b.Loop() {
				b.ReportMetric(float64(plan()), "victims")
			}
		})
	}
}

func TestTheFilesToCopyDoNotImportKubeScheduler(t *testing.T) {
	for _, name := range []string{"inventory.go", "tally.go", "allocate.go", "nominees.go", "example_test.go"} {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ImportsOnly)
		if err != nil {
			t.Fatal(err)
		}
		for _, imported := range file.Imports {
			if path := imported.Path.Value; strings.Contains(path, "k8s.io/kubernetes") || strings.Contains(path, "preemption/scheduler") {
				t.Errorf("%s imports %s", name, path)
			}
		}
	}
}

// The pod needs all 32 GPUs of a node, of which one is tainted. The allocator would try two billion subsets.
func TestADryRunBeginsNoNodeAfterATimeout(t *testing.T) {
	objects, x := fullCluster(3, 32, 1, 32)
	x.features.DeviceTaints = true
	x.slices["n1"][0].Spec.Devices[0].Taints = []resourcev1.DeviceTaint{{Effect: resourcev1.DeviceTaintEffectNoSchedule}}
	run, pod, holder := &dryRun{inventory: x, base: x.fixed}, objects.Pods[0], objects.Pods[1:2]
	for i, step := range []struct {
		node    int
		others  []*v1.Pod
		timeout time.Duration
		want    error
	}{{0, nil, 0, nil}, {1, nil, time.Millisecond, context.DeadlineExceeded}, {2, nil, 0, context.DeadlineExceeded}, {0, holder, 0, errNoDevices}} {
		x.timeout = step.timeout
		if err := run.serve(t.Context(), objects.Nodes[step.node], pod, step.others); !errors.Is(err, step.want) {
			t.Errorf("step %d: got %v, want %v", i, err, step.want)
		}
	}
}
