package main

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	scheduling "k8s.io/api/scheduling/v1beta1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/kubernetes/pkg/scheduler/framework"
)

const gpu = "example.com/gpu"

var port = []v1.ContainerPort{{HostPort: 80, Protocol: v1.ProtocolTCP}}

func newNode(name, zone string, allocatable v1.ResourceList) *v1.Node {
	allocatable[v1.ResourcePods] = resource.MustParse("250")
	return &v1.Node{
		Name: name, Labels: map[string]string{"host": name, "zone": zone},
		Status: v1.NodeStatus{Capacity: allocatable, Allocatable: allocatable},
	}
}

func newPod(name, app string, priority int32, requests v1.ResourceList) *v1.Pod {
	return &v1.Pod{
		Namespace: "default", Name: name, UID: types.UID(name), Labels: map[string]string{"app": app},
		Spec: v1.PodSpec{Priority: &priority, Containers: []v1.Container{
			{Name: "main", Image: "none", Resources: v1.ResourceRequirements{Requests: requests}}}},
	}
}

// addRunning binds a pod. No two pods may start at the same second, because kube-scheduler leaves that tie to chance.
func (c *cluster) addRunning(p *v1.Pod, node string, second int) {
	p.Spec.NodeName, p.Status.StartTime = node, &metav1.Time{Time: time.Unix(1e9+int64(second), 0)}
	c.pods = append(c.pods, p)
}

func (c *cluster) nominate(t *testing.T, p *v1.Pod, node string) {
	info, err := framework.NewPodInfo(p)
	check(t, err)
	c.nominees[node] = append(c.nominees[node], info)
}

func millicores(n int64) v1.ResourceList {
	return v1.ResourceList{v1.ResourceCPU: *resource.NewMilliQuantity(n, resource.DecimalSI)}
}

func selecting(app string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: map[string]string{"app": app}}
}

func newPDB(namespace, app string, allowed int32) *policy.PodDisruptionBudget {
	return &policy.PodDisruptionBudget{
		Namespace: namespace, Name: app,
		Spec:   policy.PodDisruptionBudgetSpec{Selector: selecting(app)},
		Status: policy.PodDisruptionBudgetStatus{DisruptionsAllowed: allowed},
	}
}

