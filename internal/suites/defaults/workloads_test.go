package defaults

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// In these scenes each pod fills a node of its own. The expected victims are model-labelled.

// alone returns a pod of priority 0 on its own node.
func alone(name string, minutes int, changes ...func(*preemption.Pod)) *preemption.Pod {
	return pod(name, "node-"+name, 0, 2, minutes, changes...)
}

func pending(name string, changes ...func(*preemption.Pod)) *preemption.Pod {
	return pod(name, "", 0, 2, 0, changes...)
}

// revision makes a pod of a Deployment, whose ReplicaSets are named after the hashes of their templates.
func revision(deployment, hash string) func(*preemption.Pod) {
	return func(p *preemption.Pod) {
		p.Owner, p.Labels = preemption.Owner{Kind: "ReplicaSet", Name: deployment + "-" + hash}, labels{"pod-template-hash": hash}
	}
}

func notReady(p *preemption.Pod) { p.NotReady = true }

func withPriority(priority int32) func(*preemption.Pod) {
	return func(p *preemption.Pod) { p.Priority = priority }
}

func TestWhoGoesAmongWorkloads(t *testing.T) {
	job, database, agent := owned("Job", "job"), owned("StatefulSet", "db"), owned("DaemonSet", "logs")
	backlog := list(alone("job-1", 5, job), alone("job-2", 4, job), pending("job-3", job), pending("job-4", job))
	web := list(alone("web-1", 600, of("web")), alone("web-2", 500, of("web")))
	oldRevision := list(alone("old-1", 600, revision("web", "5d9c")), alone("old-2", 500, revision("web", "5d9c")))
	leaving := pod("job-0", "node-job-0", 2000, 2, 6, job, ending(preemption.TerminatingByPreemption, time.Minute))
	for _, x := range []struct {
		name   string
		pods   []*preemption.Pod
		victim string
	}{
		{"a backlog costs no last replica", append(backlog, alone("checkout", 600, of("checkout"))), "job-2"},
		{"nor a pod of 70 hours", append(backlog, alone("training", 4200, owned("Job", "training"))), "job-2"},
		{"nor a workflow", append(backlog, alone("step", 600, owned("Workflow", "etl"))), "job-2"},
		{"but a spare replica", slices.Concat(backlog, web), "web-2"},
		{"a backlog does not add to a real loss", append(backlog, leaving, alone("job-5", 9, job), alone("job-6", 9, job),
			alone("training", 4200, owned("Job", "training"))), "job-2"},
		{"a real loss costs another Job's pod", list(leaving, alone("job-1", 5, job), alone("training", 4200, owned("Job", "training"))), "training"},
		{"but no last replica", list(leaving, alone("job-1", 5, job), alone("checkout", 600, of("checkout"))), "job-1"},
		{"a StatefulSet has no backlog", list(alone("db-0", 5, database), alone("db-1", 4, database), pending("db-2", database),
			alone("training", 4200, owned("Job", "training"))), "training"},

		{"the steps of a workflow do not spare each other", list(alone("new", 1, owned("Workflow", "new")),
			alone("long-1", 840, owned("Workflow", "long")), alone("long-2", 900, owned("Workflow", "long"))), "new"},
		{"a spare replica still goes for a step", append(web, alone("new", 1, owned("Workflow", "new"))), "web-2"},

		{"a spare replica goes for an agent", append(web, alone("agent", 1, agent)), "web-2"},
		{"no last replica does", list(alone("checkout", 600, of("checkout")), alone("agent", 1, agent),
			alone("db-1", 9, of("db"), withPriority(2000)), alone("db-2", 9, of("db"), withPriority(2000))), "agent"},
		{"nor a higher one", list(alone("web-1", 600, of("web"), withPriority(10)), alone("web-2", 500, of("web"), withPriority(10)),
			alone("agent", 1, agent)), "agent"},
		{"nor two", list(pod("web-1", "a", 0, 1, 600, of("web")), pod("web-2", "a", 0, 1, 600, of("web")),
			alone("web-3", 900, of("web"), withPriority(2000)), alone("agent", 1, agent)), "agent"},

		{"a rollout's first pod costs no ready replica", append(oldRevision, alone("new", 1, revision("web", "77fb"), notReady)), "new"},
		{"that of another Deployment does", append(oldRevision, alone("new", 1, revision("web-shop", "77fb"), notReady)), "old-2"},
		{"so does a ReplicaSet that only has such a name", append(oldRevision, alone("new", 1, of("web-77fb"), notReady)), "old-2"},
		{"a rollout's last ready pod stays", list(alone("old", 1, revision("web", "5d9c")),
			alone("new-1", 2, revision("web", "77fb"), notReady), alone("new-2", 3, revision("web", "77fb"), notReady)), "new-1"},

		{"an executor goes for its driver", list(alone("driver", 1, job),
			alone("executor-1", 3, owned("Pod", "driver")), alone("executor-2", 2, owned("Pod", "driver"))), "executor-2"},
		{"but not for another Job's pod", list(alone("other", 1, job),
			alone("executor-1", 3, owned("Pod", "driver")), alone("executor-2", 2, owned("Pod", "driver"))), "other"},
	} {
		t.Run(x.name, func(t *testing.T) {
			want(t, judged(t, build(t, full(x.pods...)), pod("urgent", "", 1000, 2, 0)).Delete, x.victim)
		})
	}
}

