package run

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks"
)

func TestFindingsAreTheSameByContent(t *testing.T) {
	t.Parallel()
	before := []checks.Finding{{Check: "a"}, {Check: "b", Marks: []string{"leader"}}}
	for _, c := range []struct {
		name   string
		change func(*checks.Finding)
		want   bool
	}{
		{"a plain copy", func(*checks.Finding) {}, true},
		{"equal marks in other memory", func(f *checks.Finding) { f.Marks = []string{"leader"} }, true},
		{"other marks", func(f *checks.Finding) { f.Marks = []string{"learner"} }, false},
		{"another status", func(f *checks.Finding) { f.Status = checks.Critical }, false},
	} {
		after := slices.Clone(before)
		c.change(&after[1])
		if got := sameFindings(before, after); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
	if sameFindings(before, before[:1]) {
		t.Error("a removed finding went unnoticed")
	}
}
