package integration

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/ui/term"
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

// TestTextIsWhole compares the default report of every capture with its JSON.
func TestTextIsWhole(t *testing.T) {
	for _, name := range namesBelow(t, recordingsDir, ".tar.gz") {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r report.Report
			judgeRecording(t, recordingsDir+name+".tar.gz", &r)
			text, verbose := asText(t, &r, render.Options{}), unwrapped(asText(t, &r, render.Options{Verbose: true}))
			want := func(what, s string) {
				t.Helper()
				if !strings.Contains(unwrapped(text), unwrapped(term.Clean(s))) {
					t.Errorf("the %s %q is not whole:\n%s", what, s, text)
				}
			}
			for _, p := range r.Problems {
				headline := r.Headline(p)
				want("headline", strings.ToUpper(p.Status.String())+" "+headline)
				summary := p.Summary
				if program, rest, ok := strings.Cut(summary, ": "); ok && !strings.Contains(program, " ") {
					summary = rest // the target may stand for the program
				}
				if !strings.HasSuffix(headline, summary) || !balanced(headline) {
					t.Errorf("the headline %q is unbalanced, or lacks a part of %q", headline, p.Summary)
				}
			}
			for _, c := range r.Components {
				if c.Status != checks.OK && c.Status != checks.OutOfScope && r.Responding(c) != "" {
					want("status", string(c.Component)+" "+strings.ToUpper(c.Status.String()))
				}
			}
			for _, lack := range r.Lacks() {
				if lack.Reason != collectors.NotAsked { // of which only the first few are listed
					want("reason for an unknown", lack.Detail)
					want("hint", lack.Remedy)
				}
			}
			for _, p := range append(r.Problems, r.Ended...) {
				if !strings.Contains(verbose, unwrapped(term.Clean(p.Summary))) {
					t.Errorf("-v lacks %q", p.Summary)
				}
			}
			if len(r.Problems) == 0 {
				return
			}
			for _, s := range r.Problems[0].Steps() {
				if s.Caution() != "" {
					s.Title += " (" + s.Caution() + ")"
				}
				if want("step", s.Title); !strings.Contains(text, s.Command+"\n") {
					t.Errorf("the command %q is not on one line:\n%s", s.Command, text)
				}
			}
		})
	}
}

// balanced reports whether every bracket and quotation mark has a partner.
func balanced(s string) bool {
	for _, pair := range []string{"()", "[]", "{}"} {
		if strings.Count(s, pair[:1]) != strings.Count(s, pair[1:]) {
			return false
		}
	}
	return strings.Count(s, `"`)%2 == 0
}
