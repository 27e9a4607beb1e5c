package command

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/dump"
	"example.com/preemption/scheduler/internal/kubectl/history"
	"example.com/preemption/scheduler/internal/kubectl/live"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

const whoHelp = `List past preemptions, the latest first, and sum the victims up by workload. The
sources are the events of the scheduler and kubelets, the conditions of terminating
victims, and nominations. With -n, the view role in that namespace is enough. With a
pod's name, only its preemptions are listed.

Exit codes: 0 if no preemption is found, 1 if one is, 2 on errors.`

func newWho(streams genericiooptions.IOStreams) *cobra.Command {
	o := newSource(streams)
	cmd := &cobra.Command{
		Use:   "who [POD]",
		Short: "List past preemptions with their victims and preemptors",
		Long:  whoHelp,
		Example: `  # What the cluster still knows
  kubectl preemption who

  # Who preempted a pod that is gone
  kubectl preemption who task-7

  # The victims of a team, from a dump
  kubectl preemption who -f dump.json -n team-a`,
		Args: cobra.MaximumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			defer o.progress.done()
			return runWho(cmd.Context(), o, args)
		},
	}
	o.addFlags(cmd, true, "wide, name (of the victims), json, yaml, jsonpath=..., go-template=... and the others of kubectl")
	return cmd
}

func runWho(ctx context.Context, o *source, args []string) error {
	if err := o.validate(); err != nil {
		return err
	}
	namespace, victim := o.namespace(), ""
	if len(args) > 0 {
		t, err := parseTarget(args)
		if err != nil || t.kind != "Pod" {
			return cmp.Or(err, fmt.Errorf("ask about a pod, not a %s; -l selects the victims of a workload", t.kind))
		}
		namespace, victim = cmp.Or(t.namespace, namespace), t.name
	}
	out, err := o.output()
	if err != nil {
		return err
	}
	selector, _ := labels.Parse(o.selector) // validated
	var notes []string
	c, err := o.contents(func(r *live.Reader) {
		r.History(ctx, namespace)
		elsewhere := func(p explanation.Preemption) bool {
			return p.Preemptor == nil || p.Preemptor.Gone && p.Preemptor.Namespace != namespace
		}
		if namespace != "" && slices.ContainsFunc(history.Of(r.Contents, namespace, victim, selector).Preemptions,
			elsewhere) && r.AllPods(ctx) != nil {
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
	h := history.Of(c, namespace, victim, selector)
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

// withPast adds who preempted a pod of the target's name: to the error if there is one, since the
// pod is then gone or going, and else to the notes if it is a StatefulSet's, which keeps its name.
func (o *source) withPast(ctx context.Context, s *situation.Situation, t target, pod *preemption.Pod, err error) error {
	if err == nil && pod.Owner.Kind != "StatefulSet" {
		return nil
	}
	c := *s.Contents
	var latest *v1.Pod
	if c.Live {
		if listed, err := o.contents(func(r *live.Reader) { r.History(ctx, t.namespace) }); err == nil {
			c.Events = listed.Events
			latest = dump.Find(listed.Cluster.Pods, t.namespace, t.name)
		}
	}
	if err != nil && latest != nil && kube.Finished(latest) { // a live cluster's situation lacks the finished pods
		err = situation.HasFinished(latest)
	}
	switch past := history.Latest(&c, t.namespace, t.name); {
	case past != "" && err != nil:
		return fmt.Errorf("%w; %s", err, past)
	case past != "":
		s.Note("%s", past)
	}
	return err
}
