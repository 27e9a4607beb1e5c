package simulation

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
)

// refuseOnce has the first request that would remove the pod fail.
func (p *play) refuseOnce(name string, err error) {
	refused := false
	p.admit = func(pod *v1.Pod) (time.Duration, error) {
		if pod.Name != name || refused {
			return 0, nil
		}
		refused = true
		return 0, err
	}
}

// The first victim is deleted, and the request for the second fails once. api is tried again before the informers show that.
func TestAFailedDeletionIsRepeatedWhileTheInformersLag(t *testing.T) {
	hostPort := func(spec *v1.PodSpec) {
		spec.Containers[0].Ports = []v1.ContainerPort{{HostPort: 80, ContainerPort: 80}}
	}
	for name, spec := range map[string]func(*v1.PodSpec){"plain": nil, "the victim holds a host port": hostPort} {
		t.Run(name, func(t *testing.T) {
			scene(func(p *play) func() {
				second, api := service("second", 0, 1000, 30), service("api", 2000, 2000, 30)
				second.spec = spec
				api.spec = spec
				p.fill("a", service("first", 10, 1000, 30), second)
				p.refuseOnce("second-01", errWebhook)
				return func() { p.addPod(api) }
			}).wantLikeStock(t, "{}", "api", 32)
		})
	}
}

// top takes the node that api has cleared, and the end of cron wakes api. If api evicts dear now, top can soon start there.
func TestAPodLeavesTheNodeThatAHigherOneHasTaken(t *testing.T) {
	scene(func(p *play) func() {
		p.lag = time.Second
		p.fill("a", service("cheap", 0, 1000, 120))
		p.fill("a", service("dear", 10, 1000, 5))
		p.fill("b", service("cron", 5000, 10, 1))
		return func() {
			p.addPod(service("api", 2000, 1000, 30))
			p.in(0.5, func() { p.addPod(service("top", 3000, 1000, 30)) })
			p.in(0.6, func() { p.removePod("cron-01") })
		}
	}).wantLikeStock(t, "{}", "top", 10)
}
