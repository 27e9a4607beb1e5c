package command

import (
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// All clocks are right in this file, but the objects are not read at the same time. The expected answers are model-labelled.

const (
	blocksTheDrain = "report-1 on a1 does not finish terminating"
	readLater      = "pods such as default/report-1 are overdue only by objects that may have been read later"
)

// listOf returns documents of one line each as the list that kubectl get prints.
func listOf(docs string) string {
	return "---\napiVersion: v1\nitems:\n" + strings.ReplaceAll(docs, "---\n", "- ") + "kind: List\n"
}

// listAt returns them as a list that says which resource version it shows, as in kubectl cluster-info dump.
func listAt(version int64, docs string) string {
	return listOf(docs) + fmt.Sprintf("metadata: {resourceVersion: \"%d\"}\n", version)
}

func probeFailed(clock string) string {
	return doc("v1 Event", "probe", "reason: Unhealthy, involvedObject: {kind: Pod, name: web-1}, lastTimestamp: "+onThatDay(clock))
}

// The pods are read at noon.
func TestNothingThatWasReadLaterProvesAHang(t *testing.T) {
	var d quietDump
	nodes, laterNodes := d.node("a1", "11:59:00").node("b1", "11:58:30").docs, d.node("a1", "12:04:00").node("b1", "12:03:30").docs
	web := startedPod("web-1", "Deployment", "b1", 1, 4, "08:00:00", "08:00:00", "")
	pods, laterPod := web+d.terminating("12:00:20"), startedPod("agent-1", "DaemonSet", "b1", 500, 0, "12:04:00", "12:04:00", "")
	waiter := createdAt("11:59:50", withStatus(podDoc("next-1", "Job", "", 100, 4, ""), "nominatedNodeName: a1"))
	versioned := strings.ReplaceAll(laterNodes, "metadata: {", `metadata: {resourceVersion: "8", `)
	for name, dump := range map[string]func(pods string) string{
		"events":                       func(pods string) string { return listOf(nodes + pods + probeFailed("12:02:00")) },
		"events in an earlier list":    func(pods string) string { return listOf(probeFailed("12:02:00")) + listOf(nodes+pods) },
		"events without any heartbeat": func(pods string) string { return listOf(emptyNodes + pods + probeFailed("12:04:00")) },
		"nodes":                        func(pods string) string { return listOf(pods + laterNodes) },
		"nodes in an earlier list":     func(pods string) string { return listOf(laterNodes) + listOf(pods) },
		"nodes of a later version":     func(pods string) string { return listAt(8, versioned) + listAt(7, pods) },
		"pods in another list":         func(pods string) string { return listOf(nodes+pods) + listOf(laterPod) },
		"a pod outside the list":       func(pods string) string { return laterPod + listOf(nodes+pods) },
		"single objects":               func(pods string) string { return nodes + pods + laterPod },
	} {
		waiting, plugin := dump(waiter+pods), withPluginArgs(t, "")
		runSilentCases(t, []commandCase{
			{name + " block no drain", dump(pods), "", "simulate" + drainA1, ExitYes, blocksTheDrain},
			{name + " make no victim stuck", waiting, "", "explain next-1", ExitNo, "should have been gone"},
			{name + " make the plugin evict nobody", waiting, "", "simulate" + plugin, ExitYes, "pod/web-1"},
		})
		runCases(t, []commandCase{
			{name + " strand no pod", waiting, "", "simulate", ExitYes, "1 pod started"},
			{name + " are a warning", waiting, "", "simulate", ExitYes, readLater},
		})
	}
	runSilentCases(t, []commandCase{
		{"events of the same minute", listOf(nodes + pods + probeFailed("12:00:05")), "", "simulate" + drainA1, ExitYes, blocksTheDrain + "|" + readLater},
		{"no pod terminates", listOf(nodes + web + probeFailed("12:02:00")), "", "simulate" + drainA1, ExitYes, "overdue"},
	})
}

func TestWhatWasReadEarlierProvesAHang(t *testing.T) {
	var d quietDump
	nodes, hanging := d.node("a1", "11:59:00").node("b1", "11:58:30").docs, d.terminating("11:50:00")
	oldNodes := d.node("a1", "11:50:10").node("b1", "11:50:20").docs
	newPod := startedPod("agent-1", "DaemonSet", "b1", 500, 0, "11:55:00", "11:55:00", "")
	versioned := strings.ReplaceAll(nodes, "metadata: {", `metadata: {resourceVersion: "7", `)
	for name, dump := range map[string]string{
		"nodes beside later events":   listOf(nodes + hanging + probeFailed("12:02:00")),
		"nodes of an earlier version": listAt(7, hanging) + listAt(9, versioned),
		"events":                      listOf(probeFailed("11:54:00") + oldNodes + hanging),
		"a pod of the same list":      listOf(hanging + newPod + oldNodes),
		"a second reading of the pod": listOf(hanging) + listOf(nodes+hanging) + listOf(hanging),
		"single objects":              nodes + hanging,
	} {
		runCases(t, []commandCase{{name, dump, "", "simulate" + drainA1, ExitNo, blocksTheDrain}})
		runSilentCases(t, []commandCase{{name + " need no warning", dump, "", "simulate" + drainA1, ExitNo, readLater}})
	}

	// Without the nodes' heartbeats, the list of pods alone would take this start for the time.
	ahead := listOf(nodes) + listOf(d.agent("b1", "20:00:00").terminating("11:55:00"))
	runSilentCases(t, []commandCase{{"a start in the future proves nothing", ahead, "", "simulate" + drainA1, ExitYes, blocksTheDrain}})
}

// From the list of pods on, each answer takes two minutes.
func TestASlowLiveClusterProvesNoHang(t *testing.T) {
	t.Setenv("KUBECONFIG", "/nonexistent")
	for due, want := range map[string]int{"11:58:00": ExitNo, "12:00:20": ExitYes} {
		api, err := url.Parse(served(t, "v1.37.1", asList(t, quietDump{}.node("a1", "12:00:00").terminating(due))))
		if err != nil {
			t.Fatal(err)
		}
		var slowAnswers atomic.Int64
		proxy := httputil.NewSingleHostReverseProxy(api)
		proxy.ModifyResponse = func(r *http.Response) error {
			if slowAnswers.Load() > 0 || strings.HasSuffix(r.Request.URL.Path, "/pods") {
				slowAnswers.Add(1)
			}
			r.Header.Set("Date", stampedNoon.Add(time.Duration(slowAnswers.Load())*2*time.Minute).Format(http.TimeFormat))
			return nil
		}
		slow := httptest.NewServer(proxy)
		defer slow.Close()
		if code, stdout, stderr := run(nil, shellWords("simulate --server "+slow.URL+drainA1)...); code != want {
			t.Errorf("due at %s: exit code %d, want %d:\n%s%s", due, code, want, stdout, stderr)
		}
	}
}

// A runningCluster can be read at any time around noon. The resource version of an object is the second of its last change.
type runningCluster struct {
	firstBeats     []time.Duration // of each node
	starts, events []time.Duration
	due            time.Duration // of the pod report-1
}

// drawRunningCluster has up to six nodes. Pods start, and events happen, between every ten seconds and every three hours.
func drawRunningCluster(r *rand.Rand, hangs bool) (c runningCluster) {
	between := func(least, most time.Duration) time.Duration { // each order of magnitude is as likely
		return time.Duration(float64(least) * math.Pow(float64(most)/float64(least), r.Float64())).Truncate(time.Second)
	}
	stream := func() (times []time.Duration) {
		mean := between(10*time.Second, 3*time.Hour)
		for at := 15 * time.Minute; len(times) < 200 && at > -3*time.Hour; {
			at -= time.Duration(r.ExpFloat64() * float64(mean)).Truncate(time.Second)
			times = append(times, at)
		}
		return times
	}
	for range 1 + r.IntN(6) {
		c.firstBeats = append(c.firstBeats, -time.Hour+time.Duration(r.IntN(300))*time.Second)
	}
	c.starts, c.events, c.due = stream(), stream(), time.Duration(r.IntN(30))*time.Second
	if hangs {
		c.due = -between(61*time.Second, 3*time.Hour)
	}
	return c
}

func clockAt(d time.Duration) string { return stampedNoon.Add(d).Format(time.TimeOnly) }

func versionAt(d time.Duration) int64 { return stampedNoon.Add(d).Unix() }

func (c runningCluster) nodes(at time.Duration) (docs string) {
	for i, first := range c.firstBeats {
		beat := first + (at - first).Truncate(5*time.Minute)
		docs += marked(quietDump{}.node(fmt.Sprint("a", i+1), clockAt(beat)).docs, fmt.Sprintf(`resourceVersion: "%d"`, versionAt(beat)))
	}
	return docs
}

// newestPod returns the last pod that has started by then, which runs in another namespace.
func (c runningCluster) newestPod(at time.Duration) string {
	i := slices.IndexFunc(c.starts, func(start time.Duration) bool { return start <= at })
	if i < 0 {
		return ""
	}
	return marked(startedPod("task-1", "Job", "a1", 1, 0, clockAt(c.starts[i]), clockAt(c.starts[i]), ""), "namespace: other")
}

func (c runningCluster) newestEvent(at time.Duration) string {
	i := slices.IndexFunc(c.events, func(event time.Duration) bool { return event <= at })
	if i < 0 {
		return ""
	}
	return probeFailed(clockAt(c.events[i]))
}

// inOneCommand reads the kinds in the order of a command, the pods at noon, and each other kind a gap apart.
func (c runningCluster) inOneCommand(command string, gap time.Duration) []string {
	kinds := []string{"events", "nodes", "pods"}
	slices.SortFunc(kinds, func(a, b string) int { return strings.Index(command, a) - strings.Index(command, b) })
	read := map[string]func(time.Duration) string{"events": c.newestEvent, "nodes": c.nodes, "pods": c.pods}
	docs := ""
	for i, kind := range kinds {
		at := time.Duration(i-slices.Index(kinds, "pods")) * gap
		if at < 0 {
			at = max(at, -10*time.Second) // only the pods take long to list, and the kinds after them
		}
		docs += read[kind](at)
	}
	return []string{listOf(docs)}
}

func (c runningCluster) report() string { return quietDump{}.terminating(clockAt(c.due)) }

func (c runningCluster) pods(at time.Duration) string { return c.report() + c.newestPod(at) }

// With -v this prints the rates. MORE_TESTS=1 draws 500 clusters for each figure.
func TestRatesOfFalseAlarmsAndMissedHangs(t *testing.T) {
	clusters := uint64(15)
	if os.Getenv("MORE_TESTS") != "" {
		clusters = 500
	}
	type gap = time.Duration
	for _, way := range []struct {
		name      string
		isOrderly bool // the dump shows that the nodes were read before the pods
		files     func(runningCluster, gap) []string
	}{
		{"the manual's command", true, func(c runningCluster, g gap) []string { return c.inOneCommand(dumpCommand, g) }},
		{"nodes,pods,events", true, func(c runningCluster, g gap) []string { return c.inOneCommand("nodes,pods,events", g) }},
		{"pods,nodes,events", false, func(c runningCluster, g gap) []string { return c.inOneCommand("pods,nodes,events", g) }},
		{"a file for each kind", false, func(c runningCluster, g gap) []string {
			return []string{listOf(c.newestEvent(2 * g)), listOf(c.nodes(g)), listOf(c.pods(0))}
		}},
		{"cluster-info dump", true, func(c runningCluster, g gap) []string {
			return []string{listAt(versionAt(0), c.nodes(0)), listAt(versionAt(0), c.report()), listAt(versionAt(g), c.newestPod(g)), listAt(versionAt(g), c.newestEvent(g))}
		}},
	} {
		var falseAlarms, warned, missed int
		for seed := range clusters {
			for _, hangs := range []bool{false, true} {
				r := rand.New(rand.NewPCG(seed, 1))
				delay, c := time.Duration(r.IntN(300))*time.Second, drawRunningCluster(r, hangs)
				args := shellWords("simulate" + drainA1)
				for _, file := range way.files(c, delay) {
					args = append(args, "-f", manifest(t, file))
				}
				code, stdout, stderr := run(nil, args...)
				blocked, doubts := strings.Contains(stdout, blocksTheDrain), strings.Contains(stdout+stderr, readLater)
				switch {
				case code == ExitError:
					t.Fatalf("%s, seed %d: %s", way.name, seed, stderr)
				case !hangs && blocked:
					falseAlarms++
				case hangs && !blocked && doubts:
					warned++
				case hangs && !blocked:
					missed++
				}
				if c.due < -7*time.Minute && !blocked && (way.isOrderly || !doubts) {
					t.Errorf("%s, seed %d: a pod is %v overdue:\n%s%s", way.name, seed, -c.due, stdout, stderr)
				}
			}
		}
		t.Logf("%s: %d false alarms in %d healthy dumps; of as many hangs, %d are only warned of, and %d missed", way.name, falseAlarms, clusters, warned, missed)
		if falseAlarms > 0 {
			t.Errorf("%s: %d false alarms", way.name, falseAlarms)
		}
	}
}
