package plugin

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/klog/v2"
	"sigs.k8s.io/yaml"
)

// kube-scheduler converts its configuration to JSON before a plugin sees it. So an unquoted label value in
// neverEvict has lost its spelling: yes arrives as true, and 1.10 as 1.1.

// spellings has all that YAML reads as each boolean.
var spellings = map[string][]string{
	"true":  {"true", "True", "TRUE", "yes", "Yes", "YES", "y", "Y", "on", "On", "ON"},
	"false": {"false", "False", "FALSE", "no", "No", "NO", "n", "N", "off", "Off", "OFF"},
}

// A rawSelector is a label selector whose values are still JSON, so that true differs from "true".
type rawSelector struct {
	MatchLabels      map[string]json.RawMessage
	MatchExpressions []struct {
		Key    string
		Values []json.RawMessage
	}
}

// rawNeverEvict reads the selector again from arguments that have been parsed without an error.
func rawNeverEvict(in runtime.Object) rawSelector {
	var args struct{ NeverEvict rawSelector }
	if encoded, ok := in.(*runtime.Unknown); ok {
		_ = yaml.Unmarshal(encoded.Raw, &args) // this is less strict than the first reading
	}
	return args.NeverEvict
}

// addSpellings makes the parsed selector match every spelling of its booleans. It leaves NotIn alone,
// where more values would protect fewer pods.
func (raw rawSelector) addSpellings(parsed *metav1.LabelSelector) {
	for i, written := range raw.MatchExpressions {
		if e := &parsed.MatchExpressions[i]; e.Operator == metav1.LabelSelectorOpIn {
			for _, value := range written.Values {
				missing := sets.New(spellings[string(value)]...).Delete(e.Values...)
				e.Values = append(e.Values, sets.List(missing)...)
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(raw.MatchLabels)) {
		if values, boolean := spellings[string(raw.MatchLabels[key])]; boolean {
			delete(parsed.MatchLabels, key)
			parsed.MatchExpressions = append(parsed.MatchExpressions,
				metav1.LabelSelectorRequirement{Key: key, Operator: metav1.LabelSelectorOpIn, Values: slices.Clone(values)})
		}
	}
}

// warnOfUnquoted logs each value that is not a string.
func (raw rawSelector) warnOfUnquoted(logger klog.Logger) {
	check := func(key string, value json.RawMessage) {
		if !bytes.HasPrefix(value, []byte(`"`)) {
			logger.Info("Warning: a label value in neverEvict is not a string, and may select other pods than you mean. Put it in quotes",
				"key", key, "readAs", string(value))
		}
	}
	for _, key := range slices.Sorted(maps.Keys(raw.MatchLabels)) {
		check(key, raw.MatchLabels[key])
	}
	for _, e := range raw.MatchExpressions {
		for _, value := range e.Values {
			check(e.Key, value)
		}
	}
}
