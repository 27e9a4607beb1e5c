package command

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	v1 "k8s.io/api/core/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/kubectl/explain"
	"example.com/preemption/scheduler/internal/kubectl/live"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/scheduler/internal/kubectl/workload"
)

type capacityOptions struct {
	*source
	requests []string
	priority string
	class    string
	most     int
}

const capacityHelp = `Count how many more pods of one shape fit, without and with preemption, on which
nodes, and which pods they evict.

The shape is the pod template of --pod-file, or --requests. Its priority is that of
--class or --priority, else the manifest's. The pods are scheduled one by one.
Victims are assumed to terminate at once and are not replaced.

Exit codes: 0 if there is room for one at least, 1 if not, 2 on errors.`

func newCapacity(streams genericiooptions.IOStreams) *cobra.Command {
	o := &capacityOptions{source: newSource(streams)}
	cmd := &cobra.Command{
		Use:   "capacity",
		Short: "Count how many more pods fit, and what they evict",
		Long:  capacityHelp,
		Example: `  # Pods of a class and size
  kubectl preemption capacity --class urgent --requests cpu=2,memory=4Gi

  # Pods of a Deployment, against a dump
  kubectl preemption capacity --pod-file deployment.yaml -f dump.json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			defer o.progress.done()
			return o.run(cmd.Context())
		},
	}
	f := cmd.Flags()
	o.addManifestFlags(cmd)
	o.addSchedulerFlag(cmd)
	f.StringSliceVar(&o.requests, "requests", nil, "What a pod requests, such as cpu=500m,memory=1Gi.")
	f.StringVar(&o.priority, "priority", "", "The priority of the pods.")
	f.StringVar(&o.class, "class", "", "The PriorityClass of the pods.")
	f.IntVar(&o.most, "most", 1000, "Where to stop counting.")
	o.addFlags(cmd, false, "wide, json, yaml, jsonpath=..., go-template=... and the others of kubectl")
	return cmd
}

func (o *capacityOptions) run(ctx context.Context) error {
	if err := o.validate(); err != nil {
		return err
	}
	out, err := o.output()
	if err != nil {
		return err
	}
	if out.format == "name" {
		return errors.New("--output: name: there is nothing to name; -o jsonpath='{.nodes[*].node}' lists the nodes")
	}
	s, err := o.situation(ctx, live.Question{Devices: strings.Contains(strings.Join(o.requests, ""), "/")})
	if err != nil {
		return err
	}
	plan, copies, err := o.pods(s)
	if err != nil {
		return err
	}
	c, err := explain.Capacity(ctx, s, plan.Index, plan.Sample(), copies)
	if err != nil {
		return err
	}
	err = out.print(c, nil, c.Warnings, func() error { return o.text(s).Capacity(c) })
	if err == nil && c.Free+c.WithPreemption == 0 {
		err = errNo
	}
	return err
}

func (o *capacityOptions) validate() error {
	switch {
	case o.hasManifest() == (len(o.requests) > 0):
		return errors.New("give the shape of the pods, by either --pod-file or --requests")
	case o.priority != "" && o.class != "":
		return errors.New("--priority and --class exclude each other")
	case !o.hasManifest() && o.priority == "" && o.class == "":
		return errors.New("give the pods' --priority or --class")
	case o.most < 1 || o.most > 100_000:
		return errors.New("--most: want a number from 1 to 100000")
	}
	return o.source.validate()
}

// pods returns a plan whose sample is the shape, and as many pods of it as are counted at most.
func (o *capacityOptions) pods(s *situation.Situation) (*workload.Plan, []*preemption.Pod, error) {
	changes, err := o.changes(s)
	if err != nil {
		return nil, nil, err
	}
	if !o.hasManifest() {
		pod, err := o.requesting(s)
		if err == nil {
			pod, err = s.ApplyAll(changes, pod)
		}
		if err != nil {
			return nil, nil, err
		}
		return &workload.Plan{Index: workload.NewIndex(s), Pods: []*preemption.Pod{pod}}, workload.Copies(s, pod, o.most), nil
	}
	plan, err := workload.NewPlan(s, 1, changes)
	if err != nil {
		return nil, nil, err
	}
	copies, err := plan.Series(o.most)
	return plan, copies, err
}

// changes set the priority.
func (o *capacityOptions) changes(s *situation.Situation) ([]situation.Change, error) {
	text := "priority=" + o.priority
	if o.class != "" {
		if _, err := s.OfClass(o.class); err != nil {
			return nil, fmt.Errorf("--class: %w", err)
		}
		text = "priorityClass=" + o.class
	} else if o.priority == "" {
		return nil, nil
	}
	c, err := situation.ParseChange(text)
	if err != nil {
		return nil, fmt.Errorf("--priority: %q: want a 32-bit integer such as 1000, or give --class", o.priority)
	}
	return []situation.Change{c}, nil
}

// requesting returns a pod with the --requests. Quotas may ask for limits, which equal them.
func (o *capacityOptions) requesting(s *situation.Situation) (*preemption.Pod, error) {
	zero := int32(0)
	// The question is about capacity, so the pod meets the strictest Pod Security level.
	restricted := &v1.SecurityContext{
		RunAsNonRoot: new(true), AllowPrivilegeEscalation: new(false),
		Capabilities: &v1.Capabilities{Drop: []v1.Capability{"ALL"}}, SeccompProfile: &v1.SeccompProfile{Type: v1.SeccompProfileTypeRuntimeDefault},
	}
	p := &v1.Pod{
		Namespace: o.defaultNamespace(), Name: "pod", UID: "capacity",
		Spec: v1.PodSpec{Priority: &zero, Containers: []v1.Container{{Name: "main", SecurityContext: restricted}}},
	}
	for _, ns := range s.Contents.Plugins.Namespaces {
		if level := ns.Labels["pod-security.kubernetes.io/enforce"]; ns.Name == p.Namespace && level != "" && level != "privileged" {
			s.Note("Pod Security was not checked: namespace %s enforces %s, and --pod-file checks a pod against that", ns.Name, level)
		}
	}
	pod, err := s.Add(p, nil)
	if err != nil {
		return nil, err
	}
	pod.Requests = preemption.Resources{}
	for _, text := range o.requests {
		name, value, ok := strings.Cut(text, "=")
		if !ok {
			return nil, fmt.Errorf("--requests: %s: want RESOURCE=QUANTITY", strconv.Quote(text))
		}
		amount, err := situation.ParseAmount(name, value)
		if err != nil {
			return nil, fmt.Errorf("--requests: %w", err)
		}
		if pod, err = s.Requesting(pod, name, amount); err != nil {
			return nil, err
		}
	}
	resources := &kube.PodOf(pod).Spec.Containers[0].Resources
	resources.Limits = resources.Requests
	return pod, nil
}
