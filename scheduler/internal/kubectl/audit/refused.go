package audit

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"example.com/preemption"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/dump"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/scheduler/internal/kubectl/workload"
)

// Cluster returns the findings of the contents as they are.
func Cluster(c *dump.Contents, release preemption.Release, wanted func(string, map[string]string) bool) *explanation.Audit {
	a := Run(c, nil, situation.Now(c), wanted)
	refused, err := refusedWorkloads(c, nil, release, wanted)
	addRefused(a, refused, err)
	return a
}

// refusedWorkloads returns why existing workloads get no new pods. The manifest, if any, is
// already applied.
func refusedWorkloads(c *dump.Contents, m *dump.Manifest, release preemption.Release, wanted func(string, map[string]string) bool) (map[workload.Key]string, error) {
	withNodes := *c
	withNodes.Cluster.Nodes = slices.Clip(c.Cluster.Nodes)
	addMissingNodes(&withNodes)
	s, err := situation.New(&withNodes, release, nil, situation.Config{})
	if err != nil {
		return nil, err
	}
	s.Manifest = m
	index := workload.NewIndex(s)
	refused, err := index.Refused()
	for key := range refused {
		if !slices.ContainsFunc(index.Specimens(key), func(p *preemption.Pod) bool { return wanted(p.Namespace, p.Labels) }) {
			delete(refused, key)
		}
	}
	return refused, err
}

// addRefused adds the findings. An error is only a warning, since the other checks take inputs
// that cannot be scheduled.
func addRefused(a *explanation.Audit, refused map[workload.Key]string, err error) {
	if err != nil {
		a.Warnings = append(a.Warnings, "whether the API server refuses the pods of existing workloads was not checked: "+err.Error())
	}
	var found []explanation.Finding
	for key, refusal := range refused {
		found = append(found, refusedFinding(key, refusal))
	}
	slices.SortFunc(found, func(a, b explanation.Finding) int { return strings.Compare(a.Problem, b.Problem) })
	a.Findings = append(a.Findings, found...)
}

// refusedClass takes the audit of the cluster and the error of applying a manifest. If the error is
// about a class and a check has a finding for it, that is the only new finding. Otherwise it stays
// an error.
func refusedClass(a *explanation.Audit, err error) (*explanation.Audit, error) {
	refusal, ok := errors.AsType[*dump.ClassRefusal](err)
	if !ok {
		return nil, err
	}
	var id string
	switch c := refusal.Class; {
	case apierrors.IsForbidden(refusal.Reason): // by admission, which checks nothing else
		id = "two-global-defaults"
	case c.Value > highestUserPriority && !strings.HasPrefix(c.Name, systemPrefix):
		id = "class-in-system-range"
	default:
		return nil, err
	}
	found := checks[slices.Index(IDs(), id)]
	a.OnlyNew, a.Known = true, len(a.Findings)
	a.Findings = []explanation.Finding{{
		ID: id, Severity: found.severity, Problem: err.Error(), Fix: found.fix,
		Why: "the API server refuses the class, so applying the manifest fails", Objects: []string{class(refusal.Class)},
	}}
	a.Warnings = append(a.Warnings, "the rest of the manifest was not checked, because it may depend on that class")
	return a, nil
}

func refusedFinding(key workload.Key, refusal string) explanation.Finding {
	return explanation.Finding{
		ID: "pods-refused", Severity: explanation.SeverityWarning, Problem: fmt.Sprintf("%s: %s", key, refusal),
		Why: "the API server does not create its pods", Fix: "change the pod template, or the settings of the namespace",
		Objects: []string{strings.ToLower(key.Kind) + "/" + key.Namespace + "/" + key.Name},
	}
}
