package relocate_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"example.com/preemption/internal/testkit/cputime"
	"example.com/preemption/internal/testkit/size"
)

// Nobody knows the best plan in a large cluster. So this file plants one: it chooses pods to move, and gives other nodes
// just the CPUs for them. The search has to find a plan too.

// A jobRule says where the members of a planted job may run.
type jobRule string

const (
	anywhere       jobRule = "anywhere"
	withinOneRack  jobRule = "within one rack"
	besideDatabase jobRule = "beside a database"
	besideOwnPods  jobRule = "beside each other"
	overAllRacks   jobRule = "spread over racks"
)

const (
	podsPerNode = 30
	memberCPUs  = 8 // Running pods have 1 to 3, so a member needs several moves.
)

// A planting describes a scene. Node i is in rack i modulo racks. Each rack needs a node for every member that it gets.
type planting struct {
	seed                  uint64
	nodes, racks, members int
	rule                  jobRule
}

// plant returns the scene, and the planted plan as the node of each member and each moved pod.
func (x planting) plant() (*scene, map[string]string) {
	random := rand.New(rand.NewPCG(x.seed, 2))
	s := x.fullCluster(random)
	homes := x.addJob(s, random)
	planted := make(map[string]string)
	for i, home := range homes {
		planted[s.Job[i].Name] = s.Nodes[home].Name
	}
	for _, home := range homes {
		freed := int64(0)
		for _, p := range s.Pods[home*podsPerNode:][:podsPerNode] {
			if freed >= memberCPUs || p.Fixed || p.Spread || p.Group != "" {
				continue
			}
			to := &s.Nodes[(home+1+random.IntN(x.nodes-1))%x.nodes] // any other node
			to.CPU += p.CPU
			freed += p.CPU
			planted[p.Name] = to.Name
		}
	}
	return s, planted
}

// fullCluster returns nodes with at most two free CPUs. Their pods are listed node by node, and belong to workloads of
// four. A tenth of the workloads each are atomic groups, have a spread, or may not move.
func (x planting) fullCluster(random *rand.Rand) *scene {
	s := &scene{Pods: make([]pod, x.nodes*podsPerNode)}
	for i := range x.nodes {
		s.Nodes = append(s.Nodes, node{Name: fmt.Sprint("n", i), Rack: fmt.Sprint("r", i%x.racks), CPU: random.Int64N(3)})
	}
	var replica pod
	for i, slot := range random.Perm(len(s.Pods)) {
		if i%4 == 0 {
			replica = pod{App: fmt.Sprint("app", i), CPU: 1 + random.Int64N(3)}
			switch random.IntN(10) {
			case 0:
				replica.Group = replica.App
				s.Groups = append(s.Groups, group{Name: replica.Group})
			case 1:
				replica.Spread = true
			case 2:
				replica.Fixed = true
			}
		}
		n := &s.Nodes[slot/podsPerNode]
		n.CPU += replica.CPU
		replica.Name, replica.Node = fmt.Sprint("p", slot), n.Name
		s.Pods[slot] = replica
	}
	return s
}

// addJob adds the members, and returns the index of a node for each. Those nodes are in one rack, unless the job is
// spread or may run anywhere.
func (x planting) addJob(s *scene, random *rand.Rand) (homes []int) {
	first, step, member := random.IntN(x.racks), x.racks, pod{CPU: memberCPUs}
	switch x.rule {
	case anywhere:
		step = 1
	case overAllRacks:
		step, member.Spread = 1, true
	case withinOneRack:
		s.Rack = true
	case besideOwnPods:
		member.Near = "job"
	case besideDatabase:
		member.Near = "db"
		s.Pods = append(s.Pods, pod{Name: "db", App: "db", Node: s.Nodes[first].Name, Fixed: true})
	}
	s.addMembers(x.members, member)
	for i := range x.members {
		homes = append(homes, first+i*step)
	}
	return homes
}

func TestPlantedPlans(t *testing.T) {
	rules := []jobRule{anywhere, withinOneRack, besideDatabase, besideOwnPods, overAllRacks}
	for seed := range uint64(size.Of(12, 100)) {
		random := rand.New(rand.NewPCG(seed, 3))
		for _, rule := range rules {
			x := planting{
				seed: seed, rule: rule,
				nodes: oneOf(random, 200, 300, 400), racks: oneOf(random, 3, 12), members: oneOf(random, 1, 4, 16),
			}
			t.Run(fmt.Sprintf("%+v", x), func(t *testing.T) {
				s, planted := x.plant()
				if err := s.checkLegal(planted); err != nil {
					t.Fatalf("the planted plan is illegal: %v", err)
				}
				plan, most := s.question(t).plan(t), len(planted)-x.members
				if plan == nil {
					t.Fatalf("there is no plan, but %d moves suffice", most)
				}
				if err := s.checkLegal(destinations(plan)); err != nil {
					t.Errorf("the plan is illegal: %v", err)
				}
				if len(plan.Moves) > most {
					t.Errorf("the plan has %d moves, but %d suffice", len(plan.Moves), most)
				}
			})
		}
	}
}

// BenchmarkLargeJob plans for 256 members on 5,000 nodes in three racks. A member with a spread or pod affinity ranks all
// nodes again, whereas other members share one ranking. It reports no moves if the search misses the planted plan.
func BenchmarkLargeJob(b *testing.B) {
	for _, rule := range []jobRule{anywhere, overAllRacks, besideDatabase} {
		b.Run(string(rule), func(b *testing.B) {
			s, _ := planting{seed: 1, nodes: 5000, racks: 3, members: 256, rule: rule}.plant()
			q := s.question(b)
			defer cputime.Report(b)()
			for b.Loop() {
				if plan := q.plan(b); plan != nil {
					b.ReportMetric(float64(len(plan.Moves)), "moves")
				}
			}
		})
	}
}
