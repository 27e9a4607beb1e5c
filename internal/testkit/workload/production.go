package workload

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"example.com/preemption/internal/testkit/golden"
)

const hostname = "kubernetes.io/hostname"

// Production returns full nodes of 30 pods in three zones. Nine nodes in ten run a pod of web and
// every other one a pod of cache, which nobody may evict. Each runs an agent of the lowest
// priority that holds a host port.
func Production(nodes int, seed uint64) golden.Case {
	r := rand.New(rand.NewPCG(seed, 7))
	c := golden.Case{Name: "production", Preemptor: ProductionPods()[0]}
	for i := range nodes {
		name, used := fmt.Sprintf("node-%05d", i), int64(0)
		for j := range 30 {
			cpu, k, id := int64(1+r.IntN(20))*100, r.IntN(600), fmt.Sprintf("p-%d-%d", i, j)
			p := golden.Pod{
				Namespace: fmt.Sprintf("ns-%d", k%50), Name: id, UID: id, Node: name, Priority: int32(k % 4 * 100),
				Requests: golden.Resources{"cpu": cpu}, Labels: map[string]string{"app": fmt.Sprintf("app-%d", k)},
				Start: time.Unix(r.Int64N(1<<30), 0),
			}
			switch {
			case j == 0 && i%10 != 0:
				p.Namespace, p.Labels["app"], p.Priority = "default", "web", 1000
			case j == 1:
				p.Namespace, p.Labels["app"], p.Priority, p.HostPorts = "default", "agent", 0, []golden.HostPort{{Port: 9100}}
			case j == 2 && i%2 == 0:
				p.Namespace, p.Labels["app"], p.Priority = "default", "cache", 1000
			}
			c.Pods, used = append(c.Pods, p), used+cpu
		}
		c.Nodes = append(c.Nodes, golden.Node{
			Name: name, Labels: map[string]string{hostname: name, "zone": strconv.Itoa(i % 3)},
			Allocatable: golden.Resources{"cpu": used + int64(r.IntN(5))*100, "pods": 110},
		})
	}
	for k := 0; k < 600; k += 7 {
		c.PDBs = append(c.PDBs, golden.PDB{
			Namespace: fmt.Sprintf("ns-%d", k%50), Name: fmt.Sprintf("b-%d", k), Selector: appSelector(fmt.Sprintf("app-%d", k)), Allowed: int32(r.IntN(3)),
		})
	}
	return c
}

func appSelector(name string) *golden.Selector {
	return &golden.Selector{MatchLabels: map[string]string{"app": name}}
}

// ProductionPods returns preemptors for [Production], with the constraints that real pods have.
// Preemption does not help those whose names say so.
func ProductionPods() []golden.Pod {
	terms := func(name, key string) *golden.PodAffinity {
		return &golden.PodAffinity{Required: []golden.PodTerm{{Selector: appSelector(name), TopologyKey: key}}}
	}
	spread := func(key string) []golden.SpreadConstraint {
		return []golden.SpreadConstraint{{MaxSkew: 1, TopologyKey: key, WhenUnsatisfiable: golden.DoNotSchedule, Selector: appSelector("web")}}
	}
	pod := func(name string, priority int32, cpu int64, p golden.Pod) golden.Pod {
		p.Namespace, p.Name, p.UID, p.Priority = "default", name, name, priority
		p.Requests, p.Labels = golden.Resources{"cpu": cpu}, map[string]string{"app": "web"}
		return p
	}
	return []golden.Pod{
		pod("resources", 1000, 3000, golden.Pod{}),
		pod("anti-affinity-to-own-app", 1000, 3000, golden.Pod{Affinity: &golden.Affinity{AntiPod: terms("web", hostname)}}),
		pod("anti-affinity-to-victims", 1000, 3000, golden.Pod{Affinity: &golden.Affinity{AntiPod: terms("agent", hostname)}}),
		pod("affinity", 1000, 3000, golden.Pod{Affinity: &golden.Affinity{Pod: terms("cache", hostname)}}),
		pod("spread-zone", 1000, 3000, golden.Pod{Spread: spread("zone")}),
		pod("spread-host", 1000, 3000, golden.Pod{Spread: spread(hostname)}),
		pod("host-port", 1000, 3000, golden.Pod{HostPorts: []golden.HostPort{{Port: 9100}}}),
		pod("no-help-anti-affinity-zone", 1000, 3000, golden.Pod{Affinity: &golden.Affinity{AntiPod: terms("web", "zone")}}),
		pod("no-help-lowest-priority", 0, 3000, golden.Pod{}),
		pod("no-help-too-large", 50, 26000, golden.Pod{}),
	}
}
