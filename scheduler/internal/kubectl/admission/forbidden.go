package admission

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	security "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"

	"example.com/preemption"
	"example.com/preemption/scheduler/internal/kubectl/dump"
)

// A Gate refuses the pods that their namespace forbids, however much capacity and quota is left.
type Gate struct {
	contents   *dump.Contents
	namespaces map[string]*v1.Namespace
	version    security.Version // of the API server
	gke        bool
}

// NewGate returns the gate of a cluster.
func NewGate(c *dump.Contents, release preemption.Release) (*Gate, error) {
	version, err := security.ParseVersion("v" + release.String())
	g := &Gate{contents: c, namespaces: map[string]*v1.Namespace{}, version: version, gke: limitsCriticalClasses(c)}
	for _, n := range c.Plugins.Namespaces {
		g.namespaces[n.Name] = n
	}
	return g, err
}

// Check returns why the pod is refused, or "". A doubt is a rule that the input cannot decide.
func (g *Gate) Check(p *v1.Pod) (refusal, doubt string, err error) {
	if ns := g.namespaces[p.Namespace]; ns != nil {
		if ns.Status.Phase == v1.NamespaceTerminating {
			return fmt.Sprintf("namespace %s is being deleted and accepts no new pods", ns.Name), "", nil
		}
		if refusal, err := g.podSecurity(p, ns); err != nil || refusal != "" {
			return refusal, "", err
		}
	}
	if !g.gke || !slices.Contains(criticalClasses, p.Spec.PriorityClassName) || p.Namespace == "kube-system" {
		return "", "", nil
	}
	rule := fmt.Sprintf("GKE admits pods of class %s only in a namespace with a ResourceQuota of that scope", p.Spec.PriorityClassName)
	if len(g.contents.ResourceQuotas) == 0 {
		return "", rule + ", and the input has no ResourceQuotas to tell by", nil
	}
	covered, err := g.coversClass(p)
	if err != nil || covered {
		return "", "", err
	}
	return fmt.Sprintf("%s, and %s has none", rule, p.Namespace), "", nil
}

var securityChecks = sync.OnceValues(func() (policy.Evaluator, error) { return policy.NewEvaluator(policy.DefaultChecks(), nil) })

// podSecurity applies the level that the namespace's labels enforce.
func (g *Gate) podSecurity(p *v1.Pod, ns *v1.Namespace) (refusal string, err error) {
	open := security.LevelVersion{Level: security.LevelPrivileged, Version: security.LatestVersion()}
	levels, _ := security.PolicyToEvaluate(ns.Labels, security.Policy{Enforce: open}) // an invalid level is restricted
	enforced := levels.Enforce
	if enforced.Level == security.LevelPrivileged {
		return "", nil
	}
	if g.version.Older(enforced.Version) {
		enforced.Version = g.version
	}
	checks, err := securityChecks()
	if err != nil {
		return "", err
	}
	result := policy.AggregateCheckResults(checks.EvaluatePod(enforced, &p.ObjectMeta, &p.Spec))
	if result.Allowed {
		return "", nil
	}
	return fmt.Sprintf("it violates the Pod Security level %s of namespace %s: %s", enforced.Level, ns.Name, result.ForbiddenDetail()), nil
}

var criticalClasses = []string{"system-node-critical", "system-cluster-critical"}

// limitsCriticalClasses looks for signs of GKE's rule, since the API server does not publish its
// admission configuration.
func limitsCriticalClasses(c *dump.Contents) bool {
	ofGKE := func(n *v1.Node) bool {
		return strings.Contains(n.Status.NodeInfo.KubeletVersion, "-gke.") || n.Labels["cloud.google.com/gke-nodepool"] != ""
	}
	refused := func(d *appsv1.Deployment) bool {
		return slices.ContainsFunc(d.Status.Conditions, func(c appsv1.DeploymentCondition) bool {
			return strings.Contains(c.Message, "insufficient quota to match these scopes") && strings.Contains(c.Message, criticalClasses[0])
		})
	}
	return slices.ContainsFunc(c.Cluster.Nodes, ofGKE) || slices.ContainsFunc(c.Deployments, refused) ||
		dump.Find(c.ResourceQuotas, "kube-system", "gcp-critical-pods") != nil
}

// coversClass reports whether a quota of the pod's namespace selects it by its PriorityClass.
func (g *Gate) coversClass(p *v1.Pod) (bool, error) {
	var scopes []v1.ScopedResourceSelectorRequirement
	for _, q := range g.contents.ResourceQuotas {
		if q.Namespace != p.Namespace {
			continue
		}
		for _, name := range q.Spec.Scopes {
			scopes = append(scopes, v1.ScopedResourceSelectorRequirement{ScopeName: name, Operator: v1.ScopeSelectorOpExists})
		}
		if q.Spec.ScopeSelector != nil {
			scopes = append(scopes, q.Spec.ScopeSelector.MatchExpressions...)
		}
	}
	scopes = slices.DeleteFunc(scopes, func(s v1.ScopedResourceSelectorRequirement) bool {
		return s.ScopeName != v1.ResourceQuotaScopePriorityClass
	})
	matching, err := podQuota.MatchingScopes(p, scopes)
	return len(matching) > 0, err
}
