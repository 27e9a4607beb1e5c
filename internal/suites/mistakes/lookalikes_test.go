package mistakes_test

import (
	"context"
	"fmt"
	"reflect"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/relocate"
)

// These tests put each rule beside healthy input that resembles the mistake, and beside its variants.

func TestNoNamespacesAtAll(t *testing.T) {
	play(t, func(s *scene) {
		state := guarded(pdb("db", 0))
		state.DisruptionBudgets[0].Namespace, state.Pods[0].Namespace, state.Pods[1].Namespace = "", "", ""
		s.load(state)
		s.evicts(s.decide(respectful, urgent()).Delete, "api")
		s.evicts(s.choose(urgent(), state, enough, nil).Pods(), "api")
	})
}

func TestPDBWithoutNamespaceBesideAPodWithoutOne(t *testing.T) {
	play(t, func(s *scene) {
		state := guarded(pdb("db", 0))
		state.DisruptionBudgets[0].Namespace = ""
		s.load(state)
		s.ok(s.AddPod(pod("other", "", 100, 4, func(p *preemption.Pod) { p.Namespace = "" })))
		s.evicts(s.decide(respectful, urgent()).Delete, "db")
	})
}

func TestPDBWithoutNamespaceWhosePodsStay(t *testing.T) {
	play(t, func(s *scene) {
		b := pdb("api", 0)
		b.Namespace = ""
		s.load(guarded(b))
		s.evicts(s.decide(respectful, urgent()).Delete, "db")
	})
}

func TestGroupWithoutNamespace(t *testing.T) {
	atomic := func(namespace string) *preemption.PodGroup {
		return &preemption.PodGroup{Namespace: namespace, Name: "train", DisruptionMode: preemption.DisruptAll}
	}
	refuses(t, "give the group the Namespace of its pods", func(s *scene) {
		s.load(training(atomic("")))
		s.decide(respectful, urgent())
	})
	refuses(t, "give the group the Namespace of its pods", func(s *scene) {
		s.load(training(atomic("")))
		s.decideGang(&preemption.Gang{Name: "urgent", Members: list(urgent())}, nil)
	})
	refuses(t, "give the group the Namespace of its pods", func(s *scene) {
		state := training(&preemption.PodGroup{Namespace: "shop", Name: "train", Parent: "all"})
		state.CompositePodGroups = list(&preemption.CompositePodGroup{Name: "all", DisruptionMode: preemption.DisruptAll})
		s.load(state)
		s.decide(respectful, urgent())
	})
	play(t, func(s *scene) { // the group comes after its pods, and beside a namesake
		s.load(training(atomic("")))
		s.ok(s.SetPodGroup(atomic("shop")))
		s.evicts(s.decide(respectful, urgent()).Delete, "train-0", "train-1")
	})
}

func TestStatedLimitOfZeroPods(t *testing.T) {
	play(t, func(s *scene) {
		state := preemption.ClusterState{Nodes: nodes("a")}
		state.Nodes[0].Allocatable[preemption.PodCount] = 0
		s.load(state)
		s.fits(s.decide(respectful, urgent()).Outcome, false)
	})
}

func TestRefusedUpdateChangesNothing(t *testing.T) {
	like := pdb("db", 5)
	like.Selector.MatchExpressions = list(preemption.Requirement{Key: "app", Operator: "Like"})
	percent := keeping(50, "db")
	percent.MinAvailable.Percent = true
	tainted := nodes("a")[0]
	tainted.Taints = list(preemption.Taint{Key: "gpu"})
	play(t, func(s *scene) {
		s.load(guarded(pdb("db", 0)))
		before := s.State()
		for i, err := range list(
			s.SetBudget(like), s.SetBudget(percent), s.SetBudget(keeping(-1, "db")), s.UpdateNode(tainted),
			s.SetBudget(&preemption.PodDisruptionBudget{Namespace: "shop", Name: "db"}),
		) {
			if err == nil {
				s.Errorf("update %d is accepted", i)
			}
		}
		if !reflect.DeepEqual(s.State(), before) {
			s.Error("the cluster has changed")
		}
		s.evicts(s.decide(respectful, urgent()).Delete, "api")
	})
}

