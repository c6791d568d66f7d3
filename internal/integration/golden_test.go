package integration

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
)

const (
	recordingsDir = "testdata/recordings/"
	goldenDir     = "testdata/golden/"
)

// TestGolden freezes the diagnosis of every capture. A golden file records what ktriage says, right or
// wrong, so that no change goes unseen; TestRecordings holds what it must say.
func TestGolden(t *testing.T) {
	t.Parallel()
	testGoldenFiles(t, goldenDir, recordingsDir, recordings(t), func(t *testing.T, name string) string {
		capture := recordingsDir + name + ".tar.gz"
		var r report.Report
		judgeRecording(t, capture, &r)
		run, err := replayed(capture)
		if err != nil {
			t.Fatal(err)
		}
		return goldenText(r, run.exit)
	})
}

// clusterID matches the ID that binds a command or a plan to its cluster. Golden files mask it, so that a change of its form rewrites none.
var clusterID = regexp.MustCompile(`(--cluster-id[= ]|--problem [0-9a-f]+-[0-9a-f]+-)[0-9a-f]+`)

// testGoldenFiles requires that dir has the text of each capture, and no file without a capture in captureDir.
func testGoldenFiles(t *testing.T, dir, captureDir string, captures []string, textOf func(t *testing.T, name string) string) {
	if len(captures) == 0 {
		t.Fatal("no captures for " + dir)
	}
	for _, name := range captures {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			golden := dir + name + ".txt"
			got := clusterID.ReplaceAllString(textOf(t, name), "${1}ID")
			if *update {
				if err := os.MkdirAll(filepath.Dir(golden), 0o755); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(golden)
			if err != nil {
				t.Fatalf("%v; run with -update and read the new file", err)
			}
			if d := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(got, "\n")); d != "" {
				t.Errorf("%s (-want +got); if this is an improvement, run with -update:\n%s", golden, d)
			}
		})
	}
	for _, name := range namesBelow(t, dir, ".txt") {
		if _, err := os.Stat(captureDir + name + ".tar.gz"); err == nil {
			continue
		}
		if !*update {
			t.Errorf("%s%s.txt has no capture; run with -update to remove it", dir, name)
		} else if err := os.Remove(dir + name + ".txt"); err != nil {
			t.Error(err)
		}
	}
}

// namesBelow lists the files in a directory tree that have the suffix, without the directory and the suffix.
func namesBelow(t *testing.T, dir, suffix string) []string {
	t.Helper()
	names, err := findBelow(dir, suffix)
	if err != nil {
		t.Fatalf("list %s: %v", dir, err)
	}
	return names
}

func findBelow(dir, suffix string) (names []string, err error) {
	err = fs.WalkDir(os.DirFS(dir), ".", func(path string, _ fs.DirEntry, err error) error {
		if name, ok := strings.CutSuffix(path, suffix); ok {
			names = append(names, name)
		}
		return err
	})
	return names, err
}

// goldenText prints each problem with its origins, its other targets, its symptoms indented below their direct
// causes, and the other findings that could explain them. Unknown symptoms are only counted.
func goldenText(r report.Report, exit int) string {
	var b strings.Builder
	line := func(depth int, label string, f report.Also) {
		fmt.Fprintf(&b, "%s%s %s %s %s: %s\n", strings.Repeat("  ", depth), label, f.Status, f.Check, f.Target, f.Summary)
	}
	fmt.Fprintf(&b, "exit code: %d\nunknown: %d\n", exit, r.Totals.Unknown)
	for _, p := range r.Problems {
		b.WriteString("\n")
		line(0, "problem", report.Also{Check: p.Check, Target: p.Target, Status: p.Status, Summary: p.Summary})
		fmt.Fprintf(&b, "  confidence: %s\n  state: %s\n", p.Confidence, p.State)
		fmt.Fprintf(&b, "  impact: %s\n", p.Suffering())
		for _, o := range p.Origins {
			fmt.Fprintf(&b, "  origin: %s\n", o.Summary)
		}
		for _, f := range p.Also {
			line(1, "also", f)
		}
		unknown := 0
		var symptomsOf func(cause, depth int)
		symptomsOf = func(cause, depth int) {
			for i, s := range p.Symptoms {
				if s.Of != cause {
					continue
				}
				if s.Status == checks.Unknown {
					unknown++
					symptomsOf(i+1, depth)
					continue
				}
				line(depth, "symptom", report.Also{Check: s.Check, Target: s.Target, Status: s.Status, Summary: s.Summary})
				symptomsOf(i+1, depth+1)
			}
		}
		symptomsOf(0, 1)
		if unknown > 0 {
			fmt.Fprintf(&b, "  unknown symptoms: %d\n", unknown)
		}
		for _, f := range p.AlsoPossible {
			line(1, "also possible", f)
		}
	}
	for _, p := range r.Ended {
		b.WriteString("\n")
		line(0, "ended", report.Also{Check: p.Check, Target: p.Target, Status: p.Status, Summary: p.Summary})
	}
	return b.String()
}
