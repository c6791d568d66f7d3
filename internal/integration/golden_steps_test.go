package integration

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/report"
)

const goldenStepsDir = "testdata/golden-steps/"

var revertCommand = regexp.MustCompile(`fix revert [0-9a-f]{6}`)

// TestGoldenSteps freezes the steps and plans of every capture, and what ktriage fix revert lists if the report has a change.
func TestGoldenSteps(t *testing.T) {
	t.Parallel()
	testGoldenFiles(t, goldenStepsDir, "testdata/", everyCapture(t), func(t *testing.T, name string) string {
		var r report.Report
		judgeRecording(t, captureFile(name), &r)
		run, err := replayed(captureFile(name))
		if err != nil {
			t.Fatal(err)
		}
		steps := stepsText(r) + run.plans
		printed := revertCommand.FindAllString(steps, -1)
		hasChange := slices.ContainsFunc(r.Findings, func(f report.Finding) bool { return f.Change != nil })
		if len(printed) == 0 && !hasChange {
			return steps
		}
		_, list, errs := invoke("fix", "revert", "--from", captureFile(name))
		for _, command := range printed {
			if !strings.Contains(list, command) {
				t.Errorf("the report prints %q, which is not in the list:\n%s%s", command, list, errs)
			}
		}
		return steps + "$ ktriage fix revert\n" + list
	})
}

func stepsText(r report.Report) string {
	if len(r.Problems) == 0 {
		return "no problem\n"
	}
	var b strings.Builder
	for _, p := range r.Problems {
		fmt.Fprintf(&b, "problem %s %s\n", p.Check, p.Target)
		for _, step := range p.Chosen {
			fmt.Fprintf(&b, "  %s: %s\n", step.Role, step.Title)
			if step.Command != "" {
				fmt.Fprintf(&b, "    $ %s\n", step.Command)
			}
			if step.Unproven {
				b.WriteString("    unproven\n")
			}
		}
		if p.NoRepair != "" {
			fmt.Fprintf(&b, "  no repair: %s\n", p.NoRepair)
		}
	}
	return b.String()
}
