package simulation

import "testing"

// The large db restarts, and has nobody to evict. The higher api could evict the only pod of cron.
func TestSparingALastReplicaLeavesAReplacementItsRoom(t *testing.T) {
	for _, args := range []string{plainArgs, pageArgs} {
		scene(func(p *play) func() {
			p.fill("a", service("db", 1000, 4000, 30))
			p.fill("a", service("cron", 0, 1000, 5))
			return func() {
				p.terminate(p.pods["db-01"])
				p.in(5, func() { p.addPod(service("api", 2000, 1000, 30)) })
			}
		}).wantLikeStock(t, args, "db", 35)
	}
}

// The old pod of db takes two minutes, so the new one may not wait at first. A pod of its priority arrives when it may.
func TestAReplacementKeepsItsRoomAfterALongGracePeriod(t *testing.T) {
	scene(func(p *play) func() {
		batch := service("batch", 0, 1000, 5)
		p.fill("a", service("db", 1000, 4000, 120))
		p.fill("a", batch, batch)
		return func() {
			p.terminate(p.pods["db-01"])
			p.in(70, func() { p.addPod(service("web", 1000, 1000, 30)) })
		}
	}).wantLikeStock(t, pageArgs, "db", 125)
}

// api takes a part of db's room on their node, so db waits for the old pod of api too. Its limit ends ten seconds before
// that is gone.
func TestTheLimitLeavesAPodWithoutVictimsItsRoom(t *testing.T) {
	scene(func(p *play) func() {
		batch := service("batch", 0, 1000, 5)
		p.fill("a", service("db", 1000, 4000, 30), service("api", 2000, 1000, 60))
		p.fill("a", batch, batch, batch)
		return func() {
			p.terminate(p.pods["db-01"])
			p.in(20, func() { p.terminate(p.pods["api-01"]) })
			p.in(73, func() { p.addPod(service("web", 1000, 1000, 30)) })
		}
	}).wantLikeStock(t, pageArgs, "db", 85)
}
