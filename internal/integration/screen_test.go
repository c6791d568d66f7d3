package integration

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/report/render/term"
)

func asText(t *testing.T, r *report.Report, o render.Options) string {
	t.Helper()
	var b strings.Builder
	if err := render.Render(&b, "text", r, o); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func unwrapped(s string) string { return strings.Join(strings.Fields(s), " ") }

// TestReportsFitOneScreen counts rows as a terminal of 80 columns does, so a long command takes several.
func TestReportsFitOneScreen(t *testing.T) {
	t.Parallel()
	headline := regexp.MustCompile(`(?s)\n\n((?:CRITICAL|WARNING) .*?\n)  [->] `)
	var faults int
	var tooLong []string
	for _, name := range namesBelow(t, recordingsDir, ".tar.gz") {
		var r report.Report
		if judgeRecording(t, recordingsDir+name+".tar.gz", &r); len(r.Problems) == 0 {
			continue
		}
		text, verbose := asText(t, &r, render.Options{}), unwrapped(asText(t, &r, render.Options{Verbose: true}))
		if m := headline.FindStringSubmatch(text); m == nil || term.Rows(m[1], 80) > 2 {
			t.Errorf("%s: no headline of at most two rows:\n%s", name, text)
		}
		for _, s := range r.Problems[0].Steps() {
			title := s.Title
			if s.Caution() != "" {
				title += " (" + s.Caution() + ")"
			}
			if !strings.Contains(unwrapped(text), unwrapped(title)) || !strings.Contains(text, s.Command+"\n") {
				t.Errorf("%s: the step %q is not whole:\n%s", name, title, text)
			}
		}
		for _, p := range append(r.Problems, r.Ended...) {
			if !strings.Contains(verbose, unwrapped(term.Clean(p.Summary))) {
				t.Errorf("%s: -v lacks %q", name, p.Summary)
			}
		}
		if len(r.Problems) == 1 {
			if faults++; term.Rows(text, 80) > 24 {
				tooLong = append(tooLong, name)
			}
		}
	}
	t.Logf("%d of %d reports with one problem fit; too long: %q", faults-len(tooLong), faults, tooLong)
	if faults == 0 || len(tooLong)*10 > faults {
		t.Error("want at least 90%")
	}
}
