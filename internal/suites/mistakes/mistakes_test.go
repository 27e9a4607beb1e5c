package mistakes_test

import (
	"testing"
	"time"

	"example.com/preemption"
)

// PDBs.

func TestPDBWithoutNamespace(t *testing.T) {
	refuses(t, "PDB db selects it, but has no namespace", func(s *scene) {
		b := pdb("db", 0)
		b.Namespace = ""
		s.load(guarded(b))
		s.evicts(s.decide(respectful, urgent()).Delete, "api")
	})
}

func TestPDBWithoutSelector(t *testing.T) {
	refuses(t, "shop/db has no selector", func(s *scene) {
		s.load(guarded(&preemption.PodDisruptionBudget{Namespace: "shop", Name: "db"}))
		if r := s.decide(respectful, urgent()); len(r.Delete) > 0 && r.Delete[0].Name == "db" {
			s.Error("evicts db")
		}
	})
}

func TestPDBWithEmptySelectorUnder137(t *testing.T) {
	play(t, func(s *scene) {
		state := guarded(&preemption.PodDisruptionBudget{Namespace: "shop", Name: "all", Selector: &preemption.Selector{}})
		state.Release = preemption.Release137
		s.load(state)
		s.evicts(s.decide(respectful, urgent()).Delete)
	})
}

func TestPDBWithSlashInLabel(t *testing.T) {
	play(t, func(s *scene) {
		state := guarded(pdb("db", 0))
		state.Pods[0].Labels["app"], state.DisruptionBudgets[0].Selector.MatchLabels["app"] = "team/db", "team/db"
		s.load(state)
		s.evicts(s.decide(respectful, urgent()).Delete, "api")
	})
}

func TestPDBNeverRefilled(t *testing.T) {
	play(t, func(s *scene) {
		s.load(web())
		s.evicts(s.commit(respectful, urgent()).Delete, "web-0")
		s.ok(s.RemovePod("shop", "web-0"))
		s.ok(s.RemovePod("shop", "urgent")) // it has run and finished
		s.ok(s.AddPod(pod("web-2", "a", 100, 4, young)))
		s.evicts(s.decide(respectful, pod("next", "", 1000, 4)).Delete, "web-2")
	})
}

func TestPDBNotLoweredAfterCrash(t *testing.T) {
	play(t, func(s *scene) {
		s.load(web())
		s.ok(s.RemovePod("shop", "web-0"))
		s.ok(s.AddPod(pod("other", "a", 2000, 4)))
		s.evicts(s.decide(respectful, urgent()).Delete)
	})
}

func TestPDBSetAgainAfterCommit(t *testing.T) {
	play(t, func(s *scene) {
		s.load(web())
		s.evicts(s.commit(respectful, urgent()).Delete, "web-0")
		s.ok(s.SetBudget(keeping(1, "web"))) // a periodic copy from the user's configuration
		s.evicts(s.decide(respectful, pod("next", "", 1000, 4)).Delete)
	})
}

func TestReplacementWithTheVictimsName(t *testing.T) {
	play(t, func(s *scene) {
		s.load(web())
		s.evicts(s.commit(respectful, urgent()).Delete, "web-0")
		s.ok(s.RemovePod("shop", "web-0"))
		s.ok(s.RemovePod("shop", "urgent"))
		s.ok(s.AddPod(pod("web-0", "a", 100, 4, func(p *preemption.Pod) { p.UID = "second" })))
		s.ok(s.RemovePod("shop", "web-1")) // it crashes, so the new web-0 is the last replica
		s.ok(s.AddPod(pod("other", "b", 2000, 4)))
		s.evicts(s.decide(respectful, pod("next", "", 1000, 4)).Delete)
	})
}

// Nodes and pods.

func TestNodeWithoutPodCount(t *testing.T) {
	play(t, func(s *scene) {
		s.load(preemption.ClusterState{Nodes: list(&preemption.Node{Name: "a", Allocatable: preemption.Resources{preemption.CPU: 4000}})})
		s.fits(s.decide(respectful, urgent()).Outcome, true)
	})
}

func TestTwoPodsWithOneUID(t *testing.T) {
	play(t, func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a")})
		first := pod("api-0", "", 1000, 4, func(p *preemption.Pod) { p.NominatedNode = "a" })
		second := pod("api-1", "", 1000, 4, func(p *preemption.Pod) { p.UID = first.UID })
		s.ok(s.AddPod(first))
		s.ok(s.AddPod(second))
		s.fits(s.decide(respectful, second).Outcome, false)
	})
}

