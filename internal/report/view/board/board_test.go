package board

import (
	"flag"
	"fmt"
	"math"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report/reporttest"
	"github.com/ktriage/ktriage/internal/report/vitals"
	"github.com/ktriage/ktriage/internal/ui/term"
)

var update = flag.Bool("update", false, "write the frames into testdata")

var t0 = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// numbers are those of a cluster of three, the disk of cp-2 as slow as told.
func numbers(i int, slow float64) []vitals.Vital {
	wave := 1 + 0.5*math.Sin(float64(i))
	vs := []vitals.Vital{{Component: collectors.Etcd, Target: reporttest.Target("etcd"), Name: "leader", Value: 1, Text: "cp-2", Basis: checks.AtInstant}}
	add := func(target, name, unit string, value float64, basis checks.Basis) {
		t := reporttest.Target(target)
		vs = append(vs, vitals.Vital{Component: t.Component, Target: t, Name: name, Value: value, Unit: unit, Basis: basis,
			Threshold: map[string]float64{"fsync p99": 0.5, "commit p99": 0.25, "db size": 1.5e9, "write p99": 1}[name]})
	}
	for _, n := range []string{"cp-1", "cp-2", "cp-3"} {
		fsync := 0.002 * wave
		if n == "cp-2" {
			fsync = max(fsync, slow)
		}
		add("etcd/"+n, "fsync p99", "s", fsync, checks.OverWindow)
		add("etcd/"+n, "commit p99", "s", 2*fsync, checks.OverWindow)
		add("etcd/"+n, "peer rtt p99", "s", 0.001, checks.OverLifetime)
		add("etcd/"+n, "db size", "B", 5e8, checks.AtInstant)
		add("etcd/"+n, "db quota", "B", 2e9, checks.AtInstant)
		add("apiserver/"+n, "qps", "1/s", 100*wave, checks.OverWindow)
		add("apiserver/"+n, "write p99", "s", 0.02+slow, checks.OverWindow)
		add("apiserver/"+n, "in flight", "", 3, checks.AtInstant)
	}
	add("scheduler", "pending pods", "", float64(i%4), checks.AtInstant)
	add("scheduler/cp-1", "queue active", "", 0, checks.AtInstant)
	add("controllers/cp-3", "queued", "", 2, checks.AtInstant)
	for i, n := range []string{"kube-controller-manager", "kube-scheduler"} {
		vs = append(vs, vitals.Vital{Component: collectors.Leases, Target: reporttest.Target("leases/kube-system/" + n), Name: "renewed ago", Value: 1, Unit: "s", Limit: 15, Basis: checks.AtInstant, Text: fmt.Sprintf("cp-%d", 3-2*i)})
	}
	return vs
}

// seen is a board after a minute, of which the disk was slow for the last half.
func seen() *Board {
	b := New()
	b.Judge(t0, reporttest.Made("etcd-db-quota-usage etcd/cp-1 ok", "etcd-wal-fsync-slow etcd/cp-1 ok"))
	for i := range 12 {
		slow := 0.0
		if i > 6 {
			slow = 0.8
		}
		b.Saw(t0.Add(time.Duration(i)*5*time.Second), numbers(i, slow))
	}
	b.Judge(t0.Add(50*time.Second), reporttest.Sample())
	return b
}

