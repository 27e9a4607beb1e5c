package kube

import (
	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

// A Tracker keeps a cluster up to date from informers; see [stable.Tracker].
type Tracker struct{ *stable.Tracker }

// NewTracker returns a tracker of an empty cluster under the rules of a release. Unlike that of
// package stable it reads the newer fields of pods, and takes pod groups and composite ones.
func NewTracker(release preemption.Release) (*Tracker, error) {
	t, err := stable.NewTracker(release)
	if err != nil {
		return nil, err
	}
	t.SetNewerFields(newerFields)
	stable.Follow(t, setter(PodGroup, (*preemption.Cluster).SetPodGroup), (*preemption.Cluster).RemovePodGroup)
	stable.Follow(t, setter(CompositePodGroup, (*preemption.Cluster).SetCompositePodGroup), (*preemption.Cluster).RemoveCompositePodGroup)
	return &Tracker{t}, nil
}

// setter returns a function that converts an object and hands it to the cluster.
func setter[K, P any](convert func(K, *PriorityClasses) (P, error), set func(*preemption.Cluster, P) error) func(*preemption.Cluster, K, *stable.PriorityClasses) error {
	return func(c *preemption.Cluster, o K, classes *stable.PriorityClasses) error {
		converted, err := convert(o, classes)
		if err != nil {
			return err
		}
		return set(c, converted)
	}
}
