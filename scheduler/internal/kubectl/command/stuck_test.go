package command

import (
	"strings"
	"testing"
	"time"
)

func TestAnswersNameTheStuckPodsThatThePluginGivesUp(t *testing.T) {
	var c stampedCluster
	config, api := withPluginArgs(t, "")+" -o wide", podDoc("api-1", "Deployment", "", 100, 4, "")
	victim, batch := c.victim("hangs-1", "a1", 1, 2, time.Hour), c.running("batch-1", "a1", 1, 2, 2*time.Hour, "")
	deleted := strings.Replace(victim, "PreemptionByScheduler", "EvictionByEvictionAPI", 1)
	a1, b1 := c.node("a1")+api, c.node("b1")+c.running("other-1", "b1", 1, 4, 2*time.Hour, "")
	const beside, room = "evicts nobody on node a1 beside stuck victims: default/hangs-1", "does not count on the room of stuck pods: default/hangs-1"
	runCases(t, []commandCase{
		{"simulate", a1 + victim + batch, "", "simulate" + config, 1, beside},
		{"a deleted pod", a1 + deleted + batch, "", "simulate" + config, 1, "on node a1 the plugin " + room},
		{"its room is not needed", a1 + c.victim("hangs-1", "a1", 500, 0, time.Hour) + batch, "", "simulate" + config, 0, "api-1 +preempts batch-1"},
		{"another node", a1 + b1 + victim, "", "explain api-1" + config, 0, "clears node b1.*" + room},
	})
	runSilentCases(t, []commandCase{
		{"it is a lower pod", a1 + b1 + victim, "", "explain api-1" + config, 0, "no pod of lower priority"},
		{"its room would not do", a1 + victim + c.running("db-1", "a1", 500, 2, 2*time.Hour, ""), "", "simulate" + config, 1, "stuck"},
		{"it is not stuck yet", a1 + b1 + c.victim("hangs-1", "a1", 1, 2, time.Second), "", "explain api-1" + config, 0, "stuck"},
		{"kube-scheduler counts on it", a1 + b1 + victim, "", "explain api-1 -o wide", 1, "the plugin"},
	})
}
