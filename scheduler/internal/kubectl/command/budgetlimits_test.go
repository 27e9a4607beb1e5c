package command

import (
	"fmt"
	"testing"
)

// The disruption controller expects no pod for these PDBs, and then allows no disruption.
func TestAuditFindsBudgetsThatExpectNoPod(t *testing.T) {
	barePod := func(name string) string {
		return doc("v1 Pod", name+", labels: {app: web}", podSpec(1, 1, "nodeName: a1"))
	}
	bare := emptyNodes + barePod("one") + barePod("two")
	replicas := podDoc("web-1", "Deployment", "a1", 1, 1, "") + podDoc("web-2", "Deployment", "b1", 1, 1, "")
	owned := emptyNodes + replicas
	const noLimit, noController = "budget-allows-nothing.*neither minAvailable nor", "budget-allows-nothing.*none of its pods has a controller"
	runCases(t, []commandCase{
		{"no limit", owned + pdbDoc("web", "", 0), "", "audit", 1, noLimit},
		{"no limit in a manifest", owned, pdbDoc("web", "", 0), "audit", 1, noLimit},
		{"maxUnavailable", bare + pdbDoc("web", "maxUnavailable: 1", 0), "", "audit", 1, noController},
		{"a percentage", bare + pdbDoc("web", "minAvailable: 50%", 0), "", "audit", 1, noController},
		{"maxUnavailable in a manifest", bare, pdbDoc("web", "maxUnavailable: 100%", 0), "audit", 1, noController},
	})
	const finding = "budget-allows-nothing"
	runSilentCases(t, []commandCase{
		{"a limit of zero", owned + pdbDoc("web", "minAvailable: 0", 2), "", "audit", 0, finding},
		{"a number over bare pods", bare + pdbDoc("web", "minAvailable: 1", 1), "", "audit", 0, finding},
		{"some pods have a controller", bare + replicas, pdbDoc("web", "maxUnavailable: 1", 0), "audit", 0, finding},
		{"a new Deployment", emptyNodes, deploymentOf("web", 2, 1, "") + pdbDoc("web", "maxUnavailable: 1", 0), "audit", 0, finding},
		{"it covers nothing", owned + pdbDoc("other", "", 0), "", "audit", 1, finding},
	})
}

// If minAvailable is a number, status.expectedPods counts finished pods too.
func TestAuditDoesNotCountOnFinishedPods(t *testing.T) {
	one := emptyNodes + podDoc("web-1", "Deployment", "a1", 1, 1, "")
	finished := func(phase string) string {
		return withStatus(podDoc("web-migrate", "Job", "a1", 1, 1, ""), "phase: "+phase)
	}
	expecting := func(pods int) string { return webPDB("web", "minAvailable: 1", fmt.Sprint("expectedPods: ", pods)) }
	const finding = "budget-allows-nothing.*minAvailable is 1 of 1 pod"
	runCases(t, []commandCase{
		{"succeeded", one + finished("Succeeded") + expecting(2), "", "audit", 1, finding},
		{"failed", one + finished("Failed") + expecting(2), "", "audit", 1, finding},
		{"no status", one + finished("Failed") + expecting(0), "", "audit", 1, finding},
	})
	two := one + podDoc("web-2", "Deployment", "b1", 1, 1, "")
	runSilentCases(t, []commandCase{
		{"two replicas", two + finished("Succeeded") + expecting(3), "", "audit", 0, "budget-allows-nothing"},
		{"the dump lacks one", one + finished("Succeeded") + expecting(3), "", "audit", 0, "budget-allows-nothing"},
	})
}
