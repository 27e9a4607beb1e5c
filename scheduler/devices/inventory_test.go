package devices

import (
	"context"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/dynamic-resource-allocation/cel"
	"k8s.io/dynamic-resource-allocation/structured"

	"example.com/preemption"
	"example.com/preemption/kube"
)

type oneClass struct{}

func (oneClass) List() ([]*resourcev1.DeviceClass, error)    { return nil, nil }
func (oneClass) Get(string) (*resourcev1.DeviceClass, error) { return &resourcev1.DeviceClass{}, nil }

// fullCluster begins with the pending members of a gang. The priorities of the other pods rise from each to the next.
func fullCluster(nodes, gpus, members int, need int64) (objects kube.Objects, x *inventory) {
	var allSlices []*resourcev1.ResourceSlice
	var claims []*resourcev1.ResourceClaim
	addPod := func(name string, spec v1.PodSpec, count int64) *resourcev1.ResourceClaim {
		spec.ResourceClaims = []v1.PodResourceClaim{{ResourceClaimName: &name}}
		pod := &v1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "ml", Name: name, UID: types.UID(name)}, Spec: spec}
		claim := claimOf(resourcev1.DeviceRequest{Name: "gpu", Exactly: &resourcev1.ExactDeviceRequest{
			DeviceClassName: "gpu", AllocationMode: resourcev1.DeviceAllocationModeExactCount, Count: count}})
		claim.Namespace, claim.Name, claim.OwnerReferences = "ml", name, []metav1.OwnerReference{{UID: pod.UID, Controller: new(true)}}
		objects.Pods, claims = append(objects.Pods, pod), append(claims, claim)
		return claim
	}
	for i := range members {
		addPod(fmt.Sprint("train-", i), v1.PodSpec{Priority: new(int32(1000)), SchedulingGroup: &v1.PodSchedulingGroup{PodGroupName: new("train")}}, need)
	}
	for n := range nodes {
		node := &v1.Node{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("n", n)}, Status: v1.NodeStatus{Allocatable: v1.ResourceList{"pods": resource.MustParse("110")}}}
		slice := &resourcev1.ResourceSlice{Spec: resourcev1.ResourceSliceSpec{NodeName: &node.Name, Pool: resourcev1.ResourcePool{Name: node.Name, ResourceSliceCount: 1}}}
		for i := range gpus {
			name := fmt.Sprint(node.Name, "-", i)
			slice.Spec.Devices = append(slice.Spec.Devices, resourcev1.Device{Name: name})
			addPod(name, v1.PodSpec{NodeName: node.Name, Priority: new(int32((n*gpus + i) % 100))}, 1).Status = resourcev1.ResourceClaimStatus{
				ReservedFor: []resourcev1.ResourceClaimConsumerReference{{Resource: "pods", Name: name}},
				Allocation:  &resourcev1.AllocationResult{Devices: resourcev1.DeviceAllocationResult{Results: []resourcev1.DeviceRequestAllocationResult{{Pool: node.Name, Device: name}}}}}
		}
		objects.Nodes, allSlices = append(objects.Nodes, node), append(allSlices, slice)
	}
	return objects, newInventory(&settings{
		features: structured.Features{ConsumableCapacity: true}, timeout: 10 * time.Second, selectors: cel.NewCache(10, cel.Features{}), classes: oneClass{},
		classOf: func(v1.ResourceName) *resourcev1.DeviceClass { return nil },
		pods:    corelisters.NewPodLister(cache.NewIndexer(cache.MetaNamespaceKeyFunc, nil)),
	}, allSlices, claims)
}

func planGang(t testing.TB, objects kube.Objects, x *inventory, members int, withSum bool) func() (victims int) {
	state, err := objects.State(preemption.Release137)
	if withSum {
		countWholeDevices(x, state)
	}
	cluster, clusterErr := preemption.NewCluster(state)
	return func() int {
		e := preemption.Evaluator{Filters: append(kube.Filters(), devicesFilter(t.Context(), x))}
		result, planErr := e.PreemptGroup(t.Context(), cluster, &preemption.Gang{Priority: 1000, Members: state.Pods[:members]}, &preemption.BestPlacement{})
		if err := errors.Join(err, clusterErr, planErr); err != nil {
			t.Fatal(err)
		}
		return len(result.Delete)
	}
}

// Three members share the one GPU of a node, once its holder is gone.
func TestTheSumRefusesNoShares(t *testing.T) {
	objects, x := fullCluster(1, 1, 3, 1)
	x.slices["n0"][0].Spec.Devices[0].AllowMultipleAllocations = new(true)
	if victims := planGang(t, objects, x, 3, true)(); victims != 1 {
		t.Errorf("%d victims, want 1", victims)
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
	for _, name := range []string{"inventory.go", "allocate.go", "nominees.go", "example_test.go"} {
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
	run, pod, holder := &dryRun{inventory: x, held: x.fixed}, objects.Pods[0], objects.Pods[1:2]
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

func TestBadArgumentsAreRefused(t *testing.T) {
	for want, args := range map[string]runtime.Object{
		`unknown field "filterTimeot"`: &runtime.Unknown{Raw: []byte(`{"filterTimeot": "1s"}`)},
		"filterTimeout: Invalid value": &runtime.Unknown{Raw: []byte(`{"filterTimeout": "-1s"}`)},
		"got *v1.Pod":                  &v1.Pod{},
	} {
		if _, err := New(t.Context(), args, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
