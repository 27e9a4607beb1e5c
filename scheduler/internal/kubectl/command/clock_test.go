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
			cases := []commandCase{{fmt.Sprint(name, " ", off), listOf(quiet + c.running("agent-1", "b1", 500, 0, time.Minute, "")), "", explain, 0, givesUpItsVictim}}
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
			server := servedAt(t, stampedNoon.Add(ahead), c.preempting(ago))
			if code, stdout, stderr := run(nil, shellWords("explain api-1 --server "+server+withPluginArgs(t, ""))...); code == ExitError || stdout != want {
				t.Errorf("%v ahead, evicted %v ago: exit code %d and %q, want %q: %s", ahead, ago, code, stdout, want, stderr)
			}
		}
	}
}

// A live cluster has the time, so its drain needs no assumption about a pod in its grace period.
func TestALiveDrainKnowsWhetherAPodHangs(t *testing.T) {
	t.Setenv("KUBECONFIG", "/nonexistent")
	late := quietDump{}.node("a1", "12:00:00").agent("a1", "11:00:00")
	for due, want := range map[string]int{"11:30:30": ExitNo, "12:00:20": ExitYes} {
		server := servedAt(t, stampedNoon, late.terminating(due))
		code, stdout, stderr := run(nil, shellWords("simulate --server "+server+drainA1)...)
		if answer := stdout + stderr; code != want || strings.Contains(answer, "ask the live cluster") {
			t.Errorf("due at %s: exit code %d, want %d and no doubt in:\n%s", due, code, want, answer)
		}
	}
}