func TestAsKubeSchedulerAcceptsWhatKubernetesDoes(t *testing.T) {
	play(t, func(s *scene) {
		state := guarded(&preemption.PodDisruptionBudget{Namespace: "shop", Name: "db"})
		state.AsKubeScheduler = true
		state.Nodes = append(state.Nodes, &preemption.Node{Name: "no-pods", Allocatable: preemption.Resources{preemption.CPU: 4000}})
		s.load(state)
		s.evicts(s.decide(preemption.Evaluator{}, urgent()).Delete, "db")
	})
}

func TestUpdateWithoutAnEndTakesTheEvictionBack(t *testing.T) {
	play(t, func(s *scene) {
		s.ok(s.UpdatePod(s.evictedOld().Delete[0]))
		if got := s.Pod("shop", "old").Termination; got != preemption.NotTerminating {
			s.Errorf("the pod's termination is %v", got)
		}
	})
}

func TestDeletedPodThatWasNoVictimIsNotMarked(t *testing.T) {
	play(t, func(s *scene) {
		s.load(guarded(pdb("db", 0)))
		s.ok(s.UpdatePod(pod("api", "b", 200, 4, func(p *preemption.Pod) { p.Termination = preemption.TerminatingOther })))
		if got := s.Pod("shop", "api").Termination; got != preemption.TerminatingOther {
			s.Errorf("the pod's termination is %v", got)
		}
	})
}

func TestGangWithADeletedMemberEvictsNobody(t *testing.T) {
	play(t, func(s *scene) {
		s.load(guarded(pdb("db", 0)))
		member := pod("train-0", "", 800, 4, func(p *preemption.Pod) { p.Termination = preemption.TerminatingOther })
		s.evicts(s.decideGang(&preemption.Gang{Name: "train", Members: list(member)}, nil).Delete)
	})
}

func TestGangWithoutPriorityIsNoHigherThanItsLowestMember(t *testing.T) {
	play(t, func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a", "b"), Pods: list(pod("ci-0", "a", 100, 4), pod("ci-1", "b", 100, 4))})
		s.evicts(s.decideGang(&preemption.Gang{Name: "train", Members: list(pod("train-0", "", 800, 4), pod("train-1", "", 100, 4))}, nil).Delete)
	})
}

func TestGangAboveMembersThatKeepTheirRoom(t *testing.T) {
	for _, member := range list(pod("train-0", "", 0, 4, inTrain), pod("train-0", "", 100, 4)) {
		play(t, func(s *scene) {
			s.load(preemption.ClusterState{Nodes: nodes("a"), Pods: list(pod("ci-0", "a", 100, 4))})
			s.evicts(s.decideGang(&preemption.Gang{Namespace: "shop", Name: "train", Priority: 800, Members: list(member)}, nil).Delete, "ci-0")
		})
	}
}

func TestFiltersThatReadPodsOrAreEmpty(t *testing.T) {
	play(t, func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a"), Pods: list(pod("db", "a", 2000, 4))})
		s.fits(s.decide(preemption.Evaluator{Filters: []preemption.Filter{}}, urgent()).Outcome, true)
		s.fits(s.decide(preemption.Evaluator{Filters: list(preemption.NodeResources())}, urgent()).Outcome, false)
	})
}

func TestRefusalWithoutCodeInAFilterOfPods(t *testing.T) {
	noCode := func(*preemption.Pod, *preemption.Node, []*preemption.Pod) preemption.Status {
		return preemption.Status{Reasons: list("no licence")}
	}
	refuses(t, "no licence: its status has reasons but no code", func(s *scene) {
		s.choose(urgent(), guarded(pdb("db", 0)), noCode, nil)
	})
	refuses(t, "no licence: its status has reasons but no code", func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a")})
		s.decide(preemption.Evaluator{Filters: list(preemption.PodsFilter("licence", true, noCode))}, urgent())
	})
}