// randomCluster returns six full nodes with kept pods, resized pods, host ports, overlapping PDBs and nominees. Some
// have reached their pod count. Its preemptor may have affinity, anti-affinity, a topology spread or a host port.
func randomCluster(t *testing.T, rng *rand.Rand, groups, sharedPorts bool) cluster {
	app := func() string { return fmt.Sprint("app-", rng.IntN(5)) }
	oneIn := func(n int) bool { return rng.IntN(n) == 0 }
	c := cluster{preemptor: newPod("urgent", app(), 400, millicores(1+rng.Int64N(6000))), nominees: nominator{}}
	addOthers := func(list v1.ResourceList, most int64) {
		for _, name := range []v1.ResourceName{v1.ResourceMemory, v1.ResourceEphemeralStorage, gpu} {
			if oneIn(3) {
				list[name] = *resource.NewQuantity(rng.Int64N(most+1), resource.DecimalSI)
			}
		}
	}
	addOthers(c.preemptor.Spec.Containers[0].Resources.Requests, 10)
	for i := 0; groups && i < 4; i++ {
		c.groups = append(c.groups, &scheduling.PodGroup{
			Namespace: "default", Name: fmt.Sprint("group-", i), UID: types.UID(fmt.Sprint("group-", i)),
			Spec: scheduling.PodGroupSpec{Priority: new(int32(50 + 100*i)),
				DisruptionMode: &scheduling.DisruptionMode{All: &scheduling.AllDisruptionMode{}}},
		})
	}
	starts := rng.Perm(6 * 40)
	for i := range 6 {
		node, used := fmt.Sprint("node-", i), int64(0)
		count := 1 + rng.Int64N(40)
		for j := range count {
			cpu := rng.Int64N(2000)
			p := newPod(fmt.Sprint(node, "-", j), app(), 100*rng.Int32N(5), millicores(cpu))
			addOthers(p.Spec.Containers[0].Resources.Requests, 3)
			if oneIn(6) { // it is being resized, and still has more than its spec says
				cpu += 1500
				p.Status.ContainerStatuses = []v1.ContainerStatus{{Name: "main", Resources: &v1.ResourceRequirements{Requests: millicores(cpu)}}}
			}
			if oneIn(15) {
				p.Labels["example.com/keep"] = ""
			}
			if sharedPorts && oneIn(12) || j == 0 && oneIn(2) {
				p.Spec.Containers[0].Ports = port
			}
			if groups && oneIn(15) {
				g := c.groups[rng.IntN(len(c.groups))]
				p.Spec.SchedulingGroup, p.Spec.Priority = &v1.PodSchedulingGroup{PodGroupName: &g.Name}, g.Spec.Priority
			}
			c.addRunning(p, node, starts[len(c.pods)])
			used += cpu
		}
		c.nodes = append(c.nodes, newNode(node, fmt.Sprint("zone-", i%2), millicores(used)))
		allocatable, half := c.nodes[i].Status.Allocatable, *resource.NewQuantity(1+count/2, resource.DecimalSI)
		allocatable[v1.ResourceMemory], allocatable[v1.ResourceEphemeralStorage], allocatable[gpu] = half, half, half
		if oneIn(4) {
			allocatable[v1.ResourcePods] = *resource.NewQuantity(count-rng.Int64N(2), resource.DecimalSI)
		}
		if oneIn(3) {
			c.nominate(t, newPod(node+"-nominee", app(), 300+100*rng.Int32N(3), millicores(1000)), node)
		}
	}
	if oneIn(4) {
		c.nominate(t, c.preemptor, "node-0")
	}
	for range rng.IntN(5) {
		pdb := newPDB("default", app(), rng.Int32N(4))
		switch rng.IntN(8) {
		case 0:
			pdb.Spec.Selector = nil
		case 1:
			pdb.Spec.Selector = &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
				{Key: "app", Operator: metav1.LabelSelectorOpIn, Values: []string{app(), app()}}}}
		case 2:
			pdb.Status.DisruptedPods = map[string]metav1.Time{"node-0-0": {}, "node-1-0": {}}
		}
		c.pdbs = append(c.pdbs, pdb)
	}

	spec, terms := &c.preemptor.Spec, []v1.PodAffinityTerm{{TopologyKey: "host", LabelSelector: selecting(app())}}
	switch rng.IntN(6) {
	case 0:
		spec.Affinity = &v1.Affinity{PodAffinity: &v1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
	case 1:
		spec.Affinity = &v1.Affinity{PodAntiAffinity: &v1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
	case 2:
		spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{
			{MaxSkew: 1, TopologyKey: "zone", WhenUnsatisfiable: v1.DoNotSchedule, LabelSelector: selecting(app())}}
	case 3:
		spec.Containers[0].Ports = port
	}
	return c
}

// A shape describes full nodes, and a preemptor that needs the room of about so many of their pods. Scattered
// victims hold the GPUs that it needs, whatever their priority. On an infeasible node a higher pod holds them.
// With "port" and "held-port" it needs only a host port, which a lower or a higher pod has.
type shape struct {
	kind          string
	victims, pdbs int
}

// cluster spreads the pods over 1,000 applications in 50 namespaces, and gives some applications a PDB.
func (s shape) cluster(nodes int) cluster {
	const podsOnEach = 30
	rng := rand.New(rand.NewPCG(8, 0))
	owner := func(app int) (namespace, name string) { return fmt.Sprint("team-", app%50), fmt.Sprint("app-", app) }
	gpus, needsGPUs := *resource.NewQuantity(int64(s.victims), resource.DecimalSI), s.kind == "scattered" || s.kind == "infeasible"
	requests := millicores(int64(s.victims)*2000 - 1000)
	if needsGPUs {
		requests = v1.ResourceList{gpu: gpus}
	}
	c := cluster{preemptor: newPod("urgent", "urgent", 1000, requests), nominees: nominator{}}
	needsPort := s.kind == "port" || s.kind == "held-port"
	if needsPort {
		c.preemptor.Spec.Containers[0] = v1.Container{Ports: port}
	}
	starts := rng.Perm(nodes * podsOnEach)
	for i := range nodes {
		node, used := fmt.Sprint("node-", i), int64(0)
		for j := range podsOnEach {
			namespace, app := owner(rng.IntN(1000))
			cpu, priority := 100+rng.Int64N(3801), 100*rng.Int32N(6)
			requests := millicores(cpu)
			if needsGPUs && j < s.victims {
				requests[gpu] = resource.MustParse("1")
			}
			if (s.kind == "infeasible" || s.kind == "held-port") && j == 0 {
				priority = 2000
			}
			p := newPod(fmt.Sprint(node, "-", j), app, priority, requests)
			p.Namespace = namespace
			if needsPort && j == 0 {
				p.Spec.Containers[0].Ports, *p.Spec.Priority = port, max(priority, 500)
			}
			c.addRunning(p, node, starts[len(c.pods)])
			used += cpu
		}
		allocatable := millicores(used)
		allocatable[gpu] = gpus
		c.nodes = append(c.nodes, newNode(node, "zone", allocatable))
	}
	for i := range s.pdbs {
		namespace, app := owner(i)
		c.pdbs = append(c.pdbs, newPDB(namespace, app, rng.Int32N(2)))
	}
	return c
}
