package integration

import (
	"encoding/json"
	"math"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/report/view/loadview"
)

func TestLoadOfAHotObject(t *testing.T) {
	t.Parallel()
	code, out, errs := invoke("load", "--from", "testdata/load/hot-object.tar.gz", "-o", "json")
	var doc loadview.Load
	if err := json.Unmarshal([]byte(out), &doc); err != nil || code != 0 {
		t.Fatalf("exit code %d, %v: %s", code, err, errs)
	}
	near := func(got, want float64) bool { return math.Abs(got/want-1) < 0.05 }
	const written = 5 * 300_000 // bytes per second
	if w := doc.Writers[0]; w.Manager != "state-sync" || w.User != "system:serviceaccount:shop:state-sync" || !near(w.Bytes, written) {
		t.Errorf("top writer: %+v", w)
	}
	if w := doc.Writers[1]; w.Resource == "configmaps" {
		t.Errorf("the writes are counted again: %+v", w)
	}
	if o := doc.Objects[0]; o.Object != "shop/state-0" || !near(o.Size, 300_000) {
		t.Errorf("top object: %+v", o)
	}
	if !near(doc.Database.Peak, written*600) {
		t.Errorf("projection: %+v", doc.Database)
	}
}

// The capture has three shell loops: kubectl annotate on a large ConfigMap, curl on a Secret, and server-side
// apply on a Deployment, whose controller answers each write.
func TestShellLoopsAreNamed(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"doctor -v", "load"} {
		_, out, _ := invoke(append(strings.Fields(command), "--from", "testdata/load/shell-loops.tar.gz")...)
		for _, want := range []string{
			"default/big is rewritten 0.8 times per second (684 KiB each", "by kubectl-annotate (user kubernetes-admin)",
			"default/s is rewritten 3.8 times", "by user kubernetes-admin",
			"default/d is rewritten 4.0 times", "by ssa (user kubernetes-admin)",
		} {
			if !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
				t.Errorf("%s lacks %q:\n%s", command, want, out)
			}
		}
	}
}

func TestLoadExplainsBadInput(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		flag, want string
		code       int
	}{
		{"--limit=1", "older capture", 3},
		{"--limit=-1", "--limit -1", 64},
		{"--resource=../secrets", "plural name", 64},
		{"--window=2m", "1s to 1m", 64},
	} {
		code, out, errs := invoke("load", "--from", "testdata/recordings/fresh.tar.gz", tt.flag)
		if code != tt.code || !strings.Contains(unwrapped(out+errs), tt.want) {
			t.Errorf("%s: exit code %d: %s%s", tt.flag, code, out, errs)
		}
	}
}
