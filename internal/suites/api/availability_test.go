package api_test

import (
	"testing"

	"example.com/preemption"
)

func TestParseAmount(t *testing.T) {
	good := map[string]preemption.Amount{
		"0": {}, "3": {Value: 3}, "0%": {Percent: true}, "40%": {Value: 40, Percent: true}, "100%": {Value: 100, Percent: true}, "101": {Value: 101}, "2147483647": {Value: 2147483647},
	}
	for s, want := range good {
		if got, err := preemption.ParseAmount(s); got != want || err != nil {
			t.Errorf("ParseAmount(%q) = %+v, %v; want %+v", s, got, err, want)
		}
	}
	for _, s := range []string{"", "%", "-1", "-0", "+3", "101%", "3 %", "3%%", "1.5", "0x10", "1_000", "9223372036854775808", "three"} {
		if got, err := preemption.ParseAmount(s); err == nil {
			t.Errorf("ParseAmount(%q) = %+v, want an error", s, got)
		}
	}
}

func TestMoreThanAHundredPercentIsAnError(t *testing.T) {
	_, err := preemption.Availability{MinAvailable: &preemption.Amount{Value: 101, Percent: true}}.DisruptionsAllowed()
	wantErrorWith(t, err, "minAvailable 101% is more than 100%")
}
