package trial

import (
	"strings"
	"testing"
)

func TestCell(t *testing.T) {
	if got := Cell(strings.Repeat("scheduler ", 30)); !strings.HasSuffix(got, " scheduler …") {
		t.Errorf("got %q, want it to end after a whole word", got)
	}
	if got, want := Cell("a|<b>\n*c*"), `a\|&lt;b> \*c\*`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestShare(t *testing.T) {
	if got, want := (Share{38, 40}).String(), "38 of 40 (83–99%)"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
