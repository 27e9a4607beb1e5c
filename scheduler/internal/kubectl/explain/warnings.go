package explain

import (
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/history"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

// warnings says what the scheduler keeps to itself about a decision.
func warnings(s *situation.Situation, r *Report) []string {
	e, x := &r.Explanation, r.Examination
	list := warningsOnVictims(s, e.Victims)
	warn := func(format string, args ...any) { list = append(list, s.Phrase(format, args...)) }
	if e.LongestGracePeriodSeconds > 0 && e.State != explanation.StateFitsOnceGone && !s.IsUnreachable(e.Node) {
		warn("the node stays busy for up to %s, the longest grace period of its victims",
			duration.HumanDuration(time.Duration(e.LongestGracePeriodSeconds)*time.Second))
	}
	for _, r := range e.LostNominations {
		warn("pod %s/%s loses its nomination to the node", r.Namespace, r.Name)
	}
	if text := affinityToVictims(x); text != "" {
		list = append(list, text)
	}
	switch sample := s.Sampling(); {
	case sample.Count(x.Potential) == x.Potential || len(x.Candidates) < 2:
	case sample.TiesOnly:
		warn("all %d potential nodes were looked at; the scheduler breaks ties among about %d candidates from a random start, "+
			"and may choose other victims that are as cheap", x.Potential, sample.Count(x.Potential))
	default:
		warn("all %d potential nodes were looked at; the scheduler stops after about %d candidates from a random start, and may choose worse",
			x.Potential, sample.Count(x.Potential))
	}
	return list
}

// notePressure warns if the scheduler may bind the pod to a node whose kubelet rejects it for now.
func notePressure(s *situation.Situation, r *Report) error {
	nodes, err := possibleNodes(s, r, func(n *preemption.Node) bool { return situation.RejectingPressure(r.Pod, n) != "" })
	for _, n := range nodes {
		s.NotePressure(r.Pod, n)
	}
	return err
}

// warningsOnVictims says what it means that these pods go, whoever it is for.
func warningsOnVictims(s *situation.Situation, victims []explanation.Victim) []string {
	var list []string
	warn := func(format string, args ...any) { list = append(list, s.Phrase(format, args...)) }
	warnOfVictims(s, victims, warn)
	warnOfBudgets(victims, warn)
	warnOfOwners(victims, warn)
	return list
}

// warnOfVictims says what evicting a victim means that its name does not.
func warnOfVictims(s *situation.Situation, victims []explanation.Victim, warn func(string, ...any)) {
	for _, v := range victims {
		name := v.Namespace + "/" + v.Name
		p := s.Cluster.Pod(v.Namespace, v.Name)
		if p != nil && !v.Terminating && history.Undeleted(kube.PodOf(p)) {
			warn(history.UndeletedWarning, name)
		}
		switch {
		case p != nil && IsMirror(kube.PodOf(p)):
			warn("victim %s is a static pod: only its mirror pod is deleted, so evicting it frees nothing", name)
		case v.Terminating:
			warn("victim %s is already terminating", name)
		case v.Owner == nil:
			warn("victim %s has no controller: it is not replaced", name)
		case v.Owner.Kind == "DaemonSet":
			warn("victim %s belongs to DaemonSet %s: it can go to no other node", name, v.Owner.Name)
		case v.Owner.Kind == "StatefulSet":
			warn("victim %s belongs to StatefulSet %s: it comes back under its own name once it is gone for good, and only where its volumes can be attached", name, v.Owner.Name)
		case v.Owner.Kind == "Node":
			warn("victim %s is run by its node, which starts it again", name)
		}
	}
}

// IsMirror reports whether the pod stands for a static pod of a kubelet.
func IsMirror(p *v1.Pod) bool {
	_, mirror := p.Annotations[v1.MirrorPodAnnotationKey]
	return mirror
}

func warnOfBudgets(victims []explanation.Victim, warn func(string, ...any)) {
	spent := map[string]bool{}
	for _, v := range victims {
		if len(v.Budgets) > 1 {
			var names []string
			for _, b := range v.Budgets {
				names = append(names, b.Name)
			}
			warn("victim %s/%s is under several PDBs (%s), which evictions through the API would refuse", v.Namespace, v.Name, strings.Join(names, ", "))
		}
		for _, b := range v.Budgets {
			if name := b.Namespace + "/" + b.Name; b.DisruptionsAllowed <= 0 && !spent[name] {
				spent[name] = true
				warn("PDB %s was already exhausted: it allows %d disruptions", name, b.DisruptionsAllowed)
			}
		}
	}
}

func warnOfOwners(victims []explanation.Victim, warn func(string, ...any)) {
	type owner struct{ namespace, kind, name string }
	count := map[owner]int{}
	var order []owner
	for _, v := range victims {
		if v.Owner == nil {
			continue
		}
		o := owner{v.Namespace, v.Owner.Kind, v.Owner.Name}
		if count[o]++; count[o] == 2 {
			order = append(order, o)
		}
	}
	for _, o := range order {
		warn("%d victims belong to %s %s/%s", count[o], o.kind, o.namespace, o.name)
	}
}
