package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"text/tabwriter"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/trace"
)

// What the trace does not say, and the replay assumes.
const (
	tick       = time.Minute   // between scheduling cycles
	grace      = time.Minute   // from an eviction until the pod is gone
	restart    = time.Minute   // from a start until a job does useful work
	checkpoint = time.Hour     // between the times at which a job saves its work
	longestJob = 6 * time.Hour // the trace also has services, which run for months
	load       = 0.9           // the GPU time submitted, as a share of the cluster's
	burst      = 100           // consecutive jobs that come from one team
)

// The teams, and the departments that they are in unless the recipe makes them roots.
var batchTeams = [...]struct{ name, department string }{
	{"ads", "products"}, {"research", "labs"}, {"search", "products"}, {"speech", "labs"},
}

// A job is one pod of the trace. After an eviction it is queued again, and resumes at its last checkpoint.
type job struct {
	pod             *preemption.Pod // as it is while pending
	left            time.Duration   // of its work, as of the last start
	queued, started time.Time
	ends            time.Time // when its pod will be gone, finished or evicted; zero while it is pending
	evicted         bool
}

func (j *job) gpuSeconds(d time.Duration) int64 {
	return j.pod.Requests[trace.GPU] * int64(d.Seconds()) / 1000
}

// worked returns for how long a running job has done useful work.
func (j *job) worked(now time.Time) time.Duration { return max(now.Sub(j.started)-restart, 0) }

// workAtRisk returns the GPU seconds that evicting a running job would destroy.
func (j *job) workAtRisk(now time.Time) int64 {
	return j.gpuSeconds(j.worked(now)%checkpoint + grace + restart)
}

// A tally is what a replay cost. Times are GPU seconds.
type tally struct {
	evictions int
	lost      int64
	owed      int64 // waited by jobs within their team's guarantee
	beyond    int64 // waited by other jobs
}

// A replay is a scheduler with the jobs that it has and has yet to get.
type replay struct {
	scheduler
	tally
	future, present []*job
}

// newReplay has so many of the trace's GPU nodes. The first so many of its GPU pods arrive in their order, at
// even intervals that keep the cluster busy.
func newReplay(source trace.Source, r recipe, nodeCount, jobCount int) (*replay, error) {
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
	var state preemption.ClusterState
	var capacity, work int64
	for i := range nodes {
		state.Nodes, capacity = append(state.Nodes, nodes[i].Object()), capacity+nodes[i].GPU
	}
	p := &replay{scheduler: scheduler{recipe: r, guarantee: capacity / int64(len(batchTeams)), now: trace.Epoch}}
	state.Queues = r.queues(p.guarantee)
	for i := range pods {
		like := &pods[i]
		fits := func(n trace.Node) bool { return like.GPU <= n.GPU && like.CPU <= n.CPU && like.Memory <= n.Memory }
		if like.GPU == 0 || !slices.ContainsFunc(nodes, fits) || len(p.future) == jobCount {
			continue
		}
		j := &job{pod: newPod(batchTeams[len(p.future)/burst%len(batchTeams)].name, like.Name, like)}
		j.pod.Object, j.left = j, min(like.Life, longestJob)
		p.future, work = append(p.future, j), work+j.gpuSeconds(restart+j.left)
	}
	span := float64(work) / (load * float64(capacity) / 1000) * float64(time.Second)
	for i, j := range p.future {
		j.queued = p.now.Add(time.Duration(span * float64(i) / float64(len(p.future))))
	}
	p.scheduler.bound, p.scheduler.evicted = p.start, p.stop
	p.cluster, err = preemption.NewCluster(state)
	return p, err
}

func (r recipe) queues(guarantee int64) (queues []*preemption.Queue) {
	if !r.rootQueues {
		queues = []*preemption.Queue{{Name: "products"}, {Name: "labs"}}
	}
	for _, team := range batchTeams {
		q := &preemption.Queue{Name: team.name, Guarantee: preemption.Resources{trace.GPU: guarantee}}
		if !r.rootQueues {
			q.Parent = team.department
		}
		queues = append(queues, q)
	}
	return queues
}

func (p *replay) start(j *job) { j.ends = p.now.Add(restart + j.left) }

func (p *replay) stop(j *job) {
	p.evictions++
	p.lost += j.workAtRisk(p.now)
	j.left -= j.worked(p.now).Truncate(checkpoint)
	j.ends, j.evicted = p.now.Add(grace), true
}

