package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"k8s.io/client-go/kubernetes"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/kube/client"
)

type scheduler struct {
	name      string
	clientset kubernetes.Interface
	tracker   *kube.Tracker
	evaluator *preemption.Evaluator
	log       *slog.Logger
}

const (
	// pause collects changes into one pass, and keeps a failing request from being repeated at once.
	pause = 100 * time.Millisecond
	// retry is how soon pods are tried again although nothing has changed.
	retry = 5 * time.Second
)

// run tries every pending pod after each change of the cluster, until the context ends.
func (s *scheduler) run(ctx context.Context) {
	for ctx.Err() == nil {
		for _, pod := range s.tracker.Pending(s.name) {
			switch err := s.schedule(ctx, pod); {
			case errors.Is(err, preemption.ErrStale):
				s.log.Debug("the cluster changed; the next pass decides again", "pod", pod)
			case err != nil:
				s.log.Error("not scheduled", "pod", pod, "error", err)
			}
		}
		if err := s.tracker.Err(); err != nil {
			s.log.Warn("objects are left out of the cluster", "error", err)
		}
		time.Sleep(pause)
		select {
		case <-s.tracker.Changed():
		case <-time.After(retry):
		case <-ctx.Done():
		}
	}
}

// schedule is one scheduling cycle.
func (s *scheduler) schedule(ctx context.Context, pod *preemption.Pod) error {
	if fields := kube.Unjudged(kube.PodOf(pod)); len(fields) > 0 {
		return fmt.Errorf("this scheduler has no filter for %v", fields)
	}
	var result *preemption.Result
	var err error
	s.tracker.Do(func(c *preemption.Cluster) { result, err = s.evaluator.Preempt(ctx, c, pod) })
	if err != nil {
		return err
	}

	switch result.Outcome {
	case preemption.OutcomeFits:
		return s.bind(ctx, pod, result.Node.Name)
	case preemption.OutcomePreempt:
		return s.preempt(ctx, result)
	case preemption.OutcomeWaiting:
		s.log.Debug("waiting for victims to terminate", "pod", pod, "victims", result.Waiting)
	case preemption.OutcomeIneligible:
		s.log.Debug("may not preempt", "pod", pod, "reason", result.Reason)
	case preemption.OutcomeUnhelpful:
		return s.giveUp(ctx, result)
	}
	return nil
}

func (s *scheduler) bind(ctx context.Context, pod *preemption.Pod, node string) error {
	if err := s.tracker.Assume(pod, node); err != nil {
		return err
	}
	if err := client.Bind(ctx, s.clientset, pod, node); err != nil {
		s.tracker.Forget(pod)
		return err
	}
	s.log.Info("bound", "pod", pod, "node", node)
	return nil
}

// commit tells the next decision about this one, before the API server does.
func (s *scheduler) commit(result *preemption.Result) (err error) {
	s.tracker.Do(func(c *preemption.Cluster) { err = c.Commit(result) })
	return err
}

func (s *scheduler) preempt(ctx context.Context, result *preemption.Result) error {
	if err := s.commit(result); err != nil {
		return err
	}
	pod, node := result.Preemptor, result.Node.Name

	// The nomination comes first: it holds the node for the pod, also across a restart.
	if err := client.Nominate(ctx, s.clientset, pod, node); err != nil {
		s.tracker.Forget(result.Delete...)
		return err
	}
	for i, victim := range result.Delete {
		if err := client.Evict(ctx, s.clientset, victim, pod); err != nil {
			s.tracker.Forget(result.Delete[i:]...) // or the pod would wait for them for ever
			return err
		}
		s.log.Info("evicted", "victim", victim, "for", pod, "node", node)
	}
	var errs []error
	for _, outbid := range result.ClearNominations {
		errs = append(errs, client.Nominate(ctx, s.clientset, outbid, ""))
	}
	return errors.Join(errs...)
}

// giveUp releases the node that a pod is nominated to when preemption no longer helps it.
func (s *scheduler) giveUp(ctx context.Context, result *preemption.Result) error {
	pod := result.Preemptor
	s.log.Debug("preemption does not help", "pod", pod)
	if err := s.commit(result); err != nil {
		return err
	}
	if result.Nomination == preemption.ClearNomination && pod.NominatedNode != "" {
		return client.Nominate(ctx, s.clientset, pod, "")
	}
	return nil
}
