package simulation

import (
	"slices"
	"strconv"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"

	"example.com/preemption/scheduler/plugin"
)

// publishNode shows the informers a change of a node.
func (p *play) publishNode(name string, change func(*v1.Node)) {
	p.publish(func() error {
		resource := v1.SchemeGroupVersion.WithResource("nodes")
		node, err := p.informed.Tracker().Get(resource, "", name)
		if err != nil {
			return err
		}
		change(node.(*v1.Node))
		return p.informed.Tracker().Update(resource, node, "")
	})
}

// keepAnnotating rewrites an annotation of the node seven times a second, for a minute.
func (p *play) keepAnnotating(name string) {
	const perSecond = 7
	for i := range 60 * perSecond {
		annotate := func(n *v1.Node) { n.Annotations = map[string]string{"example.com/reported": strconv.Itoa(i)} }
		p.in(float64(i)/perSecond, func() { p.publishNode(name, annotate) })
	}
}

// The profile names the plugin under filter too, which makes it the first. The node gets the label that api needs.
func TestARefusalHidesNoNewLabelOfANode(t *testing.T) {
	profile := profileWith(t, pageArgs)
	profile.Plugins.Filter.Enabled = []config.Plugin{{Name: plugin.Name}}
	scene(func(p *play) func() {
		train, api := p.addTraining(), service("api", 2000, 1000, 60)
		api.nodeSelector = map[string]string{"disk": "fast"}
		label := func(n *v1.Node) { n.Labels["disk"] = "fast" }
		return func() {
			p.addPod(train)
			p.in(10, func() { p.addPod(api) })
			p.in(20, func() { p.publishNode("node0", label) })
		}
	}).playWith(t, profile, func(p *play) {
		if waited := p.pendingFor("api-01"); waited > 12 {
			t.Errorf("api is pending for %.0f s, want 10 s", waited)
		}
	})
}

// All 250 pods of api restart. They take a minute to stop, and the Filter keeps the new ones out of train's room. If each
// annotation had them tried again, they would always be ahead of a low pod that fits.
func TestAnnotationsOfNodesDelayNoLowPod(t *testing.T) {
	scene(func(p *play) func() {
		train, api := p.addTraining(), service("api", 2000, 1000, 60)
		for range 25 {
			p.fill("b", slices.Repeat([]*workload{api}, 10)...)
		}
		p.addNode(&node{name: "node999", milliCPU: 100})
		p.cycleTime = 50 * time.Millisecond
		return func() {
			p.addPod(train)
			p.in(10, func() {
				for _, old := range p.podsOf(api, healthy) {
					p.terminate(old)
				}
				p.keepAnnotating("node1")
			})
			p.in(40, func() { p.addPod(service("small", 0, 100, 30)) })
		}
	}).playWith(t, withSlowCycles(profileWith(t, pageArgs)), func(p *play) {
		if waited := p.pendingFor("small-01"); waited > 3 || len(p.cycles) > 700 {
			t.Errorf("small is pending for %.1f s, and there are %d cycles; want at most 3 s and 700", waited, len(p.cycles))
		}
	})
}
