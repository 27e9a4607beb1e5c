package situation

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"example.com/preemption"
)

// The amounts follow Kubernetes' pages on init containers, sidecars, pod overhead and pod-level resources.
func TestRequestsOfAPod(t *testing.T) {
	plain := func(cpus int) string { return fmt.Sprintf(`{"resources": {"requests": {"cpu": %d}}}`, cpus) }
	sidecar := func(cpus int) string { return `{"restartPolicy": "Always", ` + plain(cpus)[1:] }
	after := func(inits ...string) string {
		return `"initContainers": [` + strings.Join(inits, ",") + `], "containers": [` + plain(1) + `,` + plain(2) + `]`
	}
	const (
		oneGPU = `{"resources": {"limits": {"nvidia.com/gpu": 1}}}`
		own    = `, "resources": {"requests": {"cpu": 8}}`
	)
	for name, tt := range map[string]struct {
		spec    string
		release preemption.Release
		want    need
	}{
		"containers add up":                      {spec: after(), want: need{cpu: 3000}},
		"GPUs add up":                            {spec: `"containers": [` + oneGPU + `,` + oneGPU + `]`, want: need{gpu: 2}},
		"a small init container adds nothing":    {spec: after(plain(2)), want: need{cpu: 3000}},
		"the largest init container counts":      {spec: after(plain(5), plain(4)), want: need{cpu: 5000}},
		"a sidecar runs beside the containers":   {spec: after(sidecar(1)), want: need{cpu: 4000}},
		"an init container after a sidecar":      {spec: after(sidecar(1), plain(5)), want: need{cpu: 6000}},
		"an init container before a sidecar":     {spec: after(plain(5), sidecar(1)), want: need{cpu: 5000}},
		"the overhead comes on top":              {spec: after(plain(5)) + `, "overhead": {"cpu": "250m"}`, want: need{cpu: 5250}},
		"the pod's own requests count from 1.34": {after() + own, preemption.Release134, need{cpu: 8000}},
		"they do not count in 1.33":              {after() + own, preemption.Release133, need{cpu: 3000}},
	} {
		var s spec
		if err := json.Unmarshal([]byte("{"+tt.spec+"}"), &s); err != nil {
			t.Fatal(name, err)
		}
		if got, _, err := s.requests(tt.release); got != tt.want || err != nil {
			t.Errorf("%s: got %+v and %v, want %+v", name, got, err, tt.want)
		}
	}
}

func TestQuantity(t *testing.T) {
	for text, want := range map[string]int64{
		"128974848": 128974848, "129e6": 129_000_000, "129M": 129_000_000, "123Mi": 123 << 20, "1.5Gi": 3 << 29, "1500m": 2, "7Ei": 7 << 60,
		".5Ki": 512, "+3": 3, "3.": 3, "25e-1": 3, "2E+3": 2000, "2E": 2e18, "010": 10,
	} {
		if got, err := quantity(text, 1); got != want || err != nil {
			t.Errorf("%s is read as %d and %v, want %d", text, got, err, want)
		}
	}
	const invalid = "is not a quantity"
	for text, want := range map[string]string{"1GB": invalid, "-1": invalid, "": invalid, "Mi": invalid, "e3": invalid, "8Ei": "more than the page can count"} {
		if _, err := quantity(text, 1); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: the error is %v, want %q", text, err, want)
		}
	}
}
