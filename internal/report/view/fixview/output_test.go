package fixview

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/remediate/txn"
)

func TestAnAbridgedDiffKeepsEveryChangedLine(t *testing.T) {
	const before = "-- a\nb\nc\nd\ne\nf\ng\nh\ni\nj\nk\nl\n"
	const after = "++ a\nb\nc\nd\ne\nf\ng\nh\ni\nj\nK\nl\n"
	text := txn.Diff("one", []byte(before), "one", []byte(after)) + txn.Diff("two", nil, "two", []byte("x\n")) + "restarts etcd\n"
	const want = `In one:
--- a
+++ a
 b
 …
 j
-k
+K
 l
Creates two:
+x
Restarts etcd.
`
	var s layout.Screen
	if Abridged(&s, "", text); s.String() != want {
		t.Errorf("got\n%swant\n%s", &s, want)
	}
}

func TestIdenticalPassagesAreCounted(t *testing.T) {
	hunk := func(above string) string {
		return "@@ -1,3 +1,3 @@\n " + above + "\n-failurePolicy: Fail\n+failurePolicy: Ignore\n matchPolicy: Exact\n"
	}
	s := &layout.Screen{Width: 80}
	Abridged(s, "", "--- guard\n+++ guard\n"+strings.Repeat(hunk("port: 443"), 20)+hunk("port: 8443"))
	want := `In guard:
 port: 443
-failurePolicy: Fail
+failurePolicy: Ignore
 matchPolicy: Exact
 … and the same in 19 more places
 …
 port: 8443
-failurePolicy: Fail
+failurePolicy: Ignore
 matchPolicy: Exact
`
	if got := s.String(); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
