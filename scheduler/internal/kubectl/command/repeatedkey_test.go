package command

import "testing"

func TestTheErrorForARepeatedKeyNamesTheFlagOnlyWhereItHelps(t *testing.T) {
	const spec = "spec: {containers: [{name: c, image: c}]}"
	for name, pod := range map[string]string{
		"block style": "---\napiVersion: v1\nkind: Pod\nmetadata:\n  name: first\n  name: last\n" + spec + "\n",
		"flow style":  doc("v1 Pod", "first, name: last", spec),
	} {
		t.Run(name, func(t *testing.T) {
			runCases(t, []commandCase{
				{"a manifest", emptyNodes, pod, "explain", 2, `duplicate key "name".*--validate=false`},
				{"with the flag", emptyNodes, pod, "explain --validate=false", 0, "/last"},
				{"a dump", emptyNodes + pod, "", "simulate", 2, `duplicate key "name".*a line of ---\n`},
			})
		})
	}
}
