package situation

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"example.com/preemption"
)

// settingsName is that of the ConfigMap which has what a situation says beyond its objects.
const settingsName = "preemption-playground"

// settings are the content of that ConfigMap.
type settings struct {
	Title   string  `json:"title,omitempty"`
	Release string  `json:"release"`
	Rules   string  `json:"rules,omitempty"`
	Victims string  `json:"victims,omitempty"`
	Budget  string  `json:"budgetPolicy,omitempty"`
	Groups  []Group `json:"groups,omitempty"`
	Gang    *Gang   `json:"gang,omitempty"`
	// GroupOf names each pod's group, for which a pod has no field before 1.36.
	GroupOf map[string]string `json:"groupOf,omitempty"`
	Notes   []string          `json:"notes,omitempty"`
}

// Objects writes the situation as a List of Kubernetes objects in JSON, with the status that the scheduler looks at.
// kubectl can apply it, and [Import] reads it back.
func (s *Situation) Objects() (string, error) {
	release, err := preemption.ParseRelease(s.Release)
	if err != nil {
		return "", err
	}
	rest := settings{s.Title, s.Release, s.Rules, s.Victims, s.Budget, s.Groups, s.Gang, map[string]string{}, s.Notes}
	items := s.priorityClasses()
	add := func(o object) { items = append(items, o) }
	for i := range s.Nodes {
		n := &s.Nodes[i]
		o := object{APIVersion: "v1", Kind: "Node", Metadata: metadata{Name: n.Name, Labels: n.Labels}}
		o.Spec.Unschedulable = n.Cordoned
		o.Status.Allocatable = quantities(n.CPU, n.Memory, n.GPU)
		o.Status.Allocatable["pods"] = quantityText(fmt.Sprint(n.seats()))
		add(o)
	}
	for _, p := range s.allPods() {
		if p.Group != "" && release.Before(preemption.Release136) {
			rest.GroupOf[p.Name], p.Group = p.Group, ""
		}
		add(p.kubernetes())
	}
	for _, b := range s.Budgets {
		o := object{APIVersion: "policy/v1", Kind: "PodDisruptionBudget", Metadata: metadata{Name: b.Name, Namespace: namespace}}
		o.Spec.Selector = &selector{MatchLabels: b.Labels}
		if b.Min != "" {
			o.Spec.MinAvailable = intOrPercent(b.Min)
		}
		if b.Max != "" {
			o.Spec.MaxUnavailable = intOrPercent(b.Max)
		}
		o.Status = s.budgetStatus(&b)
		add(o)
	}
	text, err := json.Marshal(rest)
	if err != nil {
		return "", err
	}
	add(object{APIVersion: "v1", Kind: "ConfigMap", Metadata: metadata{Name: settingsName, Namespace: namespace}, Data: map[string]string{"settings": string(text)}})
	text, err = json.MarshalIndent(map[string]any{"apiVersion": "v1", "kind": "List", "items": items}, "", "  ")
	return string(text), err
}

func (s *Situation) budgetStatus(b *Budget) status {
	var expected, healthy int32
	selector := b.budget().Selector
	for _, p := range s.Pods {
		if p.Terminating || p.Deleted || !selector.Matches(p.Labels) {
			continue
		}
		expected++
		if !p.NotReady {
			healthy++
		}
	}
	desired := max(healthy-b.Allowed, 0)
	disrupted := make(map[string]string)
	for _, name := range b.Disrupted {
		disrupted[name] = epoch.Format(time.RFC3339)
	}
	return status{DisruptedPods: disrupted, DisruptionsAllowed: &b.Allowed, CurrentHealthy: &healthy, DesiredHealthy: &desired, ExpectedPods: &expected}
}

// intOrPercent returns a limit of a PDB. Kubernetes takes a string there only as a percentage.
func intOrPercent(limit string) any {
	if n, err := strconv.Atoi(limit); err == nil {
		return n
	}
	return limit
}

// systemClasses exist in every cluster.
var systemClasses = map[int32]string{2_000_000_000: "system-cluster-critical", 2_000_001_000: "system-node-critical"}

