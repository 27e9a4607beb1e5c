package command

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// A randomDump is a small, nearly full cluster. It may have a pending pod group, pending pods without a group, devices or
// local volumes, and a node that is drained or fails.
type randomDump struct {
	*rand.Rand
	text    string
	whatIf  string // a flag, or ""
	nodes   []string
	members []string // the pending pods of the group train
	singles []string // the other pending pods
	minimum int      // 0 for a basic group
	claims  *claimKind
	offers  map[string]int // devices or volumes by node; each member needs one
	ample   bool           // each node has one for every member
}

func newRandomDump(seed int) *randomDump {
	d := &randomDump{Rand: rand.New(rand.NewPCG(uint64(seed), 25)), offers: map[string]int{}}
	d.nodes = []string{"a1", "b1", "a2", "b2"}[:2+d.IntN(3)]
	for _, node := range d.nodes {
		d.addNode(node)
	}
	if d.IntN(3) == 0 {
		d.text += pdbDoc("web", "maxUnavailable: 1", 1)
	}
	singles := 1 + d.IntN(3)
	if d.IntN(4) > 0 {
		d.addGroup()
		singles = oneOf(d, 0, 0, 1, 2)
	}
	for i := range singles {
		name := fmt.Sprintf("single%d-0", i)
		d.singles = append(d.singles, name)
		d.text += d.pending(name, oneOf(d, "", "Deployment", "StatefulSet"), oneOf(d, 5, 50, 1000), oneOf(d, 1, 2, 4), "")
	}
	if d.IntN(4) == 0 {
		d.whatIf = fmt.Sprintf(" --what-if 'node %s=%s'", oneOf(d, d.nodes...), oneOf(d, "drain", "fail"))
	}
	d.text = strings.ReplaceAll(d.text, "v1.37.1", oneOf(d, "v1.37.1", "v1.38.0"))
	return d
}

func oneOf[T any](d *randomDump, choices ...T) T { return choices[d.IntN(len(choices))] }

func (d *randomDump) addNode(node string) {
	free := oneOf(d, 4, 4, 8)
	d.text += nodeAtNoon(node, free)
	for i := 0; free > 0 && d.IntN(5) > 0; i++ {
		suffix, cpu := fmt.Sprintf("-%s%d", node, i), min(free, oneOf(d, 2, 2, 4))
		switch d.IntN(8) {
		case 0, 1:
			pod := dueAt(oneOf(d, "12:10:00", "11:00:00"), podOrBare("old"+suffix, "", node, 10, cpu, ""))
			d.text += oneOf(d, pod, withStatus(pod, disruptedBy("PreemptionByScheduler")))
		case 2, 3:
			cpu = 2
			d.text += podDoc("web"+suffix, "Deployment", node, 10, cpu, "")
		case 4:
			d.text += podDoc(fmt.Sprintf("db%s%d-0", node, i), "StatefulSet", node, oneOf(d, 20, 5000), cpu, "")
		case 5:
			cpu = 2
			d.text += podDoc("crunch"+suffix, "Job", node, 10, cpu, "")
		default:
			d.text += withGrace(oneOf(d, 10, 30, 60), podOrBare("batch"+suffix, "", node, 10, cpu, ""))
		}
		free -= cpu
	}
}

func (d *randomDump) addGroup() {
	const selector = "topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: train}}"
	size, kind, cpu := 2+d.IntN(4), oneOf(d, "", "Job"), oneOf(d, 1, 2, 2, 4)
	constraints := oneOf(d, "", "", "", apartFrom("train", "")+", ",
		"topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, "+selector+"}], ",
		"affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{"+selector+"}]}}, ")
	group := basicGroup
	if d.IntN(2) == 0 {
		d.minimum = 1 + d.IntN(size)
		group = gangWithMinimum(d.minimum)
	}
	d.text += group
	if d.IntN(3) > 0 {
		d.addOffers(size)
	}
	for i := range size {
		name, more := fmt.Sprint("train-", i), inTrain+constraints
		if d.claims != nil {
			object, spec := d.claims.claim(name)
			d.text, more = d.text+object, more+spec
		}
		d.members = append(d.members, name)
		d.text += d.pending(name, kind, 100, oneOf(d, cpu, cpu, cpu, cpu, 1, 4), more)
	}
}

func (d *randomDump) addOffers(members int) {
	d.claims, d.ample = &claimKinds[d.IntN(len(claimKinds))], d.IntN(4) == 0
	d.text += d.claims.class
	for _, node := range d.nodes {
		d.offers[node] = oneOf(d, 0, 1, 1, 2, 2)
		if d.ample {
			d.offers[node] = members
		}
		if d.offers[node] > 0 {
			d.text += d.claims.offer(node, d.offers[node])
		}
	}
}

// pending returns a pod that may be nominated already.
func (d *randomDump) pending(name, kind string, priority, cpu int, more string) string {
	pod := podOrBare(name, kind, "", priority, cpu, more)
	if d.IntN(5) == 0 {
		return withStatus(pod, "nominatedNodeName: "+oneOf(d, d.nodes...))
	}
	return pod
}
