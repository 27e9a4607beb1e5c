package postfilter_test

import (
	"context"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption/kube/postfilter"
)

// The real framework is in k8s.io/kubernetes, which this module must not require. So these tests have a stand-in
// that knows only CPU, and scheduler/examples/postfilter compares the package with DefaultPreemption. Each fake
// embeds its interface, whose other methods differ between releases.

type cpu struct {
	fwk.Resource
	amount int64
}

func (c cpu) GetMilliCPU() int64   { return c.amount }
func (c cpu) Clone() fwk.StateData { return c }

// A podInfo requests one unit of CPU.
type podInfo struct {
	fwk.PodInfo
	pod *v1.Pod
}

func (p podInfo) GetPod() *v1.Pod                  { return p.pod }
func (podInfo) CalculateResource() fwk.PodResource { return fwk.PodResource{Resource: cpu{amount: 1}} }

func newPod(name string, priority int32) *v1.Pod {
	meta := metav1.ObjectMeta{Name: name, UID: types.UID(name), Labels: map[string]string{"name": name}}
	return &v1.Pod{ObjectMeta: meta, Spec: v1.PodSpec{Priority: &priority}}
}

type nodeInfo struct {
	fwk.NodeInfo
	name string
	size int64
	pods []fwk.PodInfo
}

// fullNode returns a node with a pod for each priority. A pod of priority 5 on node a is named a5.
func fullNode(name string, priorities ...int32) *nodeInfo {
	n := &nodeInfo{name: name, size: int64(len(priorities))}
	for _, priority := range priorities {
		n.AddPodInfo(podInfo{pod: newPod(fmt.Sprint(name, priority), priority)})
	}
	return n
}

func (n *nodeInfo) String() string               { return n.name }
func (n *nodeInfo) Node() *v1.Node               { return &v1.Node{Name: n.name} }
func (n *nodeInfo) GetPods() []fwk.PodInfo       { return n.pods }
func (n *nodeInfo) GetAllocatable() fwk.Resource { return cpu{amount: n.size} }
func (n *nodeInfo) GetRequested() fwk.Resource   { return cpu{amount: int64(len(n.pods))} }
func (n *nodeInfo) AddPodInfo(p fwk.PodInfo)     { n.pods = append(n.pods, p) }

func (n *nodeInfo) Snapshot() fwk.NodeInfo {
	return &nodeInfo{name: n.name, size: n.size, pods: slices.Clone(n.pods)}
}

func (n *nodeInfo) RemovePod(_ klog.Logger, pod *v1.Pod) error {
	n.pods = slices.DeleteFunc(n.pods, func(p fwk.PodInfo) bool { return p.GetPod() == pod })
	return nil
}

// A state says how much CPU the preemptor requests.
type state struct {
	fwk.CycleState
	requested int64
}

func (s state) Clone() fwk.CycleState                    { return s }
func (s state) Read(fwk.StateKey) (fwk.StateData, error) { return cpu{amount: s.requested}, nil }

type handle struct{ extenders []postfilter.Extender }

func (h handle) Extenders() []postfilter.Extender        { return h.extenders }
func (handle) NominatedPodsForNode(string) []fwk.PodInfo { return nil }

func (handle) RunPreFilterExtensionAddPod(context.Context, fwk.CycleState, *v1.Pod, fwk.PodInfo, fwk.NodeInfo) *fwk.Status {
	return nil
}

func (handle) RunPreFilterExtensionRemovePod(context.Context, fwk.CycleState, *v1.Pod, fwk.PodInfo, fwk.NodeInfo) *fwk.Status {
	return nil
}

func (handle) RunFilterPluginsWithNominatedPods(_ context.Context, s fwk.CycleState, _ *v1.Pod, n fwk.NodeInfo) *fwk.Status {
	if s.(state).requested+n.GetRequested().GetMilliCPU() > n.GetAllocatable().GetMilliCPU() {
		return fwk.NewStatus(fwk.Unschedulable, "Insufficient cpu")
	}
	return nil
}

type extender struct{ interested, filters, preempts bool }

func (e extender) IsInterested(*v1.Pod) bool { return e.interested }
func (e extender) IsFilter() bool            { return e.filters }
func (e extender) SupportsPreemption() bool  { return e.preempts }

// refusedBy names the plugin that has found too little CPU on every node.
type refusedBy string

func (plugin refusedBy) Get(string) *fwk.Status {
	return fwk.NewStatus(fwk.Unschedulable, "Insufficient cpu").WithPlugin(string(plugin))
}

func (refusedBy) NodesForStatusCode(nodes []fwk.NodeInfo, _ fwk.Code) ([]fwk.NodeInfo, error) {
	return nodes, nil
}

type noPDBs struct{}

func (noPDBs) List(labels.Selector) ([]*policy.PodDisruptionBudget, error) { return nil, nil }
