package plugin

import (
	"slices"
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/klog/v2"
	"sigs.k8s.io/yaml"
)

// neverEvictArgs converts arguments with this selector to JSON, as kube-scheduler does.
func neverEvictArgs(t *testing.T, selector string) runtime.Object {
	t.Helper()
	raw, err := yaml.YAMLToJSON([]byte("neverEvict: {" + selector + "}"))
	if err != nil {
		t.Fatal(err)
	}
	return &runtime.Unknown{Raw: raw}
}

func protects(t *testing.T, selector, podLabels string) bool {
	t.Helper()
	policy, err := PolicyOf(neverEvictArgs(t, selector))
	if err != nil {
		t.Fatal(err)
	}
	set, err := labels.ConvertSelectorToLabelsMap(podLabels)
	if err != nil {
		t.Fatal(err)
	}
	return policy.NeverEvict.Matches(set)
}

// The YAML parser says which words mean the same.
func TestUnquotedBooleanProtectsEverySpelling(t *testing.T) {
	meanings := map[string]string{}
	for _, word := range []string{"True", "Yes", "Y", "On", "T", "False", "No", "N", "Off", "F", "yEs", "1"} {
		for _, spelling := range []string{word, strings.ToLower(word), strings.ToUpper(word)} {
			meaning, err := yaml.YAMLToJSON([]byte(spelling))
			if err != nil {
				t.Fatal(err)
			}
			meanings[spelling] = string(meaning)
		}
	}
	for _, form := range []string{"matchLabels: {keep: VALUE}", "matchExpressions: [{key: keep, operator: In, values: [VALUE]}]"} {
		for written := range meanings {
			selector := strings.Replace(form, "VALUE", written, 1)
			for label := range meanings {
				if got, want := protects(t, selector, "keep="+label), meanings[label] == meanings[written]; got != want {
					t.Errorf("%s protects keep=%s: %t, want %t", selector, label, got, want)
				}
			}
		}
	}
}

func TestUnquotedValues(t *testing.T) {
	for name, c := range map[string]struct {
		selector             string
		protected, evictable []string
		warns                bool
	}{
		"a quoted boolean is exact": {
			selector:  `matchLabels: {keep: "true"}`,
			protected: []string{"keep=true"}, evictable: []string{"keep=yes"},
		},
		"other requirements still count": {
			selector:  `matchLabels: {keep: yes, app: db}, matchExpressions: [{key: tier, operator: Exists}]`,
			protected: []string{"keep=yes,app=db,tier=a"}, evictable: []string{"keep=yes,app=db", "keep=yes,tier=a"}, warns: true,
		},
		"In keeps its strings": {
			selector:  `matchExpressions: [{key: keep, operator: In, values: [always, on, "false"]}]`,
			protected: []string{"keep=always", "keep=on", "keep=false"}, evictable: []string{"keep=no"}, warns: true,
		},
		"NotIn protects no fewer pods": {
			selector:  `matchExpressions: [{key: keep, operator: NotIn, values: [false]}]`,
			protected: []string{"keep=no"}, evictable: []string{"keep=false"}, warns: true,
		},
		"a number":        {selector: `matchLabels: {keep: 7}`, protected: []string{"keep=7"}, warns: true},
		"a missing value": {selector: `matchLabels: {keep: }`, protected: []string{"keep="}, warns: true},
	} {
		t.Run(name, func(t *testing.T) {
			for _, pod := range slices.Concat(c.protected, c.evictable) {
				if got, want := protects(t, c.selector, pod), slices.Contains(c.protected, pod); got != want {
					t.Errorf("protects %s: %t, want %t", pod, got, want)
				}
			}
			var log string
			ctx := klog.NewContext(t.Context(), funcr.New(func(_, args string) { log += args }, funcr.Options{}))
			if _, err := New(Name)(ctx, neverEvictArgs(t, c.selector), newPolicyBench(t, guarded()).framework); err != nil {
				t.Fatal(err)
			}
			if warned := strings.Contains(log, "Put it in quotes") && strings.Contains(log, `"key"="keep"`); warned != c.warns {
				t.Errorf("warns: %t, want %t; the log is %s", warned, c.warns, log)
			}
		})
	}
}