// The cluster's own pod is changed, or a map or list that a shallow copy shares with it.
func TestPodChangedInPlaceIsFollowedOrRefused(t *testing.T) {
	for name, change := range map[string]func(*preemption.Pod){
		"label":    func(p *preemption.Pod) { p.Labels["app"] = "db" },
		"request":  func(p *preemption.Pod) { p.Requests[preemption.CPU] = 1000 },
		"priority": func(p *preemption.Pod) { p.Priority = 5000 },
		"start":    func(p *preemption.Pod) { p.Start = noon.Add(-2 * time.Hour) },
		"unique":   func(p *preemption.Pod) { p.Unique = true },
		"owner":    func(p *preemption.Pod) { p.Owner.Name = "other" },
		"group":    inTrain,
	} {
		for _, shallow := range list(false, true) {
			t.Run(fmt.Sprint(name, ", shallow copy ", shallow), func(t *testing.T) {
				play(t, func(s *scene) {
					state := preemption.ClusterState{
						Nodes: nodes("a", "b"), Pods: list(pod("web-0", "a", 100, 4, young), pod("web-1", "b", 100, 4)),
						DisruptionBudgets: list(pdb("db", 0)), PodGroups: list(&preemption.PodGroup{Namespace: "shop", Name: "train", Priority: 5000}),
					}
					s.load(state)
					s.evicts(s.decide(respectful, urgent()).Delete, "web-0")
					changed := state.Pods[0]
					if shallow {
						copied := *changed
						changed = &copied
					}
					change(changed)
					if s.UpdatePod(changed) != nil {
						return
					}
					got := s.decide(respectful, urgent())
					s.load(s.State())
					s.evicts(got.Delete, s.decide(respectful, urgent()).Delete[0].Name)
				})
			})
		}
	}
}

func TestSpreadingYieldsToANominationButNotToPack(t *testing.T) {
	play(t, func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a", "b", "c"), Pods: list(
			pod("web-0", "a", 100, 1), pod("web-1", "a", 100, 1), pod("web-2", "b", 100, 1), pod("web-3", "c", 100, 1))})
		nominee := pod("web-4", "", 100, 1, func(p *preemption.Pod) { p.NominatedNode = "a" })
		for want, got := range map[string]*preemption.Result{
			"b, by its replicas":   s.decide(preemption.Evaluator{}, pod("web-4", "", 100, 1)),
			"a, by its nomination": s.decide(preemption.Evaluator{}, nominee),
			"b, despite Pack":      s.decide(preemption.Evaluator{Pack: preemption.CPU}, pod("web-4", "", 100, 1)),
			"a, as a stranger":     s.decide(preemption.Evaluator{}, pod("api-0", "", 100, 1)),
		} {
			if got.Node.Name != want[:1] {
				s.Errorf("the pod goes to %s, want %s", got.Node, want)
			}
		}
	})
}

func TestCommitLeavesAPodThatFitsAlone(t *testing.T) {
	play(t, func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a"), Pods: list(urgent())})
		s.commit(respectful, s.Pod("shop", "urgent"))
		if len(s.NominatedTo("a")) > 0 || len(s.PodsOn(s.Node("a"))) > 0 {
			s.Error("the pod has taken room")
		}
	})
}

func TestRelocationToANodeWithoutPodCount(t *testing.T) {
	play(t, func(s *scene) {
		state := preemption.ClusterState{Nodes: nodes("a", "b"), Pods: list(pod("web-0", "a", 100, 1), pod("api-0", "b", 100, 1))}
		for _, n := range state.Nodes {
			delete(n.Allocatable, preemption.PodCount)
		}
		s.load(state)
		mover := relocate.Mover{Movable: func(*preemption.Pod) bool { return true }}
		plan, err := mover.Plan(ctx, s.Cluster, &preemption.Gang{Name: "train", Members: list(pod("train-0", "", 100, 4))})
		if s.ok(err); len(plan.Moves) != 1 {
			s.Errorf("the moves are %v, want one", plan.Moves)
		}
	})
}

func TestGroupWithoutNamespaceBesidePodsWithoutOne(t *testing.T) {
	beside := func(group string) func(*scene) {
		return func(s *scene) {
			s.load(training(&preemption.PodGroup{Name: "train", DisruptionMode: preemption.DisruptAll}))
			s.ok(s.AddPod(pod("other", "", 100, 4, func(p *preemption.Pod) { p.Namespace, p.Group = "", group })))
			s.evicts(s.decide(respectful, urgent()).Delete, "train-0")
		}
	}
	play(t, beside("train"))
	refuses(t, "give the group the Namespace of its pods", beside("another"))
	refuses(t, "give the group the Namespace of its pods", beside(""))
}

