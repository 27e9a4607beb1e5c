package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"example.com/preemption"
)

const (
	gangLabel     = "example.com/gang"
	gangSizeLabel = "example.com/gang-size"
	queueLabel    = "example.com/queue"

	// unlabelled is the queue of pods without the label. No label can have this value.
	unlabelled = "(unlabelled)"
)

// readGang is the tracker's hook. A running gang is evicted whole or not at all. The tracker gives it
// its members' highest priority, at which its nominations hold, also after a restart.
func readGang(object *v1.Pod, pod *preemption.Pod) (*preemption.PodGroup, error) {
	name := object.Labels[gangLabel]
	if name == "" {
		return nil, nil
	}
	return &preemption.PodGroup{Name: name, Priority: pod.Priority, DisruptionMode: preemption.DisruptAll}, nil
}

// gangSize checks the label of every member, and returns that of the first.
func gangSize(members []*preemption.Pod) (size int, err error) {
	for _, pod := range slices.Backward(members) {
		size, err = strconv.Atoi(pod.Labels[gangSizeLabel])
		if err != nil || size < 1 {
			return 0, fmt.Errorf("pod %s: label %s is %q: want the number of pods in the gang", pod, gangSizeLabel, pod.Labels[gangSizeLabel])
		}
	}
	return size, nil
}

// parseQueues reads guarantees such as "a=8,b=8". Pods without a queue, system pods among them,
// stand outside the quotas: no queue reclaims from them.
func parseQueues(text string) ([]*preemption.Queue, error) {
	queues := []*preemption.Queue{{Name: unlabelled, ByPriority: true}}
	for item := range strings.SplitSeq(text, ",") {
		name, amount, _ := strings.Cut(item, "=")
		cpus, err := resource.ParseQuantity(amount)
		if err != nil || name == "" || cpus.Sign() < 0 {
			return nil, fmt.Errorf("%q is not a queue and its cpus, such as a=8", item)
		}
		queues = append(queues, &preemption.Queue{Name: name, Guarantee: preemption.Resources{preemption.CPU: cpus.MilliValue()}})
	}
	return queues, nil
}
