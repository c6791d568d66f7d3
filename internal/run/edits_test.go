package run

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/console"
)

func TestDoctorNamesOnlyThisClustersUnfinishedEdits(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Audit-Id", "1") // as an API server does
		if r.URL.Path != "/api/v1/namespaces/kube-system" {
			w.WriteHeader(http.StatusNotFound)
		}
		w.Write([]byte(`{"metadata":{"uid":"this"}}`))
	}))
	defer api.Close()
	d := DoctorOptions{Journal: journal.Dir(t.TempDir()), Source: Options{Timeout: time.Minute}}
	d.Source.Kube.File, d.Source.Kube.Overrides.ClusterInfo.Server = filepath.Join(t.TempDir(), "kubeconfig"), api.URL
	if err := os.WriteFile(d.Source.Kube.File, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, e := range []journal.Entry{
		{ID: "by-uid", Stage: journal.Verifying, Scope: "this", Server: "https://another-address"},
		{ID: "by-server", Stage: journal.Applying, Scope: api.URL, Server: api.URL},
		{ID: "done", Stage: journal.Done, Scope: "this", Server: api.URL},
		{ID: "rebuilt-cluster", Stage: journal.Verifying, Scope: "other", Server: api.URL},
	} {
		e.Items = []journal.Item{{}}
		if err := d.Journal.Save(&e); err != nil {
			t.Fatal(err)
		}
	}
	env := &Env{Console: console.Console{Now: time.Now, Getenv: func(string) string { return "" }}}
	o, err := env.Connect(d.Source)
	if err != nil {
		t.Fatal(err)
	}
	defer o.Close()
	s := Spec{Checks: []*checks.Check{host.EditUnfinished}, Edits: env.unfinishedEdits(t.Context(), o, d), Source: o.Source, Started: time.Now(), Timeout: time.Minute}
	var got []string
	for _, f := range Evaluate(t.Context(), s).Findings {
		if f.Status == checks.Warning {
			got = append(got, f.Target.Name)
		}
	}
	if slices.Sort(got); !slices.Equal(got, []string{"edit/by-server", "edit/by-uid"}) {
		t.Errorf("got %q", got)
	}
}
