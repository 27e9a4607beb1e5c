package command

import (
	"strings"
	"testing"
)

const (
	justCreated = "11:59:40"
	notReadyYet = `conditions: [{type: Ready, status: "False"}], `
)

func waitingWith(reason string) string {
	return notReadyYet + "phase: Pending, containerStatuses: [{name: a, state: {waiting: {reason: " + reason + "}}}]"
}

func createdAt(clock, object string) string {
	return marked(object, `creationTimestamp: "2026-01-01T`+clock+`Z"`)
}

// The old pods of web request no cpu, and the new ones 1.
func TestRolloutThatWaitsForAStartingPod(t *testing.T) {
	web := func(surge string) string {
		return workloadDoc("Deployment", "web", "replicas: 3, strategy: {rollingUpdate: {maxUnavailable: 0, maxSurge: "+surge+"}},", templateOf("web", 1, ""))
	}
	old := func(name, status string) string {
		return withStatus(podDoc(name, "Deployment", "a1", 100, 0, ""), status)
	}
	fresh := func(name, clock, status string) string {
		return createdAt(clock, withStatus(podDoc(name, "Deployment", "a1", 100, 1, ""), status))
	}
	others := nodesAtNoon + podDoc("api-1", "Deployment", "b1", 200, 0, "") + old("web-1", podReady) + old("web-2", podReady)
	base := others + old("web-3", podReady)
	with := func(status string) string { return base + web("1") + fresh("web-4", justCreated, status) }
	running := func(container string) string {
		return with(notReadyYet + "phase: Running, containerStatuses: [{name: a, " + container + "}]")
	}
	creating, crashing := waitingWith("ContainerCreating"), waitingWith("CrashLoopBackOff")
	starting := fresh("web-4", justCreated, creating)
	late := withStatus(web("1"), `conditions: [{type: Progressing, status: "False", reason: ProgressDeadlineExceeded}]`)
	const drain, waits = "simulate --fail-on-outage --what-if node/b1=drain", "waits for pod default/web-"
	runCases(t, []commandCase{
		{"its container is created", with(creating), "", drain, 0, waits},
		{"the queue", with(creating), "", "explain --all-pending", 0, "web-4"},
		{"its probe has not passed", running("state: {running: {}}"), "", drain, 0, waits},
		{"an init container succeeded at last", with(waitingWith("PodInitializing") +
			", initContainerStatuses: [{name: i, ready: true, restartCount: 1, state: {terminated: {exitCode: 0}}}]"), "", drain, 0, waits},
		{"almost ten minutes", base + web("1") + fresh("web-4", "11:50:01", creating), "", drain, 0, waits},
		{"two are starting", base + web("2") + starting + fresh("web-5", justCreated, creating), "", drain, 0, waits},
		{"it mends a crashing old pod", others + old("web-3", crashing) + web("1") + starting, "", drain, 0, waits},

		{"its workload is named", with(creating), "", "explain deploy/web", 1, waits},
		{"its manifest", with(creating), web("1"), "simulate", 1, waits},
		{"ten minutes", base + web("1") + fresh("web-4", "11:50:00", creating), "", drain, 1, waits},
		{"no age", base + web("1") + withStatus(podDoc("web-4", "Deployment", "a1", 100, 1, ""), creating), "", drain, 1, waits},
		{"past the deadline", base + late + starting, "", drain, 1, waits},
		{"a crash loop", with(crashing), "", drain, 1, waits},
		{"between two crashes", running("restartCount: 2, state: {running: {}}"), "", drain, 1, waits},
		{"the first crash", running("state: {terminated: {exitCode: 1}}"), "", drain, 1, waits},
		{"an init container crashes", with(strings.Replace(crashing, "containerS", "initContainerS", 1)), "", drain, 1, waits},
		{"a failed pull", with(waitingWith("ErrImagePull")), "", drain, 1, waits},
		{"between two pulls", with(waitingWith("ImagePullBackOff")), "", drain, 1, waits},
		{"a missing Secret", with(waitingWith("CreateContainerConfigError")), "", drain, 1, waits},
		{"the second pod crashes", base + web("2") + starting + fresh("web-5", justCreated, crashing), "", drain, 1, waits},
	})
}

func TestStatefulSetThatWaitsForAStartingPod(t *testing.T) {
	base := nodesAtNoon + workloadDoc("StatefulSet", "db", "replicas: 3,", templateOf("db", 1, toleratesAll))
	first := func(status string) string {
		return createdAt(justCreated, withStatus(podDoc("db-0", "StatefulSet", "a1", 100, 1, toleratesAll), status))
	}
	starting, stuck := base+first(waitingWith("ContainerCreating")), marked(podDoc("db-1", "StatefulSet", "b1", 100, 1, ""), longAgo)
	const waits = "waits for pod default/db-0"
	runCases(t, []commandCase{
		{"it is starting", starting, "", "simulate", 0, waits},
		{"it has no image", base + first(waitingWith("ErrImagePull")), "", "simulate", 1, waits},
		{"its node fails", starting, "", "simulate --what-if node/a1=fail", 1, waits},
		{"the next pod is stuck", starting + stuck, "", "simulate", 1, waits},
	})
}

// The old pod web-1 runs, and the rollout has created web-2.
func TestOutageInTheMiddleOfARollout(t *testing.T) {
	web := func(strategy string, cpu int) string {
		return workloadDoc("Deployment", "web", "strategy: {type: "+strategy+"},", templateOf("web", cpu, ""))
	}
	during := func(node string, cpu int, status string) string {
		return nodesAtNoon + withStatus(podDoc("web-1", "Deployment", "a1", 100, 2, ""), podReady) + web("RollingUpdate", cpu) +
			createdAt(justCreated, withStatus(podDoc("web-2", "Deployment", node, 100, cpu, ""), status))
	}
	const strict, pending = "simulate --fail-on-outage", "phase: Pending"
	creating, fillsB1 := waitingWith("ContainerCreating"), podDoc("db-0", "StatefulSet", "b1", 200, 4, "")
	runSilentCases(t, []commandCase{
		{"it is pending and fits", during("", 3, pending), "", strict, 0, "Outage"},
		{"it was just bound", during("b1", 3, pending), "", strict, 0, "Outage"},
		{"Recreate makes room for it", during("", 3, pending) + fillsB1, web("Recreate", 3), strict, 0, "Outage"},
		{"Recreate while it starts", during("b1", 3, creating), web("Recreate", 3), strict, 0, "Outage"},
		{"it is drained while it starts", during("b1", 1, creating), "", strict + " --what-if node/b1=drain", 0, "Outage"},
	})
	const outage = "Outage: the running pods of Deployment default/web fall from 1 to 0"
	runCases(t, []commandCase{
		{"it never fits", during("", 5, pending), web("Recreate", 5), strict, 1, outage},
		{"it has no image", during("b1", 3, waitingWith("ErrImagePull")), web("Recreate", 3), strict, 1, outage},
	})
}
