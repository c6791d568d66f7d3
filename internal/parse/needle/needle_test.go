package needle

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

func FuzzIndex(f *testing.F) {
	fuzzseed.Add(f)
	for _, c := range [][2]string{{"took 1s", "took"}, {"k to k took", "took"}, {"too", "took"}, {"kkkk", "ak"}, {"xxak", "aka"}, {"", "a"}, {"aZaZb", "aZb"}} {
		f.Add(c[0], c[1])
	}
	f.Fuzz(func(t *testing.T, s, text string) {
		if text == "" {
			return
		}
		if got, want := New(text).Index(s), strings.Index(s, text); got != want {
			t.Errorf("%q in %q: got %d, want %d", text, s, got, want)
		}
	})
}
