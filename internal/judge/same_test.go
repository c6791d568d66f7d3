package judge

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
)

func TestFindingsAreComparedByTheirValues(t *testing.T) {
	before := []checks.Finding{{Summary: "slow"}, {Summary: "full", Evidence: []checks.Evidence{{Value: "98%"}}}}
	for name, tc := range map[string]struct {
		change func(*checks.Finding)
		want   bool
	}{
		"untouched":             {func(*checks.Finding) {}, true},
		"equal text elsewhere":  {func(f *checks.Finding) { f.Summary = strings.Clone(f.Summary) }, true},
		"another status":        {func(f *checks.Finding) { f.Status = checks.Critical }, false},
		"other nested evidence": {func(f *checks.Finding) { f.Evidence = []checks.Evidence{{Value: "99%"}} }, false},
	} {
		after := slices.Clone(before)
		if tc.change(&after[1]); areSame(before, after) != tc.want {
			t.Errorf("%s: got %t", name, !tc.want)
		}
	}
	if areSame(before, before[:1]) {
		t.Error("a dropped finding makes no difference")
	}
}
