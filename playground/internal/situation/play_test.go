package situation

import (
	"errors"
	"strings"
	"testing"
)

func TestPlayChecksTheLimitsOfAPDB(t *testing.T) {
	for _, tt := range []struct {
		least, most string
		isValid     bool
	}{{"50%", "", true}, {"", "1", true}, {"half", "", false}, {"", "one", false}} {
		s := budgetRace()
		s.Budgets[0].Min, s.Budgets[0].Max = tt.least, tt.most
		if _, err := s.Play(t.Context()); (err == nil) != tt.isValid || err != nil && !strings.HasPrefix(err.Error(), "budget web: ") {
			t.Errorf("%+v: the error is %v", tt, err)
		}
	}
}

func TestPlaySaysFromWhichReleaseGangsPreempt(t *testing.T) {
	s := pair("1.36", 1000)
	if _, err := s.Play(t.Context()); !errors.Is(err, errNoGangs) {
		t.Errorf("the error is %v, want %v", err, errNoGangs)
	}
}
