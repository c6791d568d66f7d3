package integration

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/model/command/commandtest"
	"github.com/ktriage/ktriage/internal/report"
)

// labCaptures maps the names of the lab's captures to their files.
func labCaptures(t *testing.T) map[string]string {
	t.Helper()
	const dir = "testdata/recordings/"
	api, _ := filepath.Glob(dir + "*.tar.gz")
	node, _ := filepath.Glob(dir + "node/*.tar.gz")
	kubeadm, _ := filepath.Glob(dir + "kubeadm/*.tar.gz")
	if len(api) == 0 || len(node) == 0 {
		t.Fatal("no captures in " + dir)
	}
	out := map[string]string{}
	for _, file := range slices.Concat(api, node, kubeadm) {
		out[strings.TrimSuffix(strings.TrimPrefix(filepath.ToSlash(file), dir), ".tar.gz")] = file
	}
	return out
}

// TestValidationTable verifies that each check fires in the captures that the documentation names.
func TestValidationTable(t *testing.T) {
	const page, header = "../../docs/validation/check-validation.md", "| check | captures |\n|---|---|\n"
	fired := map[string][]string{}
	for name, file := range labCaptures(t) {
		var got struct{ Findings []verdict }
		judgeRecording(t, file, &got)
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
	intro, table, _ := strings.Cut(string(text), header)
	if *update {
		table = ""
		for _, id := range slices.Sorted(maps.Keys(fired)) {
			slices.Sort(fired[id])
			table += fmt.Sprintf("| %s | %s |\n", id, strings.Join(fired[id][:min(3, len(fired[id]))], ", "))
		}
		if err := os.WriteFile(page, []byte(intro+header+table), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	rows := regexp.MustCompile(`\| (\S+) \| (.+) \|`).FindAllStringSubmatch(table, -1)
	if len(rows) == 0 {
		t.Fatal("the table is empty")
	}
	for _, row := range rows {
		for name := range strings.SplitSeq(row[2], ", ") {
			if !slices.Contains(fired[row[1]], name) {
				t.Errorf("%s no longer fires in %s; if that is intended, run with -update", row[1], name)
			}
		}
	}
}

// TestReportedCommandsCanBePasted lints the commands as they are rendered from real findings.
func TestReportedCommandsCanBePasted(t *testing.T) {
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
