package wholecycle

import (
	"slices"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"example.com/preemption/internal/testkit/groupcycle"
	"example.com/preemption/internal/testkit/podcycle"
)

const (
	// startUp is longer than the wait for the informers, whose length depends on a race.
	startUp = 250 * time.Millisecond
	// queueRound is longer than the five and a half minutes after which the queue tries each pod again.
	queueRound = 340 * time.Second
	// horizon ends a world in which pods keep evicting each other's replacements.
	horizon = 25 * time.Minute
	// longestSleep is how late the recorder may notice that the queue has a pod for it.
	longestSleep = 5 * time.Second
)

// playPods runs kube-scheduler one attempt at a time, until nothing has changed for a whole round of its queue.
func playPods(t *testing.T, w *podcycle.World) (attempts []podcycle.Attempt) {
	api := newPodServer(t, w)
	ctx, s, stop := newScheduler(t, api.apiServer, zoneRanker{})
	defer stop()
	defer func() { api.check(s.Profiles.Close()) }()
	time.Sleep(time.Until(groupcycle.Epoch.Add(startUp)))
	queue, o := s.SchedulingQueue, observe(s, w)
	platform := podcycle.NewPlatform(w, api)
	queue.Run(logr.Discard())
	defer queue.Close()

	now := func() time.Duration { return time.Since(groupcycle.Epoch).Truncate(time.Millisecond) }
	for lastChange := now(); now() < horizon; {
		next, isDue := platform.Next()
		switch {
		case isDue && next <= now():
			platform.Advance(now())
			lastChange = now()
		case len(queue.PodsInActiveQ())+len(queue.PodsInBackoffQ()) > 0:
			platform.Advance(now())
			s.ScheduleOne(ctx)
			catchUp()
			a := attemptOf(o, api, platform.Now)
			attempts = append(attempts, a)
			changed := platform.Apply(a)
			if changed {
				lastChange = now()
			}
		case isDue:
			time.Sleep(min(next-now(), longestSleep))
			catchUp()
		case now() < lastChange+queueRound:
			time.Sleep(longestSleep)
			catchUp()
		default:
			return attempts
		}
	}
	return attempts
}

// attemptOf describes the attempt that has just ended, before the platform carries it out.
func attemptOf(o *observer, api *podServer, at time.Duration) podcycle.Attempt {
	w := api.world
	if w.Pod(o.pod).Deleted {
		return podcycle.Attempt{At: at, Pod: o.pod, Outcome: podcycle.Dropped}
	}
	boundTo, evicted := api.takeRequests()
	a := podcycle.Attempt{At: at, Pod: o.pod, Outcome: o.outcome(), Node: api.nominationOf(o.pod)}
	switch a.Outcome {
	case podcycle.Fits:
		a.Node = boundTo
	case podcycle.Preempt:
		a.Victims = o.victims[a.Node]
	}
	for _, p := range w.Pods {
		if p.Name != a.Pod && p.Nominated != "" && api.nominationOf(p.Name) == "" {
			a.Cleared = append(a.Cleared, p.Name)
		}
	}
	slices.Sort(a.Victims)
	slices.Sort(a.Cleared)
	slices.Sort(evicted)
	running := slices.DeleteFunc(slices.Clone(a.Victims), func(name string) bool { return w.Pod(name).Deleted })
	if !slices.Equal(running, evicted) {
		api.t.Fatalf("the attempt is %v, but the scheduler has evicted %v", a, evicted)
	}
	return a
}
