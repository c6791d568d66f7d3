package integration

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/command/commandtest"
	"github.com/ktriage/ktriage/internal/report"
)

// labCaptures maps the names of the lab's captures to their files.
func labCaptures(t *testing.T) map[string]string {
	t.Helper()
	out := map[string]string{}
	for _, name := range recordings(t) {
		if slices.Contains([]string{".", "node", "kubeadm"}, path.Dir(name)) {
			out[name] = recordingsDir + name + ".tar.gz"
		}
	}
	if len(out) == 0 {
		t.Fatal("no captures in " + recordingsDir)
	}
	return out
}

var publish = flag.Bool("publish", false, "make TestRecordings rewrite lab/results/checks.md")

// writeCheckTable documents the captures in which each check fires.
func writeCheckTable(t *testing.T) {
	const page, header = "../../lab/results/checks.md", "| check | captures |\n|---|---|\n"
	fired := map[string][]string{}
	for _, name := range recordings(t) {
		if strings.HasPrefix(name, "kinds/") { // derived from other captures
			continue
		}
		var got struct{ Findings []verdict }
		judgeRecording(t, recordingsDir+name+".tar.gz", &got)
		for _, f := range got.Findings {
			if (f.Status == "warning" || f.Status == "critical") && !slices.Contains(fired[f.Check], name) {
				fired[f.Check] = append(fired[f.Check], name)
			}
		}
	}
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	intro, _, _ := strings.Cut(string(text), header)
	table := header
	for _, id := range slices.Sorted(maps.Keys(fired)) {
		slices.Sort(fired[id])
		table += fmt.Sprintf("| %s | %s |\n", id, strings.Join(fired[id][:min(3, len(fired[id]))], ", "))
	}
	if err := os.WriteFile(page, []byte(intro+table), 0o644); err != nil {
		t.Fatal(err)
	}
}

// TestReportedCommandsCanBePasted lints the commands as they are rendered from real findings.
func TestReportedCommandsCanBePasted(t *testing.T) {
	t.Parallel()
	for name, file := range labCaptures(t) {
		var got struct{ Problems []report.Problem }
		judgeRecording(t, file, &got)
		for _, p := range got.Problems {
			if len(p.Remedies) == 0 {
				t.Errorf("%s: %s has no next step", name, p.Check)
			}
			for _, r := range p.Remedies {
				if err := commandtest.Lint(r.Command, r.Risk); err != nil {
					t.Errorf("%s: %s: %v", name, r.Command, err)
				}
			}
		}
	}
}
