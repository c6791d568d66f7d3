package generate

import (
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strings"
)

//go:embed edit_method.md
var editMethod string

// CheckEdits returns an error for each change that ktriage fix called verified, and that broke the cluster.
func (r *Results) CheckEdits() (err error) {
	for _, t := range r.Trials {
		if t.Edit.Outcome == Verified && t.Breaking() {
			err = errors.Join(err, fmt.Errorf("%s is verified, and broken: %v", t.ID, t.Failures))
		}
	}
	return err
}

// EditTable is the Markdown page of a series that went through ktriage fix.
func (r *Results) EditTable() string {
	var page strings.Builder
	fmt.Fprintf(&page, "# Verification of edits\n\nHow `ktriage fix` ends when it makes [generated changes](generated.md). %s, binary %s, seed %d, one node.\n\n", r.Name, r.Build, r.Seed)
	page.WriteString("| outcome | breaking changes | other changes |\n|---|---|---|\n")
	for _, outcome := range []Outcome{Refused, RolledBack, Unfinished, NotVerified, Verified} {
		byBreaking := map[bool]int{}
		for _, t := range r.Trials {
			if t.Edit.Outcome == outcome {
				byBreaking[t.Breaking()]++
			}
		}
		fmt.Fprintf(&page, "| %s | %d | %d |\n", outcome, byBreaking[true], byBreaking[false])
	}
	var rows []string
	for _, t := range slices.SortedFunc(slices.Values(r.Trials), func(a, b Trial) int { return strings.Compare(a.ID, b.ID) }) {
		if t.editEndedAsExpected() {
			continue
		}
		outcome := string(t.Edit.Outcome)
		if t.Edit.Outcome == RolledBack && !t.Edit.Recovered {
			outcome += ", but the probes still failed"
		}
		rows = append(rows, row("`"+t.ID+"`", t.effect(), outcome))
	}
	const caption = "A breaking change should be refused or rolled back, and any other verified. The exceptions:"
	writeTable(&page, caption, rows, "change", "by the lab's probes", "outcome")
	return page.String() + "\n" + editMethod
}

// editEndedAsExpected reports whether a breaking change was refused or undone, or another one verified.
func (t Trial) editEndedAsExpected() bool {
	if t.Breaking() {
		return t.Edit.Outcome == Refused || t.Edit.Outcome == RolledBack && t.Edit.Recovered
	}
	return t.Edit.Outcome == Verified
}

func (t Trial) effect() string {
	var broken []string
	for _, f := range t.Broken {
		broken = append(broken, string(f))
	}
	switch {
	case len(broken) > 0:
		return "breaks " + strings.Join(broken, ", ")
	case t.Breaking():
		return "a system pod is not ready"
	case t.Transient:
		return "transient"
	}
	return "harmless"
}
