// Package promises_test plays the table of internal/testkit/promises on the routes that need only the root package.
package promises_test

import (
	"testing"

	"example.com/preemption/internal/testkit/promises"
	"example.com/preemption/internal/testkit/size"
)

var routes = []route{
	{name: "Schedule", cycle: schedule, setsArrived: true},
	{name: "Schedule on rebuilt clusters", cycle: schedule, setsArrived: true, rebuilds: true},
	{name: "Preempt", cycle: preemptAndCommit},
	{name: "Preempt on rebuilt clusters", cycle: preemptAndCommit, rebuilds: true},
}

func TestPromises(t *testing.T) {
	scenes := promises.ShortScenes()
	if size.Full() {
		scenes = promises.Scenes()
	}
	checkRoutes(t, scenes)
}

func TestPromisesAtRealSize(t *testing.T) {
	size.Slow(t)
	checkRoutes(t, promises.LargeScenes())
}

func checkRoutes(t *testing.T, scenes []*promises.Scene) {
	for _, r := range routes {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			promises.Check(t, scenes, r.play)
		})
	}
}
