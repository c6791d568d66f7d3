package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/matrix"

	"github.com/ktriage/ktriage/lab/trial"
)

const exceptionsSection = `
## Exceptions

For these faults, the first problem did not name the cause, or the repair failed, did harm, or could not be run or measured.

| fault | first problem | confidence | outcome | detail |
|---|---|---|---|---|
`

const methodAndLimits = `
## Method

` + "`make repairs`" + ` injects each lab fault, runs ` + "`doctor`" + `, and pastes the repair steps of the first problem into a shell, unchanged. It
answers yes when asked. The lab then [measures the cluster itself](../docs/measurements.md#repairs) and runs the printed verify step.
[trials/repairs](trials/repairs) has the result and the commands of every fault.

The lab runs a step only if it is reversible and confined to what is already broken. Any other step needs an operator's decision, and is only recorded.
"Made worse" means that something healthy before the repair is broken after it, or that data is lost. The clusters run
Kubernetes 1.34. The manifests of the kubeadm clusters have quoted and split flags, comments and sidecars, and backup copies beside them.

## Limits

- ktriage was developed against these faults, so the figures guard against regressions and do not predict results on new incidents.
- The process lab has no kubelet and no systemd, so it executes only kubectl, ktriage and etcdctl.
`

// Markdown is the page for these cases, with the latest result of each.
func Markdown(store *trial.Store[Result], cases []Case) string {
	latest := map[string]trial.Record[Result]{}
	for _, record := range store.Records() {
		latest[record.Fault] = record
	}
	var results []Result
	var missing []string
	var replayed, verified int
	builds := map[string]bool{}
	all, confirmed := map[Outcome]int{}, map[Outcome]int{}
	for _, c := range cases {
		record, ok := latest[c.Name]
		if !ok {
			missing = append(missing, "`"+c.Name+"`")
			continue
		}
		r := record.Result
		results = append(results, r)
		builds[record.Build] = true
		all[r.Outcome]++
		if r.Replayed {
			replayed++
		}
		if r.Outcome == Repaired && r.Verification == Passes {
			verified++
		}
		if r.Confidence == "confirmed" {
			confirmed[r.Outcome]++
		}
	}
	var b strings.Builder
	b.WriteString("# Printed repairs\n\n")
	fmt.Fprintf(&b, "Of %d faults, %d are repaired by their printed steps and %d need a decision. Failed: %d. Made worse: %d.\n\n",
		len(results), all[Repaired], all[Decision], all[Failed], all[MadeWorse])
	if len(missing) > 0 {
		fmt.Fprintf(&b, "The run is partial. Not run, and not counted: %s.\n\n", strings.Join(missing, ", "))
	}
	b.WriteString("| outcome | confirmed causes | all faults |\n|---|---|---|\n")
	outcomes := []Outcome{MadeWorse, Failed, Repaired, Decision, NoRepair, Unmeasured, NotExecutable}
	for _, o := range outcomes {
		fmt.Fprintf(&b, "| %s | %d | %d |\n", o, confirmed[o], all[o])
	}
	if all[Repaired] > 0 {
		fmt.Fprintf(&b, "\nThe printed verify step passes for %d of the %d repaired faults.\n", verified, all[Repaired])
	}
	if slices.ContainsFunc(results, Result.exceptional) {
		b.WriteString(exceptionsSection)
	}
	for _, o := range outcomes {
		for _, r := range results {
			if r.Outcome == o && r.exceptional() {
				b.WriteString(r.row())
			}
		}
	}
	b.WriteString(methodAndLimits)
	if replayed > 0 {
		fmt.Fprintf(&b, "- %d of the results come from replaying a capture of the fault, whose report had no repair that the lab can run.\n", replayed)
	}
	if len(builds) > 1 {
		fmt.Fprintf(&b, "- The results are from %d builds of ktriage.\n", len(builds))
	}
	return b.String()
}

// exceptional reports whether r gets a row on the page.
func (r Result) exceptional() bool {
	return r.Grade != matrix.Exact || !slices.Contains([]Outcome{Repaired, Decision, NoRepair}, r.Outcome)
}

func (r Result) row() string {
	first := r.Check
	if r.Grade != matrix.Exact {
		first += " (" + string(r.Grade) + ")"
	}
	detail := r.Detail
	if r.Outcome == Decision { // the detail is the whole step, which the result's file has
		detail = ""
	}
	return fmt.Sprintf("| %s | %s | %s | %s | %s |\n", r.Name, first, r.Confidence, r.Outcome, cell(detail))
}

// cell shortens text, at a space, to one short line of a table.
func cell(text string) string {
	text = trial.Shorten(strings.Join(strings.Fields(text), " "), 130)
	return strings.NewReplacer("|", `\|`, "`", "'").Replace(text)
}
