package text

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// symptoms writes what a problem explains: how the trouble spreads, in one line,
// and a tree with each symptom below its cause.
func symptoms(screen *layout.Screen, p report.Problem) {
	var hops []string
	for _, h := range p.Chain() {
		hops = append(hops, string(h.Check))
	}
	if screen.Gap(); len(p.ListedSymptoms()) > 0 {
		screen.Row("Chain", strings.Join(hops, " → "))
		screen.Row("Symptoms", "It explains "+checks.Count(len(p.ListedSymptoms()), "symptom")+":")
		tree(screen, p, []int{0}, screen.Label(""))
	}
	gaps(screen, p.Symptoms)
}

func describe(s report.Symptom) string {
	if s.HasEnded() {
		return "ended " + s.Statement()
	}
	return s.Status.String() + " " + s.Statement()
}

// tree writes the symptoms whose direct cause is one of those, each with its own
// below it. Those of one check and one reason stand together, and what they bring
// about, too.
func tree(screen *layout.Screen, p report.Problem, of []int, prefix string) {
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
		body := describe(s)
		if n := len(g.index); n > 1 {
			body += fmt.Sprintf(" (and %d more)", n-1)
		}
		screen.Hang(prefix+"└ ", layout.Plain, body)
		screen.Hang(prefix+"  ", layout.Faint, "because "+s.Because)
		tree(screen, p, g.index, prefix+"  ")
	}
}

// gaps writes what cannot be known because of the problem, by why not.
func gaps(screen *layout.Screen, ss []report.Symptom) {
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
		by[s.Because] = append(by[s.Because], s.Target.String())
		total++
	}
	if total == 0 {
		return
	}
	slices.SortStableFunc(whys, func(a, b string) int { return len(by[b]) - len(by[a]) })
	screen.Row("Unknown", "It leaves "+checks.Count(total, "check result")+" unknown:")
	for _, why := range whys {
		on := slices.Compact(slices.Sorted(slices.Values(by[why])))
		screen.Hang(screen.Label("")+"- ", layout.Plain, fmt.Sprintf("%d on %s: %s", len(by[why]), checks.List(on, 3), why))
	}
}
