package storedplan

import (
	"os"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report"
)

func TestOnlyARecentReportOfTheClusterIsUsed(t *testing.T) {
	now, prod := time.Now(), sequence.Cluster{Context: "prod"}
	store := Store{StateDir: t.TempDir(), Version: "v1"}
	rep := &report.Report{Tool: report.Tool{Version: "v1"}, StartedAt: now, Problems: []report.Problem{{Plans: []report.Plan{{ID: "aa-bb"}}}}}
	save := func() {
		if err := store.Save(prod, Diagnosis{Report: rep}); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(name string, s Store, c sequence.Cluster, age time.Duration, want bool) {
		if _, got := s.Load(c, now.Add(age)); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
	save()
	if file, err := os.Stat(store.file(prod)); err != nil || file.Mode().Perm()&0o077 != 0 {
		t.Errorf("got %v and %v, want a private file", file, err)
	}
	expect("recent", store, prod, time.Minute, true)
	expect("old", store, prod, Lifetime+time.Second, false)
	expect("from the future", store, prod, -time.Minute, false)
	expect("another context", store, sequence.Cluster{Context: "staging"}, 0, false)
	expect("another release", Store{StateDir: store.StateDir, Version: "v2"}, prod, 0, false)

	for _, damaged := range []string{"", "{}", `{"report": {"problems": [{}]}}`} {
		if err := os.WriteFile(store.file(prod), []byte(damaged), 0o600); err != nil {
			t.Fatal(err)
		}
		expect("damaged: "+damaged, Store{StateDir: store.StateDir}, prod, 0, false)
	}
	save()
	rep.Problems = nil
	save()
	expect("after a report without plans", store, prod, 0, false)
}