func TestABurstEndsAsFewTrainingRunsAsKubeSchedulersRulesDo(t *testing.T) {
	var pods, urgent []*preemption.Pod
	for i := range 8 {
		run := fmt.Sprint("run", i/2)
		pods = append(pods, alone(fmt.Sprint(run, "-", i%2), 2400-i/2*600, owned("PyTorchJob", run)))
	}
	for i := range 4 {
		urgent = append(urgent, pod(fmt.Sprint("urgent-", i), "", 1000, 2, 0))
	}
	want(t, settle(t, build(t, full(pods...)), urgent), "run2-0", "run2-1", "run3-0", "run3-1")
}

// Eight preemptors come and go. Each victim's replacement then starts in its place, and is the youngest pod.
func TestNoNodeLosesItsAgentAgainAndAgain(t *testing.T) {
	c := build(t, full(alone("web-1", 9, of("web")), alone("web-2", 8, of("web")), alone("agent", 1, owned("DaemonSet", "logs"))))
	for visit := range 8 {
		victim := decide(t, c, pod("cron", "", 1000, 2, 0)).Delete[0]
		if victim.Pinned() {
			t.Fatalf("visit %d evicts the agent beside a spare replica", visit)
		}
		replacement := victim.Clone()
		replacement.Start = noon.Add(time.Duration(visit) * 15 * time.Minute)
		check(t, c.UpdatePod(replacement))
	}
}

// A job of four workers was evicted whole for another pod, so three further nodes are coming free.
func TestAPodTakesTheRoomOfAnEvictedJob(t *testing.T) {
	for priority, victims := range map[int32][]string{10: nil, 11: {"report"}} { // the replacement of a higher job may need that room
		pods := list(pod("first", "", 100, 2, 0, nominatedTo("node-train-0")), alone("report", 0, ofJob, withPriority(10)))
		for i := range 4 {
			pods = append(pods, alone(fmt.Sprint("train-", i), 0, in("train"), withPriority(priority), ending(preemption.TerminatingByPreemption, time.Minute)))
		}
		state := full(pods...)
		state.PodGroups = list(atomicGroup("train"))
		want(t, judged(t, build(t, state), pod("second", "", 100, 2, 0)).Delete, victims...)
	}
}

// One of four replicas is being evicted, and its replacement is pending. A second victim still leaves half.
func TestAVictimAndItsReplacementCountOnce(t *testing.T) {
	var pods []*preemption.Pod
	for i, app := range list("api", "api", "api", "api", "old", "old", "old", "old") {
		pods = append(pods, alone(fmt.Sprint(app, "-", i), 60*i, of(app)))
	}
	pods[3].Termination = preemption.TerminatingByPreemption
	pods = append(pods, pod("earlier", "", 1000, 2, 0, nominatedTo("node-api-3")), pending("api-new", of("api")))
	want(t, decide(t, build(t, full(pods...)), pod("urgent", "", 1000, 2, 0)).Delete, "api-0")
}

