package render

import (
	"bytes"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/reporttest"
)

// withInput is the sample report with s in every text of its input and timeline.
func withInput(s string) *report.Report {
	r := reporttest.Sample()
	r.SetInput(report.Input{Read: []string{s}, Skipped: []report.Skipped{{File: s, Reason: s}}, Collect: []string{s}})
	r.Timeline = []report.Episode{{Summary: s, Logs: []string{s}, Ended: true}}
	return r
}

func TestEveryFormatListsSkippedInput(t *testing.T) {
	r := report.Unreadable("v1", "ticket", time.Unix(1e9, 0), []report.Skipped{{File: "screenshot", Reason: "it is not text"}})
	for _, format := range Formats() {
		out := rendered(t, format, r)
		if !bytes.Contains(out, []byte("screenshot")) || !bytes.Contains(out, []byte("it is not text")) {
			t.Errorf("%s does not list the file:\n%s", format, out)
		}
	}
}

func TestFileNamesAndEpisodesStayText(t *testing.T) {
	for format, consume := range consumers {
		t.Run(format, func(t *testing.T) {
			consume(t, rendered(t, format, withInput(reporttest.Attacks)), rendered(t, format, withInput("x")))
		})
	}
}

func TestIncompleteInputIsNeverOK(t *testing.T) {
	for before, want := range map[checks.Status]checks.Status{checks.OK: checks.Unknown, checks.Critical: checks.Critical} {
		r := &report.Report{Status: before}
		if r.SetInput(report.Input{Incomplete: true}); r.Status != want {
			t.Errorf("%s became %s, want %s", before, r.Status, want)
		}
	}
}
