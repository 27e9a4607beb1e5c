package quota

import (
	"math"
	"slices"
	"strings"
	"testing"
)

func gpus(n int64) map[string]int64 { return map[string]int64{"gpu": n} }

// The queues of example are numbered as listed.
const (
	train = iota + 1
	research
	serve
	org
	other
)

func example(t *testing.T, more ...Queue) *Tree {
	tree, err := New(append([]Queue{
		{Name: "train", Parent: "research", Guarantee: gpus(3)},
		{Name: "research", Parent: "org", Limit: map[string]int64{"cpu": 10}},
		{Name: "serve", Parent: "org", Guarantee: gpus(4)},
		{Name: "org"},
		{Name: "other", Guarantee: gpus(1)},
	}, more...))
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

const cpu, gpu = 0, 1

func TestTree(t *testing.T) {
	tree := example(t)
	if tree.Governed(cpu) || !tree.Governed(gpu) {
		t.Error("want gpu governed, and not cpu, which only a limit names")
	}
	for q, want := range []int64{Implicit: 0, train: 3, research: 3, serve: 4, org: 7, other: 1} {
		if got := tree.Guarantee(q, gpu); got != want {
			t.Errorf("%q is guaranteed %d, want %d", tree.Name(q), got, want)
		}
	}
	for _, x := range []struct {
		a, b int
		side []int
	}{
		{train, serve, []int{train, research}}, {serve, train, []int{serve}},
		{train, other, []int{train, research, org}}, {Implicit, train, []int{Implicit}},
	} {
		if side := tree.Side(x.a, x.b); !slices.Equal(side, x.side) {
			t.Errorf("%d against %d: side %v, want %v", x.a, x.b, side, x.side)
		}
	}
}

func TestStatedGuaranteeIsNoSum(t *testing.T) {
	tree, err := New([]Queue{
		{Name: "root"}, {Name: "stated", Parent: "root", Guarantee: gpus(1)},
		{Name: "leaf", Parent: "stated", Guarantee: gpus(5)},
		{Name: "huge"}, {Name: "x", Parent: "huge", Guarantee: gpus(math.MaxInt64)},
		{Name: "y", Parent: "huge", Guarantee: gpus(9)},
	})
	if err != nil || tree.Guarantee(1, 0) != 1 || tree.Guarantee(4, 0) != math.MaxInt64 {
		t.Errorf("%+v, %v; want 1 for root, and the largest amount for huge", tree, err)
	}
}

func TestCountsAsComparesTheResourcesAndWhichAreGoverned(t *testing.T) {
	cpus := map[string]int64{"cpu": 1}
	for name, x := range map[string]struct {
		queue Queue
		same  bool
	}{
		"other amounts":            {Queue{Name: "a", Guarantee: gpus(9), Limit: cpus}, true},
		"another device":           {Queue{Name: "a", Guarantee: map[string]int64{"tpu": 1}, Limit: cpus}, false},
		"the other one guaranteed": {Queue{Name: "a", Guarantee: cpus, Limit: gpus(1)}, false},
	} {
		tree, err := New([]Queue{x.queue})
		if err != nil {
			t.Fatal(err)
		}
		if got := example(t).CountsAs(tree); got != x.same {
			t.Errorf("%s: CountsAs reports %t, want %t", name, got, x.same)
		}
	}
}

func TestUsage(t *testing.T) {
	u := NewUsage(example(t))
	u.Add(train, []int64{12, 5}, +1)
	u.Add(serve, []int64{0, 1}, +1)
	larger := example(t, Queue{Name: "new", Parent: "org"})
	if same, more := u.CountsAs(larger), u.CountsAs(example(t, Queue{Name: "new", Limit: map[string]int64{"memory": 1}})); !same || more {
		t.Fatalf("CountsAs reports %t for the same resources and %t for another", same, more)
	}
	carried := u.Carry(larger)
	clone := u.Clone()
	u.Add(train, []int64{12, 5}, -1)
	for _, u := range []Usage{clone, carried} {
		got := []int64{
			u.Use(org, gpu), u.OverGuarantee(research, gpu), u.OverGuarantee(org, gpu), u.OverLimit(research, cpu),
			u.OverLimit(org, cpu),
		}
		if want := []int64{6, 2, -1, 2, 0}; !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
	for _, sign := range []int64{+1, -1} {
		for range 3 {
			u.Add(serve, []int64{0, math.MaxInt64}, sign)
		}
		if got, want := u.Use(org, gpu), max(sign*math.MaxInt64, 1); got != want {
			t.Errorf("org uses %d, want %d", got, want)
		}
	}
}

func TestAllErrorsAreNamed(t *testing.T) {
	_, err := New([]Queue{
		{Name: "below", Parent: "a"}, {Name: "a", Parent: "b"}, {Name: "b", Parent: "a"}, {Name: "b"},
		{Name: "c", Parent: "d", Limit: gpus(-1)},
	})
	for _, want := range []string{
		"a -> b -> a", "queue b: there already is", "parent d is unknown", "limit of gpu is -1",
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want an error with %q", err, want)
		}
	}
}
