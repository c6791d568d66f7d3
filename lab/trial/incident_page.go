package trial

import (
	"fmt"
	"strings"
)

const incidentIntroduction = "# Incidents\n\nThis page shows how incidents end when an operator follows `doctor`.\n" +
	"The lab's own probes give the grades ([method](../docs/measurements.md#incidents)). Percentages are 95% intervals.\n"

// IncidentPage is the Markdown page of a suite's outcomes.
func IncidentPage[F UndoableFault[F]](store *Store[Outcome], seed Seed, builds []Build, faults []F) string {
	var page strings.Builder
	page.WriteString(incidentIntroduction)
	for _, build := range builds {
		var graded []Outcome
		var rows, ungraded []string
		for _, f := range faults {
			id := Cell(f.Identity().ID)
			o, isSaved := store.Get(f.Identity(), build.ID)
			switch {
			case !isSaved:
				ungraded = append(ungraded, Row(id, "not tried"))
			case o.LacksGrade():
				ungraded = append(ungraded, Row(id, Cell(o.Reason)))
			default:
				graded = append(graded, o)
				rows = append(rows, Row(id, o.Conditions.String(), "**"+string(o.Grade)+"**", o.story(), fmt.Sprint(o.Seconds)))
			}
		}
		fmt.Fprintf(&page, "\n## Results of %s\n\n", Cell(build.Name))
		fmt.Fprintf(&page, "The binary is %s, and the seed is %d. Of %d faults, %d have a grade.\n", build.ID, seed, len(faults), len(graded))
		writeGrades(&page, graded)
		writeTimings(&page, graded)
		WriteTable(&page, "", rows, "fault", "conditions", "grade", "commands and reason", "seconds")
		WriteTable(&page, "These faults have no grade:", ungraded, "fault", "reason")
	}
	writeManualRepairs(&page, store, builds, faults)
	return page.String()
}

func writeGrades(page *strings.Builder, graded []Outcome) {
	if len(graded) == 0 {
		return
	}
	fmt.Fprintf(page, "The median trial took %d s, with its new cluster.\n", Median(graded, func(o Outcome) int { return o.Seconds }))
	var rows []string
	for _, grade := range []Grade{Ended, HandedOver, NotEnded, Wrong} {
		var share Share
		for _, o := range graded {
			share.Add(o.Grade == grade)
		}
		rows = append(rows, Row(string(grade), share.String()))
	}
	WriteTable(page, "", rows, "grade", "trials")
}

// story is a cell with the pasted commands and the reason of the grade.
func (o Outcome) story() string {
	var parts []string
	for _, round := range o.Rounds {
		for _, p := range round.Pasted {
			parts = append(parts, p.Cell())
		}
	}
	if o.Reason != "" {
		parts = append(parts, Cell(o.Reason))
	}
	return strings.Join(parts, "<br>")
}
