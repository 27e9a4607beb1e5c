package command

import (
	"fmt"
	"regexp"
	"strings"
)

var ownerReferences = regexp.MustCompile(`, ownerReferences: \[.*?\]`)

// podOrBare is podDoc, but the kind "" gives a pod without an owner.
func podOrBare(name, kind, node string, priority, cpu int, more string) string {
	pod := podDoc(name, kind, node, priority, cpu, more)
	if kind == "" {
		return ownerReferences.ReplaceAllString(pod, "")
	}
	return pod
}

// nodeAtNoon sets the time of the dump.
func nodeAtNoon(name string, cpu int) string {
	return createdAt("12:00:00", strings.Replace(nodeDoc(name), "cpu: 4", fmt.Sprint("cpu: ", cpu), 1))
}

// dueAt marks a pod as deleted. It is stuck if that time is long before noon.
func dueAt(clock, pod string) string {
	return marked(pod, `deletionTimestamp: "2026-01-01T`+clock+`Z", deletionGracePeriodSeconds: 600`)
}

func withGrace(seconds int, pod string) string {
	return strings.Replace(pod, "terminationGracePeriodSeconds: 30", fmt.Sprint("terminationGracePeriodSeconds: ", seconds), 1)
}

func gangWithMinimum(minimum int) string {
	return strings.Replace(gangOfTwo, "minCount: 2", fmt.Sprint("minCount: ", minimum), 1)
}