// servedAt returns the address of an API server that has these objects and dates its answers so.
func servedAt(t *testing.T, date time.Time, docs string) string {
	api, err := url.Parse(served(t, "v1.37.1", asList(t, docs)))
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(api)
	proxy.ModifyResponse = func(r *http.Response) error {
		r.Header.Set("Date", date.Format(http.TimeFormat))
		return nil
	}
	dated := httptest.NewServer(proxy)
	t.Cleanup(dated.Close)
	return dated.URL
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

// A quietDump has only the stamps that it is given, as times of one day. Its expected answers are model-labelled.
type quietDump struct{ docs string }

func onThatDay(clock string) string { return `"2026-01-01T` + clock + `Z"` }

func (d quietDump) node(name, heartbeat string) quietDump {
	return d.nodeReadySince(name, "08:00:00", heartbeat)
}

func (d quietDump) nodeReadySince(name, since, heartbeat string) quietDump {
	ready := fmt.Sprintf(`conditions: [{type: Ready, status: "True", lastTransitionTime: %s, lastHeartbeatTime: %s}], nodeInfo:`,
		onThatDay(since), onThatDay(heartbeat))
	return quietDump{d.docs + strings.Replace(nodeDoc(name), "nodeInfo:", ready, 1)}
}

func startedPod(name, kind, node string, priority, cpu int, bound, started, conditions string) string {
	status := fmt.Sprintf(`phase: Running, startTime: %s, conditions: [{type: Ready, status: "True", lastTransitionTime: %[1]s}, `+
		`{type: PodScheduled, status: "True", lastTransitionTime: %s}, %s]`, onThatDay(started), onThatDay(bound), conditions)
	return marked(withStatus(podDoc(name, kind, node, priority, cpu, ""), status), "creationTimestamp: "+onThatDay(bound))
}

// agent adds a pod that was bound at nine.
func (d quietDump) agent(node, started string) quietDump {
	return quietDump{d.docs + startedPod("agent-"+node, "DaemonSet", node, 500, 0, "09:00:00", started, "")}
}

// terminating returns the dump with a victim that fills a1, and whose 30 seconds of grace end then.
func (d quietDump) terminating(due string) string {
	pod := startedPod("report-1", "Job", "a1", 1, 4, "08:00:00", "08:00:00", `{type: DisruptionTarget, status: "True", reason: PreemptionByScheduler}`)
	return d.docs + marked(pod, "finalizers: [example.com/keep], deletionGracePeriodSeconds: 30, deletionTimestamp: "+onThatDay(due))
}

const (
	surelyHangs   = `report-1 on a1 does not finish terminating: it is long past its grace period, and has the finalizer example.com/keep\n`
	mayHang       = `report-1 on a1 does not finish terminating: [^\n]*unless a kubelet's clock is ahead`
	cannotShow    = "cannot show whether pods such as default/report-1 hang"
	assumedToStop = "default/report-1 is terminating, and is assumed to finish"
)

func TestNoLateStartOrOldHeartbeatHidesAHangingDrain(t *testing.T) {
	var d quietDump
	one := d.node("a1", "12:00:00")
	two := one.node("b1", "12:00:00")
	returned := d.nodeReadySince("a1", "11:00:00", "12:00:00").nodeReadySince("b1", "11:00:00", "12:00:00")
	runCases(t, []commandCase{
		{"another node confirms the time", two.agent("b1", "11:00:00").terminating("11:30:30"), "", "simulate" + drainA1, ExitNo, surelyHangs},
		{"one node without a late start", one.terminating("11:30:30"), "", "simulate" + drainA1, ExitNo, surelyHangs},
	})
	for name, cluster := range map[string]string{
		"one node":                     one.agent("a1", "11:00:00").terminating("11:30:30"),
		"the other node is empty":      two.agent("a1", "11:00:00").terminating("11:30:30"),
		"two different delays":         two.agent("a1", "11:00:00").agent("b1", "10:00:00").terminating("11:30:30"),
		"both kubelets were away":      returned.agent("a1", "11:00:00").agent("b1", "11:00:00").terminating("11:30:30"),
		"an old heartbeat":             d.node("a1", "11:55:00").node("b1", "12:00:00").terminating("11:56:00"),
		"it and a late start":          d.node("a1", "11:55:00").node("b1", "12:00:00").agent("b1", "11:00:00").terminating("11:56:00"),
		"a start after the heartbeat":  d.node("a1", "11:55:00").agent("a1", "11:59:00").terminating("11:56:00"),
		"a file without any heartbeat": quietDump{nodeDoc("a1")}.agent("a1", "12:00:00").terminating("11:30:30"),
	} {
		runCases(t, []commandCase{
			{name, cluster, "", "simulate" + drainA1, ExitNo, mayHang},
			{name + ": the warning", cluster, "", "simulate" + drainA1, ExitNo, cannotShow},
			{name + ": in JSON", cluster, "", "simulate" + drainA1 + " -o jsonpath={.stuckPods[*].pod.name}", ExitNo, "^report-1"},
		})
	}
}

func TestAHealthyDeletionBlocksNoDrain(t *testing.T) {
	var d quietDump
	two := d.node("a1", "11:30:10").node("b1", "11:27:00")
	joined := d.nodeReadySince("a1", "10:00:00", "13:30:00").nodeReadySince("b1", "10:00:00", "13:30:00")
	ahead := d.node("a1", "13:30:00").node("b1", "13:30:00")
	for name, dump := range map[string]quietDump{
		"right clocks":             two,
		"one node":                 d.node("a1", "11:30:10"),
		"an old heartbeat":         d.node("a1", "11:25:10"),
		"a late start":             two.agent("a1", "11:00:00"),
		"a late start on one node": d.node("a1", "11:30:10").agent("a1", "11:00:00"),
		"a start in the future":    two.agent("b1", "20:00:00"),
		"one of three is ahead":    two.node("c1", "13:30:00"),
		"they have joined since":   joined.agent("a1", "11:00:00").agent("b1", "11:00:00"),
		"both kubelets are ahead":  ahead.agent("a1", "11:00:00").agent("b1", "11:00:03"),
	} {
		cluster := dump.terminating("11:30:30")
		runSilentCases(t, []commandCase{
			{name, cluster, "", "simulate" + drainA1, ExitYes, "does not finish terminating|" + cannotShow},
			{name + ": no drain", cluster, "", "simulate", ExitYes, assumedToStop + "|" + cannotShow},
			{name + ": no deletion", dump.docs, "", "simulate" + drainA1, ExitYes, "terminating|hang"},
		})
		runCases(t, []commandCase{{name + ": the assumption", cluster, "", "simulate" + drainA1, ExitYes, assumedToStop}})
	}
}

func TestAVictimThatMayHangIsNoAllClear(t *testing.T) {
	late := quietDump{}.node("a1", "12:00:00").agent("a1", "11:00:00")
	preemptor := withStatus(podDoc("api-1", "Deployment", "", 100, 4, ""), "nominatedNodeName: a1")
	doubtful := late.terminating("11:30:30") + preemptor
	elsewhere := late.node("b1", "12:00:00").terminating("11:30:30") + preemptor + podDoc("web-1", "Job", "b1", 1, 4, "")
	runCases(t, []commandCase{
		{"one cycle", doubtful, "", "explain api-1", ExitNo, cannotShow},
		{"a simulation", doubtful, "", "simulate", ExitNo, cannotShow},
		{"the plugin gives it up", elsewhere, "", "simulate" + withPluginArgs(t, ""), ExitYes, "^pod/web-1\n"},
	})
	runSilentCases(t, []commandCase{{"a victim in time", late.terminating("12:00:20") + preemptor, "", "simulate", ExitYes, cannotShow}})
}