// priorityClasses returns the classes of the pods. The API server refuses a pod whose priority or
// preemption policy is not that of its class.
func (s *Situation) priorityClasses() (classes []object) {
	seen := map[string]bool{}
	for _, p := range s.allPods() {
		name := p.className()
		if seen[name] || systemClasses[p.Priority] != "" {
			continue
		}
		seen[name] = true
		class := object{APIVersion: "scheduling.k8s.io/v1", Kind: "PriorityClass", Metadata: metadata{Name: name}, Value: &p.Priority}
		if p.Never {
			class.PreemptionPolicy = "Never"
		}
		classes = append(classes, class)
	}
	return classes
}

func (p *Pod) className() string {
	name := "priority-" + strings.Replace(fmt.Sprint(p.Priority), "-", "minus-", 1)
	if p.Never {
		name += "-never"
	}
	return cmp.Or(systemClasses[p.Priority], name)
}

// ownerVersions has the API versions of the built-in owners that are not of apps/v1.
var ownerVersions = map[string]string{"Job": "batch/v1", "Node": "v1", "ReplicationController": "v1"}

func (p *Pod) kubernetes() object {
	o := object{APIVersion: "v1", Kind: "Pod", Metadata: metadata{Name: p.Name, Namespace: namespace, Labels: p.Labels}}
	if owner := parseOwner(p.Owner); p.Owner != "" {
		o.Metadata.OwnerReferences = []ownerReference{{
			APIVersion: cmp.Or(ownerVersions[owner.Kind], "apps/v1"), Kind: owner.Kind, Name: owner.Name, UID: p.Owner, Controller: true,
		}}
	}
	o.Spec.NodeName, o.Spec.Priority, o.Spec.NodeSelector = p.Node, &p.Priority, p.NodeSelector
	o.Spec.PriorityClassName = p.className()
	c := container{Name: "main", Image: "pause"}
	c.Resources.Requests = quantities(p.CPU, p.Memory, p.GPU)
	c.Resources.Limits = quantities(0, 0, p.GPU) // an extended resource needs a limit
	o.Spec.Containers = []container{c}
	if p.Grace != 0 {
		o.Spec.TerminationGracePeriodSeconds = &p.Grace
	}
	if p.Never {
		o.Spec.PreemptionPolicy = "Never"
	}
	if p.Group != "" {
		o.Spec.SchedulingGroup = &schedulingGroup{p.Group}
	}
	if p.Start != 0 {
		o.Status.StartTime = epoch.Add(time.Duration(p.Start) * time.Second).Format(time.RFC3339)
	}
	if p.Terminating || p.Deleted {
		o.Metadata.DeletionTimestamp = epoch.Format(time.RFC3339)
	}
	if p.Terminating {
		o.Status.Conditions = []condition{preempted}
	}
	if p.Node != "" && !p.NotReady {
		o.Status.Conditions = append(o.Status.Conditions, condition{Type: "Ready", Status: "True"})
	}
	if p.Unique != o.isUnique() {
		o.Metadata.Annotations = map[string]string{safeToEvict: strconv.FormatBool(!p.Unique)}
	}
	o.Status.NominatedNodeName = p.Nominated
	return o
}

func quantities(cpu int64, memory float64, gpu int64) resources {
	r := resources{}
	if cpu != 0 {
		r["cpu"] = quantityText(fmt.Sprint(cpu, "m"))
	}
	if memory != 0 {
		r["memory"] = quantityText(memoryQuantity(memory))
	}
	if gpu != 0 {
		r[GPU] = quantityText(fmt.Sprint(gpu))
	}
	return r
}

// memoryQuantity writes MiB if they are whole, and bytes otherwise.
func memoryQuantity(mebibytes float64) string {
	if bytes := bytesOf(mebibytes); bytes%bytesInAMeBi != 0 {
		return fmt.Sprint(bytes)
	}
	return fmt.Sprint(int64(mebibytes), "Mi")
}