func TestAsKubeSchedulerAcceptsAPDBWithoutNamespaceAndAnyFilters(t *testing.T) {
	play(t, func(s *scene) {
		state := guarded(pdb("db", 0))
		state.AsKubeScheduler, state.DisruptionBudgets[0].Namespace = true, ""
		s.load(state)
		s.evicts(s.decide(preemption.Evaluator{}, urgent()).Delete, "db")
		s.fits(s.decide(preemption.Evaluator{Filters: list(preemption.NodeSelector())}, urgent()).Outcome, true)
	})
}

func TestFiltersOfNodesAlone(t *testing.T) {
	e := preemption.Evaluator{Filters: list(preemption.All(preemption.NodeSelector()))}
	decide := func(s *scene) {
		s.load(preemption.ClusterState{Nodes: nodes("a")})
		s.fits(s.decide(e, urgent()).Outcome, true)
	}
	refuses(t, "none of the Filters reads a node's pods", decide)
	e.Extenders = list(preemption.Extender{Name: "counts the pods",
		Process: func(_ context.Context, _ *preemption.Pod, all []*preemption.Candidate) ([]*preemption.Candidate, error) {
			return all, nil
		},
	})
	play(t, decide)
}

func TestOnlyTheVictimItselfStaysMarked(t *testing.T) {
	for name, change := range map[string]func(*preemption.Pod){
		"another pod":  func(p *preemption.Pod) { p.UID = "another" },
		"another node": func(p *preemption.Pod) { p.NodeName = "b" },
	} {
		play(t, func(s *scene) {
			s.evictedOld()
			s.ok(s.UpdatePod(pod("old", "a", 100, 4, change, func(p *preemption.Pod) { p.Termination = preemption.TerminatingOther })))
			if got := s.Pod("shop", "old").Termination; got != preemption.TerminatingOther {
				s.Errorf("%s: the termination is %v", name, got)
			}
		})
	}
}

func TestGangWhoseLowestMemberIsBelowAVictim(t *testing.T) {
	high, low := pod("train-0", "", 800, 2), pod("train-1", "", 50, 2)
	decide := func(e preemption.Evaluator, members ...*preemption.Pod) func(*scene) {
		return func(s *scene) {
			s.load(preemption.ClusterState{Nodes: nodes("a"), Pods: list(pod("ci-0", "a", 100, 4))})
			r, err := e.PreemptGroup(ctx, s.Cluster, &preemption.Gang{Namespace: "shop", Name: "train", Priority: 800, Members: members}, nil)
			s.ok(err)
			s.evicts(r.Delete, "ci-0")
		}
	}
	refuses(t, "its member shop/train-1 only 50", decide(respectful, high, low))
	refuses(t, "its member shop/train-1 only 50", decide(respectful, low, high))
	anybody := func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool { return true }
	play(t, decide(preemption.Evaluator{AnyPriority: true, Eligible: anybody}, high, low))
}

func TestVictimsThatMayHaveAPriorityOfZero(t *testing.T) {
	for _, change := range list(
		func(c *preemption.NodeCase) { c.Victims[0].Group = "batch" },
		func(c *preemption.NodeCase) {
			c.Victims[0].Pods, c.Victims[0].Nodes, c.Victims = append(c.Victims[0].Pods, c.Victims[1].Pods...), list(c.Node, c.Node), c.Victims[:1]
		},
	) {
		play(t, func(s *scene) {
			state := preemption.ClusterState{Nodes: nodes("a"), Pods: list(pod("ci-0", "a", 100, 2), pod("ci-1", "a", 100, 2))}
			chosen := s.choose(urgent(), state, enough, func(c *preemption.NodeCase) { c.Victims[0].Priority = 0; change(c) })
			s.evicts(chosen.Pods(), "ci-0", "ci-1")
		})
	}
}
