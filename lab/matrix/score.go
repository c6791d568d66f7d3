package matrix

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/lab/faults"
)

// Grade is how close the first problem of a report comes to the injected fault.
type Grade string

const (
	// Exact names the cause and its target.
	Exact Grade = "exact"
	// SymptomOnly names something true that follows from the cause.
	SymptomOnly Grade = "symptom only"
	// Missed reports no problem.
	Missed Grade = "missed"
	// Wrong names something else, or the right check on the wrong target.
	Wrong Grade = "wrong"
)

// Score is the grade of a report and what else it asks the operator to look at.
type Score struct {
	Grade Grade
	// Extra are the problems after the first. One fault should be one problem, so all count, true or not.
	Extra []Problem
}

// ScoreOf grades a report on a cluster with one fault.
func ScoreOf(r Report, causes, symptoms []faults.Problem) Score {
	if len(r.Problems) == 0 {
		return Score{Grade: Missed}
	}
	s := Score{Grade: Wrong, Extra: r.Problems[1:]}
	switch first := r.Problems[0]; {
	case slices.ContainsFunc(causes, first.is):
		s.Grade = Exact
	case slices.ContainsFunc(symptoms, first.is):
		s.Grade = SymptomOnly
	}
	return s
}

// Score grades the result of a fault. A pair gets the grade of the part that fared worse.
func (r Result) Score() Score {
	s := ScoreOf(r.Report, causes(r.Fault), r.Fault.Symptoms)
	if r.Buried {
		s.Grade = Wrong
	}
	if len(r.Fault.Parts) == 0 || s.Grade == Wrong {
		return s
	}
	s.Extra = slices.Clone(r.Report.Problems)
	for _, part := range r.Fault.Parts {
		i := problemOf(s.Extra, part)
		if i < 0 {
			s.Grade = Missed
			continue
		}
		if s.Grade == Exact && !slices.ContainsFunc(causes(part), s.Extra[i].is) {
			s.Grade = SymptomOnly
		}
		s.Extra = slices.Delete(s.Extra, i, i+1)
	}
	return s
}

// problemOf returns the index of the first problem that is a cause or a symptom of f, or -1.
func problemOf(problems []Problem, f faults.Fault) int {
	expected := append(causes(f), f.Symptoms...)
	return slices.IndexFunc(problems, func(p Problem) bool { return slices.ContainsFunc(expected, p.is) })
}

func causes(f faults.Fault) []faults.Problem { return append([]faults.Problem{f.Want}, f.Or...) }

func (f Finding) is(want faults.Problem) bool {
	var origins []string
	for _, o := range f.Origins {
		origins = append(origins, o.Summary)
	}
	return want.Matches(f.Check, f.Target, f.Summary, origins...)
}

// Summary totals the results. Unlike Judge it tolerates nothing.
func Summary(results []Result) string {
	grades := map[Grade]int{}
	var broken, extra, healthy, alarms, notRun, repaired, cleared int
	for _, r := range results {
		switch {
		case r.Err != nil:
			notRun++
		case r.Fault.Healthy():
			healthy++
			alarms += len(r.Report.Problems)
		default:
			score := r.Score()
			broken++
			grades[score.Grade]++
			extra += len(score.Extra)
		}
		if r.Recovery != nil {
			repaired++
			if r.Recovery.Cleared() {
				cleared++
			}
		}
	}
	text := fmt.Sprintf("Faults: %d (exact %d, symptom only %d, missed %d, wrong %d). Extra problems: %d.\n"+
		"Healthy clusters: %d. Problems reported on them: %d. Runs that failed: %d.",
		broken, grades[Exact], grades[SymptomOnly], grades[Missed], grades[Wrong], extra, healthy, alarms, notRun)
	if repaired > 0 {
		text += fmt.Sprintf("\nRepaired: %d. No longer reported within %.0f s of the recovery: %d.", repaired, ClearWithin.Seconds(), cleared)
	}
	return text
}
