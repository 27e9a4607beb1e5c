package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/dump"
	"example.com/preemption/scheduler/internal/kubectl/explain"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/scheduler/internal/kubectl/workload"
)

// explainManifest gives the answer for one pod if the manifest asks for one, else a list.
func (o *explainOptions) explainManifest(ctx context.Context, s *situation.Situation, cs changes, out *output) error {
	all, more := s.Manifest.Workloads, cmp.Or(cs.replicas, o.replicas)
	single := len(all) == 1 && len(all[0].Templates) == 1 && all[0].Kind != "DaemonSet" && cmp.Or(more, all[0].Templates[0].Replicas) == 1
	if single && !cs.unfold {
		if pod, err := onlyNewPod(s, more); err != nil {
			return err
		} else if pod != nil {
			return o.explainPod(ctx, s, pod, cs, out)
		}
	}
	plan, err := o.plan(s, cs, "")
	if err != nil {
		return err
	}
	if single && plan.Replicas() == 1 {
		return o.explainPlayed(ctx, s, explain.Queue{Plan: plan}, nil, out)
	}
	return o.explainQueue(ctx, s, explain.Queue{Plan: plan}, out)
}

// onlyNewPod returns the manifest's pod if applying it does nothing but create that pod.
func onlyNewPod(s *situation.Situation, more int) (*preemption.Pod, error) {
	notes := s.Notes
	plan, err := workload.NewPlan(s, more, nil)
	if err != nil || plan.Replicas() != 1 || len(plan.Applied) > 0 && len(plan.Applied[0].Members) > 0 || plan.Refusal(plan.Sample()) != "" {
		s.Notes = notes
		return nil, err
	}
	if pod := plan.Sample(); dump.Stored(kube.PodOf(pod)) && s.Cluster.Pod(pod.Namespace, pod.Name) != nil {
		return pod, nil // exported from this cluster, which has its claims
	}
	return s.Create(plan.Sample())
}

func (o *explainOptions) explainPod(ctx context.Context, s *situation.Situation, pod *preemption.Pod, cs changes, out *output) (err error) {
	o.progress.say("examining the nodes")
	var whatIf *explanation.WhatIf
	if len(cs.all) > 0 {
		if whatIf, err = explain.WhatIf(ctx, s, pod, cs.all); err != nil {
			return err
		}
		if pod, err = s.ApplyAll(cs.all, pod); err != nil {
			return fmt.Errorf("--what-if: %w", err)
		}
		s.ChangeMembers([]*preemption.Pod{pod}, nil)
	}
	if cs.replicas > 1 {
		// The copies stand for the pod itself too.
		if err := s.Withdraw(pod); err != nil {
			return err
		}
		plan, err := workload.PlanOf(s, workload.Copies(s, pod, cs.replicas)...)
		if err != nil {
			return err
		}
		return o.explainQueue(ctx, s, explain.Queue{Plan: plan}, out)
	}
	if cs.unfold {
		plan, err := workload.PlanOf(s, pod)
		if err != nil {
			return err
		}
		return o.explainPlayed(ctx, s, explain.Queue{Plan: plan}, whatIf, out)
	}
	r, err := explain.Pod(ctx, s, pod, whatIf)
	if err == nil && o.minPriority {
		r.MinPriority, err = explain.MinPriority(ctx, s, pod)
	}
	if err != nil {
		return err
	}
	return cmp.Or(o.printReport(ctx, s, r, out), answer(r.State, r.Outcome, r.Cause))
}

// explainWorkload explains the pending pods of a workload.
func (o *explainOptions) explainWorkload(ctx context.Context, s *situation.Situation, t target, cs changes, out *output) error {
	if err := cs.onlyOfCluster("a workload"); err != nil {
		return err
	}
	plan, err := o.plan(s, cs, t.namespace)
	if err != nil {
		return err
	}
	key := workload.Key{Namespace: t.namespace, Kind: t.kind, Name: t.name}
	owned := func(p *preemption.Pod) bool { return plan.Owns(key, p) }
	if plan.PodsAreMissing(key) {
		return fmt.Errorf("the status of %s counts pods, but the input has none of them: dump the pods of all namespaces too", key)
	}
	if len(plan.Specimens(key)) > 0 || slices.ContainsFunc(s.State.Pods, owned) {
		return o.explainQueue(ctx, s, explain.Queue{Plan: plan, Wanted: owned, OneWorkload: true}, out)
	}
	var elsewhere []string
	for _, p := range s.State.Pods {
		if plan.Owns(workload.Key{Namespace: p.Namespace, Owner: key.Owner}, p) && !slices.Contains(elsewhere, p.Namespace) {
			elsewhere = append(elsewhere, p.Namespace)
		}
	}
	return situation.NotThere(t.kind, t.namespace, t.name, elsewhere)
}

func (o *explainOptions) explainGroup(ctx context.Context, s *situation.Situation, t target, cs changes, out *output) error {
	switch {
	case o.minPriority:
		return errors.New("--min-priority is about a pod, not a pod group")
	case out.format == "html":
		return errors.New("-o html shows a single pod: name a member of the group, or choose another output format")
	}
	if err := cmp.Or(cs.onlyOfCluster("a pod group"), cs.changeCluster(s, t.namespace)); err != nil {
		return err
	}
	g, err := explain.FindGang(s, t.namespace, t.name)
	if err != nil {
		return err
	}
	if cs.unfold {
		plan, err := workload.PlanOf(s)
		if err != nil {
			return err
		}
		member := func(p *preemption.Pod) bool { return p.Namespace == g.Namespace && p.Group == g.Name }
		return o.explainQueue(ctx, s, explain.Queue{Plan: plan, Wanted: member}, out)
	}
	e, err := explain.Group(ctx, s, g)
	if err != nil {
		return err
	}
	return cmp.Or(out.print(e, victimNames(e.Victims), s.Notes, func() error { return o.text(s).Group(e) }), answer(e.State, e.Outcome, e.Cause))
}
