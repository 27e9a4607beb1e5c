package command

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// BenchmarkANewDefaultClass gives a class to many pending claims, among four times as many volumes.
// The time for each claim should not grow with their number.
func BenchmarkANewDefaultClass(b *testing.B) {
	const (
		volumeFormat = `{"apiVersion":"v1","kind":"PersistentVolume","metadata":{"name":"v%d","labels":{"id":"%[1]d"}},` +
			`"spec":{"accessModes":["ReadWriteOnce"],"capacity":{"storage":"%dMi"},"hostPath":{"path":"/d"},"storageClassName":%q}}` + "\n"
		claimFormat = `{"apiVersion":"v1","kind":"PersistentVolumeClaim","metadata":{"name":"c%d"},` +
			`"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"%dMi"}}%s},"status":{"phase":"Pending"}}` + "\n"
		node = `{"apiVersion":"v1","kind":"Node","metadata":{"name":"a1"},"status":{"allocatable":{"cpu":"4","pods":"9"}}}` + "\n"
	)
	for _, c := range []struct {
		name          string
		volume, claim func(i int) string
	}{
		{
			"equal sizes",
			func(i int) string { return fmt.Sprintf(volumeFormat, i, 5, "disk") },
			func(i int) string { return fmt.Sprintf(claimFormat, i, 5, "") },
		},
		{
			"many sizes and classes",
			func(i int) string { return fmt.Sprintf(volumeFormat, i, 1+i, []string{"disk", "fast", "slow"}[i%3]) },
			func(i int) string { return fmt.Sprintf(claimFormat, i, 1+i, "") },
		},
		{
			"a selector for each claim",
			func(i int) string { return fmt.Sprintf(volumeFormat, i, 5, "disk") },
			func(i int) string {
				return fmt.Sprintf(claimFormat, i, 5, fmt.Sprintf(`,"selector":{"matchLabels":{"id":"%d"}}`, i))
			},
		},
		{
			"no volume fits",
			func(i int) string { return fmt.Sprintf(volumeFormat, i, 1, "disk") },
			func(i int) string { return fmt.Sprintf(claimFormat, i, 5+i, "") },
		},
	} {
		for _, claims := range []int{500, 2000, 8000} {
			b.Run(fmt.Sprint(c.name, "/claims=", claims), func(b *testing.B) {
				cluster := []byte(node)
				for i := range 4 * claims {
					cluster = append(cluster, c.volume(i)...)
				}
				for i := range claims {
					cluster = append(cluster, c.claim(i)...)
				}
				file := filepath.Join(b.TempDir(), "dump.json")
				if err := os.WriteFile(file, cluster, 0o600); err != nil {
					b.Fatal(err)
				}
				chart := storageClassDoc("disk"+markedDefault, "") + deploymentOf("web", 1, 1, mountOf(fmt.Sprint("c", claims-1)))
				for b.Loop() {
					_, stdout, stderr := run([]byte(chart), "simulate", "-f", file, "--pod-file", "-")
					if !strings.HasPrefix(stdout, "1 pod started") {
						b.Fatalf("the pod of the last claim has not started:\n%s%s", stdout, stderr)
					}
				}
				b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*claims), "µs/claim")
			})
		}
	}
}
