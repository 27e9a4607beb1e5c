package bursts

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

// fullNodes makes a node of 1200 millicores from each list of pods, which share it equally. The pod web-1 is a replica
// of web, and the words after a name are facts about that pod. The last pod is the youngest.
func fullNodes(nodes ...string) (state preemption.ClusterState) {
	state.AsKubeScheduler = true
	for i, list := range nodes {
		state.Nodes = append(state.Nodes, newNode(i, 1200))
		pods := strings.Split(list, ",")
		for _, text := range pods {
			words := strings.Fields(text)
			owner, _, _ := strings.Cut(words[0], "-")
			p := &preemption.Pod{
				Name: words[0], NodeName: state.Nodes[i].Name, Owner: preemption.Owner{Kind: "ReplicaSet", Name: owner},
				Start: time.Unix(int64(1+len(state.Pods)), 0), Requests: preemption.Resources{preemption.CPU: int64(1200 / len(pods))},
				Unique: slices.Contains(words, "unique"), NotReady: slices.Contains(words, "unready"),
			}
			for _, word := range words[1:] {
				p.Priority += map[string]int32{"negative": -1, "high": 1, "critical": 2000}[word]
			}
			state.Pods = append(state.Pods, p)
		}
	}
	return state
}

func TestWhoGoesInAMixedCluster(t *testing.T) {
	for _, c := range []struct{ name, nodes, want string }{
		{"a spare replica for a step", "web-1 | web-2 | flow-1 unique | flow-2 unique", "web-2"},
		{"no last replica for a step", "web-1 | flow-1 unique | flow-2 unique", "flow-2"},
		{"a member for a last replica, if nothing is spare", "db-1 unique | db-2 unique | checkout", "db-2"},
		{"a spare replica for both", "web-1 | web-2 | db-1 unique | db-2 unique | checkout", "web-2"},
		{"the limit refers to the first decision", "web-0 critical, db-0 critical | web-1, web-2, web-3 | db-1 unique, db-2 unique | checkout", "db-1 db-2"},
		{"no outage of a lower priority for a step", "web-0 critical, flow-0 critical | web-1 high, cache | flow-1 unique high, web-2", "flow-1 web-2"},
		{"the lowest unique pod counts too", "web-0 critical, flow-0 critical | web-1 high, web-2 | web-3 high, flow-1 unique | flow-2 unique high, flow-3 unique", "web-1 web-2"},

		{"the only ready pod stays", "api-1 unready | web-1 | web-2 | api-2", "web-2"},
		{"the only ready pod is no substitute", "api-1 unready | api-2 | checkout", "api-1"},
		{"a service that is starting stays", "web-1 | web-2 | api-1 unready", "web-2"},
		{"one of its two pods is spare", "api-1 unready | api-2 unready | checkout", "api-2"},
		{"or the other, if only that makes room", "api-1 unready | api-2 unready, db critical | checkout", "api-1"},

		{"no more real pods for a placeholder", "web-1, web-2 | web-3, placeholder negative", "web-3 placeholder"},
		{"but as many", "web-1, spare-1 negative | spare-2 critical | web-3, placeholder negative", "web-1 spare-1"},
		{"and more for a service of priority zero", "web-1 high, web-2 high | web-3 high, checkout", "web-1 web-2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			state := fullNodes(strings.Split(c.nodes, "|")...)
			wantVictims(t, preemption.Evaluator{SpareLastReplicas: true}, state, 1200, strings.Fields(c.want)...)
		})
	}
}

func TestUniqueAndNotReadyNeedASetting(t *testing.T) {
	wantVictims(t, preemption.Evaluator{}, fullNodes("web-1", "web-2 unready", "db-1 unique", "db-2 unique"), 1200, "db-2")
}

// The original has built its index of replicas before it is cloned.
func TestReadinessChangesOnlyTheClusterThatIsUpdated(t *testing.T) {
	underBothRules(t, func(t *testing.T, newCluster clusterMaker) {
		state := fullNodes("api-1", "api-2", "checkout")
		original, e := newCluster(state), preemption.Evaluator{SpareLastReplicas: true}
		want := func(c *preemption.Cluster, victim string) {
			t.Helper()
			r, err := e.Preempt(t.Context(), c, urgent(0, 1200))
			check(t, err)
			if got := fmt.Sprint(r.Delete); got != "[/"+victim+"]" {
				t.Errorf("%s is evicted, want %s", got, victim)
			}
		}
		want(original, "api-2")
		clone, unready := original.Clone(), state.Pods[0].Clone()
		unready.NotReady = true
		check(t, clone.UpdatePod(unready))
		want(clone, "api-1")
		want(original, "api-2")
		check(t, clone.UpdatePod(state.Pods[0]))
		want(clone, "api-2")
	})
}

// api-1 has been evicted. It counts as lost once, whether or not the cluster shows that yet.
func TestRecentVictimIsNotTheReadyReplicaThatStays(t *testing.T) {
	for _, shown := range []preemption.Termination{preemption.NotTerminating, preemption.TerminatingByPreemption} {
		state := fullNodes("api-1 critical", "api-2 critical unready", "web-0 critical", "web-1, web-2", "api-3")
		state.Pods[0].Termination = shown
		wantVictims(t, preemption.Evaluator{SpareLastReplicas: true, RecentVictims: state.Pods[:1]}, state, 1200, "web-1", "web-2")
	}
}

// The situations of docs/policies.md. Ray's worker cannot be evicted, but it counts as a replica of the head.
func TestWhatGoesInsteadOfALastReplica(t *testing.T) {
	sparing, ray := preemption.Evaluator{SpareLastReplicas: true}, fullNodes("ray-head unique", "ray-worker unique critical", "checkout")
	wantVictims(t, preemption.Evaluator{}, ray, 1200, "checkout")
	wantVictims(t, sparing, ray, 1200, "ray-head")
	wantVictims(t, sparing, fullNodes("web-0 critical", "web-1, web-2", "checkout"), 1200, "web-1", "web-2")
	wantVictims(t, sparing, fullNodes("web-0 critical", "web-1, web-2, web-3", "checkout"), 1200, "checkout")
}
