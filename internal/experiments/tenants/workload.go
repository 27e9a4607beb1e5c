package main

import (
	"fmt"
	"math"
	"slices"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/trace"
)

// A workload is a cluster, its teams, and the jobs that they submit.
type workload struct {
	nodes      []*preemption.Node
	teams      []batchTeam
	jobs       []submission // at least one, in the order of their arrival
	checkpoint time.Duration
	notes      []string // say where the jobs are from, and what was assumed
}

type batchTeam struct {
	name, department string // the department may be empty
	guarantee        int64
}

// load is the GPU time that the jobs ask for, as a share of the cluster's.
const load = 0.9

func (w *workload) capacity() (gpus int64) {
	for _, n := range w.nodes {
		gpus += n.Allocatable[trace.GPU]
	}
	return gpus
}

func (w *workload) hasDepartments() bool { return w.teams[0].department != "" }

// queues returns a queue for each team, below that of its department unless the teams are to be roots.
func (w *workload) queues(roots bool) []*preemption.Queue {
	var departments, teams []*preemption.Queue
	for _, t := range w.teams {
		q := &preemption.Queue{Name: t.name, Guarantee: preemption.Resources{trace.GPU: t.guarantee}}
		teams = append(teams, q)
		if roots || t.department == "" {
			continue
		}
		q.Parent = t.department
		if !slices.ContainsFunc(departments, func(d *preemption.Queue) bool { return d.Name == t.department }) {
			departments = append(departments, &preemption.Queue{Name: t.department})
		}
	}
	return append(departments, teams...)
}

func longestDuration(jobs []submission) (longest time.Duration) {
	for _, j := range jobs {
		longest = max(longest, j.duration)
	}
	return longest
}

// traceWorkload has nodeCount of the trace's GPU nodes. The first jobCount of its GPU pods arrive in
// their order, at even intervals that keep the cluster busy.
func traceWorkload(source trace.Source, nodeCount, jobCount int) (*workload, error) {
	const (
		longestJob = 6 * time.Hour // the trace also has services, which run for months
		burst      = 100           // consecutive jobs that come from one team
	)
	nodes, err := source.Nodes()
	if err != nil {
		return nil, err
	}
	pods, err := source.Pods()
	if err != nil {
		return nil, err
	}
	nodes = slices.DeleteFunc(nodes, func(n trace.Node) bool { return n.GPU == 0 })
	nodes = trace.Sample(nodes, min(nodeCount, len(nodes)))
	w := &workload{notes: []string{
		fmt.Sprintf("The data is %s. The teams are made up, and form two departments.", source),
		fmt.Sprintf("Jobs end after %.0f hours at the latest, and arrive so that they ask for %.0f%% of the GPU time.",
			longestJob.Hours(), 100*load),
	}}
	for i := range nodes {
		w.nodes = append(w.nodes, nodes[i].Object())
	}
	quarter := w.capacity() / 4
	w.teams = []batchTeam{
		{"ads", "products", quarter}, {"research", "labs", quarter},
		{"search", "products", quarter}, {"speech", "labs", quarter},
	}
	var work int64
	for _, p := range pods {
		fits := func(n trace.Node) bool { return p.GPU <= n.GPU && p.CPU <= n.CPU && p.Memory <= n.Memory }
		if p.GPU == 0 || !slices.ContainsFunc(nodes, fits) || len(w.jobs) == jobCount {
			continue
		}
		team := w.teams[len(w.jobs)/burst%len(w.teams)].name
		j := submission{
			shape: shape{team, trace.Priority[p.QoS], p.GPU, p.CPU, p.Memory},
			name:  p.Name, duration: min(p.Life, longestJob),
		}
		w.jobs, work = append(w.jobs, j), work+gpuSeconds(j.gpus, restart+j.duration)
	}
	if len(w.jobs) == 0 {
		return nil, fmt.Errorf("no GPU pod of the trace fits on these %d nodes; give more with -nodes", len(nodes))
	}
	span := float64(work) / (load * float64(w.capacity()) / wholeGPU) * float64(time.Second)
	for i := range w.jobs {
		w.jobs[i].at = trace.Epoch.Add(time.Duration(span * float64(i) / float64(len(w.jobs))))
	}
	return w, nil
}

// mostNodes limits the cluster of a file's jobs.
const mostNodes = 10_000

// fileWorkload puts the jobs of a file on nodeCount equal nodes. If that is zero, it sizes the
// cluster for the jobs and the guaranteed GPUs. Each team is guaranteed its share of the GPU time.
func fileWorkload(file *jobFile, nodeCount int, guaranteed int64) (*workload, error) {
	w := &workload{jobs: file.jobs, notes: file.notes()}
	work, allWork := make(map[string]float64), 0.0
	largest := w.jobs[0]
	for _, j := range w.jobs {
		if work[j.team] == 0 {
			w.teams = append(w.teams, batchTeam{name: j.team})
		}
		gpuTime := float64(j.gpus) * (restart + j.duration).Seconds()
		work[j.team], allWork = work[j.team]+gpuTime, allWork+gpuTime
		if j.gpus > largest.gpus {
			largest = j
		}
	}
	span := max(w.jobs[len(w.jobs)-1].at.Sub(w.jobs[0].at), restart+longestDuration(w.jobs))
	busyNodes := allWork / span.Seconds() / nodeGPUs
	if nodeCount == 0 {
		needed := max(busyNodes/load, float64(max(largest.gpus, guaranteed))/nodeGPUs)
		nodeCount = int(min(math.Ceil(needed), mostNodes))
	}
	if largest.nodes() > int64(nodeCount) {
		return nil, fmt.Errorf("the job on line %d needs %d nodes, but there are %d; raise -nodes or remove the job",
			largest.line, largest.nodes(), nodeCount)
	}
	for i := range nodeCount {
		w.nodes = append(w.nodes, &preemption.Node{
			Name:        fmt.Sprint("node-", i),
			Allocatable: preemption.Resources{trace.GPU: nodeGPUs, preemption.PodCount: trace.PodsPerNode},
		})
	}
	for i, t := range w.teams {
		w.teams[i].guarantee = int64(work[t.name]/allWork*float64(nodeCount*nodeGPUs/wholeGPU)) * wholeGPU
	}
	w.notes = append(w.notes,
		fmt.Sprintf("A node has %d GPUs, and nothing else is scarce. A larger job is a gang.", nodeGPUs/wholeGPU),
		fmt.Sprintf("Over %.1f days, the jobs ask for %.0f%% of the GPU time (-nodes changes that).",
			span.Hours()/24, 100*busyNodes/float64(nodeCount)))
	return w, nil
}
