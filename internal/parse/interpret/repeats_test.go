package interpret

import (
	"reflect"
	"testing"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

func TestARepeatedLineHasTheReadingsOfItsFirst(t *testing.T) {
	long := Scanner{repeats: repeats{lines: repeatSlots}}
	same := func(a, b []Match) bool { return len(a)+len(b) == 0 || reflect.DeepEqual(a, b) }
	for _, c := range Checks() {
		for _, e := range c.Entries {
			for _, text := range e.Yes {
				for _, by := range []Emitter{"", "", "", Etcd, Etcd, Kubelet} {
					l := logline.Parse(text)
					want, wantCleared := new(Scanner).Classify(by, &l)
					got, gotCleared := long.Classify(by, &l)
					if !same(got, want) || !same(gotCleared, wantCleared) {
						t.Fatalf("%s by %q: got %v, want %v", text, by, got, want)
					}
				}
			}
		}
	}
}

func TestLinesDifferInAllButTheirTime(t *testing.T) {
	key := func(text string) repeatKey { return keyOf("", new(logline.Parse(text))) }
	for _, c := range []struct {
		a, b string
		same bool
	}{
		{"E0102 03:04:05.000000 1 a.go:1] code 401", "E0103 04:05:06.123456 1 a.go:1] code 401", true},
		{"E0102 03:04:05.000000 1 a.go:1] code 401", "E0102 03:04:05.000000 1 a.go:1] code 403", false},
		{"E0102 03:04:05.000000 1 a.go:1] code 401", "F0102 03:04:05.000000 1 a.go:1] code 401", false},
		{`{"level":"warn","ts":"2026-01-02T03:04:05Z","msg":"a"}`, `{"level":"warn","ts":"2026-01-02T03:04:06Z","msg":"a"}`, true},
		{`{"level":"warn","ts":"2026-01-02T03:04:05Z","msg":"a"}`, `{"level":"warn","ts":"2026-01-02T03:04:05Z","msg":"b"}`, false},
	} {
		if got := key(c.a) == key(c.b); got != c.same {
			t.Errorf("%s and %s: got same=%t", c.a, c.b, got)
		}
	}
}
