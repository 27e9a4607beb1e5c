package fairshare_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"example.com/preemption/fairshare"
)

func TestFiguresOfOtherSchedulers(t *testing.T) {
	data, err := os.ReadFile("testdata/figures.txt")
	if err != nil {
		t.Fatal(err)
	}
	counts := map[string]int{}
	for line := range strings.Lines(string(data)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		columns := strings.Split(strings.TrimSpace(line), " | ")
		source, capacity, _ := strings.Cut(columns[0], " ")
		got := divideFigures(t, capacity, columns[1])
		matches := func(column string) bool {
			return slices.EqualFunc(got, strings.Fields(column), func(a, b string) bool { return a == b || b == "-" })
		}
		switch {
		case matches(columns[2]):
			counts[source+" agrees"]++
		case len(columns) == 5 && matches(columns[3]):
			counts[source+" "+columns[4]]++
		default:
			t.Errorf("got %v for %s", got, line)
		}
	}
	documented := map[string]int{
		"volcano agrees": 12, "volcano floor": 4, "volcano idle": 1, "volcano fraction": 1,
		"kai agrees": 46, "kai oversubscribed": 10, "kai priority": 2,
	}
	if !maps.Equal(counts, documented) {
		t.Errorf("counted %v; testdata/README.md says %v", counts, documented)
	}
}

func divideFigures(t *testing.T, capacity, column string) (shares []string) {
	t.Helper()
	number := func(text string) int64 {
		n, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	var queues []fairshare.Queue
	for i, field := range strings.Fields(column) {
		parts := strings.Split(field, "/")
		q := queue(fmt.Sprint("q", i), "", number(parts[0]))
		q.Guarantee, q.Demand = gpus(number(parts[1])), gpus(number(parts[2]))
		if len(parts) > 3 {
			q.Limit = gpus(number(parts[3]))
		}
		queues = append(queues, q)
	}
	for _, q := range divide(t, gpus(number(capacity)), queues) {
		shares = append(shares, fmt.Sprint(q.Guarantee["gpu"]))
	}
	return shares
}
