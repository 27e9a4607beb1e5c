package command

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"
)

// A stampedCluster writes objects as they are at noon. Its fields say how far each clock is ahead.
type stampedCluster struct {
	apiServer, kubelets time.Duration
	version             int
}

var stampedNoon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

func afterNoon(d time.Duration) string { return `"` + stampedNoon.Add(d).Format(time.RFC3339) + `"` }

func (c *stampedCluster) stored(object string, age time.Duration) string {
	c.version++
	return marked(object, fmt.Sprintf(`resourceVersion: "%d", creationTimestamp: %s`, c.version, afterNoon(c.apiServer-age)))
}

// node has just had a heartbeat.
func (c *stampedCluster) node(name string) string {
	ready := `conditions: [{type: Ready, status: "True", lastHeartbeatTime: ` + afterNoon(c.kubelets) + "}], nodeInfo:"
	return c.stored(strings.Replace(nodeDoc(name), "nodeInfo:", ready, 1), 24*time.Hour)
}

func (c *stampedCluster) running(name, node string, priority, cpu int, age time.Duration, conditions string) string {
	status := fmt.Sprintf(`phase: Running, startTime: %s, conditions: [{type: Ready, status: "True", lastTransitionTime: %[1]s}, `+
		`{type: PodScheduled, status: "True", lastTransitionTime: %s}, %s]`, afterNoon(c.kubelets-age), afterNoon(c.apiServer-age), conditions)
	return c.stored(withStatus(podDoc(name, "Deployment", node, priority, cpu, ""), status), age)
}

// victim was evicted so long ago, with 30 seconds of grace.
func (c *stampedCluster) victim(name, node string, priority, cpu int, ago time.Duration) string {
	pod := c.running(name, node, priority, cpu, 2*time.Hour, `{type: DisruptionTarget, status: "True", reason: PreemptionByScheduler}`)
	return marked(pod, "deletionGracePeriodSeconds: 30, deletionTimestamp: "+afterNoon(c.apiServer-ago+30*time.Second))
}

// preempting has the pod api-1, which waits for its victim on a1. Nothing else has happened for two hours.
func (c *stampedCluster) preempting(ago time.Duration) string {
	return c.node("a1") + c.node("b1") + c.running("web-2", "b1", 1, 4, 2*time.Hour, "") + c.victim("web-1", "a1", 1, 4, ago) +
		c.stored(withStatus(podDoc("api-1", "Deployment", "", 100, 4, ""), "nominatedNodeName: a1"), ago)
}

var wrongClocks = []time.Duration{0, 5 * time.Minute, -5 * time.Minute, 6 * time.Hour, -6 * time.Hour}

const waitsForItsVictim, givesUpItsVictim = "under way on node a1[^\n]*at most (25|30)s more", "clears node b1"

func TestAWrongClockMakesNoVictimOfADumpStuck(t *testing.T) {
	explain := "explain api-1" + withPluginArgs(t, "") + " -o wide"
	for _, off := range wrongClocks {
		agents := func(c *stampedCluster) string {
			return c.running("agent-1", "a1", 500, 0, time.Minute, "") + c.running("agent-2", "b1", 500, 0, time.Minute, "")
		}
		clusters := map[string]string{}
		for name, clocks := range map[string]stampedCluster{"the kubelets": {kubelets: off}, "the API server": {apiServer: off}} {
			c, corrected := clocks, clocks
			clusters[name] = agents(&c) + c.preempting(5*time.Second)
			early := agents(&corrected)
			corrected.apiServer, corrected.kubelets = 0, 0
			clusters[name+" until lately"] = early + corrected.preempting(5*time.Second)
		}
		c, jumped := stampedCluster{}, stampedCluster{kubelets: off}
		clusters["one kubelet lately"] = c.preempting(5*time.Second) + strings.Replace(jumped.node("c1"), "cpu: 4", "cpu: 1", 1)
		for name, cluster := range clusters {
			runCases(t, []commandCase{{fmt.Sprint(name, " ", off), cluster, "", explain, 1, waitsForItsVictim}})
		}
	}
}

// The victim has hung for an hour. In a quiet dump only the heartbeats show that.
func TestAVictimOfADumpThatHangsIsGivenUp(t *testing.T) {
	explain := "explain api-1" + withPluginArgs(t, "") + " -o wide"
	for _, off := range wrongClocks {
		for name, c := range map[string]stampedCluster{"the kubelets": {kubelets: off}, "the API server": {apiServer: off}} {
			quiet := c.preempting(time.Hour)
			cases := []commandCase{{fmt.Sprint(name, " ", off), quiet + c.running("agent-1", "b1", 500, 0, time.Minute, ""), "", explain, 0, givesUpItsVictim}}
			if c.apiServer-c.kubelets < time.Hour { // otherwise no time in a quiet dump lies after the deletion
				cases = append(cases, commandCase{fmt.Sprint(name, " ", off, " in a quiet dump"), quiet, "", explain, 0, givesUpItsVictim})
			}
			runCases(t, cases)
		}
	}
}

// The API server's clock is months or years behind this machine's, or a century ahead.
func TestALiveClusterGoesByTheDateOfItsAnswers(t *testing.T) {
	t.Setenv("KUBECONFIG", "/nonexistent")
	for _, ahead := range append([]time.Duration{100 * 365 * 24 * time.Hour}, wrongClocks...) {
		for ago, want := range map[time.Duration]string{5 * time.Second: "", time.Hour: "pod/web-2\n"} {
			c := stampedCluster{apiServer: ahead}
			api, err := url.Parse(served(t, "v1.37.1", asList(t, c.preempting(ago))))
			if err != nil {
				t.Fatal(err)
			}
			proxy := httputil.NewSingleHostReverseProxy(api)
			proxy.ModifyResponse = func(r *http.Response) error {
				r.Header.Set("Date", stampedNoon.Add(ahead).Format(http.TimeFormat))
				return nil
			}
			dated := httptest.NewServer(proxy)
			t.Cleanup(dated.Close)
			if code, stdout, stderr := run(nil, shellWords("explain api-1 --server "+dated.URL+withPluginArgs(t, ""))...); code == ExitError || stdout != want {
				t.Errorf("%v ahead, evicted %v ago: exit code %d and %q, want %q: %s", ahead, ago, code, stdout, want, stderr)
			}
		}
	}
}

// asList turns documents of one line each into the list that an API server would have.
func asList(t *testing.T, docs string) []byte {
	docs = strings.ReplaceAll(docs, "kind: Pod, metadata: {", "kind: Pod, metadata: {namespace: default, ")
	list, err := yaml.YAMLToJSON([]byte("apiVersion: v1\nkind: List\nitems:\n" + strings.ReplaceAll(docs, "---\n", "- ")))
	if err != nil {
		t.Fatal(err)
	}
	return list
}
