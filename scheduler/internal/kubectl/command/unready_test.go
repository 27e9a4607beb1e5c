package command

import (
	"fmt"
	"strings"
	"testing"
)

const (
	mayBeStarting = `may only be starting: default/`
	isBroken      = `not ready, for a reason that kubectl describe tells: default/`
	crashLoop     = notReadyYet + "phase: Running, containerStatuses: [{name: a, restartCount: 3, state: {waiting: {reason: CrashLoopBackOff}}}]"
)

func youngPod(name, kind, node, status string) string {
	return createdAt(justCreated, withStatus(podDoc(name, kind, node, 100, 1, ""), status))
}

// The PDB allows no eviction of web-1 for as long as web-2 is not ready.
func TestUnreadyPodThatUsesUpAPDB(t *testing.T) {
	base := nodesAtNoon + youngPod("web-1", "Deployment", "a1", podReady) + pdbDoc("web", "minAvailable: 1", 0)
	with := func(status string) string { return base + youngPod("web-2", "Deployment", "b1", status) }
	bystander, pulling := youngPod("api-1", "Deployment", "b1", crashLoop), ""
	for i := range 9 {
		pulling += withStatus(podDoc(fmt.Sprint("api-", i), "Deployment", "b1", 100, 0, ""), waitingWith("ErrImagePull"))
	}
	urgent := podDoc("urgent-1", "Deployment", "", 999, 4, "nodeSelector: {kubernetes.io/hostname: a1}")
	generous := strings.Replace(with(podReady), "disruptionsAllowed: 0", "disruptionsAllowed: 1", 1)
	const drain = "simulate" + drainA1
	runCases(t, []commandCase{
		{"its container is created", with(waitingWith("ContainerCreating")), "", drain, 1, "drain is blocked.*" + mayBeStarting + "web-2"},
		{"its probe has not passed", with(notReadyYet + "phase: Running"), "", drain, 1, mayBeStarting + "web-2"},
		{"it has no image", with(waitingWith("ErrImagePull")), "", drain, 1, isBroken + "web-2"},
		{"it crashes", with(crashLoop), "", drain, 1, "drain is blocked.*" + isBroken + "web-2"},
		{"it comes first in a long list", pulling + with(crashLoop), "", drain, 1, isBroken + "web-2, default/api-0"},
		{"a preemption breaks the PDB", with(crashLoop) + urgent, "", "simulate", 0, "1 PDB broken.*" + isBroken + "web-2"},
	})
	runSilentCases(t, []commandCase{
		{"starting is not broken", with(waitingWith("ContainerCreating")), "", drain, 1, isBroken},
		{"broken is not starting", with(crashLoop), "", drain, 1, "starting"},
		{"nothing is drained", with(crashLoop), "", "simulate", 0, "not ready"},
		{"the PDB does not cover it", base + bystander, "", drain, 1, "not ready"},
		{"another namespace", base + marked(youngPod("web-2", "Deployment", "b1", crashLoop), "namespace: other"), "", drain, 1, "not ready"},
		{"the PDB allows the drain", generous + youngPod("web-3", "Deployment", "b1", crashLoop), "", drain, 0, "not ready"},
	})
}

func TestUnreadyPodThatAControllerWaitsFor(t *testing.T) {
	creating := waitingWith("ContainerCreating")
	rollout := nodesAtNoon + workloadDoc("Deployment", "web", "replicas: 3, strategy: {rollingUpdate: {maxUnavailable: 0, maxSurge: 2}},", templateOf("web", 1, ""))
	for i := range 3 {
		rollout += withStatus(podDoc(fmt.Sprint("web-", i), "Deployment", "a1", 100, 0, ""), podReady)
	}
	rollout += youngPod("web-4", "Deployment", "a1", creating)
	ordered := func(status string) string {
		return nodesAtNoon + workloadDoc("StatefulSet", "db", "replicas: 2,", templateOf("db", 1, "")) +
			youngPod("db-0", "StatefulSet", "b1", status) + youngPod("db-1", "StatefulSet", "a1", podReady)
	}
	runCases(t, []commandCase{
		{"both start", rollout + youngPod("web-5", "Deployment", "a1", creating), "", "simulate", 0, mayBeStarting + "web-4, default/web-5"},
		{"the second crashes", rollout + youngPod("web-5", "Deployment", "a1", crashLoop), "", "simulate", 1, isBroken + "web-5\n.*" + mayBeStarting + "web-4;"},
		{"a StatefulSet's first pod starts", ordered(creating), "", "simulate" + drainA1, 1, "1 lost.*" + mayBeStarting + "db-0"},
		{"it crashes", ordered(crashLoop), "", "simulate" + drainA1, 1, "1 lost.*" + isBroken + "db-0"},
	})
	runSilentCases(t, []commandCase{{"it is ready", ordered(podReady), "", "simulate" + drainA1, 0, "not ready"}})
}
