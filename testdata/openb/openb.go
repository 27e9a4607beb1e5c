// Package openb generates a sample in the format of the openb trace. It has as many nodes and pods
// as the trace, and similar shares of node types, pod sizes and QoS classes. No row is taken from
// the trace. README.md says where to get the real one.
package openb

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
)

// Nodes and Pods are the two generated CSV files, compressed with gzip.
var (
	Nodes = generate(writeNodes)
	Pods  = generate(writePods)
)

// generate draws only integers from a fixed seed, so every machine gets the same rows.
func generate(write func(io.Writer, *rand.Rand)) []byte {
	var file bytes.Buffer
	zipped, _ := gzip.NewWriterLevel(&file, gzip.NoCompression) // the level is valid
	write(zipped, rand.New(rand.NewPCG(1, 1)))
	zipped.Close()
	return file.Bytes()
}

type nodeType struct {
	count, cores, gib, gpus int
	model                   string
}

var nodeTypes = []nodeType{
	{550, 96, 384, 8, "A"}, {390, 104, 512, 2, "B"}, {130, 16, 120, 2, "C"}, {40, 128, 768, 8, "D"},
	{35, 32, 128, 4, "E"}, {30, 96, 768, 8, "E"}, {20, 8, 32, 1, "E"}, {18, 96, 384, 4, "B"},
	{160, 32, 256, 0, ""}, {110, 96, 512, 0, ""}, {40, 64, 512, 0, ""},
}

func writeNodes(out io.Writer, random *rand.Rand) {
	var nodes []nodeType
	for _, t := range nodeTypes {
		nodes = append(nodes, slices.Repeat([]nodeType{t}, t.count)...)
	}
	random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	fmt.Fprintln(out, "sn,cpu_milli,memory_mib,gpu,model")
	for i, n := range nodes {
		fmt.Fprintf(out, "sample-node-%04d,%d,%d,%d,%s\n", i, n.cores*1000, n.gib*1024, n.gpus, n.model)
	}
}

// A podType is a number of pods of one QoS class. Each draws its share of a GPU and its cores from the lists.
type podType struct {
	count, gpus   int
	qos           string
	shares, cores []int
}

var (
	noGPU     = []int{0}
	wholeGPU  = []int{1000}
	partOfGPU = []int{200, 300, 500, 500, 650, 800, 800, 800}

	fewCores  = []int{3, 3, 4, 4, 8, 12}
	someCores = []int{3, 10, 12, 12, 12, 16}
	manyCores = []int{8, 12, 12, 32}

	podTypes = []podType{
		{3200, 1, "LS", wholeGPU, someCores}, {630, 1, "BE", wholeGPU, someCores},
		{80, 1, "Burstable", wholeGPU, someCores}, {7, 1, "Guaranteed", wholeGPU, someCores},
		{2300, 1, "BE", partOfGPU, fewCores}, {760, 1, "LS", partOfGPU, fewCores},
		{650, 0, "LS", noGPU, manyCores}, {450, 0, "BE", noGPU, manyCores},
		{15, 2, "LS", wholeGPU, []int{8, 16, 30}}, {15, 4, "LS", wholeGPU, []int{32, 60}},
		{25, 8, "LS", wholeGPU, []int{64, 88}}, {20, 8, "Burstable", wholeGPU, []int{64, 88}},
	}
)

// lifetimes says what percentage of the pods lives for how many seconds. Most pods end within an
// hour, and a few services run for weeks.
var lifetimes = []struct{ percent, least, most int }{
	{15, 1, 120}, {35, 120, 600}, {25, 600, 2000}, {15, 2000, 6000}, {7, 6000, 24_000},
	{2, 24_000, 120_000}, {1, 120_000, 3_000_000},
}

func drawLifetime(random *rand.Rand) int {
	i := 0
	for n := random.IntN(100); n >= lifetimes[i].percent; i++ {
		n -= lifetimes[i].percent
	}
	return lifetimes[i].least + random.IntN(lifetimes[i].most-lifetimes[i].least)
}

func writePods(out io.Writer, random *rand.Rand) {
	var pods []podType
	for _, t := range podTypes {
		pods = append(pods, slices.Repeat([]podType{t}, t.count)...)
	}
	random.Shuffle(len(pods), func(i, j int) { pods[i], pods[j] = pods[j], pods[i] })
	draw := func(list ...int) int { return list[random.IntN(len(list))] }
	fmt.Fprintln(out, "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec,qos,pod_phase,"+
		"creation_time,deletion_time,scheduled_time")
	created := 0
	for i, p := range pods {
		cores := draw(p.cores...)
		gib := cores * draw(3, 4, 4)
		fmt.Fprintf(out, "sample-pod-%04d,%d,%d,%d,%d,,%s,Running,%d,%d,%d\n",
			i, cores*1000, gib*1024, p.gpus, draw(p.shares...), p.qos, created, created+drawLifetime(random), created)
		created += 1 + random.IntN(700)
	}
}
