// Dryrun is a whole scheduler on the four functions, without a Cluster. Start reading at cycle.go. Copy the folder,
// and replace this file by your platform. docs/four-functions.md explains the code, and has its limits.
package main

import (
	"fmt"
	"log"
	"slices"
	"time"

	"example.com/preemption"
)

const gpu = "example.com/gpu"

// Each of three nodes runs a replica of a service whose PDB allows one eviction. Of three urgent pods, two share the room
// of one victim, and the third stays pending.
func main() {
	serve := map[string]string{"app": "serve"}
	pdbs := []pdb{{namespace: "lab", name: "serve", selector: preemption.Selector{MatchLabels: serve}, minAvailable: 2}}
	var nodes []*preemption.Node
	var pods []*preemption.Pod
	for i, name := range []string{"a", "b", "c"} {
		replica := pod("serve-"+name, name, 10, 4)
		replica.Labels = serve
		nodes = append(nodes, &preemption.Node{Name: name, Allocatable: preemption.Resources{gpu: 4}})
		pods = append(pods, replica, pod(fmt.Sprint("urgent-", i), "", 100, 2))
	}

	now := time.Unix(0, 0)
	bind := func(pod *preemption.Pod, node string) error {
		fmt.Printf("second %d: bind %s to %s\n", now.Unix(), pod, node)
		return nil
	}
	evict := func(victim *preemption.Pod) error {
		fmt.Printf("second %d: evict %s\n", now.Unix(), victim)
		return nil
	}
	hasEnded := func(p *preemption.Pod) bool { return !isLive(p) && !now.Before(p.TerminatesAt) }

	s := scheduler{filter: fits, bind: bind, evict: evict}
	for range 12 {
		pods = slices.DeleteFunc(pods, hasEnded)
		err := s.schedule(now, nodes, pods, pdbs)
		if err != nil {
			log.Print(err)
		}
		now = now.Add(5 * time.Second)
	}

	for _, p := range pods {
		if p.NodeName == "" {
			fmt.Println(p, "stays pending")
		}
	}
}

// fits checks cordons and resources. Add your other rules, and let them read others, not the node's real pods. A rule
// such as anti-affinity has to hold both ways, so check the others' rules against the pod too.
func fits(pod *preemption.Pod, n *preemption.Node, others []*preemption.Pod) preemption.Status {
	if n.Unschedulable {
		return preemption.Status{Code: preemption.Unresolvable}
	}
	for resource, wanted := range pod.Requests {
		free := n.Allocatable[resource]
		for _, p := range others {
			free -= p.Requests[resource]
		}
		if wanted > max(free, 0) {
			return preemption.Status{Code: preemption.Unschedulable}
		}
	}
	return preemption.Status{}
}

func pod(name, on string, priority int32, gpus int64) *preemption.Pod {
	return &preemption.Pod{Namespace: "lab", Name: name, NodeName: on, Priority: priority, Requests: preemption.Resources{gpu: gpus}}
}
