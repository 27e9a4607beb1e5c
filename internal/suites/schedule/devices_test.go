package schedule_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

type resources = preemption.Resources

// addMachine adds a node of 64 cores, which is a zone of its own. A resource named "own" is named after the node.
func (s *platform) addMachine(name string, devices resources) {
	size := resources{preemption.CPU: 64, preemption.PodCount: 110}
	for kind, amount := range devices {
		size[strings.Replace(kind, "own", name, 1)] = amount
	}
	s.addNode(name, name, size)
}

// asking is the only pod of a Job, with one core and some devices.
func asking(devices resources, name, node string) *preemption.Pod {
	p := withCores(1, sized(0, name, 0, node))
	maps.Copy(p.Requests, devices)
	return p
}

// wantOn plays a cycle, and checks the nodes of some pods.
func (s *platform) wantOn(nodes string, pods ...*preemption.Pod) {
	s.Helper()
	s.play(time.Second)
	if got := strings.Join(slices.Sorted(slices.Values(s.nodesOf(pods...))), " "); got != nodes {
		s.Errorf("the pods are on %q, want %q", got, nodes)
	}
}

// asPodAndGang runs a test with a function that submits a pod by itself, as a gang of one, or as one that needs a zone.
func asPodAndGang(t *testing.T, test func(s *platform, submit func(*preemption.Pod) *preemption.Pod)) {
	for _, form := range []string{"pod", "gang", "gang in a zone"} {
		t.Run(form, func(t *testing.T) {
			s := newPlatform(t, 0)
			test(s, func(p *preemption.Pod) *preemption.Pod {
				if form != "pod" {
					group := &preemption.PodGroup{Name: p.Name, DisruptionMode: preemption.DisruptAll}
					if p.Group = p.Name; form != "gang" {
						group.Within = "zone"
					}
					s.must(s.SetPodGroup(group))
				}
				s.add(p)
				return p
			})
		})
	}
}

// wantTaskOnPlainNode lists the nodes with GPUs first, so that they would win a tie.
func wantTaskOnPlainNode(t *testing.T, gpus, plain resources) {
	asPodAndGang(t, func(s *platform, submit func(*preemption.Pod) *preemption.Pod) {
		s.addMachine("a0", gpus)
		s.addMachine("a1", gpus)
		s.addMachine("plain0", plain)
		s.addMachine("plain1", plain)
		s.wantOn("plain0", submit(asking(nil, "task", "")))
	})
}

// By their amounts, these GPUs are worth less than what the plain nodes have.
func TestGPUsAreKnownByTheirNames(t *testing.T) {
	for name, x := range map[string]struct{ gpus, plain resources }{
		"fewer GPUs than disks": {resources{"nvidia.com/gpu": 4, "rdma": 1000}, resources{"disk": 8}},
		"slices":                {resources{"nvidia.com/mig-1g.10gb": 56}, resources{"disk": 1}},
		"shares":                {resources{"volcano.sh/vgpu-number": 80}, resources{"ssd": 4, "hdd": 12}},
		"in the domain":         {resources{"gpu.intel.com/i915": 1}, resources{"disk": 2}},
		"in capitals":           {resources{"GPU": 1}, resources{"disk": 2}},
		"TPUs":                  {resources{"google.com/tpu": 4, "rdma": 1000}, resources{"disk": 8}},
		"Neuron cores":          {resources{"aws.amazon.com/neuroncore": 32}, resources{"disk": 2}},
		"Gaudi":                 {resources{"habana.ai/gaudi": 8}, resources{"disk": 12}},
		"Ascend":                {resources{"huawei.com/Ascend910": 8}, resources{"disk": 12}},
		"a word with tpu in it": {resources{card: 8}, resources{"example.com/throughput": 1, "example.com/output": 1}},
		"their maker's NICs":    {resources{"nvidia.com/gpu": 1, "nvidia.com/hostdev": 8}, resources{"nvidia.com/hostdev": 8}},
		"renamed":               {resources{"nvidia.com/a100": 4}, resources{"disk": 8}},
		"TPUs in the domain":    {resources{"cloud-tpus.google.com/v3": 4}, resources{"disk": 8}},
		"a name that misleads":  {resources{"nvidia.com/gpu": 8}, resources{"example.com/no-gpu": 1}},
	} {
		t.Run(name, func(t *testing.T) { wantTaskOnPlainNode(t, x.gpus, x.plain) })
	}
}

