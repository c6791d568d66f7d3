package postmortem

import (
	"context"
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/trial"
)

var samples = []Incident{
	{Number: 1, Name: "a", Names: trial.Names{{"a"}}, Undo: []Step{{}}},
	{Number: 2, Name: "b", Names: trial.Names{{"b"}}, Undo: []Step{{}}},
	{Number: 3, Name: "c", Names: trial.Names{{"c"}}},
}

// A fakeCluster notes its calls, and blames "a" for everything.
type fakeCluster struct {
	calls          []string
	failAt, stopAt string
	stop           context.CancelFunc
}

func (f *fakeCluster) call(name string) error {
	f.calls = append(f.calls, name)
	if name == f.stopAt {
		f.stop()
	}
	if name == f.failAt || name == f.stopAt {
		return errors.New("failed")
	}
	return nil
}

func (f *fakeCluster) Ready(context.Context) error                { return nil }
func (f *fakeCluster) Close(context.Context) error                { return nil }
func (f *fakeCluster) Break(_ context.Context, in Incident) error { return f.call("break-" + in.Name) }
func (f *fakeCluster) Undo(_ context.Context, in Incident) error  { return f.call("undo-" + in.Name) }

func (f *fakeCluster) Diagnose(_ context.Context, in Incident) (Answer, error) {
	return parseAnswer([]byte(`{"problems": [{"target": "a", "confidence": "confirmed"}]}`), 2), f.call("doctor-" + in.Name)
}

func TestResumption(t *testing.T) {
	dir := t.TempDir()
	for _, c := range []struct {
		doc, build string
		run        trial.Selection
		cluster    fakeCluster
		calls      string
		table      string
	}{
		{doc: "out of time", build: "x", run: trial.Selection{Until: time.Now().Add(-time.Second)}},
		{doc: "stopped during an injection", build: "x", cluster: fakeCluster{stopAt: "break-a"}, calls: "break-a", table: "0 were tried"},
		{doc: "stopped during a recovery", build: "x", cluster: fakeCluster{stopAt: "undo-a"}, calls: "break-a doctor-a undo-a"},
		{
			doc: "not reproduced", build: "x", cluster: fakeCluster{failAt: "break-b"},
			calls: "break-b undo-b break-c doctor-c", table: "| 2 | 1 | 1 | 1 |",
		},
		{doc: "nothing is left", build: "x", table: "3 were tried and 2 reproduced"},
		{
			doc: "only what has no grade is repeated", build: "x", run: trial.Selection{Match: regexp.MustCompile("^0[12]")},
			calls: "break-b doctor-b undo-b", table: "| 3 | 1 | 1 | 2 |",
		},
		{doc: "another binary", build: "y", run: trial.Selection{Match: regexp.MustCompile("-c$")}, calls: "break-c doctor-c"},
		{
			doc: "a rehearsal", build: trial.Rehearsal().ID, cluster: fakeCluster{failAt: "undo-a"},
			calls: "break-a undo-a break-b undo-b break-c", table: "reproduced, not undone",
		},
	} {
		store, err := trial.Open[Result](dir, trial.EachBuild)
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		c.cluster.stop = stop
		build := trial.Build{ID: c.build}
		grader := Grader{Cluster: &c.cluster, Incidents: samples, Log: io.Discard}
		if err := NewRun(c.run, store, build, io.Discard).All(ctx, grader); (err != nil) != (c.cluster.stopAt != "") {
			t.Errorf("%s: got error %v", c.doc, err)
		}
		stop()
		if got := strings.Join(c.cluster.calls, " "); got != c.calls {
			t.Errorf("%s: got calls %q, want %q", c.doc, got, c.calls)
		}
		if got := Markdown(store, build, samples); !strings.Contains(got, c.table) {
			t.Errorf("%s: the table lacks %q:\n%s", c.doc, c.table, got)
		}
	}
}
