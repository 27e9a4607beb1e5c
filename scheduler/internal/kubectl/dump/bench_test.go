package dump

import (
	"bytes"
	"errors"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"testing"

	v1 "k8s.io/api/core/v1"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"example.com/preemption/scheduler/internal/kubectl/dump/dumptest"
)

// BenchmarkRead reads a dump of 500 nodes with 30 pods each. The goal for reading
// and deciding, in the command's BenchmarkExplain, is 6 s and 500 MB for 133 MB of
// JSON on one core; for YAML it is a third of what it took (21 s for 57 MB).
func BenchmarkRead(b *testing.B) {
	whole := dumptest.Big(500, 30)
	part := dumptest.Big(50, 30)
	asYAML, err := yaml.JSONToYAML(part)
	if err != nil {
		b.Fatal(err)
	}
	for _, bc := range []struct {
		name string
		in   []byte
		pods int
	}{{"json/nodes=500/pods=30", whole, 15000}, {"yaml/nodes=50/pods=30", asYAML, 1500}} {
		b.Run(bc.name, func(b *testing.B) {
			b.SetBytes(int64(len(bc.in)))
			b.ReportAllocs()
			debug.FreeOSMemory()
			before, held := inUse(), uint64(0)
			for b.Loop() {
				var c Contents
				if err := c.Read(bytes.NewReader(bc.in), "dump"); err != nil {
					b.Fatal(err)
				}
				if len(c.Cluster.Pods) != bc.pods {
					b.Fatalf("%d pods", len(c.Cluster.Pods))
				}
				held = max(held, inUse()) // with what is not collected yet
				runtime.KeepAlive(&c)
			}
			b.ReportMetric(float64(len(bc.in))/1e6, "MB-of-input")
			b.ReportMetric((float64(held)-float64(before))/1e6, "MB-more-in-use")
		})
	}
}

func inUse() uint64 {
	var s runtime.MemStats
	runtime.ReadMemStats(&s)
	return s.HeapInuse
}

// BenchmarkSplit compares our splitting of a list with apimachinery's, which is the reason
// for having our own. The peak is the heap that the process took, so run each alone.
func BenchmarkSplit(b *testing.B) {
	file := os.Getenv("DUMP")
	if file == "" {
		b.Skip("needs DUMP=FILE")
	}
	for name, read := range map[string]func(*Contents, io.Reader) error{
		"ours": func(c *Contents, r io.Reader) error { return c.Read(r, file) },
		"apimachinery": func(_ *Contents, r io.Reader) error {
			var list v1.PodList // other kinds decode into pods too, mostly empty
			return utilyaml.NewYAMLOrJSONDecoder(r, 4096).Decode(&list)
		},
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				f, err := os.Open(file)
				if err = errors.Join(err, read(&Contents{}, f), f.Close()); err != nil {
					b.Fatal(err)
				}
			}
			var s runtime.MemStats
			runtime.ReadMemStats(&s)
			b.ReportMetric(float64(s.HeapSys)/1e6, "peak-MB")
		})
	}
}
