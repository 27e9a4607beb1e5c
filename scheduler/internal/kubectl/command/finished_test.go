package command

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestExplainSaysWhyAPodHasFailed(t *testing.T) {
	with := func(status string) string { return emptyNodes + withStatus(podDoc("p", "Job", "a1", 1, 1, ""), status) }
	const (
		killed  = "containerStatuses: [{name: a, state: {terminated: {reason: Completed}}}, {name: b, state: {terminated: {exitCode: 137, reason: OOMKilled}}}]"
		initial = "initContainerStatuses: [{name: i, state: {terminated: {exitCode: 1, reason: Error}}}]"
	)
	runCases(t, []commandCase{
		{"a reason", with("phase: Failed, reason: OutOfcpu"), "", "explain p", 2, "it has finished, and failed with OutOfcpu\n"},
		{"a message", with(`phase: Failed, reason: Evicted, message: "low on\nmemory ", ` + killed), "", "explain p", 2, `with Evicted \(low on memory\)\n`},
		{"a container", with("phase: Failed, " + killed + ", " + initial), "", "explain p", 2, "with OOMKilled in container b\n"},
		{"an init container", with("phase: Failed, " + initial), "", "explain p", 2, "with Error in container i\n"},
		{"no reason", with("phase: Failed"), "", "explain p", 2, "it has finished, and failed\n"},
		{"success", with("phase: Succeeded, " + initial), "", "explain p", 2, "it has finished\n"},
	})
	runSilentCases(t, []commandCase{
		{"control characters", with(`phase: Failed, reason: "a\e[2J", message: "\e[2J"`), "", "explain p", 2, "\x1b"},
	})
}

// The list of active pods leaves the failed one out.
func TestExplainFindsAFailedPodInALiveCluster(t *testing.T) {
	t.Setenv("KUBECONFIG", "/nonexistent")
	const pods = `{"kind":"PodList","items":[{"metadata":{"namespace":"team","name":"old"},"status":{"phase":"Failed","reason":"OutOfcpu"}}]}`
	api := httptest.NewServer(&server{methods: map[string]int{}, otherwise: map[string]answering{"/api/v1/namespaces/team/pods": {http.StatusOK, pods}}})
	defer api.Close()
	for name, want := range map[string]string{"old": "failed with OutOfcpu", "gone": "there is no pod team/gone"} {
		code, _, stderr := run(nil, "explain", name, "-n", "team", "--server", api.URL)
		if code != ExitError || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d, want %d and %q in: %s", name, code, ExitError, want, stderr)
		}
	}
}
