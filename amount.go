package preemption

import "strconv"

// formatAmount writes an amount as Kubernetes does: cpu in millicores, bytes
// with a binary suffix where that is exact.
func formatAmount(resource string, n int64) string {
	switch resource {
	case CPU:
		return strconv.FormatInt(n, 10) + "m"
	case Memory, EphemeralStorage:
		for _, unit := range []struct {
			suffix string
			size   int64
		}{{"Gi", 1 << 30}, {"Mi", 1 << 20}, {"Ki", 1 << 10}} {
			if n != 0 && n%unit.size == 0 {
				return strconv.FormatInt(n/unit.size, 10) + unit.suffix
			}
		}
	}
	return strconv.FormatInt(n, 10)
}
