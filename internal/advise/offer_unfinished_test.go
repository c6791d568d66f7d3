package advise

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
)

func TestAnUnfinishedEditIsUndoneOrKept(t *testing.T) {
	var f checks.Finding
	f.Revise().Attach(UnfinishedEdit{ID: "a1"})
	var got []string
	for _, r := range emptyRun(t).RemediesFor(f) {
		got = append(got, strings.Join(r.Action.Args(), " "))
	}
	if want := []string{"fix undo a1", "fix undo a1 --keep"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
