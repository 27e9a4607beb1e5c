package main

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/trace"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A scene is a scheduler on nodes of 8 GPUs. It records the names of what it binds and evicts.
type scene struct {
	scheduler
	t              *testing.T
	started, ended []string
}

func newScene(t *testing.T, r recipe, nodes int, gpusByTeam map[string]int64) *scene {
	var state preemption.ClusterState
	for i := range nodes {
		size := preemption.Resources{trace.GPU: nodeGPUs, preemption.PodCount: 110}
		state.Nodes = append(state.Nodes, &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: size})
	}
	for _, team := range []string{"ads", "web"} {
		guarantee := preemption.Resources{trace.GPU: gpusByTeam[team] * wholeGPU}
		state.Queues = append(state.Queues, &preemption.Queue{Name: team, Guarantee: guarantee})
	}
	cluster, err := preemption.NewCluster(state)
	check(t, err)
	s := &scene{scheduler: newScheduler(r, cluster), t: t}
	s.now = trace.Epoch
	s.bound = func(j *job) { s.started = append(s.started, j.name) }
	s.evicted = func(p *preemption.Pod) { s.ended = append(s.ended, p.Name) }
	return s
}

func (s *scene) submit(name, team string, priority int32, gpus int64, waited time.Duration) *job {
	size := shape{team: team, priority: priority, gpus: gpus * wholeGPU}
	j := newJob(submission{shape: size, name: name, at: s.now.Add(-waited)}, time.Hour)
	check(s.t, s.add(j))
	return j
}

// runs adds a job that has worked for so long, on the nodes from the first one on.
func (s *scene) runs(name, team string, gpus int64, first int, worked time.Duration) *job {
	j := s.submit(name, team, 0, gpus, 0)
	j.started = s.now.Add(-restart - worked)
	for i, p := range j.pods {
		running := *p
		running.NodeName = s.cluster.Nodes()[first+i].Name
		check(s.t, s.cluster.UpdatePod(&running))
	}
	return j
}

// expect runs a cycle, and compares what it binds and evicts.
func (s *scene) expect(started, ended []string) {
	s.t.Helper()
	s.started, s.ended = nil, nil
	_, err := s.cycle(s.t.Context())
	check(s.t, err)
	slices.Sort(s.ended)
	if !slices.Equal(s.started, started) || !slices.Equal(s.ended, ended) {
		s.t.Fatalf("it binds %q and evicts %q, want %q and %q", s.started, s.ended, started, ended)
	}
}

// The first example of README.md, and its rule of patience. Evicting the large job
// destroys 52 minutes on each of its GPUs, and evicting a small one 3 minutes.
func TestWhatTheRecipeEvicts(t *testing.T) {
	small := []string{"0", "1", "2", "3", "4", "5", "6", "7"}
	for name, c := range map[string]struct {
		recipe    recipe
		guarantee int64
		waited    time.Duration
		want      []string
	}{
		"the defaults evict the large job":                         {recipe{}, 24, 0, []string{"large"}},
		"within its guarantee a job evicts the small ones at once": {wholeRecipe, 24, 0, small},
		"beyond it the job waits":                                  {wholeRecipe, 8, 22 * time.Second, nil},
		"until it has waited as much as each victim loses":         {wholeRecipe, 8, 23 * time.Second, small},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, c.recipe, 2, map[string]int64{"ads": c.guarantee})
			s.runs("large", "ads", 8, 0, 50*time.Minute)
			for _, name := range small {
				s.runs(name, "ads", 1, 1, time.Minute)
			}
			s.submit("urgent", "ads", 100, 8, c.waited)
			s.expect(nil, c.want)
		})
	}
}

func TestAGuaranteedJobComesBeforeAnOlderBorrower(t *testing.T) {
	s := newScene(t, wholeRecipe, 1, map[string]int64{"ads": 8})
	s.submit("borrower", "web", 0, 8, time.Hour)
	s.submit("owner", "ads", 0, 8, 0)
	s.expect([]string{"owner"}, nil)
}

// The gang loses 5 minutes on 32 GPUs, and the single pod an hour on 8.
func TestCostChoosesTheCheaperJob(t *testing.T) {
	s := newScene(t, wholeRecipe, 5, map[string]int64{"ads": 8, "web": 32})
	s.runs("gang", "web", 32, 0, 3*time.Minute)
	s.runs("single", "web", 8, 4, 58*time.Minute)
	s.submit("owner", "ads", 0, 8, 0)
	s.expect(nil, []string{"gang-0", "gang-1", "gang-2", "gang-3"})
}

// Nobody borrows, so only a move can start the job.
func TestJobWithinItsGuaranteeStarts(t *testing.T) {
	s := newScene(t, wholeRecipe, 2, map[string]int64{"ads": 8, "web": 8})
	s.runs("old", "web", 1, 0, 30*time.Minute)
	young := s.runs("young", "web", 1, 1, 0)
	s.submit("owner", "ads", 0, 8, 4*time.Minute)
	s.expect(nil, nil)

	s.now = s.now.Add(time.Minute)
	s.expect(nil, []string{"young"})
	s.expect(nil, nil)

	s.now = s.now.Add(grace)
	check(t, s.remove(young))
	young.queue(s.now)
	check(t, s.add(young))
	s.expect([]string{"owner", "young"}, nil)
}

func TestMovesAreNotMadeInVain(t *testing.T) {
	for name, c := range map[string]struct {
		guarantee, gpus int64
		waited          time.Duration
	}{
		"the job would borrow":                  {7, 1, time.Hour},
		"a move loses more than the job's wait": {8, 4, 5 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, wholeRecipe, 2, map[string]int64{"ads": c.guarantee, "web": 8})
			s.runs("a", "web", c.gpus, 0, 30*time.Minute)
			s.runs("b", "web", c.gpus, 1, 30*time.Minute)
			s.submit("job", "ads", 0, 8, c.waited)
			s.expect(nil, nil)
		})
	}
}

func TestGangsGetAllTheirGPUs(t *testing.T) {
	for gpus, want := range map[int64][]int64{8: {8}, 9: {4, 5}, 12: {6, 6}, 23: {7, 8, 8}} {
		var got []int64
		for _, p := range newJob(submission{gpus: gpus * wholeGPU}, time.Hour).pods {
			got = append(got, p.Requests[trace.GPU]/wholeGPU)
		}
		if !slices.Equal(got, want) {
			t.Errorf("a job of %d GPUs has pods of %v, want %v", gpus, got, want)
		}
	}
}

func TestAJobWithoutGPUsStartsAfterTheGuaranteedOnes(t *testing.T) {
	s := newScene(t, wholeRecipe, 1, map[string]int64{"ads": 8})
	s.submit("prepare", "ads", 0, 0, time.Hour)
	s.submit("train", "ads", 0, 8, 0)
	s.expect([]string{"train", "prepare"}, nil)
}
