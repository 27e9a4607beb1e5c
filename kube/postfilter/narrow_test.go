package postfilter_test

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption/kube/postfilter"
)

const byResources = refusedBy("NodeResourcesFit")

// searchWith selects as kube-scheduler does, except on the nodes that have a status here.
func searchWith(statuses map[string]*fwk.Status) postfilter.Search {
	s := &postfilter.Selector{Handle: handle{}}
	selectVictims := func(ctx context.Context, state fwk.CycleState, pod *v1.Pod, node fwk.NodeInfo, pdbs []*policy.PodDisruptionBudget) ([]*v1.Pod, int, *fwk.Status) {
		if status := statuses[node.Node().Name]; status != nil {
			return nil, 0, status
		}
		return s.Select(ctx, state, pod, node, postfilter.PodVictims(node.GetPods()), pdbs)
	}
	return postfilter.Search{MayEvict: s.MayEvict, SelectVictims: selectVictims, PDBs: noPDBs{}}
}

func TestNarrowLeavesTheNodesWorthEvaluating(t *testing.T) {
	nodes := []fwk.NodeInfo{fullNode("a", 3), fullNode("b", 1), fullNode("c", 2)}
	for _, tc := range []struct {
		name     string
		statuses refusedBy
		extender extender
		boundTo  string
		onB      *fwk.Status
		want     string
	}{
		{name: "the best", want: "[b]"},
		{name: "the cheapest is infeasible", onB: fwk.NewStatus(fwk.Unschedulable), want: "[c]"},
		{name: "the cheapest fails", onB: fwk.NewStatus(fwk.Error), want: "[c b]"},
		{name: "a custom filter counts the CPU", statuses: "Overcommit", want: "[a b c]"},
		{name: "a resize", boundTo: "a", want: "[a b c]"},
		{name: "an extender filters", extender: extender{interested: true, filters: true}, want: "[a b c]"},
		{name: "an extender preempts", extender: extender{interested: true, preempts: true}, want: "[a b c]"},
		{name: "an extender is for other pods", extender: extender{filters: true, preempts: true}, want: "[b]"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			pod := newPod("urgent", 10)
			pod.Spec.NodeName = tc.boundTo
			search := searchWith(map[string]*fwk.Status{"b": tc.onB})
			search.Sample = func(nodes int32) (int32, int32) { return 0, nodes } // without the random offset
			narrowed := postfilter.Narrow(t.Context(), handle{[]postfilter.Extender{tc.extender}}, state{requested: 1}, pod,
				cmp.Or(tc.statuses, byResources), search)
			if got, err := narrowed.NodesForStatusCode(nodes, fwk.Unschedulable); fmt.Sprint(got) != tc.want || err != nil {
				t.Errorf("the nodes are %v with error %v, want %s", got, err, tc.want)
			}
		})
	}
}

func TestNarrowKeepsToTheSample(t *testing.T) {
	nodes := []fwk.NodeInfo{fullNode("a", 1), fullNode("b", 4), fullNode("hopeless", 20), fullNode("c", 3), fullNode("d", 2)}
	for _, tc := range []struct {
		name          string
		offset, count int32
		onC           *fwk.Status
		want          string
	}{
		{name: "a hopeless node does not count", offset: 1, count: 2, want: "[c]"},
		{name: "the sample wraps around", offset: 4, count: 2, want: "[a]"},
		{name: "a sample of none has one node", offset: 1, want: "[b]"},
		{name: "an offset beyond the end", offset: 6, count: 1, want: "[b]"},
		{name: "the evaluator makes up for a refusal", offset: 1, count: 2, onC: fwk.NewStatus(fwk.Unschedulable), want: "[b d a]"},
		{name: "the sample has no candidate", offset: 2, count: 1, onC: fwk.NewStatus(fwk.Unschedulable), want: "[d a b]"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			search := searchWith(map[string]*fwk.Status{"c": tc.onC})
			search.Sample = func(int32) (int32, int32) { return tc.offset, tc.count }
			narrowed := postfilter.Narrow(t.Context(), handle{}, state{requested: 1}, newPod("urgent", 10), byResources, search)
			if got, err := narrowed.NodesForStatusCode(nodes, fwk.Unschedulable); fmt.Sprint(got) != tc.want || err != nil {
				t.Errorf("the nodes are %v with error %v, want %s", got, err, tc.want)
			}
		})
	}
}

