package fixview

import (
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
