package text

import (
	"fmt"
	"slices"
	"time"

	"github.com/fatih/color"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// How much of the past is listed without -v.
const (
	maxEnded    = 3
	maxEpisodes = 6
)

// recent is how long an ended problem of a cluster is listed without -v.
const recent = 15 * time.Minute

func stale(r *report.Report, p report.Problem) bool {
	return !r.FromFiles() && !p.LastSeen.IsZero() && r.StartedAt.Sub(p.LastSeen) > recent
}

// ended writes the problems that are over. By default, those are the headlines of the recent ones, and the rows of the last.
func (t *text) ended(r *report.Report) {
	head := t.paint(color.FgBlue, "ENDED") + "     "
	for i, p := range r.Ended {
		switch {
		case t.o.Verbose, t.o.Full:
			t.line("")
			t.entry(head, p.Headline(), p.Rows())
			t.alsoOn(p.Also)
			if !r.FromFiles() {
				t.symptoms(p)
			}
		case i == maxEnded || stale(r, p):
			if i > 0 { // the verdict names the last
				t.line(fmt.Sprintf("%sand %d more (--full lists them)", indent, len(r.Ended)-i))
			}
			return
		case i == 0:
			t.line("")
			t.entry(head, p.Headline(), slices.DeleteFunc(p.Rows(), func(row report.Row) bool { return row.Priority == report.Detail }))
		default:
			t.entry(head, p.Headline(), p.EntryRows())
		}
	}
}

// lookBack writes what could not be dated, and how to catch what comes and goes.
func (t *text) lookBack(r *report.Report) {
	b := r.LookBack
	if b == nil {
		return
	}
	if b.Note != "" {
		t.line("")
		t.wrapped(label("note", 0), indent, term.Clean(b.Note))
	}
	active := slices.ContainsFunc(r.Problems, func(p report.Problem) bool { return !p.Dormant })
	if active && !t.o.Verbose {
		return
	}
	if !active && len(r.Problems)+len(r.Ended) > 0 {
		t.line("")
		t.line(label("next", 0) + "to capture the next episode, best on a control-plane node:")
		t.line(indent + "$ " + t.paint(color.FgCyan, term.Clean(r.WithFlags("ktriage watch"))))
	}
	for i, u := range b.Undated {
		head, s := indent, term.Clean(r.TargetName(u.Target)+": "+u.Summary)
		if i == 0 {
			t.line("")
			head = label("undated", 0)
		}
		if more := len(b.Undated) - 1; more > 0 && !t.o.Verbose {
			t.wrapped(head, indent, fmt.Sprintf("%s, and %d more (-v lists them)", s, more))
			return
		}
		t.wrapped(head, indent, s)
	}
}

// timeline lists the episodes in logs. The ended problems stand for it unless -v is given.
func (t *text) timeline(r *report.Report) {
	if !r.HasPast() {
		return
	}
	if t.o.Verbose || len(r.Ended) == 0 {
		t.episodes(r)
	}
	if flags := r.PastFlags(); flags != "" {
		t.line(indent + "to diagnose a period, run again with, for example:")
		t.line(indent + "  " + t.paint(color.FgCyan, flags))
	}
}

func (t *text) episodes(r *report.Report) {
	episodes := r.Timeline
	if !t.o.Verbose {
		episodes = r.LargestEpisodes(maxEpisodes)
	}
	t.line("")
	t.line(label("timeline", 0) + "earlier in these logs (UTC):")
	for _, e := range episodes {
		extent := checks.Count(e.Lines, "line")
		if !e.Ended {
			extent += ", ongoing"
		}
		t.wrapped(indent, indent+"  ", term.Clean(fmt.Sprintf("%s: %s: %s (%s)", e.When(), e.Component, e.Summary, extent)))
	}
	if more := len(r.Timeline) - len(episodes); more > 0 {
		t.line(indent + "and " + checks.Count(more, "smaller episode") + " (-v lists them)")
	}
}
