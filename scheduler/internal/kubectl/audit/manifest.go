package audit

import (
	"cmp"
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/dump"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/scheduler/internal/kubectl/workload"
)

// Change applies a manifest to the contents, and returns the findings that it adds.
func Change(c *dump.Contents, m *dump.Manifest, release preemption.Release, wanted func(string, map[string]string) bool) (*explanation.Audit, error) {
	now, known := situation.Now(c), map[subject]bool{}
	before := subjectsOf(c)
	for _, f := range Run(c, nil, now, wanted).Findings {
		for _, x := range before(f) {
			known[x] = true
		}
	}
	refusedBefore, errBefore := refusedWorkloads(c, nil, release, wanted)
	if err := m.ApplyTo(c); err != nil {
		return refusedClass(Run(c, nil, now, wanted), err)
	}
	existing, errAfter := refusedWorkloads(c, m, release, wanted)
	for _, w := range m.Workloads { // rollOut judges these
		delete(existing, workload.Key{Namespace: w.Namespace, Kind: w.Kind, Name: w.Name})
	}
	refused, assumptions, err := rollOut(c, m, release)
	if err != nil {
		return nil, err
	}
	a, after := Run(c, m, now, wanted), subjectsOf(c)
	all := len(a.Findings) + len(existing)
	maps.DeleteFunc(existing, func(key workload.Key, _ string) bool { return refusedBefore[key] != "" })
	a.Findings = slices.DeleteFunc(a.Findings, func(f explanation.Finding) bool {
		return !slices.ContainsFunc(after(f), func(x subject) bool { return !known[x] })
	})
	addRefused(a, existing, cmp.Or(errBefore, errAfter))
	a.OnlyNew, a.Known = true, all-len(a.Findings)
	a.Findings, a.Warnings = append(a.Findings, refused...), slices.Concat(a.Warnings, m.Warnings(release), assumptions)
	if len(c.ResourceQuotas) > 0 {
		a.Warnings = append(a.Warnings, "ResourceQuotas were not checked: simulate tells whether they admit new pods")
	}
	return a, nil
}

// A subject is one object of a finding. Pods go by their controller, since a rollout renames them.
type subject struct{ id, object string }

func subjectsOf(c *dump.Contents) func(explanation.Finding) []subject {
	controllers := map[string]string{}
	for _, p := range c.Cluster.Pods {
		if o := metav1.GetControllerOfNoCopy(p); o != nil {
			controllers[pod(p)] = controllerKey(p.Namespace, o)
		}
	}
	return func(f explanation.Finding) []subject {
		list := []subject{{id: f.ID}}
		for _, object := range f.Objects {
			list = append(list, subject{f.ID, cmp.Or(controllers[object], object)})
		}
		return list
	}
}

// rollOut gives the contents the pods of the manifest's workloads. It returns findings for those
// whose pods would be refused, and what it assumed about the fields that the manifest lacks.
func rollOut(c *dump.Contents, m *dump.Manifest,
	release preemption.Release) (refused []explanation.Finding, assumptions []string, err error) {
	if len(m.Workloads) == 0 {
		return nil, nil, nil
	}
	addMissingNodes(c)
	s, err := situation.New(c, release, nil, situation.Config{})
	if err != nil {
		return nil, nil, err
	}
	s.Manifest = m // already applied
	plan, err := workload.NewPlan(s, 0, nil)
	if err != nil {
		return nil, nil, err
	}
	pods, replaced := plan.Settled()
	gone := map[*v1.Pod]bool{}
	for _, p := range replaced {
		gone[p] = true
	}
	c.Cluster.Pods = append(slices.DeleteFunc(c.Cluster.Pods, func(p *v1.Pod) bool { return gone[p] }), pods...)
	changed := slices.Concat(pods, replaced)
	for _, b := range c.Cluster.PodDisruptionBudgets {
		selector, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
		selects := func(p *v1.Pod) bool { return p.Namespace == b.Namespace && selector.Matches(labels.Set(p.Labels)) }
		if err == nil && slices.ContainsFunc(changed, selects) {
			b.Status = policyv1.PodDisruptionBudgetStatus{} // it is about the pods before
		}
	}
	refused, err = refusals(s, plan)
	return refused, plan.Assumptions, err
}

// addMissingNodes adds stand-ins, since an audit needs no nodes but a plan does.
func addMissingNodes(c *dump.Contents) {
	have := map[string]bool{"": true}
	for _, n := range c.Cluster.Nodes {
		have[n.Name] = true
	}
	add := func(name string) {
		if !have[name] {
			have[name] = true
			c.Cluster.Nodes = append(c.Cluster.Nodes, &v1.Node{Name: name})
		}
	}
	for _, p := range c.Cluster.Pods {
		add(p.Spec.NodeName)
	}
	if len(c.Cluster.Nodes) == 0 {
		add("any")
	}
}

func refusals(s *situation.Situation, plan *workload.Plan) (found []explanation.Finding, err error) {
	samples := slices.Clone(plan.Pods)
	for _, a := range plan.Applied {
		if a.Replicas > 0 {
			samples = append(samples, a.Sample)
		}
	}
	for _, p := range samples {
		refusal, err := s.Forbids(kube.PodOf(p))
		if err != nil {
			return nil, err
		}
		if refusal = cmp.Or(refusal, plan.Refusal(p)); refusal == "" {
			continue
		}
		found = append(found, refusedFinding(plan.KeyOf(p), refusal))
	}
	return found, nil
}
