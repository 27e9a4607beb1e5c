package replay

const (
	step, minute, hour = 10, 60, 3600
	nodeSize           = 16000
	warmUp             = 3 * hour
	backoffLimit       = 6
)

// A scene says what a cluster runs. Loads are percentages of its CPUs, and the other shares are percentages too.
type scene struct {
	name         string
	nodes, hours int

	services, singles   int   // the load of Deployments and StatefulSets, and the further share that has one replica
	rollouts, crashing  int   // rollouts of a Deployment in a day, of which a tenth fail; the share that never gets ready
	scaling, budgets    int   // the shares with an autoscaler, and with a PDB
	priorities          int   // among the services
	jobs, wide, steps   int   // the loads of Jobs of one pod, of Jobs of many pods, and of workflows
	jobHours            int   // the mean time for which one of their pods runs
	jobSize             int64 // zero mixes sizes
	jobPriority         int32
	cron                int   // the pods of an urgent CronJob, which run for five minutes in every quarter of an hour
	ray, placeholders   int   // loads
	agent               int64 // the size of a DaemonSet's pod of priority 0
	withoutOwners       bool
	urgent, burst       int   // the load of urgent pods, and the most that come together
	urgentSize          int64 // at most
	gangs               bool  // a burst is a gang
	spread              bool  // a burst is a service that grows, and is spread over three zones
	longGrace           int   // the share of workloads that take ten minutes to stop
	slow, hanging       int   // in a thousand: pods that outlast their grace period by 3 to 10 minutes, and by 6 hours
	ahead, aheadBy      int   // how many nodes have a clock that is ahead, and by how many seconds
	controlPlaneBehind  int   // seconds
	losesNodes, asNamed bool  // a node fails every hour; a pod that fits goes where the result says, and not to the emptiest node
}

func (s scene) but(name string, change func(*scene)) scene {
	s.name = name
	change(&s)
	return s
}

var (
	mixed = scene{
		name: "mixed", nodes: 60, hours: 24, services: 68, rollouts: 2, crashing: 3, scaling: 25, budgets: 30, priorities: 1,
		jobs: 8, wide: 6, steps: 3, jobHours: 1, urgent: 10, burst: 12, urgentSize: 8000,
	}
	batch   = scene{name: "batch", nodes: 60, hours: 24, priorities: 1, jobs: 88, jobHours: 8, urgent: 8, burst: 3, urgentSize: 8000}
	nightly = scene{name: "cron", nodes: 60, hours: 24, priorities: 1, jobs: 95, jobHours: 100, cron: 2, urgentSize: 8000}

	scenes = []scene{
		mixed,
		mixed.but("mixed-400", func(s *scene) { s.nodes, s.hours, s.burst = 400, 8, 40 }),
		mixed.but("priorities", func(s *scene) { s.priorities, s.jobPriority = 3, 100 }),
		mixed.but("placeholders", func(s *scene) { s.placeholders, s.services = 8, 64 }),
		mixed.but("ownerless", func(s *scene) { s.withoutOwners = true }),
		mixed.but("agents", func(s *scene) { s.agent = 500 }),
		mixed.but("agents-singles", func(s *scene) {
			s.agent, s.services, s.singles, s.jobs, s.wide, s.steps, s.urgentSize = 2000, 82, 85, 0, 0, 0, 3000
		}),
		mixed.but("singles", func(s *scene) { s.services, s.singles, s.urgentSize = 68, 70, 15000 }),
		mixed.but("rollouts", func(s *scene) { s.rollouts, s.crashing = 8, 8 }),
		mixed.but("ray", func(s *scene) { s.ray, s.services, s.urgentSize = 20, 48, 15000 }),
		mixed.but("backlog", func(s *scene) { s.services, s.singles, s.jobs, s.wide, s.steps = 30, 100, 0, 70, 5 }),
		mixed.but("backlog-mixed", func(s *scene) { s.services, s.singles, s.jobs, s.wide, s.steps = 40, 50, 5, 50, 5 }),
		mixed.but("gangs", func(s *scene) { s.gangs, s.urgentSize = true, 12000 }),
		mixed.but("spread", func(s *scene) { s.spread, s.burst = true, 8 }),
		mixed.but("spread-long-grace", func(s *scene) { s.spread, s.burst, s.longGrace = true, 8, 20 }),
		mixed.but("long-grace", func(s *scene) { s.longGrace = 20 }),
		mixed.but("slow", func(s *scene) { s.slow = 100 }),
		mixed.but("slow-gangs", func(s *scene) { s.slow, s.gangs, s.urgentSize = 100, true, 12000 }),
		mixed.but("hanging", func(s *scene) { s.hanging = 5 }),
		mixed.but("hanging-often", func(s *scene) { s.hanging, s.hours = 30, 12 }),
		mixed.but("hanging-quiet", func(s *scene) { s.hanging, s.hours, s.rollouts, s.scaling, s.gangs = 30, 12, 0, 0, true }),
		mixed.but("lost-nodes", func(s *scene) { s.losesNodes = true }),
		mixed.but("as-named", func(s *scene) { s.asNamed, s.services, s.urgentSize = true, 45, 16000 }),
		mixed.but("clock-two-nodes", func(s *scene) { s.ahead, s.aheadBy = 2, hour }),
		mixed.but("clock-control-plane", func(s *scene) { s.controlPlaneBehind = 5 * minute }),
		mixed.but("clock-gangs", func(s *scene) { s.controlPlaneBehind, s.gangs, s.urgentSize = 5*minute, true, 12000 }),
		batch,
		batch.but("batch-400", func(s *scene) { s.nodes, s.hours, s.jobs = 400, 10, 92 }),
		batch.but("batch-wide-400", func(s *scene) { s.nodes, s.hours, s.jobs, s.wide, s.burst = 400, 16, 48, 40, 20 }),
		nightly,
		nightly.but("cron-400", func(s *scene) { s.nodes = 400 }),
		nightly.but("cron-whole-nodes-400", func(s *scene) { s.nodes, s.jobs, s.jobSize = 400, 100, nodeSize }),
		nightly.but("cron-agents", func(s *scene) { s.services, s.jobs, s.agent, s.urgentSize = 90, 0, 2000, 2000 }),
		nightly.but("cron-agents-400", func(s *scene) { s.nodes, s.services, s.jobs, s.agent, s.urgentSize = 400, 90, 0, 2000, 2000 }),
	}
)
