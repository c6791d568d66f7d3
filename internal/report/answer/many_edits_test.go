package answer

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/report"
)

func TestAPlanWithManyObjectsStaysShort(t *testing.T) {
	for edits, want := range map[int][]int{4: {1, 2, 3, 4, 5}, 12: {1, 2, 3, 0, 13}} {
		var p report.Problem
		for i := range edits {
			p.Chosen = append(p.Chosen, report.Remedy{Title: "edit", Role: checks.Repair, Then: i > 0, Undo: effect.Journal})
		}
		p.Chosen = append(p.Chosen, report.Remedy{Title: "restore the backend", Role: checks.Repair, Then: true})
		rows := Steps(p)
		rows.shortenEdits(p.Steps())
		var got []int
		for _, line := range rows[Fix] {
			got = append(got, line.Number)
			if count := "Then make 9 more such edits. Add --full to see them."; line.Number == 0 && line.Text != count {
				t.Errorf("got %q, want %q", line.Text, count)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%d edits: got the steps %v, want %v", edits, got, want)
		}
	}
}