// Each node has GPUs. The number of their names does not count, so the large nodes stay free.
func TestATaskTakesTheNodeWithSmallerGPUs(t *testing.T) {
	eight := resources{"nvidia.com/gpu": 8, "rdma": 1000, "nvme": 4}
	for name, x := range map[string]struct{ large, small, task resources }{
		"two names":         {eight, resources{"aws.amazon.com/neuron": 1, "aws.amazon.com/neuroncore": 2}, nil},
		"two sizes":         {eight, resources{"nvidia.com/mig-1g.6gb": 2, "nvidia.com/mig-2g.12gb": 1}, nil},
		"a task of one GPU": {eight, resources{"nvidia.com/gpu": 2, "nvidia.com/mig-3g.20gb": 2}, resources{"nvidia.com/gpu": 1}},
		"renamed":           {resources{"nvidia.com/a100": 8}, resources{"nvidia.com/gpu": 1}, nil},
		"an integrated GPU": {resources{"huawei.com/npu": 8}, resources{"gpu.intel.com/i915": 1}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			asPodAndGang(t, func(s *platform, submit func(*preemption.Pod) *preemption.Pod) {
				for _, i := range []string{"0", "1"} {
					s.addMachine("large"+i, x.large)
					s.addMachine("small"+i, x.small)
				}
				s.wantOn("small0", submit(asking(x.task, "task", "")))
			})
		})
	}
}

// card is a GPU that its name does not give away.
const card = "card"

func TestANodesOwnResourceSendsNoTaskToTheGPUs(t *testing.T) {
	for name, x := range map[string]struct{ gpus, plain resources }{
		"a disk in bytes":                      {resources{card: 8}, resources{"disk": 2 << 40}},
		"a disk in GB":                         {resources{card: 8}, resources{"disk": 375}},
		"one disk":                             {resources{card: 8}, resources{"disk": 1}},
		"two disks of two kinds":               {resources{card: 8}, resources{"ssd": 2, "hdd": 2}},
		"a name and a disk":                    {resources{card: 4}, resources{"own": 1, "disk": 2}},
		"names on all nodes":                   {resources{card: 8, "own": 1}, resources{"own": 1, "disk": 1}},
		"one GPU and two disks in bytes":       {resources{card: 1}, resources{"ssd": 2 << 40, "hdd": 8 << 40}},
		"one GPU and a name":                   {resources{card: 1}, resources{"own": 1}},
		"one GPU and nothing":                  {resources{card: 1}, nil},
		"only GPU memory":                      {resources{"card-memory": 81920}, nil},
		"only GPU memory, and handles":         {resources{"card-memory": 81920, "eni": 9}, resources{"eni": 9}},
		"a thousand handles on all nodes":      {resources{card: 8, "rdma": 1000}, resources{"rdma": 1000, "disk": 1}},
		"more handles on the plain nodes":      {resources{card: 1, "eni": 4}, resources{"eni": 14, "disk": 375}},
		"handles that are too many to be GPUs": {resources{card: 1, "eni": 107}, resources{"eni": 9}},
	} {
		t.Run(name, func(t *testing.T) { wantTaskOnPlainNode(t, x.gpus, x.plain) })
	}
}

// One node counts its GPUs in 32 slices. The others' GPUs still outweigh a disk.
func TestSlicesOnOneNodeHideNoGPUs(t *testing.T) {
	asPodAndGang(t, func(s *platform, submit func(*preemption.Pod) *preemption.Pod) {
		s.addMachine("a0", resources{card: 8})
		s.addMachine("a1", resources{card: 32})
		s.addMachine("plain0", resources{"disk": 1})
		s.addMachine("plain1", resources{"disk": 1})
		s.wantOn("plain0", submit(asking(nil, "task", "")))
	})
}

// Its GPUs look like a resource that is named after the node.
func TestTheOnlyNodeWithGPUsIsAvoided(t *testing.T) {
	for name, x := range map[string]struct{ gpus, plain resources }{
		"eight beside disks": {resources{card: 8}, resources{"disk": 2}},
		"eight beside names": {resources{card: 8}, resources{"own": 1}},
		"one":                {resources{card: 1}, nil},
		"one among names":    {resources{card: 1, "own": 1}, resources{"own": 1}},
	} {
		t.Run(name, func(t *testing.T) {
			asPodAndGang(t, func(s *platform, submit func(*preemption.Pod) *preemption.Pod) {
				s.addMachine("a0", x.gpus)
				s.addMachine("plain0", x.plain)
				s.addMachine("plain1", x.plain)
				s.wantOn("plain0", submit(asking(nil, "task", "")))
			})
		})
	}
}

// The nodes with one GPU are avoided as much as those with eight.
func TestATaskTakesABareNodeThenADiskAndThenGPUs(t *testing.T) {
	asPodAndGang(t, func(s *platform, submit func(*preemption.Pod) *preemption.Pod) {
		s.addMachine("small", resources{gpu: 1})
		s.addMachine("large", resources{gpu: 8})
		s.addMachine("disks", resources{"disk": 2})
		s.addMachine("bare", nil)
		for _, node := range []string{"bare", "disks", "small", "large"} {
			s.wantOn(node, submit(withCores(64, asking(nil, fmt.Sprint("for-", node), ""))))
		}
	})
}
