package integration

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/cli"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
)

var update = flag.Bool("update", false, "rewrite golden files and the output shown in the docs")

// TestReadmeShowsARealReport keeps the output in README real.
func TestReadmeShowsARealReport(t *testing.T) {
	var r report.Report
	judgeRecording(t, recordingsDir+"kubeadm/kubeconfig-path.tar.gz", &r)
	b, err := os.ReadFile("../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	const begin, end = "<!-- demo -->\n", "<!-- /demo -->"
	before, rest, ok := strings.Cut(string(b), begin)
	shown, after, ok2 := strings.Cut(rest, end)
	if !ok || !ok2 {
		t.Fatal("README.md has no place for the demonstration")
	}
	want := "```\n" + asText(t, &r, render.Options{}) + "```\n"
	if *update {
		if err := os.WriteFile("../../README.md", []byte(before+begin+want+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(want, shown); diff != "" {
		t.Errorf("README.md shows other output (-report +README); go test ./internal/integration -update:\n%s", diff)
	}
}

// shownRun is a place in a page for what a command prints: all of it, or its
// first lines.
var shownRun = regexp.MustCompile(`(?s)(<!-- run( \d+)?: ktriage ([^\n]*) -->\n)(.*?)(<!-- /run -->)`)

// TestPagesShowWhatCommandsPrint keeps the output in the documentation real.
func TestPagesShowWhatCommandsPrint(t *testing.T) {
	checkShownRuns(t, "../../README.md")
	checkShownRuns(t, "../../docs/getting-started.md")
}

func checkShownRuns(t *testing.T, file string) {
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	want := shownRun.ReplaceAllStringFunc(string(b), func(s string) string {
		n++
		m := shownRun.FindStringSubmatch(s)
		var out, errs bytes.Buffer
		cli.Main(cli.Invocation{Args: append([]string{"ktriage"}, strings.Fields(m[3])...), Stdout: &out, Stderr: &errs, Getenv: func(string) string { return "" }, Now: func() time.Time { return time.Time{} }})
		if errs.Len() > 0 {
			t.Errorf("ktriage %s: standard error %q", m[3], errs.String())
		}
		lines := strings.SplitAfter(out.String(), "\n")
		if most, err := strconv.Atoi(strings.TrimSpace(m[2])); err == nil && most < len(lines) {
			lines = append(lines[:most:most], "…\n")
		}
		return m[1] + "```\n$ ktriage " + m[3] + "\n" + strings.Join(lines, "") + "```\n" + m[5]
	})
	if n == 0 {
		t.Fatalf("%s shows no command", file)
	}
	if *update {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(want, string(b)); diff != "" {
		t.Errorf("%s shows other output (-commands +page); go test ./internal/integration -update:\n%s", file, diff)
	}
}

// shownReplay is a place in a guide for the default report on a recording.
var shownReplay = regexp.MustCompile(`(?s)(<!-- replay: (\S+) -->\n).*?(<!-- /replay -->)`)

func TestPagesShowTheReportsOfRecordings(t *testing.T) {
	guides, _ := filepath.Glob("../../docs/guides/*.md")
	if len(guides) == 0 {
		t.Fatal("there are no guides")
	}
	for _, file := range guides {
		page, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		want := shownReplay.ReplaceAllStringFunc(string(page), func(s string) string {
			m := shownReplay.FindStringSubmatch(s)
			var r report.Report
			judgeRecording(t, recordingsDir+m[2]+".tar.gz", &r)
			return m[1] + "```\n" + asText(t, &r, render.Options{}) + "```\n" + m[3]
		})
		if diff := cmp.Diff(want, string(page)); diff != "" && !*update {
			t.Errorf("%s shows another report (-recording +page); run make docs:\n%s", file, diff)
		} else if diff != "" {
			if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}