// The first node is the cheapest, so the search itself tries no other.
func TestNarrowNoticesInfeasibleNodesThatAreNotCheap(t *testing.T) {
	nodes := []fwk.NodeInfo{fullNode("a", 1)}
	for name := range strings.FieldsSeq("b c d e f behind") {
		nodes = append(nodes, fullNode(name, 5))
	}
	volumes := []v1.Volume{{PersistentVolumeClaim: &v1.PersistentVolumeClaimVolumeSource{}}}
	for _, tc := range []struct {
		name, infeasible string
		volumes          []v1.Volume
		devices          []v1.PodResourceClaim
		want             string
	}{
		{name: "a plain pod", infeasible: "c", want: "[a behind]"},
		{name: "a volume", volumes: volumes, infeasible: "f", want: "[a behind]"},
		{name: "a device", devices: []v1.PodResourceClaim{{}}, infeasible: "f", want: "[a behind]"},
		{name: "a volume that every node can use", volumes: volumes, want: "[a]"},
	} {
		pod := newPod("urgent", 10)
		pod.Spec.Volumes, pod.Spec.ResourceClaims = tc.volumes, tc.devices
		search := searchWith(map[string]*fwk.Status{tc.infeasible: fwk.NewStatus(fwk.UnschedulableAndUnresolvable)})
		search.Sample = func(int32) (int32, int32) { return 0, 6 }
		narrowed := postfilter.Narrow(t.Context(), handle{}, state{requested: 1}, pod, byResources, search)
		if got, err := narrowed.NodesForStatusCode(nodes, fwk.Unschedulable); fmt.Sprint(got) != tc.want || err != nil {
			t.Errorf("%s: the nodes are %v with error %v, want %s", tc.name, got, err, tc.want)
		}
	}
}

func TestNarrowReadsNoPodIfNoResourceIsLacking(t *testing.T) {
	search := searchWith(nil)
	search.MayEvict = func(_, pod *v1.Pod) bool {
		t.Errorf("%s is read", pod.Name)
		return true
	}
	narrowed := postfilter.Narrow(t.Context(), handle{}, state{}, newPod("urgent", 10), refusedBy("NodePorts"), search)
	if got, err := narrowed.NodesForStatusCode([]fwk.NodeInfo{fullNode("a", 1)}, fwk.Unschedulable); len(got) != 1 {
		t.Errorf("the nodes are %v with error %v", got, err)
	}
}

func TestExplainNamesTheReasonsOfHiddenNodes(t *testing.T) {
	nodes := []fwk.NodeInfo{fullNode("a", 1, 20), fullNode("b", 20, 30), fullNode("c", 1, 2)}
	search := searchWith(map[string]*fwk.Status{"c": fwk.NewStatus(fwk.Unschedulable, "over quota")})
	narrowed := postfilter.Narrow(t.Context(), handle{}, state{requested: 2}, newPod("urgent", 10), byResources, search)
	if got, err := narrowed.NodesForStatusCode(nodes, fwk.Unschedulable); len(got) > 0 || err != nil {
		t.Fatalf("the nodes are %v with error %v, want none", got, err)
	}
	const head = "preemption: 0/9 nodes are available: "
	got := narrowed.Explain(fwk.NewStatus(fwk.Unschedulable, head+"2 Insufficient cpu, 3 needs 8 cards, 4 are free, 4 Preemption is not helpful for scheduling."))
	want := head + "3 Insufficient cpu, 3 needs 8 cards, 4 are free, 1 Preemption is not helpful for scheduling, " +
		"1 No preemption victims found for incoming pod, 1 over quota."
	if got.Message() != want {
		t.Errorf("the message is\n%s\nwant\n%s", got.Message(), want)
	}
	for _, status := range []*fwk.Status{nil, fwk.NewStatus(fwk.Unschedulable, "not eligible"), fwk.NewStatus(fwk.Error, "failed")} {
		if got := narrowed.Explain(status); got != status {
			t.Errorf("%v has become %v", status, got)
		}
	}
}

func TestMissingFieldIsNamed(t *testing.T) {
	whole := searchWith(nil)
	for field, search := range map[string]postfilter.Search{
		"MayEvict":      {SelectVictims: whole.SelectVictims, PDBs: whole.PDBs},
		"SelectVictims": {MayEvict: whole.MayEvict, PDBs: whole.PDBs},
		"PDBs":          {MayEvict: whole.MayEvict, SelectVictims: whole.SelectVictims},
	} {
		_, err := postfilter.Narrow(t.Context(), handle{}, state{}, newPod("urgent", 10), byResources, search).NodesForStatusCode(nil, fwk.Unschedulable)
		if !strings.Contains(fmt.Sprint(err), field+" is nil") {
			t.Errorf("without %s the error is %v", field, err)
		}
	}
	if got := selected(t, &postfilter.Selector{}, newPod("urgent", 10), fullNode("a", 1)); !strings.Contains(got, "Handle is nil") {
		t.Errorf("without Handle the answer is %s", got)
	}
}
