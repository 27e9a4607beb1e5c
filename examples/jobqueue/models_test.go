package main

import (
	"testing"
	"time"

	"example.com/preemption"
)

// newTwoModels follows the recipe of README.md. The node a1 has A100s, and h1 has H100s.
// It returns the recipe's job, which is not submitted yet.
func newTwoModels(t *testing.T) (*harness, *job) {
	h, nodes := newHarness(t), gpuNodes("a1", "h1")
	s, a100Node, h100Node := h.scheduler, nodes[0], nodes[1]

	a100Node.Allocatable = preemption.Resources{"gpu": 8, "a100": 8}
	h100Node.Allocatable = preemption.Resources{"gpu": 8, "h100": 8}
	check(s.setTeam("ads/a100", 0))
	check(s.setTeam("ads/h100", 8))
	check(s.setTeam("lab/a100", 8))
	check(s.setTeam("lab/h100", 0))
	train := &job{name: "train", team: "ads/h100", tasks: 1, requests: preemption.Resources{"gpu": 8, "h100": 8}}

	h.must(s.cluster.AddNode(a100Node))
	h.must(s.cluster.AddNode(h100Node))
	return h, train
}

func modelJob(name, team, model string, priority int32) *job {
	j := teamJob(name, team+"/"+model, priority, 8)
	j.requests[model] = 8
	return j
}

func TestATeamReclaimsItsModelWhileTheOtherIsIdle(t *testing.T) {
	h, train := newTwoModels(t)
	borrower := h.runs(modelJob("borrower", "lab", "h100", 100), time.Hour, "h1")
	h.expect("train evicts borrower", train)
	h.must(h.remove(borrower))
	h.expect("train on [h1]", borrower)
}

func TestBorrowingOneModelLeavesTheGuaranteeOfTheOther(t *testing.T) {
	h, train := newTwoModels(t)
	h.runs(modelJob("sweep", "ads", "a100", 100), time.Hour, "a1")
	h.runs(modelJob("borrower", "lab", "h100", 100), time.Hour, "h1")
	h.expect("train evicts borrower, tune evicts sweep", train, modelJob("tune", "lab", "a100", 0))
}

func TestAGuaranteeOfOneModelReclaimsNoneOfTheOther(t *testing.T) {
	h, _ := newTwoModels(t)
	h.runs(modelJob("tune", "lab", "a100", 0), 0, "a1")
	h.expect("", modelJob("sweep", "ads", "a100", 100))
}

// This is what the recipe prevents. Lab is within its one guarantee, although it has all the H100s.
func TestOneGuaranteeForBothModelsReclaimsNeither(t *testing.T) {
	h, train := newTwoModels(t)
	h.must(h.setTeam("ads", 8))
	h.must(h.setTeam("lab", 8))
	tune := modelJob("tune", "lab", "h100", 0)
	train.team, tune.team = "ads", "lab"
	h.runs(tune, 0, "h1")
	h.expect("", train)
}
