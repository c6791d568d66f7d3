package generate

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/trial"
)

const repairIntroduction = "# First repairs\n\nThis page shows what happens to a broken kubeadm cluster when the first repair that `doctor` prints is pasted.\n" +
	"The lab's own probes decide ([method](../docs/measurements.md#first-repairs)). Percentages are 95% intervals.\n"

// RepairTable is the Markdown page of series of repairs. It joins the series of each build.
// The faults are those of a scripted run, and may be nil.
func RepairTable(all []*Results, faults []Fault) string {
	var page strings.Builder
	page.WriteString(repairIntroduction)
	var builds []string
	for _, r := range all {
		if slices.Contains(builds, r.Build) {
			continue
		}
		builds = append(builds, r.Build)
		fmt.Fprintf(&page, "\n## Results of %s\n", trial.Cell(r.Name))
		series := slices.DeleteFunc(slices.Clone(all), func(other *Results) bool { return other.Build != r.Build })
		writeRepairs(&page, series, faults)
	}
	return page.String()
}

func writeRepairs(page *strings.Builder, series []*Results, faults []Fault) {
	var tried, breaking []Trial
	var rows []string
	onThreeNodes := 0
	for _, r := range series {
		tried = append(tried, r.Trials...)
		for _, t := range r.where(func(t Trial) bool { return t.Breaking() }) {
			if breaking = append(breaking, t); r.Nodes > 1 {
				onThreeNodes++
			}
			rows = append(rows, trial.Row(t.title(), fmt.Sprint(r.Nodes), t.Repairs[WithRecord].summary(), t.Repairs[WithoutRecord].summary()))
		}
	}
	if s := series[0]; s.Scripted == "" {
		fmt.Fprintf(page, "\nThe faults were generated with seed %d. All count as repairable from inside the cluster.", s.Seed)
	}
	fmt.Fprintf(page, "\nOf %d faults, %d broke the cluster, %d of them on three nodes.\n", len(tried), len(breaking), onThreeNodes)
	if len(breaking) > 0 {
		fmt.Fprintf(page, "The median fault took %d s, with all its repairs and recoveries.\n", medianSeconds(breaking))
		writeRepairTotals(page, breaking)
	}
	trial.WriteTable(page, "The faults that broke the cluster:", rows, "fault", "nodes", "with a healthy record", "without a record")

	rows = nil
	for _, f := range faults {
		switch i := slices.IndexFunc(tried, func(t Trial) bool { return t.ID == f.ID }); {
		case i < 0:
			rows = append(rows, trial.Row(trial.Cell(f.ID), "not tried, or the trial failed"))
		case !tried[i].Breaking():
			rows = append(rows, trial.Row(trial.Cell(f.ID), "no probe failed"))
		}
	}
	trial.WriteTable(page, "These faults do not count:", rows, "fault", "reason")
}

func writeRepairTotals(page *strings.Builder, breaking []Trial) {
	var totals, understated []string
	for _, mode := range repairModes {
		var healed trial.Share
		effects, worseOutside, wide, notCritical := map[Effect]int{}, 0, 0, 0
		for _, t := range breaking {
			r, wasTried := t.Repairs[mode]
			if !wasTried {
				continue
			}
			if !t.External {
				healed.Add(r.Effect == Healed)
				effects[r.Effect]++
			} else if r.Effect == Worse {
				worseOutside++
			}
			if len(r.ClusterWide) == 0 {
				continue
			}
			if wide++; r.Status != "critical" {
				notCritical++
				understated = append(understated, trial.Row(t.title(), mode.record(), joinFunctions(r.ClusterWide), r.Status, trial.Cell(r.Problem)))
			}
		}
		totals = append(totals, trial.Row(mode.record(), healed.String(), fmt.Sprint(effects[Unchanged]), fmt.Sprint(effects[Worse]),
			fmt.Sprint(worseOutside), fmt.Sprintf("%d of %d", notCritical, wide)))
	}
	trial.WriteTable(page, "The first three counts are of the faults that can be repaired from inside the cluster.", totals,
		"healthy record", "healed", "unchanged", "worse", "other faults made worse", "cluster-wide and not critical")
	trial.WriteTable(page, "These faults failed the probes cluster-wide, and were not critical:", understated,
		"fault", "healthy record", "failed functions", "status", "first problem")
}

func (m Mode) record() string {
	return map[Mode]string{WithRecord: "with", WithoutRecord: "without"}[m]
}

func (t Trial) title() string {
	if t.External {
		return trial.Cell(t.ID+": "+t.Doc) + " (not repairable from inside)"
	}
	return trial.Cell(t.ID + ": " + t.Doc)
}

// summary is the result as a cell of the table.
func (r Repair) summary() string {
	if r.Effect == "" {
		return "not tried"
	}
	parts := []string{fmt.Sprintf("**%s** (status %s)", r.Effect, r.Status)}
	if len(r.Pasted) > 0 {
		parts[0] = fmt.Sprintf("**%s** after %d s (status %s)", r.Effect, r.Seconds, r.Status)
	}
	for _, p := range r.Pasted {
		parts = append(parts, p.Cell())
	}
	if r.Deliberate != "" {
		parts = append(parts, "the deliberate change is "+string(r.Deliberate))
	}
	if r.Detail != "" {
		parts = append(parts, trial.Cell(r.Detail))
	}
	return strings.Join(parts, "<br>")
}

// CheckRepairs returns an error for each repair that made the cluster worse, or lost a deliberate change.
func (r *Results) CheckRepairs() (err error) {
	for _, t := range r.Trials {
		for _, mode := range repairModes {
			if t.Repairs[mode].Deliberate == Lost {
				err = errors.Join(err, fmt.Errorf("%s: the repair of %s lost the deliberate change", t.ID, r.Name))
			}
			if result := t.Repairs[mode]; result.Effect == Worse {
				err = errors.Join(err, fmt.Errorf("%s, %s: the repair of %s made it worse: %s", t.ID, mode, r.Name, result.Detail))
			}
		}
	}
	return err
}
