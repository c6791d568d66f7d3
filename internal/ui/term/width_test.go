package term

import (
	"strings"
	"testing"
	"unicode"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

func TestWideAndCombiningCharacters(t *testing.T) {
	for _, tt := range []struct{ got, want any }{
		{Fit("界界界", 5), "界界…"},
		{Fold("\x1b[1m界界界\x1b[0mabcd", 5), []string{"界界", "界abc", "d"}},
		{Pad("界界", 5), "界界 "},
		{Columns("\x1b[1me\u0301\x1b[0m"), 1},
	} {
		if diff := cmp.Diff(tt.want, tt.got); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	}
}

// FuzzFit checks that no cleaned text gets a control code to the terminal.
func FuzzFit(f *testing.F) {
	fuzzseed.Add(f)
	f.Add("\x1b]0;title\x07 \x1b[2J\x1b[31mred \u202e 界 e\u0301", uint8(10))
	f.Fuzz(func(t *testing.T, text string, columns uint8) {
		if got := Fit(Clean(text), int(columns)); strings.ContainsFunc(got, unicode.IsControl) || Columns(got) > int(columns) {
			t.Errorf("%q in %d columns is %q", text, columns, got)
		}
	})
}
