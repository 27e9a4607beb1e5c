package main

import (
	"strings"

	"example.com/preemption"
	"example.com/preemption/internal/trace"
)

// gpuModels returns a filter of our own: it refuses nodes whose GPUs are of a
// model that the pod does not allow. A node selector cannot say "one of these".
// No eviction changes the model, so the refusal is unresolvable. Many pods allow the
// same models, so the filter is one whose answers are kept.
func gpuModels() preemption.Filter {
	return preemption.NodeFilterBy("GPUModels", modelsAllowed, hasOneOf)
}

// modelsAllowed looks up which models the pod allows, "" for all: the row of the trace
// travels with the pod as its Object.
func modelsAllowed(preemptor *preemption.Pod) string {
	if row, ok := preemptor.Object.(*trace.Pod); ok {
		return strings.Join(row.Models, "|")
	}
	return ""
}

func hasOneOf(models string, node *preemption.Node) preemption.Status {
	has := node.Labels[trace.ModelLabel]
	for model := range strings.SplitSeq(models, "|") {
		if model == "" || model == has {
			return preemption.Status{}
		}
	}
	return preemption.Status{Code: preemption.Unresolvable, Reasons: anotherModel}
}

// anotherModel is the reason to refuse, made once.
var anotherModel = []string{"node(s) had another GPU model"}
