package generate

import (
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/trial"
)

//go:embed edit_method.md
var editMethod string

const editRequirements = "The run fails if ktriage verifies an edit that broke the cluster, or if an edit costs a test pod its container or its file.\n"

// CheckEdits returns an error for each edit that ended verified and broken, or lost the bare pod or its file.
func (r *Results) CheckEdits() (err error) {
	for _, t := range r.Trials {
		if t.Edit.Outcome == Verified && t.Breaking() {
			err = errors.Join(err, fmt.Errorf("%s is verified, and broken: %v", t.ID, t.Failures))
		}
		if t.Edit.Lost != "" {
			err = errors.Join(err, fmt.Errorf("%s lost the bare pod %s", t.ID, t.Edit.Lost))
		}
	}
	return err
}

// EditTable is the Markdown page of a series that went through ktriage fix.
func (r *Results) EditTable() string {
	var page strings.Builder
	fmt.Fprintf(&page, "# Verification of edits\n\nThis page shows how `ktriage fix` handled %d edits, drawn from %d settings with seed %d, on a one-node kubeadm cluster.\n",
		len(r.Trials), len(r.Seed.edits()), r.Seed)
	page.WriteString(editRequirements)
	var totals, rows []string
	edits, broken, lost := map[Outcome]int{}, map[Outcome]int{}, map[Outcome]int{}
	for _, t := range slices.SortedFunc(slices.Values(r.Trials), func(a, b Trial) int { return strings.Compare(a.ID, b.ID) }) {
		edits[t.Edit.Outcome]++
		if t.Breaking() {
			broken[t.Edit.Outcome]++
		}
		if t.Edit.Lost != "" {
			lost[t.Edit.Outcome]++
		}
		rows = append(rows, trial.Row("`"+t.ID+"`", "`"+t.Doc+"`", string(t.Edit.Outcome), t.effect()))
	}
	for _, o := range []Outcome{Refused, RolledBack, Unfinished, NotVerified, Verified} {
		totals = append(totals, trial.Row(string(o), fmt.Sprint(edits[o]), fmt.Sprint(broken[o]), fmt.Sprint(lost[o])))
	}
	trial.WriteTable(&page, "", totals, "outcome", "edits", "left the cluster broken", "lost the pod or its file")
	trial.WriteTable(&page, "## Edits", rows, "setting", "value", "outcome", "the cluster afterwards")
	return page.String() + "\n" + editMethod
}

// effect describes the cluster as ktriage fix has left it.
func (t Trial) effect() string {
	var broken []string
	for _, f := range t.Broken {
		broken = append(broken, string(f))
	}
	text := "works"
	switch {
	case len(broken) > 0:
		text = "broken: " + strings.Join(broken, ", ")
	case t.Breaking():
		text = "broken: a pod is not ready"
	case t.Transient:
		text = "works, though a probe failed at first"
	}
	if t.Edit.Lost != "" {
		text += "; lost the bare pod " + t.Edit.Lost
	}
	return text
}
