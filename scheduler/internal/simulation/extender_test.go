package simulation

import (
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	extenderv1 "k8s.io/kube-scheduler/extender/v1"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
)

// A refusingExtender only filters. It refuses node0 to the pods of api. Nil is no extender.
type refusingExtender struct {
	fwk.Extender
	unresolvable bool
}

func (x *refusingExtender) configuration() []config.Extender {
	if x == nil {
		return nil
	}
	return []config.Extender{{URLPrefix: "unused", FilterVerb: "filter"}}
}

// installIn replaces the configured extender, which would make HTTP requests. The profiles share the scheduler's list.
func (x *refusingExtender) installIn(s *scheduler.Scheduler) {
	if x != nil {
		s.Extenders[0] = &refusingExtender{s.Extenders[0], x.unresolvable}
	}
}

func (*refusingExtender) IsInterested(pod *v1.Pod) bool { return strings.HasPrefix(pod.Name, "api") }

func (x *refusingExtender) Filter(_ *v1.Pod, nodes []fwk.NodeInfo) (rest []fwk.NodeInfo, failed, unresolvable extenderv1.FailedNodesMap, _ error) {
	refused := extenderv1.FailedNodesMap{}
	for _, n := range nodes {
		if name := n.Node().Name; name == "node0" {
			refused[name] = "no device"
		} else {
			rest = append(rest, n)
		}
	}
	if x.unresolvable {
		return rest, nil, refused, nil
	}
	return rest, refused, nil, nil
}

// The pod of api waits for an old one on the node that the extender will refuse. A minute later an equal pod wants that
// room. With a lower pod on that node, kube-scheduler's search for victims ends in an error.
func TestAWaiterLeavesTheNodeThatAnExtenderRefuses(t *testing.T) {
	for name, c := range map[string]struct{ lowerPod, unresolvable, newLeader bool }{
		"no lower pod":            {},
		"a lower pod":             {lowerPod: true},
		"an unresolvable refusal": {lowerPod: true, unresolvable: true},
		"a new leader":            {lowerPod: true, newLeader: true},
	} {
		t.Run(name, func(t *testing.T) {
			scene(func(p *play) func() {
				p.extender = &refusingExtender{unresolvable: c.unresolvable}
				onFirst := []*workload{service("old", 2000, 2000, 30)}
				if c.lowerPod {
					onFirst = append(onFirst, service("agent", 0, 100, 30))
				}
				p.fill("a", onFirst...)
				p.fill("a", service("db", 3000, 2000, 30))
				return func() {
					p.end("old-01", 30)
					p.in(1, func() { p.addPod(service("api", 2000, 2000, 30)) })
					if c.newLeader {
						p.in(25, p.restart) // the old pod ends during the failover
					}
					p.in(60, func() { p.addPod(service("shop", 2000, 2000, 30)) })
				}
			}).wantLikeStock(t, waitArgs, "shop", 15)
		})
	}
}

// The pod of api waits on node1. Meanwhile node0 gets room beside a lower pod, and the extender refuses it.
func TestAWaiterKeepsItsNodeWhileAnExtenderRefusesAnother(t *testing.T) {
	scene(func(p *play) func() {
		p.extender = &refusingExtender{}
		p.fill("a", service("job", 3000, 2000, 1), service("agent", 0, 100, 30))
		p.fill("a", service("old", 2000, 2000, 60))
		return func() {
			p.end("old-01", 50)
			p.in(1, func() { p.addPod(service("api", 2000, 2000, 30)) })
			p.in(10, func() { p.end("job-01", 1) })
			p.in(40, func() {
				p.note("api-01", fmt.Sprintf("has the nomination %q", p.pods["api-01"].Status.NominatedNodeName))
			})
		}
	}).play(t, waitArgs, func(p *play) {
		if story := p.story(); !strings.Contains(story, `has the nomination "node1"`) || p.pendingFor("api-01") > 55 {
			t.Errorf("want api nominated to node1 until it starts there:\n%s", story)
		}
	})
}
