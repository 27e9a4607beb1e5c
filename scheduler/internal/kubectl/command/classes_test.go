package command

import (
	"fmt"
	"strings"
	"testing"
)

func priorityClass(meta string, value int, more string) string {
	return doc("scheduling.k8s.io/v1 PriorityClass", meta, fmt.Sprintf("value: %d, %s", value, more))
}

// classTemplate names a class, or none for "", and leaves the priority to admission.
func classTemplate(app, class string, cpu int, more string) string {
	return strings.Replace(templateOf(app, cpu, fmt.Sprintf("priorityClassName: %q, %s", class, more)), "priority: 100, ", "", 1)
}

const isDefault = "globalDefault: true"

// lastApplied marks a class as one that kubectl apply has created with these fields.
func lastApplied(name, fields string) string {
	return name + `, annotations: {kubectl.kubernetes.io/last-applied-configuration: '{` + fields + `}'}`
}

func TestRefusedClasses(t *testing.T) {
	cluster := emptyNodes + podDoc("db-0", "StatefulSet", "a1", 1, 1, "") +
		priorityClass(lastApplied("normal", `"globalDefault":true`), 500, isDefault) +
		priorityClass(lastApplied("patient", `"preemptionPolicy":"Never"`), 7, "preemptionPolicy: Never")
	web := workloadDoc("Deployment", "web", "", classTemplate("web", "", 1, ""))
	second, demoted := priorityClass("chart", 9, isDefault), priorityClass("normal", 500, "")
	var cases []commandCase
	for _, c := range []struct {
		name, classes, want string
		audit               int
	}{
		{"a second default", second, "chart would be refused.*normal is already marked as default", ExitNo},
		{"two new defaults", demoted + second + priorityClass("other", 8, isDefault), "other would be refused.*chart is already", ExitNo},
		{"the default moves too early", second + demoted, "chart would be refused.*earlier in the manifest", ExitNo},
		{"a hook precedes the demotion", demoted + asHook(second, preInstall), "chart would be refused", ExitNo},
		{"too high", priorityClass("top", 1_000_000_001, ""), "top would be refused.*maximum allowed value", ExitNo},
		{"a reserved name", priorityClass("system-mine", 1, ""), "system-mine would be refused.*reserved", ExitError},
		{"an invalid name", priorityClass("High", 1, ""), "High would be refused.*RFC 1123", ExitError},
		{"a misspelt kind", strings.Replace(second, "PriorityClass", "Priorityclass", 1), `no kind "Priorityclass"`, ExitError},
		{"another value", priorityClass("normal", 501, isDefault), "normal would be refused.*value 500", ExitError},
		{"another policy", priorityClass("normal", 500, "preemptionPolicy: Never"), "normal would be refused.*immutable", ExitError},
		{"a dropped policy", priorityClass("patient", 7, ""), "patient would be refused.*immutable", ExitError},
	} {
		for command, code := range map[string]int{"explain": ExitError, "simulate": ExitError, "capacity": ExitError, "audit": c.audit} {
			cases = append(cases, commandCase{c.name + "/" + command, cluster, c.classes + web, command, code, c.want})
		}
	}
	runCases(t, cases)

	const priority = "explain -o jsonpath={.pod.priority},{.pod.preemptionPolicy};"
	unmarked := emptyNodes + priorityClass("normal", 500, isDefault+", preemptionPolicy: Never")
	fleeting := asHook(priorityClass("setup", 3, isDefault), preInstall+", helm.sh/hook-delete-policy: hook-succeeded")
	runCases(t, []commandCase{
		{"the same default again", cluster, priorityClass("normal", 500, isDefault) + web, priority, 0, "^500,"},
		{"the default moves", cluster, demoted + second + web, priority, 0, "^9,"},
		{"the default ends", cluster, demoted + web, priority, 0, "^0,"},
		{"the highest value", emptyNodes, priorityClass("top", 1_000_000_000, isDefault) + web, priority, 0, `^1e\+09,`},
		{"a system class as it is", cluster, priorityClass("system-node-critical", 2_000_001_000, "") + web, priority, 0, "^500,"},
		{"a hook replaces the default", cluster, asHook(priorityClass("normal", 6, isDefault+", preemptionPolicy: Never"), preInstall) + web, priority, 0, "^6,Never;"},
		{"a default that is deleted in time", emptyNodes, second + fleeting + web, priority, 0, "^9,"},
		{"a hook of another event", cluster, asHook(second, preUpgrade) + web, priority, 0, "^500,"},
		{"two defaults that exist", cluster + second, priorityClass("normal", 500, isDefault) + web, priority, 0, "^9,"},
		{"fields that kubectl did not apply stay", unmarked, demoted + web, priority, 0, "^500,Never;.*assumed to keep globalDefault"},
		{"unless the default moves", unmarked, demoted + second + web, priority, 0, "^9,.*assumed to lose globalDefault"},
	})
}

