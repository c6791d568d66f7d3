package run

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/console"
)

func noVariables(string) string { return "" }

func TestOnlyAWholeHealthyRunIsRecorded(t *testing.T) {
	now := time.Now()
	for name, tt := range map[string]struct {
		read, dns function.State
		job       Job
		want      bool
	}{
		"healthy":           {function.Works, function.Works, Job{Memory: Keeps}, true},
		"a function fails":  {function.Works, function.Fails, Job{Memory: Keeps}, false},
		"nothing was seen":  {function.Unknown, function.Unknown, Job{Memory: Keeps}, false},
		"some checks":       {function.Works, function.Works, Job{Memory: Keeps, Partial: true}, false},
		"it is only to use": {function.Works, function.Works, Job{Memory: Recalls}, false},
	} {
		file := recordFile{dir: filepath.Join(t.TempDir(), "healthy"), ca: "ca", server: "https://a"}
		rep := &report.Report{StartedAt: now, Functions: []function.Status{{Name: function.Read, State: tt.read}, {Name: function.DNS, State: tt.dns}}}
		(&Env{Console: console.Console{Getenv: noVariables}}).remember(t.Context(), recollection{file: file}, tt.job, rep, nil)
		if r, _, err := file.read(healthy.Identity{}, now); err != nil || (r != nil) != tt.want {
			t.Errorf("%s: got %v, %v, want a record: %t", name, r, err, tt.want)
		}
	}
}

func TestAnUnusableRecordIsANote(t *testing.T) {
	now, file := time.Now(), recordFile{dir: t.TempDir(), ca: "ca", server: "https://a"}
	for content, want := range map[string]string{`{"version":`: "unexpected end", `{"version":7}`: "version is 7", `{"version":1,"at":"2999-01-01T00:00:00Z"}`: "in the future"} {
		if err := os.WriteFile(file.path(), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if r, _, err := file.read(healthy.Identity{}, now); r != nil || err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), file.path()) {
			t.Errorf("%s: got %v, %v, want an error with the path and %q", content, r, err, want)
		}
	}
	var notes strings.Builder
	file.dir = filepath.Join(file.path(), "below-a-file")
	rep := &report.Report{StartedAt: now, Functions: []function.Status{{Name: function.Read, State: function.Works}}}
	(&Env{Console: console.Console{Stderr: &notes, Getenv: noVariables}}).remember(t.Context(), recollection{file: file}, Job{Memory: Keeps}, rep, nil)
	if !strings.Contains(notes.String(), "this healthy run is not recorded: mkdir") {
		t.Errorf("got the notes %q", notes.String())
	}
}

func TestANodeFindsTheRecordOfItsCluster(t *testing.T) {
	now, stored := time.Now(), recordFile{dir: t.TempDir(), ca: "ca", server: "https://balancer"}
	if err := stored.write(&healthy.Record{Version: healthy.Version, At: now, Setup: healthy.Setup{Parts: []healthy.Part{{Kind: "etcd", Name: "cp-1", Aspect: "flags"}}}}, ""); err != nil {
		t.Fatal(err)
	}
	if st, err := os.Stat(stored.path()); err != nil || st.Mode().Perm() != fs.FileMode(0o600) {
		t.Errorf("got %v, %v, want mode 0600", st, err)
	}
	for file, want := range map[recordFile]bool{
		{stored.dir, "ca", "", "cp-1"}: true, {stored.dir, "ca", "", "cp-9"}: false, {stored.dir, "other", "", "cp-1"}: false, {stored.dir, "ca", "https://other", ""}: false,
	} {
		if r, _, err := file.read(healthy.Identity{}, now); err != nil || (r != nil) != want {
			t.Errorf("%+v: got %v, %v, want a record: %t", file, r, err, want)
		}
	}
}

func TestClustersBehindOneAddressHaveTheirOwnRecords(t *testing.T) {
	const (
		first     = "metadata: {name: kube-system, uid: 3f6c1a52-9d0e-4b7a-8c21-5e4d7f90ab13}"
		second    = "metadata: {name: kube-system, uid: b81e07c4-2a6f-4d35-9e58-c07a13f2d649}"
		down      = "gap: unreachable: connection refused"
		forbidden = "gap: forbidden: may not list namespaces"
	)
	variables, start := map[string]string{"XDG_STATE_HOME": t.TempDir()}, time.Now().Truncate(time.Second)
	for i, run := range []struct {
		name, context, namespace string
		want                     int // the run that it is compared with, from 1
	}{
		{"the first cluster", "a", first, 0},
		{"the second", "b", second, 0},
		{"the first under another name", "c", first, 1},
		{"the first is down", "a", down, 3},
		{"the second is down", "b", down, 2},
		{"an unknown one is down", "d", down, 0},
		{"a role that cannot read the UID", "b", forbidden, 2},
		{"a context that now leads to the second", "a", second, 7},
	} {
		now := start.Add(time.Duration(i+1) * time.Minute)
		env := &Env{Console: console.Console{Getenv: func(name string) string { return variables[name] }, Now: func() time.Time { return now }}}
		script := "-- get config:/cluster --\n" + `{"server": "https://proxy.example", "context": "` + run.context + `"}` +
			"\n-- list kube:/api/v1/namespaces?fieldSelector=metadata.name%3Dkube-system --\n" + run.namespace
		m := env.recollect(t.Context(), &Origin{Source: capture.NewScript(now, 0, txtar.Parse([]byte(script)))}, Job{Memory: Keeps})
		got := 0
		if m.last != nil {
			got = int(m.last.At.Sub(start).Minutes())
		}
		if got != run.want {
			t.Errorf("%s: got the record of run %d, want %d", run.name, got, run.want)
		}
		if run.namespace != down {
			env.remember(t.Context(), m, Job{Memory: Keeps}, &report.Report{StartedAt: now, Functions: []function.Status{{Name: function.Read, State: function.Works}}}, nil)
		}
	}
}
