package stable

import (
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"example.com/preemption"
)

// A PodHook completes a converted pod from its object: it may set Queue, Group and Cost. An error
// says that something is wrong with the pod.
//
// Where pods alone define a group, by labels for instance, the hook returns that group. It gets the
// pod's namespace, becomes the pod's Group, and exists for as long as it has pods, which should all
// return the same. If the priorities differ, the highest counts. For a group that has an object of
// its own, set Group, return nil, and see [Follow].
type PodHook func(object *v1.Pod, pod *preemption.Pod) (*preemption.PodGroup, error)

// convert converts a pod and applies the hook, which may be nil.
func (h PodHook) convert(c Converter, object *v1.Pod) (*preemption.Pod, *preemption.PodGroup, error) {
	pod, err := c.Pod(object)
	if err != nil || h == nil {
		return pod, nil, err
	}
	group, err := h(object, pod)
	if err != nil {
		return nil, nil, &ObjectError{"Pod", object.Namespace, object.Name, err}
	}
	if group == nil {
		return pod, nil, nil
	}
	own := *group
	own.Namespace, pod.Group = pod.Namespace, group.Name
	return pod, &own, nil
}

func groupName(g *preemption.PodGroup) types.NamespacedName {
	return types.NamespacedName{Namespace: g.Namespace, Name: g.Name}
}

// SetPodHook applies the hook to the pods known and those to come. It must not call the tracker.
func (t *Tracker) SetPodHook(hook PodHook) { t.changePods(func() { t.hook = hook }) }

// SetNewerFields sets [Converter.Newer] for the pods known and those to come.
func (t *Tracker) SetNewerFields(newer func(*v1.Pod) NewerFields) {
	t.changePods(func() { t.converter.Newer = newer })
}

// ImitateKubeScheduler sets [preemption.ClusterState.AsKubeScheduler], for predictions and comparisons.
// Like kube-scheduler, the tracker then takes each PDB's status as it is, so a burst can spend one
// allowance several times. It also lets a static pod be a victim. It builds the cluster again, so call it
// before the first decision.
func (t *Tracker) ImitateKubeScheduler() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	state := t.cluster.State()
	state.AsKubeScheduler = true
	cluster, err := preemption.NewCluster(state)
	if err != nil {
		return err
	}
	kept := t.budgets
	t.cluster, t.budgets = cluster, nil
	if kept != nil {
		for _, k := range t.inOrder(maps.Keys(kept.applied)) {
			t.sync(k)
		}
	}
	return nil
}

// podGroups are the groups that a hook has defined.
type podGroups struct {
	of         map[key]*preemption.PodGroup           // as the hook has returned it for each pod
	priorities map[types.NamespacedName]map[int32]int // how many members give each
}

func newPodGroups() podGroups {
	return podGroups{map[key]*preemption.PodGroup{}, map[types.NamespacedName]map[int32]int{}}
}

// set makes a pod a member of the group, or of none. A group goes with its last member.
func (g podGroups) set(c *preemption.Cluster, pod key, group *preemption.PodGroup) error {
	old := g.of[pod]
	g.count(old, -1)
	g.count(group, 1)
	if err := g.apply(c, group); err != nil {
		g.count(group, -1)
		g.count(old, 1)
		return err
	}
	if group == nil {
		delete(g.of, pod)
	} else {
		g.of[pod] = group
	}
	if old != nil && group != nil && groupName(old) == groupName(group) {
		return nil
	}
	return g.apply(c, old)
}

func (g podGroups) count(group *preemption.PodGroup, n int) {
	if group == nil {
		return
	}
	name := groupName(group)
	if g.priorities[name] == nil {
		g.priorities[name] = map[int32]int{}
	}
	g.priorities[name][group.Priority] += n
	maps.DeleteFunc(g.priorities[name], func(_ int32, members int) bool { return members == 0 })
	if len(g.priorities[name]) == 0 {
		delete(g.priorities, name)
	}
}

// apply gives the cluster the group at its members' highest priority, or removes it if it has none.
func (g podGroups) apply(c *preemption.Cluster, group *preemption.PodGroup) error {
	if group == nil {
		return nil
	}
	priorities := slices.Collect(maps.Keys(g.priorities[groupName(group)]))
	if len(priorities) == 0 {
		return c.RemovePodGroup(group.Namespace, group.Name)
	}
	highest := *group
	highest.Priority = slices.Max(priorities)
	return c.SetPodGroup(&highest)
}