func TestTaintWithoutEffect(t *testing.T) {
	refuses(t, "node a: taint gpu has the effect", func(s *scene) {
		state := preemption.ClusterState{Nodes: nodes("a")}
		state.Nodes[0].Taints = list(preemption.Taint{Key: "gpu"})
		s.load(state)
		s.fits(s.decide(respectful, urgent()).Outcome, false)
	})
}

// Objects that are changed in place, and then passed to the cluster again.

func TestLabelsChangedInPlace(t *testing.T) {
	play(t, func(s *scene) {
		state := guarded(pdb("db", 0))
		db := state.Pods[0]
		db.Labels["app"] = "canary"
		s.load(state)
		db.Labels["app"] = "db"
		s.ok(s.UpdatePod(db))
		s.evicts(s.decide(respectful, urgent()).Delete, "api")
	})
}

func TestNodeChangedInPlace(t *testing.T) {
	play(t, func(s *scene) {
		state := preemption.ClusterState{Nodes: nodes("a"), Pods: list(pod("batch-0", "a", 100, 1), pod("batch-1", "a", 200, 1))}
		s.load(state)
		state.Nodes[0].Allocatable[preemption.CPU] = 2000
		s.ok(s.UpdateNode(state.Nodes[0]))
		s.evicts(s.decide(respectful, pod("urgent", "", 1000, 1)).Delete, "batch-0")
	})
}

func TestSelectorChangedInPlace(t *testing.T) {
	play(t, func(s *scene) {
		b := pdb("old", 0)
		s.load(guarded(b))
		b.Selector.MatchLabels["app"] = "db"
		s.ok(s.SetBudget(b))
		s.evicts(s.decide(respectful, urgent()).Delete, "api")
	})
}

func TestGroupChangedInPlace(t *testing.T) {
	play(t, func(s *scene) {
		g := &preemption.PodGroup{Namespace: "shop", Name: "train", Priority: 100, DisruptionMode: preemption.DisruptSingle}
		s.load(training(g))
		g.DisruptionMode = preemption.DisruptAll
		s.ok(s.SetPodGroup(g))
		s.evicts(s.decide(respectful, urgent()).Delete, "train-0", "train-1")
	})
}

// The loop.

func TestDeadlineSetOnACopyFromDelete(t *testing.T) {
	play(t, func(s *scene) {
		victim := s.evictedOld().Delete[0].Clone()
		victim.TerminatesAt = noon.Add(30 * time.Second)
		s.ok(s.UpdatePod(victim))
		s.evicts(s.decide(respectful, s.Pod("shop", "urgent")).Delete)
	})
}

func TestVictimReportedAsMerelyDeleted(t *testing.T) {
	play(t, func(s *scene) {
		s.evictedOld()
		s.ok(s.UpdatePod(pod("old", "a", 100, 4, func(p *preemption.Pod) {
			p.Termination, p.TerminatesAt = preemption.TerminatingOther, noon.Add(30*time.Second)
		})))
		s.evicts(s.decide(respectful, s.Pod("shop", "urgent")).Delete)
	})
}

func TestReplacementClonedFromItsVictim(t *testing.T) {
	play(t, func(s *scene) {
		s.evictedOld()
		again := s.Pod("shop", "old").Clone() // it keeps the Termination
		again.Name, again.UID, again.NodeName, again.Start = "again", "again", "", time.Time{}
		s.ok(s.AddPod(again))
		s.evicts(s.decide(respectful, again).Delete)
	})
}

// Groups and gangs.

func TestGroupWithoutPriorityUnder137(t *testing.T) {
	play(t, func(s *scene) {
		state := training(&preemption.PodGroup{Namespace: "shop", Name: "train", DisruptionMode: preemption.DisruptAll})
		state.Release = preemption.Release137
		s.load(state)
		s.evicts(s.decide(respectful, pod("low", "", 1, 4)).Delete)
	})
}

func TestAtomicGroupUnder136(t *testing.T) {
	play(t, func(s *scene) {
		state := training(&preemption.PodGroup{Namespace: "shop", Name: "train", Priority: 100, DisruptionMode: preemption.DisruptAll})
		state.Release = preemption.Release136
		s.load(state)
		s.evicts(s.decide(respectful, urgent()).Delete, "train-0", "train-1")
	})
}

