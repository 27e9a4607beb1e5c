package main

import "example.com/preemption"

// gpuSum is the resource that adds up a node's GPUs. The filter makes the answer right, and this sum lets Preempt
// skip the nodes that cannot win. Do not lower it when a GPU fails, because the pods on that GPU still count in it.
const gpuSum = "example.com/gpu-milli"

// A claim is the Object of a pod that needs GPUs.
type claim struct {
	request request
	held    allocation // nil unless the pod is bound or nominated
}

// filters returns the built-in filters and one for devices. That is monotone: one more pod never frees a GPU.
func filters() []preemption.Filter {
	return append(preemption.DefaultFilters(), preemption.PodsFilter("Devices", true, fitsDevices))
}

func fitsDevices(pod *preemption.Pod, node *preemption.Node, others []*preemption.Pod) preemption.Status {
	if _, ok := devicesFor(pod, node, others); !ok {
		return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"node(s) had no GPU with room"}}
	}
	return preemption.Status{}
}

// devicesFor asks the allocator what a pod would get beside the others, and changes nothing. For a pod that holds
// devices already, it only checks those.
func devicesFor(pod *preemption.Pod, node *preemption.Node, others []*preemption.Pod) (devices allocation, ok bool) {
	own, needsGPUs := pod.Object.(claim)
	if !needsGPUs {
		return nil, true
	}

	// Running pods, terminating pods and nominees all count with the devices that they hold.
	var used allocation
	var members []request
	for _, p := range others {
		c, needsGPUs := p.Object.(claim)
		used = append(used, c.held...)
		if needsGPUs && c.held == nil {
			members = append(members, c.request)
		}
	}

	// The earlier members of the pod's gang hold nothing yet, so they get their devices first, in order.
	gpus, _ := node.Object.(machine)
	for _, r := range members {
		theirs := gpus.allocate(r, used)
		if theirs == nil {
			return nil, false
		}
		used = append(used, theirs...)
	}

	if own.held != nil {
		return own.held, gpus.isFree(own.held, used)
	}
	devices = gpus.allocate(own.request, used)
	return devices, devices != nil
}

// holding returns a copy of a pod that holds these devices, and requests its sum. The cluster's own pods must not
// be modified.
func holding(pod *preemption.Pod, devices allocation) *preemption.Pod {
	changed := pod.Clone()
	if c, needsGPUs := pod.Object.(claim); needsGPUs {
		changed.Object = claim{c.request, devices}
		changed.Requests[gpuSum] = c.request.sum()
	}
	return changed
}

func held(pod *preemption.Pod) allocation {
	c, _ := pod.Object.(claim)
	return c.held
}

// lacksDevices reports whether a pod needs GPUs and holds none.
func lacksDevices(pod *preemption.Pod) bool {
	c, needsGPUs := pod.Object.(claim)
	return needsGPUs && c.held == nil
}
