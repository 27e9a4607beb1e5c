package situation

import (
	"errors"

	"example.com/preemption"
	"example.com/preemption/scheduler/internal/kubectl/dump"
)

var errNoBudget = errors.New("there is no budget")

// snapshot returns contents that applying a manifest does not change. Only the status of PDBs is
// changed in place.
func snapshot(c *dump.Contents) *dump.Contents {
	kept := *c
	kept.Cluster.PodDisruptionBudgets = nil
	for _, b := range c.Cluster.PodDisruptionBudgets {
		kept.Cluster.PodDisruptionBudgets = append(kept.Cluster.PodDisruptionBudgets, b.DeepCopy())
	}
	return &kept
}

// WithoutManifest returns the cluster as it was before the manifest, with the same scheduler, policy
// and changes of --what-if.
func (s *Situation) WithoutManifest() (*Situation, error) {
	other, err := New(s.unapplied, s.State.Release, nil, s.Config)
	if err != nil {
		return nil, err
	}
	other.Scheduler, other.Now, other.apparent, other.Progress = s.Scheduler, s.Now, s.apparent, s.Progress
	other.Evaluator.Victims, other.Evaluator.Budgets = s.Evaluator.Victims, s.Evaluator.Budgets
	for _, c := range s.clusterChanges {
		_, err := c.apply(other, &preemption.Pod{Namespace: s.Manifest.Workloads[0].Namespace})
		if err != nil && !errors.Is(err, errNoBudget) { // the PDB may be the manifest's
			return nil, err
		}
	}
	return other, nil
}
