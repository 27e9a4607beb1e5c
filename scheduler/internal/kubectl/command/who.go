package command

import (
	"context"
	"slices"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/history"
	"example.com/preemption/scheduler/internal/kubectl/live"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

const whoHelp = `List past preemptions, the latest first, and sum the victims up by workload. The
sources are the events of the scheduler and kubelets, the conditions of terminating
victims, and nominations. With -n, the view role in that namespace is enough.

Exit codes: 0 if no preemption is found, 1 if one is, 2 on errors.`

func newWho(streams genericiooptions.IOStreams) *cobra.Command {
	o := newSource(streams)
	cmd := &cobra.Command{
		Use:   "who",
		Short: "List past preemptions with their victims and preemptors",
		Long:  whoHelp,
		Example: `  # What the cluster still knows
  kubectl preemption who

  # The victims of a team, from a dump
  kubectl preemption who -f dump.json -n team-a`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			defer o.progress.done()
			return runWho(cmd.Context(), o)
		},
	}
	o.addFlags(cmd, true, "wide, name (of the victims), json, yaml, jsonpath=..., go-template=... and the others of kubectl")
	return cmd
}

func runWho(ctx context.Context, o *source) error {
	if err := o.validate(); err != nil {
		return err
	}
	out, err := o.output()
	if err != nil {
		return err
	}
	selector, _ := labels.Parse(o.selector) // validated
	var notes []string
	c, err := o.contents(func(r *live.Reader) {
		r.History(ctx, o.namespace())
		elsewhere := func(p explanation.Preemption) bool {
			return p.Preemptor == nil || p.Preemptor.Gone && p.Preemptor.Namespace != o.namespace()
		}
		if o.namespace() != "" && slices.ContainsFunc(history.Of(r.Contents, o.namespace(), selector).Preemptions, elsewhere) && r.AllPods(ctx) != nil {
			notes = append(notes, "cannot list pods of other namespaces: a preemptor shown as gone may be running in one")
		}
	})
	if err == nil {
		err = c.Require("pods", "events")
	}
	if err != nil {
		return err
	}
	if len(c.Cluster.Pods) == 0 && !c.Live {
		notes = append(notes, "no pods in the input: all victims and preemptors are shown as gone")
	}
	h := history.Of(c, o.namespace(), selector)
	h.Warnings = slices.Concat(c.Warnings(), notes, h.Warnings)
	var names []podName
	for _, p := range h.Preemptions {
		names = append(names, podName{p.Victim.Namespace, p.Victim.Name})
	}
	err = out.print(h, names, h.Warnings, func() error {
		p := o.text(nil)
		p.Now = situation.Now(c)
		return p.History(h)
	})
	if err == nil && len(h.Preemptions) > 0 {
		err = errNo
	}
	return err
}
