package kube_test

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// gpuJob adds a node of eight GPUs, whose cores are all used by the only pod of a Job.
func (l *lab) gpuJob(name string, gpus int64, age time.Duration) {
	const gpu = "nvidia.com/gpu"
	p := l.pod("Job", name, 4, age)
	p.Spec.Containers[0].Resources.Requests[gpu] = *resource.NewQuantity(gpus, resource.DecimalSI)
	l.node(4, p)
	n := l.objects.Nodes[len(l.objects.Nodes)-1].DeepCopy()
	n.Status.Allocatable[v1.ResourceName(gpu)] = resource.MustParse("8")
	l.objects.Nodes[len(l.objects.Nodes)-1] = n
	l.announce(n)
}

// The more GPUs a job has, the younger it is.
func TestJobsWithFewerGPUsGoFirst(t *testing.T) {
	fill := func(l *lab) {
		l.gpuJob("train-0", 8, time.Hour)
		l.gpuJob("tune-0", 4, 2*time.Hour)
		l.gpuJob("notebook-0", 1, 3*time.Hour)
	}
	inLab(t, "one pod after another", func(l *lab) {
		fill(l)
		l.arrive(1, time.Minute)
		l.want("notebook-0")
		l.gpuJob("test-0", 2, 4*time.Hour)
		l.arrive(2, time.Minute)
		l.want("notebook-0", "test-0", "tune-0")
	})
	inLab(t, "as kube-scheduler", func(l *lab) {
		fill(l)
		l.imitateKubeScheduler()
		l.arrive(1, time.Minute)
		l.want("train-0")
	})
}
