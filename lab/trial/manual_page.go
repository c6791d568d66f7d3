package trial

import (
	"fmt"
	"strings"
)

// An UndoableFault may have a manual repair. Editing that repair does not change the fault's own identity.
type UndoableFault[F Fault] interface {
	Fault
	// WithUndo returns the fault with an identity that also covers the manual repair.
	WithUndo() F
}

// targetSeconds is the time within which ktriage should make a cluster work.
func targetSeconds(manual float64) float64 { return 1.25*manual + 5 }

// secondsToWork is the time that ktriage's commands took until the cluster worked, without the diagnoses before each.
// It is known only if a plan has ended the incident.
func (o Outcome) secondsToWork() (seconds float64, isKnown bool) {
	if o.Grade != Ended {
		return 0, false
	}
	for _, round := range o.Rounds {
		for _, p := range round.Pasted {
			switch {
			case p.Timing == nil:
				seconds += float64(p.Seconds)
			case p.Timing.Worked == 0:
				seconds += p.Timing.Result
			default:
				return seconds + p.Timing.Worked, true
			}
		}
	}
	return 0, false
}

// writeManualRepairs compares each build with the manual repairs that were tried.
func writeManualRepairs[F UndoableFault[F]](page *strings.Builder, store *Store[Outcome], builds []Build, faults []F) {
	var rows, failed []string
	ratios := map[string][]float64{}
	for _, f := range faults {
		id := Cell(f.Identity().ID)
		manual, isSaved := store.Get(f.WithUndo().Identity(), Manual().ID)
		if !isSaved {
			continue
		}
		if manual.LacksResult() {
			failed = append(failed, Row(id, Cell(manual.Reason)))
			continue
		}
		cells := []string{id, fmt.Sprintf("%.1f s", manual.ManualSeconds)}
		for _, build := range builds {
			outcome, _ := store.Get(f.Identity(), build.ID)
			seconds, isKnown := outcome.secondsToWork()
			if !isKnown {
				cells = append(cells, "no time", "")
				continue
			}
			ratio := seconds / targetSeconds(manual.ManualSeconds)
			ratios[build.ID] = append(ratios[build.ID], ratio)
			cells = append(cells, fmt.Sprintf("%.1f s", seconds), fmt.Sprintf("%.2f", ratio))
		}
		rows = append(rows, Row(cells...))
	}
	if len(rows)+len(failed) == 0 {
		return
	}

	page.WriteString("\n## Manual repairs\n\nThe times are those to a working cluster ([method](../docs/measurements.md#manual-repairs)).\n" +
		"A ratio is ktriage's time / (1.25 × the manual time + 5 s). The target is a median of at most 1.\n")
	header := []string{"fault", "manual repair"}
	var medians []string
	for _, build := range builds {
		header = append(header, Cell(build.Name), "ratio")
		if all := ratios[build.ID]; len(all) > 0 {
			median := Median(all, func(ratio float64) float64 { return ratio })
			medians = append(medians, Row(Cell(build.Name), fmt.Sprintf("%.2f", median), fmt.Sprintf("%d of %d", len(all), len(faults))))
		}
	}
	WriteTable(page, "", medians, "binary", "median ratio", "faults with both times")
	WriteTable(page, "", rows, header...)
	WriteTable(page, "These manual repairs have no time:", failed, "fault", "reason")
}
