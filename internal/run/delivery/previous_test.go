package delivery

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/lookback"
	"github.com/ktriage/ktriage/internal/report"
	rt "github.com/ktriage/ktriage/internal/report/reporttest"
	"github.com/ktriage/ktriage/internal/run"
)

const server = "https://prod.example:6443"

// withState is the JSON of a run at a time after noon, with replacements in pairs.
func withState(t *testing.T, at string, replace ...string) string {
	t.Helper()
	r := rt.RunAt(at)
	r.Cluster.Server = server
	r.LookBack.State = r.LookBack.State.Advance(lookback.Reading{Instance: rt.Target("etcd/cp-1"), Started: rt.Noon.Add(-time.Hour), At: r.StartedAt})
	b, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	return strings.NewReplacer(replace...).Replace(string(b))
}

func TestTheNewestUsableStateIsContinued(t *testing.T) {
	good := withState(t, "0s")
	for _, tc := range []struct {
		name     string
		dir      []string // oldest first
		baseline string
		from     string // the state's time after noon; empty for none
		note     string
	}{
		{"the latest", []string{good, withState(t, "15m")}, "", "15m", ""},
		{"a baseline", nil, good, "0s", ""},
		{"a baseline that is newer than the directory", []string{good}, withState(t, "15m"), "15m", ""},
		{"an old baseline without state", []string{withState(t, "15m")}, withState(t, "0s", `"lookBack"`, `"x"`), "15m", ""},
		{"the first run", nil, "", "", "missing, as no report is stored yet"},
		{"an older release", []string{withState(t, "0s", `"lookBack"`, `"x"`)}, "", "", "older release"},
		{"another cluster", []string{withState(t, "0s", "prod.example", "test.example")}, "", "", "another API server, https://test.example:6443"},
		{"a later version", []string{withState(t, "0s", `"version":1`, `"version":2`)}, "", "", "version 2"},
		{"damaged", []string{withState(t, "0s", `"processes":[`, `"processes":[7,`)}, "", "", "damaged"},
		{"from the future", []string{withState(t, "48h")}, "", "", "future"},
		{"only a truncated report", []string{good[:100]}, "", "", "read report"},
		{"a truncated report after a good one", []string{good, good[:100]}, "", "0s", "another was skipped"},
		{"the future after a good one", []string{good, withState(t, "48h")}, "", "0s", "future"},
	} {
		to := &Options{Dir: t.TempDir()}
		write := func(name, content string) string {
			name = filepath.Join(to.Dir, name)
			if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(name, []byte(content), 0o644); err != nil {
				t.Fatal(err)
			}
			return name
		}
		for i, content := range tc.dir {
			write(rt.Noon.Add(time.Duration(i)*time.Minute).Format("runs/20060102T150405.000Z.json"), content)
		}
		if tc.baseline != "" {
			to.Baseline = write("baseline.json", tc.baseline)
		}
		env := &run.Env{}
		env.Stderr, env.Name = io.Discard, "ktriage"
		d, err := Open(t.Context(), env, nil, to)
		if err != nil {
			t.Fatal(err)
		}
		state, note := d.previous(server, rt.Noon.Add(30*time.Minute))
		d.Close()
		var want time.Time
		if tc.from != "" {
			want = rt.Period(tc.from, tc.from).To
		}
		if !state.At().Equal(want) || (note == "") != (tc.note == "") || !strings.Contains(note, tc.note) {
			t.Errorf("%s: got the state of %s and %q, want %s and %q", tc.name, state.At(), note, want, tc.note)
		}
	}
}

func TestARunThatSawNothingKeepsTheState(t *testing.T) {
	before, err := report.Read(strings.NewReader(withState(t, "0s")))
	if err != nil {
		t.Fatal(err)
	}
	blind := rt.RunAt("15m")
	(&Delivery{to: &Options{}, latest: before}).succeed(t.Context(), blind, before.LookBack.State)
	if got := blind.LookBack.State.At(); !got.Equal(rt.Noon) {
		t.Errorf("got the state of %s", got)
	}
}