// The caller keeps only the names and the owner of a victim. The look-alike is a ReplicaSet that no Deployment owns.
func TestARecentVictimNeedsNoLabelsToCountForItsDeployment(t *testing.T) {
	for owner, victim := range map[string]string{"web-5d9c": "old-2", "www-5d9c": "web-2"} {
		pods := list(alone("web-1", 2, revision("web", "5d9c")), alone("web-2", 1, revision("web", "5d9c")),
			alone("old-1", 600, of("old")), alone("old-2", 500, of("old")))
		lost := &preemption.Pod{Namespace: pods[0].Namespace, Name: "web-0", Owner: preemption.Owner{Kind: "ReplicaSet", Name: owner}}
		e := preemption.Evaluator{RecentVictims: list(lost)}
		r, err := e.Preempt(t.Context(), build(t, full(pods...)), pod("urgent", "", 1000, 2, 0))
		check(t, err)
		want(t, r.Delete, victim)
	}
}

// No replica is spare. The recent victim stops more slowly than checkout, so only sparing takes its room.
func TestARecentVictimThatStillRunsGoesForALastReplica(t *testing.T) {
	report := alone("report", 600, of("report"), withGrace(time.Hour))
	e := preemption.Evaluator{RecentVictims: list(report)}
	r, err := e.Preempt(t.Context(), build(t, full(report, alone("checkout", 1, of("checkout")))), pod("urgent", "", 1000, 2, 0))
	check(t, err)
	want(t, r.Delete, "report")
}

func TestAPodEvictsNoMemberOfItsPlainGroup(t *testing.T) {
	state := full(alone("mate", 9, in("job")), alone("api", 9, withPriority(200)))
	state.PodGroups = list(&preemption.PodGroup{Namespace: "ns", Name: "job"})
	want(t, decide(t, build(t, state), pod("urgent", "", 1000, 2, 0, in("job"))).Delete, "api")
}

// Only a ReplicaSet's name ends in its template's hash. These two are different services, and each has one pod.
func TestOtherOwnersWithATemplateHashStayApart(t *testing.T) {
	single := func(name, node, hash string, minutes int) *preemption.Pod {
		p := pod(name, node, 0, 1, minutes, owned("CloneSet", "db-"+hash))
		p.Labels = labels{"pod-template-hash": hash}
		return p
	}
	c := build(t, full(single("east", "a", "1", 1), single("west", "b", "2", 2), pod("web-1", "c", 0, 1, 50, of("web")), pod("web-2", "d", 0, 1, 60, of("web"))))
	want(t, decide(t, c, pod("urgent", "", 1000, 1, 0)).Delete, "web-1")
}

func TestTheReasonForSparingADriverNamesItsOwnPods(t *testing.T) {
	c := build(t, full(
		pod("driver", "a", 0, 1, 1, owned("Job", "etl")), pod("executor", "b", 2000, 1, 1, owned("Pod", "driver")),
		pod("web-1", "c", 0, 1, 50, of("web")), pod("web-2", "d", 0, 1, 60, of("web")),
	))
	r, err := new(preemption.Evaluator).Examine(t.Context(), c, pod("urgent", "", 1000, 1, 0))
	check(t, err)
	if want(t, r.Delete, "web-1"); r.DecidedBy != "sparing pod ns/driver, whose own pods would end with it" {
		t.Errorf("it is decided by %q", r.DecidedBy)
	}
}

// The nodes are equally empty, and only a service gains from having its pods apart.
func TestOnlyAReplicaThatFitsAvoidsItsSiblings(t *testing.T) {
	for name, tt := range map[string]struct {
		owner           func(*preemption.Pod)
		asKubeScheduler bool
		node            string
	}{
		"a replica":                 {of("web"), false, "b"},
		"a Job's pod":               {owned("Job", "batch"), false, "a"},
		"by kube-scheduler's rules": {of("web"), true, "a"},
	} {
		s := preemption.ClusterState{Nodes: list(node("a", 4, ""), node("b", 4, "")), AsKubeScheduler: tt.asKubeScheduler}
		s.Pods = list(pod("sibling", "a", 0, 1, 9, tt.owner), pod("other", "b", 0, 1, 9))
		if r := decide(t, build(t, s), pod("new", "", 0, 1, 0, tt.owner)); r.Node.Name != tt.node {
			t.Errorf("%s: it goes to %s, want %s", name, r.Node.Name, tt.node)
		}
	}
}
