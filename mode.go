package preemption

// A cluster decides in one of three modes, and each mode has all rules of the one before it. This file names those
// rules, as release.go does for the releases of Kubernetes. docs/concepts.md compares the modes for users.
//
// One difference is not a rule of a mode: groups follow the newest release only if [ClusterState.CustomGroups] is
// set, whether or not there are tenants. See [Release.forGroups].

type mode uint8

const (
	modeKubeScheduler mode = iota
	modeCustomGroups       // ClusterState.CustomGroups is set.
	// The cluster has a queue or an elastic group. Before 1.37 an elastic group counts only with CustomGroups,
	// because those releases ignore groups.
	modeTenants
)

// A modeRule departs from kube-scheduler. Its value is the first mode in which it holds.
type modeRule mode

const (
	// Pods run and hold their nominations at their group's priority if that is higher, and a gang takes the place of
	// nominees at the gang's priority. A group's priority of zero raises no pod.
	groupsRaisePriority = modeRule(modeCustomGroups)
	// A preemptor evicts no pod of its own group.
	ownGroupIsSpared = modeRule(modeCustomGroups)
	// A preemptor that fits prefers a node where it displaces no nominee.
	fitsAvoidNominees = modeRule(modeCustomGroups)
	// The default planner first searches for a placement without evictions.
	gangsSeekFreeRoom = modeRule(modeCustomGroups)
	// The default planner rearranges its plan to spare pinned pods, and to give the free nodes to the gang's minimum.
	gangPlansAreRefined = modeRule(modeCustomGroups)
	// A gang stops waiting on a node that no eviction makes feasible.
	gangsLeaveUselessNodes = modeRule(modeCustomGroups)
	// A gang's plan clears the nominations of lower pods on its nodes, and of the members that it leaves out. If its
	// victims all terminate already, it spares the lower pods that still have room.
	plansClearNominations = modeRule(modeCustomGroups)

	// The rules of [Queue] say who may be evicted, and a search for legal victims replaces the reprieve.
	quotasChooseVictims = modeRule(modeTenants)
	// Anybody may wait for a terminating pod, which costs nothing and is no longer part of its atomic group. In the
	// other modes it costs as much as a running pod, except for BestPlacement. In later cycles the outcome is
	// OutcomeWaiting only if the pod is the victim of a preemption.
	waitingIsFree = modeRule(modeTenants)
	// A group does not lower the priority of a critical pod, as it would in 1.37.
	criticalPodsKeepPriority = modeRule(modeTenants)
	// Only the running pods that are evicted count against PDBs.
	violationsAreExact = modeRule(modeTenants)
	// If LowestCost stands before the priority, it also orders the victims on a node and the plans of a gang. A custom
	// Compare comes only after that cost, and after the pods' own priorities where a group has raised them to the
	// same one. So a caller who wants to spare pinned pods has to give them a Pod.Cost.
	costMayLead = modeRule(modeTenants)
	// A preemptor that fits, or needs only the room of terminating pods, clears the nominations that it displaces.
	fitsClearNominations = modeRule(modeTenants)
	// RecentVictims does not change the choice between nodes, except among the ties of Sampling.TiesOnly.
	recentVictimsKeepTheNode = modeRule(modeTenants)
)

func (m mode) follows(rule modeRule) bool { return m >= mode(rule) }
