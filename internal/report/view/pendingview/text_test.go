package pendingview_test

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/analysis/pending/pendingtest"
	"github.com/ktriage/ktriage/internal/report/view/pendingview"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

var update = flag.Bool("update", false, "write what comes out into the cases")

var at = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// TestCases reads what a cluster answers out of each case, and holds what is said
// of it against the file "want". A first line "pod: ns/name" of the comment asks
// about one pod.
func TestCases(t *testing.T) {
	base, err := txtar.ParseFile("testdata/base.txtar")
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob("testdata/cases/*.txtar")
	if err != nil || len(files) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
			c, err := txtar.ParseFile(file)
			if err != nil {
				t.Fatal(err)
			}
			got := tell(t, capture.NewScript(at, 10*time.Second, base, c), string(c.Comment))
			for _, line := range strings.Split(got, "\n") {
				if n := len([]rune(line)); n > 80 && !strings.Contains(line, "kubectl") && !strings.Contains(line, "ktriage fix") {
					t.Errorf("%d columns: %s", n, line)
				}
			}
			for i, f := range c.Files {
				if f.Name != "want" {
					continue
				}
				if *update {
					c.Files[i].Data = []byte(got)
					if err := os.WriteFile(file, txtar.Format(c), 0o644); err != nil {
						t.Fatal(err)
					}
					return
				}
				if diff := cmp.Diff(string(f.Data), got); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
				return
			}
			t.Error("the case has no file want")
		})
	}
}

func tell(t *testing.T, src collectors.Source, comment string) string {
	t.Helper()
	ctx := t.Context()
	snap := collectors.Collect(ctx, src, at, 0, collectors.Options{}, pending.Facts()...).Snapshot
	waiters, _ := pods.Waiting.One(snap)
	var sched pending.Schedulers
	if pending.Waits(waiters) {
		sched = pending.ReadSchedulers(collectors.Collect(ctx, src, at, 10*time.Second, collectors.Options{}, pending.SchedulerFacts()...).Snapshot)
	}
	id, one := strings.CutPrefix(strings.SplitN(comment, "\n", 2)[0], "pod: ")
	var s layout.Screen
	if !one {
		pendingview.Text(&s, pending.Read(snap, sched, nil, 0))
		return s.String()
	}
	table := pending.Read(snap, sched, func(ns, name string, _ pods.Owner, _ map[string]string) bool { return ns+"/"+name == id }, 0)
	ns, name, _ := strings.Cut(id, "/")
	w, ok := waiters.Find(ns, name)
	if !ok || len(table.Groups) == 0 {
		t.Fatalf("no pod %s waits", id)
	}
	pendingview.One(&s, table, table.Groups[0], w)
	return s.String()
}

func TestNothingOfACellReachesTheTerminalUnclean(t *testing.T) {
	c, err := os.ReadFile("testdata/cases/hostile.txtar")
	if err != nil {
		t.Fatal(err)
	}
	if i := bytes.Index(c, []byte("-- want --")); i < 0 || bytes.ContainsRune(c[i:], '\x1b') {
		t.Error("an escape sequence came through")
	}
}

// 900 pods that wait for three things are three lines.
func TestManyPodsAreFewLines(t *testing.T) {
	waiters, world := pendingtest.Many()
	tb := pending.Table{Groups: pending.Groups(pending.Input{Waiters: waiters, World: world})}
	for _, g := range tb.Groups {
		tb.Pending += g.Pods
	}
	want := `WAITING  900 pods are Pending, for 3 reasons

300 pods are unschedulable (for up to 14m 57s). All 50 nodes have insufficient cpu. This affects Deployment ns-0/web-0 and 209 more.
300 pods are unschedulable (for up to 14m 58s). 50 of 50 nodes didn't match node selector disk=nvme. This affects Deployment ns-0/web-1 and 209 more.
300 pods are held by a scheduling gate (for up to 14m 59s). Scheduling does not begin until a controller removes the gate example.com/quota. This affects Deployment ns-0/web-14 and 209 more.
`
	var s layout.Screen
	pendingview.Short(&s, tb)
	if diff := cmp.Diff(want, s.String()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
