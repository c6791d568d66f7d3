package logs

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
)

func TestWithoutLogsNothingIsJudged(t *testing.T) {
	for _, line := range checktest.Judge(capture.NewScript(checktest.Now, checktest.Window), All()...) {
		if !strings.HasPrefix(line, "outOfScope ") {
			t.Errorf("a run without logs says %s", line)
		}
	}
}

func TestVerdictsOnHitsOfOlderCaptures(t *testing.T) {
	const script = `
-- get log:/signatures --
{"logs":[{"name":"etcd.log","role":"etcd","lines":100,"first":"2026-01-02T01:00:00Z","last":"2026-01-02T03:04:00Z","at":"2026-01-02T03:04:05Z","hits":[%s]}]}
`
	for _, c := range []struct{ name, hit, want string }{
		{"none", ``, "ok etcd: no match in 100 lines of 1 log"},
		{"one, just now", `{"id":"etcd-log-slow-fsync","count":1,"first":"2026-01-02T03:04:00Z","last":"2026-01-02T03:04:00Z","sample":"x","worst":1200000000}`,
			"warning etcd: slow disk: etcd's WAL fsync took over 1s (1.2s): \"x\""},
		{"over for hours", `{"id":"etcd-log-slow-fsync","count":50,"first":"2026-01-02T01:00:00Z","last":"2026-01-02T01:30:00Z","sample":"x"}`,
			"info etcd: slow disk: etcd's WAL fsync took over 1s: \"x\"; the quoted message appears in 50 lines; ended: it did not come back in the following 1h 34m"},
		{"over, and the log goes on", `{"id":"etcd-log-slow-fsync","count":50,"first":"2026-01-02T02:30:00Z","last":"2026-01-02T02:40:00Z","sample":"x"}`,
			"info etcd: slow disk: etcd's WAL fsync took over 1s: \"x\"; the quoted message appears in 50 lines; ended: it did not come back in the following 24m"},
		{"it lasts", `{"id":"etcd-log-slow-fsync","count":50,"first":"2026-01-02T02:30:00Z","last":"2026-01-02T03:04:00Z","sample":"x"}`,
			"warning etcd: slow disk: etcd's WAL fsync took over 1s: \"x\"; the quoted message appears in 50 lines"},
	} {
		t.Run(c.name, func(t *testing.T) {
			src := capture.NewScript(checktest.Now, checktest.Window, txtar.Parse([]byte(strings.Replace(script, "%s", c.hit, 1))))
			for _, k := range All() {
				if k.ID != "etcd-log-slow-fsync" {
					continue
				}
				if got := checktest.Judge(src, k); len(got) != 1 || got[0] != c.want {
					t.Errorf("got %q, want %q", got, c.want)
				}
			}
		})
	}
}

// TestPages holds the pages that the documentation links to against the table
// that they are made of; -update writes them.
func TestPages(t *testing.T) {
	update := flag.Lookup("update").Value.String() == "true"
	for _, c := range All() {
		file := strings.ReplaceAll(string(c.ID), "-", "_") + ".md"
		if update {
			if err := os.WriteFile(file, []byte(c.Doc), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if b, err := os.ReadFile(file); err != nil || string(b) != c.Doc {
			t.Errorf("%s is not the page of its check (%v): go test ./checks/logs -update", file, err)
		}
	}
}

func TestAProcessHasOneFindingForAllOfItsLogs(t *testing.T) {
	const hit = `"lines":100,"first":"2026-01-02T01:00:00Z","last":"2026-01-02T03:04:00Z","at":"2026-01-02T03:04:05Z","hits":[` +
		`{"id":"etcd-log-slow-fsync","count":%d,"first":"2026-01-02T03:04:00Z","last":"2026-01-02T03:04:00Z","sample":"x"}]`
	log := func(fields string, count int) string { return "{" + fields + "," + fmt.Sprintf(hit, count) + "}" }
	script := "-- get log:/signatures --\n" + `{"logs":[` + strings.Join([]string{
		log(`"name":"etcd-a, before its restart","role":"etcd","of":"a","node":"a","previous":true`, 9),
		log(`"name":"etcd","role":"etcd","of":"a","node":"a","local":true`, 3),
		log(`"name":"etcd-b, before its restart","role":"etcd","of":"b","node":"b","previous":true`, 4),
		log(`"name":"k3s","of":"c","node":"c","local":true`, 5),
	}, ",") + "]}\n"
	src := capture.NewScript(checktest.Now, checktest.Window, txtar.Parse([]byte(script)))
	c := All()[slices.IndexFunc(All(), func(c *checks.Check) bool { return c.ID == "etcd-log-slow-fsync" })]
	var got []string
	for _, f := range checks.Run(collectors.Collect(t.Context(), src, checktest.Now, 0, collectors.Options{}, c.Needs...).Snapshot, []*checks.Check{c}) {
		got = append(got, fmt.Sprint(f.Target, " ", f.Notes[0].Text, " ", f.Formerly))
	}
	want := []string{
		"etcd/a the quoted message appears in 3 lines [etcd/etcd]",
		"etcd/b the quoted message appears in 4 lines before the last restart [etcd/b, before its restart]",
		"host/k3s the quoted message appears in 5 lines [etcd/k3s]",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
