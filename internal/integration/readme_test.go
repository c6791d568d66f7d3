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
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
)

var update = flag.Bool("update", false, "rewrite golden files and the output shown in the docs")

// readmeCommand matches a command of ktriage in a code block or a code span, up to a comment or a redirection.
var readmeCommand = regexp.MustCompile("(?m)(?:^|`|\\./cmd/)ktriage ([a-z]+(?: [\\w.=-]+)*)(?:`|$| +[#>])")

// The README's commands need a cluster, so --help stands in for running them. It still rejects an unknown flag.
func TestReadmeShowsExistingCommands(t *testing.T) {
	page, err := os.ReadFile("../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	commands := readmeCommand.FindAllStringSubmatch(string(page), -1)
	if len(commands) == 0 {
		t.Fatal("README.md shows no command")
	}
	for _, m := range commands {
		name, _, _ := strings.Cut(m[1], " ")
		if help := outputOnTerminal(t, "ktriage "+m[1]+" --help"); !strings.Contains(help, "Usage:\n  ktriage "+name) {
			t.Errorf("README.md shows ktriage %s, whose help is that of another command:\n%s", m[1], help)
		}
	}
}

// shownRun is a place in a page for what a command prints. For example, "<!-- run 10 on busy: ktriage load -->"
// shows the first 10 lines of ktriage load on the capture busy. The number and the capture are optional.
var shownRun = regexp.MustCompile(`(?s)(<!-- run( \d+)?(?: on (\S+))?: ktriage ([^\n]*) -->\n).*?(<!-- /run -->)`)

// previewNote is all that a shown command may print on standard error.
var previewNote = regexp.MustCompile(`^ktriage: preview from .*\n`)

// TestPagesShowWhatCommandsPrint keeps the output in the documentation real.
func TestPagesShowWhatCommandsPrint(t *testing.T) {
	guides, _ := filepath.Glob("../../docs/guides/*.md")
	for _, file := range append(guides, "../../docs/getting-started.md") {
		t.Run(filepath.Base(file), func(t *testing.T) { checkShownRuns(t, file) })
	}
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
		capture, command := m[3], m[4]
		args := strings.Fields("ktriage " + command)
		if capture != "" {
			tier.Need(t, tier.Replay)
			args = append(args, "--from", recordingsDir+capture+".tar.gz")
		}
		var out, errs bytes.Buffer
		cli.Main(cli.Invocation{Args: args, Stdout: &out, Stderr: &errs, Getenv: func(string) string { return "" }, Now: func() time.Time { return time.Time{} }})
		if previewNote.ReplaceAllString(errs.String(), "") != "" {
			t.Errorf("ktriage %s: standard error %q", command, errs.String())
		}
		lines := strings.SplitAfter(out.String(), "\n")
		if most, err := strconv.Atoi(strings.TrimSpace(m[2])); err == nil && most < len(lines) {
			lines = append(lines[:most:most], "…\n")
		}
		return m[1] + "```\n$ ktriage " + command + "\n" + strings.Join(lines, "") + "```\n" + m[5]
	})
	if markers := strings.Count(string(b), "<!-- run"); n != markers {
		t.Fatalf("%s has %d run markers, of which %d are well-formed", file, markers, n)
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

// shownReplay is a place in a guide for the default report on a recording, without the table of components.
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
			problem, _, _ := strings.CutLast(asText(t, &r, render.Options{}), "\n\n")
			return m[1] + "```\n" + problem + "\n```\n" + m[3]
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
