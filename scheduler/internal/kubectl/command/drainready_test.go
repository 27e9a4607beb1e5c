package command

import "testing"

func TestDrainThatNeedsAFailingPodToRecover(t *testing.T) {
	const crashing, warning = `phase: Running, conditions: [{type: Ready, status: "False"}]`, "assumed to become ready.*PDB default/web"
	pod := func(name, node, status string) string {
		return withStatus(podDoc(name, "Deployment", node, 1, 1, ""), status)
	}
	ready, elsewhere := pod("web-1", "a1", podReady), pod("web-3", "b1", podReady)
	spent, generous := emptyNodes+pdbDoc("web", "minAvailable: 1", 0), emptyNodes+pdbDoc("web", "minAvailable: 1", 1)
	runCases(t, []commandCase{
		{"it crashes", spent + ready + pod("web-2", "a1", crashing), "", "simulate" + drainA1, 0, warning},
		{"it cannot pull its image", spent + ready + pod("web-2", "a1", "phase: Pending"), "", "simulate" + drainA1, 0, warning},
	})
	runSilentCases(t, []commandCase{
		{"all are ready", generous + ready + pod("web-2", "a1", podReady), "", "simulate" + drainA1, 0, warning},
		{"the ready pod stays", spent + elsewhere + pod("web-2", "a1", crashing), "", "simulate" + drainA1, 0, warning},
		{"the PDB allows enough", generous + ready + elsewhere + pod("web-2", "a1", crashing), "", "simulate" + drainA1, 0, warning},
	})
}