func golden(t *testing.T, name string, lines []string) {
	t.Helper()
	got := strings.Join(lines, "\n") + "\n"
	file := "testdata/" + name + ".txt"
	if *update {
		if err := os.MkdirAll("testdata", 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", file, diff)
	}
}

func TestFrames(t *testing.T) {
	now := t0.Add(57 * time.Second)
	view := func(columns, rows int) *View {
		return &View{Now: now, Columns: columns, Rows: rows, Every: 5 * time.Second, Next: now.Add(3 * time.Second), Cost: "asks 4.2/s"}
	}
	golden(t, "narrow", seen().Frame(view(80, 24)))
	golden(t, "wide", seen().Frame(view(160, 50)))
	golden(t, "once", seen().Frame(view(80, 0)))

	open, b := view(80, 24), seen()
	b.Frame(open)
	b.Press(open, Enter)
	golden(t, "open", b.Frame(open))

	// A cluster that answers no more: nothing stays as if it were so now.
	late := view(80, 24)
	late.Now = t0.Add(4 * time.Minute)
	late.Asking = Asking{Since: t0.Add(3 * time.Minute), Done: 3, All: 40}
	golden(t, "late", seen().Frame(late))

	empty := view(80, 24)
	golden(t, "empty", New().Frame(empty))
}

var colours = regexp.MustCompile("\x1b\\[[0-9;]*m")

// TestAFrameFitsTheTerminal tries all sizes, all that can be pressed, and a
// cluster whose names are attacks.
func TestAFrameFitsTheTerminal(t *testing.T) {
	hostile := New()
	bad := reporttest.Hostile()
	for i := range 3 {
		hostile.Saw(t0.Add(time.Duration(i)*time.Second), bad.Vitals)
	}
	hostile.Judge(t0, bad)
	for name, b := range map[string]*Board{"a cluster": seen(), "a hostile one": hostile, "nothing": New()} {
		for columns := 20; columns < 200; columns += 15 {
			for rows := 6; rows < 60; rows += 7 {
				v := &View{Now: t0.Add(time.Minute), Columns: columns, Rows: rows, Color: rows%2 == 0}
				for _, k := range []Key{0, Down, Enter, Down, Right, Up, Help, Down, Back, Back, Up, Left} {
					b.Press(v, k)
					lines := b.Frame(v)
					if len(lines) != rows {
						t.Fatalf("%s: %d lines on %d rows after key %d", name, len(lines), rows, k)
					}
					for _, l := range lines {
						plain := colours.ReplaceAllString(l, "")
						if term.Clean(plain) != plain {
							t.Fatalf("%s: %q would act on the terminal", name, l)
						}
					}
				}
			}
		}
	}
}

// TestProblemsComeAndGo: gone is what was looked for again; what cannot be judged
// any more is not.
func TestProblemsComeAndGo(t *testing.T) {
	b := New()
	at := t0
	for _, step := range []struct {
		verdicts []string
		want     string
	}{
		{[]string{"etcd-a etcd/1 warning", "etcd-b etcd/1 critical"}, "CRITICAL etcd on 1; WARNING etcd on 1"},
		{[]string{"etcd-a etcd/1 warning", "etcd-b etcd/1 ok"}, "WARNING etcd on 1 >10s; resolved etcd on 1 0s ago"},
		{[]string{"etcd-a etcd/1 unknown", "etcd-b etcd/1 ok"}, "UNKNOWN Not checked; unchecked etcd on 1 0s ago; resolved etcd on 1 10s ago"},
		{[]string{"etcd-a etcd/1 ok", "etcd-b etcd/1 critical"}, "CRITICAL etcd on 1 new; unchecked etcd on 1 10s ago"},
		{[]string{"etcd-a etcd/1 ok", "etcd-b etcd/1 critical"}, "CRITICAL etcd on 1 10s; unchecked etcd on 1 20s ago"},
	} {
		b.Judge(at, reporttest.Made(step.verdicts...))
		var got []string
		for _, x := range b.Items(at) {
			what, _, _ := strings.Cut(x.Text, ":")
			got = append(got, strings.TrimSpace(x.Status+" "+what+" "+x.When))
		}
		if diff := cmp.Diff(step.want, strings.Join(got, "; ")); diff != "" {
			t.Errorf("after %q (-want +got):\n%s", step.verdicts, diff)
		}
		at = at.Add(10 * time.Second)
	}
}

func TestALeaseRunsOutOnlyWhereThatWasSeen(t *testing.T) {
	lease := func(age float64) []vitals.Vital {
		return []vitals.Vital{{Component: collectors.Leases, Target: reporttest.Target("leases/kube-system/x"), Name: "renewed ago", Value: age, Unit: "s", Limit: 15, Basis: checks.AtInstant, Text: "cp-1"}}
	}
	for _, tc := range []struct {
		age   float64
		later time.Duration
		want  string
	}{
		{2, 3 * time.Second, "10s left"},
		{2, 20 * time.Second, "not seen for 22s"}, // nobody looked since
		{20, 2 * time.Second, "expired 7s ago"},
	} {
		b := New()
		b.Saw(t0, lease(tc.age))
		got := strings.Join(b.Frame(&View{Now: t0.Add(tc.later), Columns: 100}), "\n")
		if !strings.Contains(got, tc.want) {
			t.Errorf("renewed %vs before a look %s ago: got\n%s\nwant %q", tc.age, tc.later, got, tc.want)
		}
	}
}

func TestWhoFallsSilentOrComesBackIsNoticed(t *testing.T) {
	b := New()
	b.Saw(t0, numbers(1, 0))
	b.Saw(t0.Add(5*time.Second), numbers(2, 0))
	if silent, back := b.Turns(); silent || back {
		t.Error("all gave numbers both times")
	}
	var vs []vitals.Vital
	for _, v := range numbers(3, 0) {
		if v.Target.String() != "etcd/cp-2" {
			vs = append(vs, v)
		}
	}
	b.Saw(t0.Add(10*time.Second), vs)
	if silent, back := b.Turns(); !silent || back {
		t.Errorf("etcd/cp-2 gave none: silent %v, back %v", silent, back)
	}
	b.Saw(t0.Add(15*time.Second), numbers(4, 0))
	if silent, back := b.Turns(); silent || !back {
		t.Errorf("etcd/cp-2 is back: silent %v, back %v", silent, back)
	}
}

// TestWellIsSoonPast: a cluster that falls ill takes long to judge, and must not
// look well for as long.
func TestWellIsSoonPast(t *testing.T) {
	for verdict, want := range map[string]string{"etcd-down etcd/a ok": "UNKNOWN", "etcd-down etcd/a critical": "CRITICAL"} {
		b := New()
		b.Judge(t0, reporttest.Made(verdict))
		if got := b.Frame(&View{Now: t0.Add(90 * time.Second), Every: 5 * time.Second, Columns: 100})[0]; !strings.HasPrefix(got, want) {
			t.Errorf("%s, 90 s later: got %q, want %s", verdict, got, want)
		}
	}
}