// mostTicks ends a replay in which jobs keep evicting each other: it is a year.
const mostTicks = 365 * 24 * 60

// run plays until every job has finished.
func (p *replay) run(ctx context.Context) error {
	for range mostTicks {
		if err := p.advance(); err != nil || len(p.future)+len(p.present) == 0 {
			return err
		}
		if pending := p.pending(); len(pending) > 0 {
			if err := p.cycle(ctx, pending); err != nil {
				return err
			}
		}
		p.countWaiting()
		p.now = p.now.Add(tick)
	}
	return fmt.Errorf("%d jobs have not finished after a year", len(p.present))
}

// advance removes the pods that are gone by now, and queues the evicted jobs and the new ones.
func (p *replay) advance() error {
	var staying, arriving []*job
	for _, j := range p.present {
		if j.ends.IsZero() || j.ends.After(p.now) {
			staying = append(staying, j)
			continue
		}
		if err := p.cluster.RemovePod(j.pod.Namespace, j.pod.Name); err != nil {
			return err
		}
		if j.evicted {
			j.queued, j.ends, j.evicted = p.now, time.Time{}, false
			arriving = append(arriving, j)
		}
	}
	for len(p.future) > 0 && !p.future[0].queued.After(p.now) {
		arriving, p.future = append(arriving, p.future[0]), p.future[1:]
	}
	for _, j := range arriving {
		if err := p.cluster.AddPod(j.pod); err != nil {
			return err
		}
	}
	p.present = append(staying, arriving...)
	return nil
}

// pending returns the jobs that wait: the highest priority first, and then the one that has waited longest.
func (p *replay) pending() []*job {
	pending := slices.DeleteFunc(slices.Clone(p.present), func(j *job) bool { return !j.ends.IsZero() })
	slices.SortStableFunc(pending, func(a, b *job) int {
		return cmp.Or(cmp.Compare(b.pod.Priority, a.pod.Priority), a.queued.Compare(b.queued))
	})
	return pending
}

// countWaiting adds a tick for each pending job. A team is owed only as many of them as its guarantee covers.
func (p *replay) countWaiting() {
	covered := make(map[string]int64)
	for _, j := range p.present {
		if !j.ends.IsZero() && !j.evicted {
			covered[j.pod.Queue] += j.pod.Requests[trace.GPU]
		}
	}
	for _, j := range p.pending() {
		if gpus := j.pod.Requests[trace.GPU]; covered[j.pod.Queue]+gpus <= p.guarantee {
			covered[j.pod.Queue] += gpus
			p.owed += j.gpuSeconds(tick)
		} else {
			p.beyond += j.gpuSeconds(tick)
		}
	}
}

// recipes add one choice after another to the defaults.
var recipes = []struct {
	name string
	recipe
}{
	{"the defaults", recipe{}},
	{"teams are roots", recipe{rootQueues: true}},
	{"and cost", recipe{rootQueues: true, byCost: true}},
	{"and packing", recipe{rootQueues: true, byCost: true, packed: true}},
	{"and patience", recipe{rootQueues: true, byCost: true, packed: true, patient: true}},
}

// playBatch plays so many jobs once for each recipe.
func playBatch(ctx context.Context, source trace.Source, nodes, jobs int, out io.Writer) error {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "settings\tevictions\twork lost\twaited within a guarantee\twaited beyond it\t")
	for i, r := range recipes {
		p, err := newReplay(source, r.recipe, nodes, jobs)
		if err != nil {
			return err
		}
		if i == 0 {
			fmt.Fprintf(out, "The data is %s.\n", source)
			fmt.Fprintf(out, "%d jobs of %d teams on %d nodes. Each team is guaranteed %.1f GPUs. Times are GPU hours.\n\n",
				len(p.future), len(batchTeams), len(p.cluster.Nodes()), float64(p.guarantee)/1000)
		}
		if err := p.run(ctx); err != nil {
			return err
		}
		fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%d\t\n", r.name, p.evictions, p.lost/3600, p.owed/3600, p.beyond/3600)
	}
	return table.Flush()
}

func playAllJobs(ctx context.Context, source trace.Source, nodes int, out io.Writer) error {
	return playBatch(ctx, source, nodes, math.MaxInt, out)
}
