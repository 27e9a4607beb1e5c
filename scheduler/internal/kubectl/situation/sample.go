package situation

import (
	"example.com/preemption"
	"example.com/preemption/scheduler/plugin"
)

// Sampling returns the sample in which the scheduler looks for victims. The answers themselves compare all nodes.
func (s *Situation) Sampling() *preemption.Sampling {
	sample, args := preemption.DefaultSampling(nil), &s.Config.args
	if !s.Plugins.PostFiltersWith(plugin.Name) {
		return sample
	}
	if percent := args.MinCandidateNodesPercentage; percent != nil {
		sample.Percent = int(*percent)
	}
	if least := args.MinCandidateNodesAbsolute; least != nil {
		sample.Min = int(*least)
	}
	sample.TiesOnly = !args.Shadow && args.Nodes != plugin.NodesSample
	return sample
}
