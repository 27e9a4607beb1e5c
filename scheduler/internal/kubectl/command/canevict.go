package command

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"example.com/preemption"
	"example.com/preemption/scheduler/internal/kubectl/explain"
	"example.com/preemption/scheduler/internal/kubectl/live"
)

const canEvictHelp = `Show what could evict a running pod: the pending pods that would, directly or by
a cascade, the lowest priority that may, its PDBs, and its rank on its node.

Exit codes: 0 if nothing that is pending would evict it now, 1 if something would,
2 on errors.`

func newCanEvict(streams genericiooptions.IOStreams) *cobra.Command {
	o := newSource(streams)
	cmd := &cobra.Command{
		Use:   "can-evict [POD | TYPE/NAME | TYPE NAME]",
		Short: "Show what could evict a running pod",
		Long:  canEvictHelp,
		Example: `  # A running pod of the current cluster
  kubectl preemption can-evict web-1 -n shop

  # Of the built-in example
  kubectl preemption can-evict search-2 --example`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			defer o.progress.done()
			return runCanEvict(cmd.Context(), o, args)
		},
		ValidArgsFunction: o.completePods(func(p *preemption.Pod) bool { return p.NodeName != "" }),
	}
	o.addSchedulerFlag(cmd)
	o.addFlags(cmd, false, "wide, name (of the pods that would evict it), json, yaml, jsonpath=..., go-template=... and the others of kubectl")
	return cmd
}

func runCanEvict(ctx context.Context, o *source, args []string) error {
	if err := o.validate(); err != nil {
		return err
	}
	out, err := o.output()
	if err != nil {
		return err
	}
	t, err := o.target(args)
	if err != nil {
		return err
	}
	if t.kind == "PodGroup" {
		return errors.New("ask about a pod: a group's pods go together, or one by one, as its disruption mode says")
	}
	s, err := o.situation(ctx, live.Question{Rollouts: true})
	if err != nil {
		return err
	}
	if t = o.preferPod(s, t); t.kind != "Pod" {
		return fmt.Errorf("ask about a pod, not a %s; simulate shows evictions by workload", t.kind)
	}
	pod, err := s.Running(t.namespace, t.name)
	if err != nil {
		return o.withPast(ctx, s, t, nil, err)
	}
	e, err := explain.Risk(ctx, s, pod)
	if err != nil {
		return err
	}
	var names []podName
	for _, p := range e.Preemptors {
		if p.Would {
			names = append(names, podName{p.Namespace, p.Name})
		}
	}
	err = out.print(e, names, e.Warnings, func() error { return o.text(s).Risk(e) })
	if err == nil && len(names) > 0 {
		err = errNo
	}
	return err
}
