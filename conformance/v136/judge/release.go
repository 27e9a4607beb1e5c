package judge

import (
	"context"
	"errors"

	v1 "k8s.io/api/core/v1"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/backend/cache"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/defaultpreemption"
	"k8s.io/kubernetes/pkg/scheduler/framework/preemption"
	frameworkruntime "k8s.io/kubernetes/pkg/scheduler/framework/runtime"

	"example.com/preemption/conformance/objects"
	"example.com/preemption/internal/testkit/golden"
)

// Release is the key under which the package's answers are recorded.
const Release = golden.Release136

type candidate = preemption.Candidate

// newCache ignores the groups of a case, as this release does by default.
func (s *scheduler) newCache(ctx context.Context, _ *golden.Case) error {
	s.contents = cache.New(ctx, nil, false)
	return nil
}

func (s *scheduler) configure(_ frameworkruntime.Registry, _ *config.KubeSchedulerProfile, n objects.Nominator) []frameworkruntime.Option {
	return []frameworkruntime.Option{frameworkruntime.WithPodNominator(n)}
}

func (s *scheduler) intercept(plugin *defaultpreemption.DefaultPreemption) {
	plugin.Executor.PreemptPod = func(_ context.Context, c candidate, _ preemption.ExecutorPreemptor, _ *v1.Pod, _ string) error {
		s.preempted = c
		return nil
	}
}

func (s *scheduler) judgeGang(context.Context, *golden.Case) (golden.Answer, error) {
	return golden.Answer{}, errors.New("groups do not preempt by default in this release")
}
