package e2e

import (
	"math/rand/v2"
	"strings"
	"time"
)

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// randomSituation fills three or four nodes with mixed workloads and disturbs them once.
func randomSituation(seed uint64) func(*cluster, *question) {
	return func(c *cluster, q *question) {
		r := rand.New(rand.NewPCG(seed, 0))
		nodes, free := []string{"a1", "b1", "c1", "a2"}[:3+r.IntN(2)], map[string]float64{}
		for _, n := range nodes {
			free[n] = float64(3 + r.IntN(4))
			c.nodes(n, int(free[n]))
		}
		constrained := func(a app) app { return pick(r, a, a, a.apart(), a.spread(), a.inZone(pick(r, "a", "b", "c"))) }
		var deployments []app
		for _, name := range []string{"web", "db", "train", "cache", "batch"} {
			a := constrained(deploy(name, pick(r, "placeholder", "low", "low", "mid", "mid", "high"), pick(r, 1, 1.5, 2, 2.5))).with(impatient)
			var on []string
			zones := ""
			for _, i := range r.Perm(len(nodes))[:2+r.IntN(2)] {
				if n := nodes[i]; free[n] >= a.cpu {
					on, zones, free[n] = append(on, n), zones+n[:1], free[n]-a.cpu
				}
			}
			switch a = a.times(len(on)); {
			case len(on) == 0:
				continue
			case name == "db":
				if a = a.as("StatefulSet", pick(r, "", withDisk, "podManagementPolicy: Parallel,")); a.spec == withDisk {
					c.disks(zones, name)
				}
			case name == "train" && r.IntN(2) == 0:
				if a = a.as("Job", pick(r, "backoffLimit: 0,", "backoffLimit: 1,", onDisruption("FailJob"))); a.spec == "backoffLimit: 1," {
					q.quiet = 12 * time.Second
				}
			default:
				a = a.as("", pick(r, recreate, surge))
				deployments = append(deployments, a)
			}
			c.running(a, strings.Join(on, " "))
			if r.IntN(3) == 0 {
				if r.IntN(4) == 0 {
					c.unready(name, on[0])
				}
				c.pdb(name, pick(r, "maxUnavailable: 1", "minAvailable: 60%", "minAvailable: 1", "maxUnavailable: 0"))
			}
		}
		if r.IntN(6) == 0 {
			c.quota("high", 4+r.IntN(6))
		}
		if r.IntN(6) == 0 {
			q.Profile = packing
		}
		api, existing := constrained(deploy("api", "high", pick(r, 1.5, 2, 3)).times(1+r.IntN(3))), pick(r, deployments...)
		switch r.IntN(10) {
		case 0:
			q.Drain, q.quiet = pick(r, nodes...), max(q.quiet, 7*time.Second)
		case 1:
			q.Fail = pick(r, nodes...)
		case 2:
			q.apply(existing.times(existing.replicas + 1 + r.IntN(2)))
		case 3:
			existing.cpu += 0.5
			q.apply(existing)
		case 4:
			q.apply(deploy("agent", "top", 1).as("DaemonSet", ""))
		case 5:
			c.disks(pick(r, "ab", "bb", "c"), "")
			q.apply(api.as("StatefulSet", withDisk))
		case 6:
			c.device(pick(r, nodes...))
			q.apply(api.with(withGPU))
		case 7:
			c.apply(api.String())
			c.add(constrained(deploy("auth", pick(r, "top", "mid", "patient"), 2)))
		default:
			q.apply(api)
		}
	}
}