func TestClassOfAReplacement(t *testing.T) {
	// The new pod evicts web-a from a1. Its replacement evicts batch-1 if it gets a priority above 100.
	base := emptyNodes + priorityClass("high", 1000, "") + priorityClass("mid", 100, "") +
		podDoc("batch-1", "Deployment", "b1", 100, 4, "priorityClassName: mid")
	webPod := func(class string, priority int) string {
		return podDoc("web-a", "Deployment", "a1", priority, 4, fmt.Sprintf("priorityClassName: %q", class))
	}
	web := func(class string) string {
		return workloadDoc("Deployment", "web", "", classTemplate("web", class, 4, ""))
	}
	api := workloadDoc("Deployment", "api", "", classTemplate("api", "high", 4, ""))
	normal, old := priorityClass("normal", 500, isDefault), priorityClass("old", 5, "")
	oldDefault := priorityClass(lastApplied("old", `"globalDefault":true`), 5, isDefault)
	const cascade, waits, lost = "2 evicted, 1 moved", "1 evicted, 0 moved, 1 left pending", "1 evicted, 0 moved, 0 left pending, 1 lost"
	pending := podDoc("api-a", "Deployment", "", 1000, 4, "priorityClassName: high")
	const ids = "audit -o jsonpath={.findings[*].id};"
	runCases(t, []commandCase{
		{"older than the default", base + normal + webPod("", 0) + web(""), api, "simulate", 0, cascade},
		{"without its workload", base + normal + webPod("", 0), api, "simulate", 0, cascade},
		{"the manifest brings the default", base + webPod("", 0) + web(""), normal + api, "simulate", 0, cascade},
		{"a default that never preempts", base + priorityClass("normal", 500, isDefault+", preemptionPolicy: Never") + webPod("", 0), api, "simulate", 0, waits},
		{"no default", base + webPod("", 0) + web(""), api, "simulate", 0, waits},
		{"the default has moved", base + normal + old + webPod("old", 5) + web(""), api, "simulate", 0, cascade + ".*an earlier default"},
		{"the manifest moves the default", base + oldDefault + webPod("old", 5) + web(""), old + normal + api, "simulate", 0, cascade},
		{"the template names the class", base + normal + old + webPod("old", 5) + web("old"), api, "simulate", 0, waits},
		{"a deleted default", base + normal + webPod("old", 5) + web(""), api, "simulate", 0, cascade},
		{"a deleted default and no other", base + webPod("old", 500) + web(""), api, "simulate", 0, waits},
		{"a deleted class that is named", base + normal + webPod("old", 5) + web("old"), api, "simulate", 0, lost},
		{"a deleted class and no template", base + normal + webPod("old", 5), api, "simulate", 0, lost + ".*lacks its template"},
		{"explain", base + normal + webPod("old", 5) + web("") + pending, "", "explain api-a", 0, "default/web-a to b1.*in turn: 1"},
		{"can-evict", base + normal + webPod("", 0) + pending, "", "can-evict batch-1", 1, "for pod default/web-"},
		{"audit of a class that is named", base + webPod("old", 5) + web("old"), "", ids, 1, "class-gone"},
	})
	runSilentCases(t, []commandCase{
		{"audit of a deleted default", base + normal + webPod("old", 0) + web(""), "", ids, 0, "class-gone"},
		{"no doubt about the present default", base + normal + webPod("normal", 500) + web(""), api, "simulate", 0, "names none"},
	})

	const priorities = "explain -o jsonpath={.items[*].pod.priority};"
	scaled := workloadDoc("Deployment", "web", "replicas: 2,", classTemplate("web", "", 4, ""))
	twoNew := workloadDoc("Deployment", "web", "replicas: 2, strategy: {type: Recreate},", classTemplate("web", "", 1, ""))
	runCases(t, []commandCase{
		{"a pending pod's new sibling", emptyNodes + normal + podDoc("web-a", "Deployment", "", 0, 4, "") + web(""), scaled, priorities, 0, "^(0 500|500 0);"},
		{"new pods once the default ends", emptyNodes + oldDefault + webPod("old", 5) + web(""), old + twoNew, priorities, 0, "^0 0;"},
	})
}
