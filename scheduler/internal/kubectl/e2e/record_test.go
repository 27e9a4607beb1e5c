package e2e

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

var (
	record     = flag.Int("record", 0, "play situations until each has this many recorded outcomes")
	random     = flag.Int("random", 0, "record this many random situations instead of the fixed ones")
	recordings = flag.String("recordings", "testdata", "the directory of recordings")
)

// A question is what the command is asked, and what is then done to the cluster. The zero
// value asks about the pending pods.
type question struct {
	App, Manifest string `json:",omitempty"`
	Capacity      bool   `json:",omitempty"` // the manifest asks for more pods than can run
	Drain, Fail   string `json:",omitempty"` // a node
	Profile       string `json:",omitempty"`
	quiet         time.Duration
}

func (q *question) apply(a app) { q.App, q.Manifest = a.name, a.String() }
func (q *question) count(a app) { q.apply(a); q.Capacity = true }

// counts are numbers of pods by app. The names of pods differ from run to run.
type counts map[string]int

// An outcome is what happened.
type outcome struct {
	Victims, Running, Pending counts
	// Placed are the pods asked about that run, and OwnVictims those that they evicted.
	Placed, OwnVictims counts
	FailedJobs         []string
	// BrokenPDBs end with fewer healthy pods than they require and than they had.
	BrokenPDBs []string
}

// A recording is a situation with its outcomes, the first of which followed the dump.
type recording struct {
	Question question
	Before   map[string]string // the node of each pod
	// Event is the first FailedScheduling message of the pod asked about, if that is one pod.
	Event    string
	Victims  []string
	Outcomes []outcome
	Dump     json.RawMessage
}

func TestRecord(t *testing.T) {
	if *record == 0 {
		t.Skip("needs -record")
	}
	all := situations
	if *random > 0 {
		all = map[string]func(*cluster, *question){}
		for seed := range uint64(*random) {
			all[fmt.Sprintf("random_%03d", seed)] = randomSituation(seed)
		}
	}
	c := startCluster(t)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(*recordings, c.Version, name+".json.gz")
			r, err := load(file)
			if errors.Is(err, fs.ErrNotExist) {
				r = c.build(t, all[name])
				r.Dump = c.dump()
				c.play(r)
				err = r.save(file)
			}
			for err == nil && len(r.Outcomes) < *record {
				again := c.build(t, all[name])
				c.play(again)
				r.Outcomes = append(r.Outcomes, again.Outcomes...)
				err = r.save(file)
			}
			if err != nil {
				t.Fatal(err)
			}
		})
	}
}

func (c *cluster) build(t *testing.T, situation func(*cluster, *question)) *recording {
	c.t = t
	c.clean()
	r := &recording{Before: map[string]string{}}
	situation(c, &r.Question)
	c.settle(time.Second, false)
	for _, p := range c.pods(alive) {
		r.Before[p.Name] = p.Spec.NodeName
	}
	return r
}

func (c *cluster) dump() []byte {
	kinds := "nodes,pods,pdb,priorityclasses,namespaces,limitranges,resourcequotas,pvc,pv,storageclasses,deploy,rs,sts,ds,jobs"
	if c.Version >= "v1.34" {
		kinds += ",deviceclasses,resourceslices,resourceclaims,resourceclaimtemplates"
	}
	return []byte(c.Kubectl(c.t, "", "get", "-A", "-o", "json", kinds))
}

// play lets the situation happen and records its outcome.
func (c *cluster) play(r *recording) {
	q, ctx := r.Question, c.t.Context()
	var known, victims map[types.UID]string
	c.locked(func() { known, c.building = maps.Clone(c.seen), false })
	asked := func(name string, uid types.UID) bool {
		if q.Manifest != "" {
			return known[uid] == "" && appOf(name) == q.App
		}
		node, existed := r.Before[name]
		return existed && node == ""
	}
	before := c.budgets()
	switch {
	case q.Manifest != "":
		c.apply(q.Manifest)
	case q.Drain != "":
		c.drain(q.Drain)
	case q.Fail != "":
		c.fail(q.Fail)
	}
	c.settle(time.Second, false)
	subjects := c.pods(func(p *v1.Pod) bool { return asked(p.Name, p.UID) })
	c.schedule(q.Profile, max(q.quiet, 4*time.Second))

	o := outcome{Victims: counts{}, Running: counts{}, Pending: counts{}, Placed: counts{}, OwnVictims: counts{}}
	for _, p := range c.pods(alive) {
		if pending(p) {
			o.Pending[appOf(p.Name)]++
		} else if o.Running[appOf(p.Name)]++; asked(p.Name, p.UID) {
			o.Placed[appOf(p.Name)]++
		}
	}
	events, err := c.client.CoreV1().Events(namespace).List(ctx, metav1.ListOptions{})
	c.check(err)
	slices.SortFunc(events.Items, func(a, b v1.Event) int { return a.EventTime.Compare(b.EventTime.Time) })
	c.locked(func() { victims = maps.Clone(c.victims) })
	r.Victims = slices.Sorted(maps.Values(victims))
	for _, name := range r.Victims {
		o.Victims[appOf(name)]++
	}
	for _, e := range events.Items {
		switch uid := e.InvolvedObject.UID; {
		case e.Reason == "Preempted" && victims[uid] != "":
			if asked(e.Related.Name, e.Related.UID) {
				o.OwnVictims[appOf(victims[uid])]++
			}
			delete(victims, uid) // later preemptors only wait for it
		case e.Reason == "FailedScheduling" && len(subjects) == 1 && uid == subjects[0].UID:
			r.Event = cmp.Or(r.Event, e.Message)
		}
	}
	jobs, err := c.client.BatchV1().Jobs(namespace).List(ctx, metav1.ListOptions{})
	c.check(err)
	for _, j := range jobs.Items {
		if slices.ContainsFunc(j.Status.Conditions, func(x batchv1.JobCondition) bool { return x.Type == batchv1.JobFailureTarget }) {
			o.FailedJobs = append(o.FailedJobs, j.Name)
		}
	}
	for i, b := range c.budgets() {
		if b.Status.CurrentHealthy < min(b.Status.DesiredHealthy, before[i].Status.CurrentHealthy) {
			o.BrokenPDBs = append(o.BrokenPDBs, b.Name)
		}
	}
	r.Outcomes = append(r.Outcomes, o)
}

func (c *cluster) budgets() []policyv1.PodDisruptionBudget {
	list, err := c.client.PolicyV1().PodDisruptionBudgets(namespace).List(c.t.Context(), metav1.ListOptions{})
	c.check(err)
	return list.Items
}

func (r *recording) save(file string) error {
	var data bytes.Buffer
	z := gzip.NewWriter(&data)
	if err := errors.Join(json.NewEncoder(z).Encode(r), z.Close(), os.MkdirAll(filepath.Dir(file), 0o755)); err != nil {
		return err
	}
	return os.WriteFile(file, data.Bytes(), 0o644)
}

func load(file string) (*recording, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	z, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	r := &recording{}
	return r, json.NewDecoder(z).Decode(r)
}
