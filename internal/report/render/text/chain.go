package text

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// symptoms writes what a problem explains: how the trouble spreads, in one line,
// and a tree with each symptom below its cause.
func (t *text) symptoms(p report.Problem) {
	var hops []string
	for _, h := range p.Chain() {
		hops = append(hops, string(h.Check))
	}
	if len(p.ListedSymptoms()) > 0 {
		if len(hops) > 0 {
			t.rows([]report.Row{{Label: "chain", Text: strings.Join(hops, " → ")}})
		}
		t.line(margin + "explains:")
		t.tree(p, []int{0}, indent)
	}
	t.gaps(p.Symptoms)
}

func describe(s report.Symptom) string {
	if s.HasEnded() {
		return report.AtTheTime + s.Statement()
	}
	return s.Status.String() + " " + s.Statement()
}

// tree writes the symptoms whose direct cause is one of those, each with its own
// below it. Those of one check and one reason stand together, and what they bring
// about, too.
func (t *text) tree(p report.Problem, of []int, prefix string) {
	type group struct {
		first report.Symptom
		index []int // as Of names them
	}
	var groups []*group
	for i, s := range p.Symptoms {
		if !p.Lists(s) || !slices.Contains(of, s.Of) {
			continue
		}
		at := slices.IndexFunc(groups, func(g *group) bool { return g.first.Check == s.Check && g.first.Because == s.Because })
		if at < 0 {
			groups = append(groups, &group{first: s, index: []int{i + 1}})
			continue
		}
		g := groups[at]
		g.index = append(g.index, i+1)
		if s.Status.Severity() > g.first.Status.Severity() {
			g.first = s
		}
	}
	for _, g := range groups {
		s := g.first
		body := term.Clean(describe(s))
		if n := len(g.index); n > 1 {
			body += fmt.Sprintf(" (and %d more)", n-1)
		}
		t.wrapped(prefix+"└ ", prefix+"  ", body)
		t.wrapped(prefix+"  ", prefix+"  ", t.o.faint("because "+term.Clean(s.Because)))
		t.tree(p, g.index, prefix+"  ")
	}
}

// gaps writes what cannot be known because of the problem, by why not.
func (t *text) gaps(ss []report.Symptom) {
	var whys []string
	by := map[string][]string{} // why → the targets, as often as they lack a verdict
	total := 0
	for _, s := range ss {
		if s.Status != checks.Unknown {
			continue
		}
		if by[s.Because] == nil {
			whys = append(whys, s.Because)
		}
		by[s.Because] = append(by[s.Because], term.Clean(s.Target.String()))
		total++
	}
	if total == 0 {
		return
	}
	slices.SortStableFunc(whys, func(a, b string) int { return len(by[b]) - len(by[a]) })
	t.line(margin + fmt.Sprintf("unknown because of it: %s", checks.Count(total, "finding")))
	for _, why := range whys {
		on := slices.Compact(slices.Sorted(slices.Values(by[why])))
		t.wrapped(indent+"- ", indent+"  ", fmt.Sprintf("%d on %s: %s", len(by[why]), checks.List(on, 3), term.Clean(why)))
	}
}
