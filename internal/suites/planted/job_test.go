package planted

import (
	"fmt"
	"math/rand/v2"

	"example.com/preemption"
)

// The roles say which members a job has beside its workers.
type roles string

const (
	largerMaster   roles = "a master with more cpu"
	launcher       roles = "a launcher on any node"
	cpuLauncher    roles = "a launcher on a CPU node"
	headAndLoaders roles = "a head and loaders on CPU nodes"
	learners       roles = "a second role with GPUs"
	leaders        roles = "slices that each need a rack, and have a larger leader"
)

// The rules say how the members relate to each other. Each string is the key of a node label, or empty.
type rules struct {
	hostPort                       bool
	antiAffinity, affinity, within string
	spreads                        []string
}

var commonRules = []rules{
	{},
	{hostPort: true},
	{antiAffinity: "host"},
	{affinity: "zone"},
	{affinity: "zone", antiAffinity: "host"},
	{affinity: "rack"},
	{affinity: "rack", within: "zone"},
	{within: "zone"},
	{within: "rack"},
	{within: "zone", spreads: []string{"rack"}},
	{spreads: []string{"zone"}},
	{spreads: []string{"zone", "host"}},
	{spreads: []string{"zone"}, hostPort: true},
}

// A scope says which members have the rules, and whom their selectors match.
type scope string

const (
	wholeJob    scope = "all members select the job"
	eachRole    scope = "each role selects itself"
	onlyWorkers scope = "only the workers have rules"
)

// A job describes a gang of several roles. Each worker needs all GPUs of a node.
type job struct {
	workers int
	roles   roles
	rules   rules
	scope   scope
}

const (
	gangPriority = 100
	gangName     = "train"
)

func oneOf[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

func drawJob(r *rand.Rand) job {
	j := job{
		workers: 32,
		roles:   oneOf(r, largerMaster, launcher, cpuLauncher, headAndLoaders, learners),
		rules:   oneOf(r, commonRules...),
		scope:   oneOf(r, wholeJob, eachRole, onlyWorkers),
	}
	if j.rules.affinity == "rack" || j.rules.within == "rack" {
		j.workers = 12 // A rack has 16 nodes with GPUs.
	}
	return j
}

// Slices have a rack each, so the job's rules can only be about hosts and zones.
var rulesOfSlices = []rules{{}, {hostPort: true}, {antiAffinity: "host"}, {within: "zone"}}

func drawSlices(r *rand.Rand) job {
	return job{workers: 28, roles: leaders, rules: oneOf(r, rulesOfSlices...), scope: wholeJob}
}

const workersPerSlice = 7

// A role is a number of equal members. Without a pool they may go to any node, and without a slice to any rack.
type role struct {
	name, pool string
	slice      string
	count      int
	gpus, cpus int64
}

func (j job) allRoles() []role {
	workers := role{name: "worker", pool: "gpu", count: j.workers, gpus: 8, cpus: 80}
	switch j.roles {
	case leaders:
		var list []role
		for i := range j.workers / workersPerSlice {
			slice := fmt.Sprint("slice-", i)
			list = append(list,
				role{name: slice + "-leader", pool: "gpu", slice: slice, count: 1, gpus: 8, cpus: 88},
				role{name: slice + "-worker", pool: "gpu", slice: slice, count: workersPerSlice, gpus: 8, cpus: 80})
		}
		return list
	case largerMaster:
		return []role{{name: "master", pool: "gpu", count: 1, gpus: 8, cpus: 88}, workers}
	case launcher:
		return []role{{name: "launcher", count: 1, cpus: 2}, workers}
	case cpuLauncher:
		return []role{{name: "launcher", pool: "cpu", count: 1, cpus: 8}, workers}
	case headAndLoaders:
		return []role{{name: "head", pool: "cpu", count: 1, cpus: 8}, {name: "loader", pool: "cpu", count: j.workers / 4, cpus: 16}, workers}
	}
	return []role{{name: "learner", pool: "gpu", count: j.workers / 4, gpus: 8, cpus: 88}, workers}
}

func (j job) gang() *preemption.Gang {
	g := &preemption.Gang{Namespace: "ml", Name: gangName, Priority: gangPriority, Within: j.rules.within}
	for _, r := range j.allRoles() {
		for i := range r.count {
			g.Members = append(g.Members, j.member(r, i))
		}
	}
	return g
}

func (j job) member(r role, index int) *preemption.Pod {
	m := &preemption.Pod{
		Namespace: "ml", Name: fmt.Sprint(r.name, "-", index), Priority: gangPriority, Group: gangName,
		Labels: map[string]string{"job": gangName, "role": r.name}, Requests: requests(r.gpus, r.cpus),
		Constraints: &preemption.Constraints{},
	}
	if r.pool != "" {
		m.NodeSelector = map[string]string{"pool": r.pool}
	}
	switch {
	case j.scope == wholeJob:
		j.rules.applyTo(m, selecting("job", gangName))
	case j.scope == eachRole || r.name == "worker":
		j.rules.applyTo(m, selecting("role", r.name))
	}
	if r.slice != "" {
		m.Labels["slice"] = r.slice
		m.Constraints.PodAffinity = []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: selecting("slice", r.slice)}}
	}
	return m
}

func (r rules) applyTo(m *preemption.Pod, related *preemption.Selector) {
	c := m.Constraints
	if r.hostPort {
		m.HostPorts = trainingPort()
	}
	if r.antiAffinity != "" {
		c.PodAntiAffinity = []preemption.PodAffinityTerm{{TopologyKey: r.antiAffinity, Selector: related}}
	}
	if r.affinity != "" {
		c.PodAffinity = []preemption.PodAffinityTerm{{TopologyKey: r.affinity, Selector: related}}
	}
	for _, key := range r.spreads {
		c.TopologySpread = append(c.TopologySpread, preemption.TopologySpreadConstraint{TopologyKey: key, MaxSkew: 1, Selector: related})
	}
}

func requests(gpus, cpus int64) preemption.Resources {
	if gpus == 0 {
		return preemption.Resources{"cpu": cpus}
	}
	return preemption.Resources{"gpu": gpus, "cpu": cpus}
}

func selecting(key, value string) *preemption.Selector {
	return &preemption.Selector{MatchLabels: map[string]string{key: value}}
}

func trainingPort() []preemption.HostPort { return []preemption.HostPort{{Port: 29500}} }
