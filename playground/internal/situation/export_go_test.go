package situation

import (
	"strings"
	"testing"
)

func TestProgramSaysWhatTheSituationSays(t *testing.T) {
	given, best, library := gang(), gang(), gang()
	best.Gang.Best, library.Rules = true, Library
	for name, tt := range map[string]struct {
		situation Situation
		parts     []string
	}{
		"states of pods": {ailing(), []string{
			"preemption.Release137,", "preemption.Memory: 512 << 20", `Allowed: 1, Disrupted: []string{"old", "sick"}}`,
			"Termination: preemption.TerminatingOther", "NotReady: true", "Unique: true",
		}},
		"a gang of kube-scheduler": {given, []string{"PreemptGroup(context.Background(), cluster, gang, preemption.GivenPlacement{})"}},
		"the best placement":       {best, []string{"gang, preemption.BestPlacement{})"}},
		"a gang of the library":    {library, []string{"gang, nil)"}},
	} {
		program, err := tt.situation.Program()
		if err != nil {
			t.Fatal(name, err)
		}
		if strings.Contains(program, "AsKubeScheduler: true") == (tt.situation.Rules == Library) {
			t.Errorf("%s: the program has the other rules:\n%s", name, program)
		}
		for _, part := range tt.parts {
			if !strings.Contains(program, part) {
				t.Errorf("%s: no %s in:\n%s", name, part, program)
			}
		}
	}
}
