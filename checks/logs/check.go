package logs

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// All returns one check for each check of the error catalogue.
var All = sync.OnceValue(func() []*checks.Check {
	var out []*checks.Check
	for _, c := range interpret.Checks() {
		out = append(out, &checks.Check{
			ID: checks.ID(c.ID), Component: collectors.Component(c.Component), Title: c.Title, Doc: page(c),
			Needs: needs(c), Observes: conditionOf(c), Logged: true,
			Remedies: remedies(interpret.Match{Entry: c.Entries[0]}),
			Run:      func(p *checks.Pass) { run(p, c) },
		})
	}
	return out
})

func run(p *checks.Pass, c *interpret.Check) {
	t, live, gap := logsFor(p, c)
	if gap != nil {
		p.Unknown(collectors.Target{Component: collectors.Component(c.Component)}, gap)
		return
	}
	worst := checks.OK
	var sources []source
	bySource := map[source][]assessment{}
	var silent []*logs.Log
	for i := range t.Logs {
		wanted := c.ID
		if i < live {
			wanted = ""
		}
		found := readings(&t.Logs[i], wanted)
		if len(found) == 0 {
			silent = append(silent, &t.Logs[i])
		}
		for _, a := range found {
			a.checkSubject(p, c)
			from := sourceOf(a.log, a.hit.Emitter)
			from.about = a.remote()
			if bySource[from] == nil {
				sources = append(sources, from)
			}
			bySource[from] = append(bySource[from], a)
		}
	}
	// A process or an object has one finding, however many files report it.
	names := newNamer(t.Logs)
	var targets []collectors.Target
	byTarget := map[string][]assessment{}
	for _, from := range sources {
		all := order(bySource[from])
		of := names.target(all[0].topic(c), all[0].log, all[0].hit)
		if node := from.about; node != "" {
			of = collectors.Target{Component: collectors.Nodes, Name: node, Node: node}
		}
		if byTarget[of.String()] == nil {
			targets = append(targets, of)
		}
		byTarget[of.String()] = append(byTarget[of.String()], all...)
	}
	for _, of := range targets {
		order(byTarget[of.String()])
	}
	targets, excess := mostImportant(targets, byTarget)
	for i, of := range targets {
		all := byTarget[of.String()]
		lists := describeLists(t, all)
		v := report(p, c, of, all)
		observeLists(v, all[0], lists)
		attributeDelay(v, all[0])
		observeRuns(v, t, all[0])
		noteOthers(v, all)
		blameCordons(p, v, all)
		if worst = max(worst, v.Status); i == 0 && excess > 0 {
			unlisted := fmt.Sprintf("%d more objects or components with such errors are not listed", excess)
			v.Note(checks.NoteCaveat, "%s", unlisted).Saw(logs.Seen, "also", unlisted, "", "")
		}
	}
	listed := 0
	for _, l := range silent {
		if c.ID != interpret.UnclassifiedCheck || listed == maxTargets {
			break
		}
		of := names.target(collectors.Cluster, l, logs.Hit{})
		if _, known := l.Subject(""); !known && of.Name == "" { // all that is known of these lines is where they stand
			of.Name = l.Name
		}
		if byTarget[of.String()] == nil && reportRepeated(p, of, l) {
			byTarget[of.String()], worst = []assessment{}, max(worst, checks.Info)
			listed++
		}
	}
	if !worst.Bad() {
		reportCoverage(p, c, t, worst == checks.Info)
	}
}

// maxTargets bounds the findings of one check, because the diagnosis compares each finding with every other.
const maxTargets = 200

// mostImportant returns up to maxTargets, and how many it left out.
func mostImportant(targets []collectors.Target, byTarget map[string][]assessment) (kept []collectors.Target, excess int) {
	if len(targets) <= maxTargets {
		return targets, 0
	}
	type headed struct {
		collectors.Target
		head *assessment
	}
	var all []headed
	for _, of := range targets {
		all = append(all, headed{of, &byTarget[of.String()][0]})
	}
	slices.SortStableFunc(all, func(a, b headed) int { return byImportance(*a.head, *b.head) })
	for _, h := range all[:maxTargets] {
		kept = append(kept, h.Target)
	}
	return kept, len(all) - maxTargets
}

func order(all []assessment) []assessment {
	slices.SortStableFunc(all, byImportance)
	headByImpact(all)
	return all
}

// reportCoverage gives the verdict where no trouble was found. A match counts in
// any log, but passing takes a complete log of a program that writes such lines.
func reportCoverage(p *checks.Pass, c *interpret.Check, t logs.Tally, advised bool) {
	whole := collectors.Target{Component: collectors.Component(c.Component)}
	lines := 0
	var read []string
	var reaches []time.Duration
	for _, l := range t.Logs {
		switch {
		case !covers(c, string(l.Role)) && !covers(c, l.Emitters...):
		case l.Truncated:
			p.Unknown(whole, collectors.Gapf(collectors.Absent, "%s was not read to its end", l.Name))
			return
		case l.Lines > 0 || l.Of != "": // a pod may have logged nothing in the last hour
			read, lines = append(read, "read="+l.Of), lines+l.Lines
			if l.Node != "" && !l.Previous && !l.First.IsZero() {
				reaches = append(reaches, max(0, l.At.Sub(l.First)).Round(time.Second))
			}
		}
	}
	missed := slices.DeleteFunc(slices.Clone(t.Missed), func(m logs.Missed) bool {
		return m.Role != "" && !covers(c, string(m.Role))
	})
	switch {
	case advised:
	case len(read) == 0 && len(missed) > 0:
		p.Unknown(whole, missed[0].Gap)
	case len(read) == 0:
		p.Nothing(whole, "no output of %s was read", writers(c))
	default:
		where := checks.Count(len(read), "log") + goingBack(reaches)
		if len(missed) > 0 {
			where += fmt.Sprintf(" (%d more could not be read)", len(missed))
		}
		p.OK(whole, "no match in %s of %s", checks.Count(lines, "line"), where).
			SawAmount(logs.Seen, "lines", checks.CountOf(0), checks.NoLimit, "").Mark(read...)
	}
}

// goingBack gives the age of the oldest line of each live log. A rotation or the limit on lines can leave far less than was asked for.
func goingBack(reaches []time.Duration) string {
	if len(reaches) == 0 {
		return ""
	}
	spans := []string{checks.Span(slices.Min(reaches)), checks.Span(slices.Max(reaches))}
	return ", going back " + strings.Join(slices.Compact(spans), " to ")
}

// covers reports whether one of the emitters writes the check's messages.
func covers(c *interpret.Check, emitters ...string) bool {
	return len(c.Logs) == 0 || slices.ContainsFunc(emitters, func(e string) bool {
		return slices.ContainsFunc(c.Logs, interpret.Emitter(e).Includes)
	})
}
