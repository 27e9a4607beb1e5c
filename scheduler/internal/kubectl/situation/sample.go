package situation

import (
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"example.com/preemption"
	"example.com/preemption/scheduler/plugin"
)

// argsOf reads the plugin's arguments, once PolicyOf has validated them. It uses the plugin's decoder, which takes
// a bare 0 or true for a string.
func argsOf(raw runtime.Object) (args plugin.Args, err error) {
	if encoded, ok := raw.(*runtime.Unknown); ok {
		err = yaml.Unmarshal(encoded.Raw, &args)
	}
	return args, err
}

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