func TestGangWithoutPriority(t *testing.T) {
	play(t, func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a", "b"), Pods: list(pod("ci-0", "a", 100, 4), pod("ci-1", "b", 100, 4))})
		g := &preemption.Gang{Namespace: "shop", Name: "train", Members: list(pod("train-0", "", 800, 4), pod("train-1", "", 800, 4))}
		s.evicts(s.decideGang(g, preemption.BestPlacement{}).Delete, "ci-0", "ci-1")
	})
}

func TestGangAboveItsMembers(t *testing.T) {
	refuses(t, "give the members the gang's priority", func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a"), Pods: list(pod("ci-0", "a", 100, 4))})
		g := &preemption.Gang{Namespace: "shop", Name: "train", Priority: 800, Members: list(pod("train-0", "", 0, 4))}
		s.ok(s.CommitGroup(s.decideGang(g, preemption.BestPlacement{})))
		s.ok(s.RemovePod("shop", "ci-0"))
		s.fits(s.decide(respectful, pod("ci-1", "", 100, 4)).Outcome, false) // the victim's replacement
	})
}

func TestNilPlanner(t *testing.T) {
	play(t, func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a", "b", "c"), Pods: list(pod("notebook", "c", 100, 1))})
		members := list(pod("launcher", "", 800, 1), pod("train-0", "", 800, 4), pod("train-1", "", 800, 4))
		s.evicts(s.decideGang(&preemption.Gang{Namespace: "shop", Name: "train", Priority: 800, Members: members}, nil).Delete)
	})
}

// Settings.

func TestFiltersWithoutResources(t *testing.T) {
	refuses(t, "append(DefaultFilters(), filter)", func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a"), Pods: list(pod("db", "a", 2000, 4))})
		e := respectful
		e.Filters = list(preemption.NodeFilter("healthy", func(*preemption.Pod, *preemption.Node) preemption.Status { return preemption.Status{} }))
		s.fits(s.decide(e, urgent()).Outcome, false)
	})
}

func TestRefusalWithoutCode(t *testing.T) {
	refuses(t, "filter disk: the disk is full: its status has reasons but no code", func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a")})
		e := respectful
		e.Filters = append(preemption.DefaultFilters(), preemption.NodeFilter("disk", func(*preemption.Pod, *preemption.Node) preemption.Status {
			return preemption.Status{Reasons: list("the disk is full")}
		}))
		s.fits(s.decide(e, urgent()).Outcome, false)
	})
}

func TestNoSettingsSpareTheLastReplica(t *testing.T) {
	play(t, func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a", "b", "c"), Pods: list(
			pod("checkout", "a", 100, 4, young), pod("search-0", "b", 100, 4), pod("search-1", "c", 100, 4))})
		if r := s.decide(preemption.Evaluator{}, urgent()); len(r.Delete) != 1 || r.Delete[0].Name == "checkout" {
			s.Errorf("evicts %v, want one pod of search", r.Delete)
		}
	})
}

func TestRespectedPDBWithUnequalReplicas(t *testing.T) {
	play(t, func(s *scene) {
		s.load(preemption.ClusterState{
			Nodes: nodes("a"), Pods: list(pod("web-large", "a", 100, 3), pod("web-small", "a", 100, 1, young)), DisruptionBudgets: list(pdb("web", 1)),
		})
		s.evicts(s.decide(respectful, pod("urgent", "", 1000, 2)).Delete, "web-large")
	})
}

func TestReplicasAvoidEachOther(t *testing.T) {
	play(t, func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a", "b", "c"), Pods: list(pod("web-0", "a", 100, 1))})
		if r := s.decide(preemption.Evaluator{}, pod("web-1", "", 100, 1)); r.Node.Name == "a" {
			s.Error("both replicas run on a")
		}
	})
}

// The four functions.

func TestFunctionsPDBWithoutNamespace(t *testing.T) {
	refuses(t, "PDB db selects it, but has no namespace", func(s *scene) {
		b := pdb("db", 0)
		b.Namespace = ""
		s.evicts(s.choose(urgent(), guarded(b), enough, nil).Pods(), "api")
	})
}

func TestFunctionsVictimWithoutPriority(t *testing.T) {
	refuses(t, "make it with NewPodVictim", func(s *scene) {
		state := preemption.ClusterState{Nodes: nodes("a"), Pods: list(pod("db", "a", 2000, 4))}
		s.evicts(s.choose(urgent(), state, enough, func(c *preemption.NodeCase) {
			c.Victims = list(&preemption.Victim{Pods: state.Pods, Nodes: state.Nodes})
		}).Pods())
	})
}
