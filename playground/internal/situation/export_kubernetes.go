package situation

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.com/preemption"
)

// YAML writes the situation as a List of Kubernetes objects, with the status that
// the scheduler looks at: what kubectl get -o yaml would print of it, shortened to
// what matters and what an API server requires. As JSON it can be imported again.
func (s *Situation) YAML() (string, error) {
	text, err := s.kubernetes()
	if err != nil {
		return "", err
	}
	var tree any
	if err := json.Unmarshal(text, &tree); err != nil {
		return "", err
	}
	var b strings.Builder
	writeYAML(&b, tree, 0)
	return b.String(), nil
}

// kubernetes is the situation as a List in JSON.
func (s *Situation) kubernetes() ([]byte, error) {
	release, err := preemption.ParseRelease(s.Release)
	if err != nil {
		return nil, err
	}
	list := object{APIVersion: "v1", Kind: "List", Items: s.priorityClasses()}
	add := func(o object) { list.Items = append(list.Items, o) }
	for i := range s.Nodes {
		n := &s.Nodes[i]
		o := object{APIVersion: "v1", Kind: "Node", Metadata: metadata{Name: n.Name, Labels: n.Labels}}
		o.Spec.Unschedulable = n.Cordoned
		o.Status.Allocatable = quantities(n.CPU, n.Memory, n.GPU)
		pods := n.Pods
		if pods == 0 {
			pods = defaultPods
		}
		o.Status.Allocatable["pods"] = strconv.FormatInt(pods, 10)
		add(o)
	}
	for _, p := range slices.Concat(s.Pods, s.Pending) {
		if release.Before(preemption.Release136) { // its pods have no field for a group
			p.Group = ""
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
	return json.Marshal(list)
}

func (s *Situation) budgetStatus(b *Budget) status {
	healthy, selector := int32(0), b.budget().Selector
	for _, p := range s.Pods {
		if !p.Terminating && selector.Matches(p.Labels) {
			healthy++
		}
	}
	desired := max(healthy-b.Allowed, 0)
	return status{DisruptionsAllowed: &b.Allowed, CurrentHealthy: &healthy, DesiredHealthy: &desired, ExpectedPods: &healthy}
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
	for _, p := range slices.Concat(s.Pods, s.Pending) {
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
	if p.Terminating {
		o.Metadata.DeletionTimestamp = epoch.Format(time.RFC3339)
		o.Status.Conditions = []condition{{"DisruptionTarget", "True", "PreemptionByScheduler"}}
	}
	o.Status.NominatedNodeName = p.Nominated
	return o
}

func quantities(cpu, memory, gpu int64) resources {
	r := resources{}
	if cpu != 0 {
		r["cpu"] = strconv.FormatInt(cpu, 10) + "m"
	}
	if memory != 0 {
		r["memory"] = strconv.FormatInt(memory, 10) + "Mi"
	}
	if gpu != 0 {
		r[GPU] = strconv.FormatInt(gpu, 10)
	}
	return r
}

// writeYAML writes what JSON was decoded to, keys in order, empty parts left out.
// Strings are quoted as JSON quotes them, which YAML reads.
func writeYAML(b *strings.Builder, v any, depth int) {
	indent := strings.Repeat("  ", depth)
	switch v := v.(type) {
	case map[string]any:
		keys := make([]string, 0, len(v))
		for key := range v {
			keys = append(keys, key)
		}
		slices.Sort(keys)
		for _, key := range keys {
			if isEmpty(v[key]) {
				continue
			}
			fmt.Fprintf(b, "%s%s:", indent, quoteKey(key))
			writeValue(b, v[key], depth+1)
		}
	case []any:
		for _, x := range v {
			var item strings.Builder
			writeYAML(&item, x, depth+1)
			text := strings.TrimPrefix(item.String(), indent+"  ")
			fmt.Fprintf(b, "%s- %s", indent, text)
		}
	default:
		fmt.Fprintf(b, "%s%s\n", indent, scalar(v))
	}
}

func writeValue(b *strings.Builder, v any, depth int) {
	switch v.(type) {
	case map[string]any, []any:
		b.WriteString("\n")
		writeYAML(b, v, depth)
	default:
		fmt.Fprintf(b, " %s\n", scalar(v))
	}
}

func scalar(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		return `""` // nothing that JSON was decoded to fails
	}
	return string(text)
}

// needsQuotes matches the keys that are not plain words, and the words that YAML does not read as strings.
var needsQuotes = regexp.MustCompile(`(?i)[^a-z]|^(y|n|yes|no|on|off|true|false|null)$`)

func quoteKey(key string) string {
	if needsQuotes.MatchString(key) {
		return strconv.Quote(key)
	}
	return key
}

func isEmpty(v any) bool {
	switch v := v.(type) {
	case map[string]any:
		for _, x := range v {
			if !isEmpty(x) {
				return false
			}
		}
		return true
	case []any:
		return len(v) == 0
	}
	return false
}
