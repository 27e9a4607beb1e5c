// Package scheduler lends kube-scheduler's own Filter plugins to package
// preemption, so that a decision about Kubernetes objects is the scheduler's own
// decision.
//
// The plugins are those of the default profile of kube-scheduler 1.37 that need
// no API server: node name, unschedulable, node affinity, volumes, declared
// features and affinity between pods. They run as they do there, with the state
// of their PreFilter and its AddPod and RemovePod, on node infos of their own.
// Resources, host ports, taints and topology spread are left to the library's own
// filters, which follow the cluster's release and let it decide without running
// anything:
//
//	s, err := scheduler.New(scheduler.Objects{Namespaces: namespaces})
//	evaluator := preemption.Evaluator{Filters: s.Filters()}
//
// Pods and nodes must have been converted by package kube.
//
// A [Profile] is for a sequence of pods, as in a simulation. It follows the cluster's
// release, adds devices and scores, and keeps track of what bound pods use up.
//
// # What a Scheduler leaves out
//
// DynamicResources, which allocates devices, takes no part. The volume plugins
// take part where claims are given; see [Objects]. Feature gates and the
// arguments of plugins are the defaults of 1.37, whatever release's rules of
// preemption the cluster was compiled for.
package scheduler
