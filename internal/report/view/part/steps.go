package part

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Steps adds a row for each step, with its command below it.
func Steps(s *layout.Screen, steps []report.Remedy) {
	for _, step := range steps {
		s.Row(stepLabel(step), layout.Sentence(step.Title))
		if step.Command != "" {
			s.Command("", step.Command)
			if step.Machines() != "" {
				s.Row("", "Run it as root on "+machines(step)+".")
			}
		}
		s.Row("", warning(step))
	}
}

// Repair adds the steps of a problem, and says why if none of them repairs it.
func Repair(s *layout.Screen, p report.Problem) {
	Steps(s, p.Steps())
	s.Row("No fix", layout.Sentence(p.NoRepair))
}

// Assumption adds a note if a command for one of the problems assumes a distribution.
func Assumption(s *layout.Screen, problems []report.Problem) {
	for _, p := range problems {
		if slices.ContainsFunc(p.Steps(), func(step report.Remedy) bool { return step.Command != "" && step.Assumes != "" }) {
			s.Gap()
			s.Row("Note", layout.Sentence(report.Assumption))
			return
		}
	}
}

func stepLabel(step report.Remedy) string {
	switch {
	case step.Role == checks.Verify:
		return "Verify"
	case step.Risk == checks.ReadOnly:
		return "Inspect"
	}
	return "Fix"
}

func machines(step report.Remedy) string {
	switch {
	case step.On != "":
		return step.On
	case len(step.Nodes) > 0:
		return And(step.Nodes)
	case step.Place == effect.EachControlPlaneNode, step.Place == effect.EachEtcdNode:
		return "each node"
	}
	return "the node"
}

// warning stands in for a side effect that the step's title does not state.
func warning(step report.Remedy) string {
	switch {
	case step.Risk == checks.Dangerous:
		return "A mistake here can lose data or cause an outage."
	case step.Risk == checks.Disruptive && step.Restarts == "" && step.GivesUp == "":
		return "Clients will notice this change."
	}
	return ""
}

var (
	trailingCommand = lazyregexp.New(`^(.*?:) ((?:kubectl|ktriage|etcdctl) [^;]*)$`)
	// A full stop after a flag, a path or a command would be pasted with it.
	endsInCode = lazyregexp.New(`(?:(?: --|/)\S+|\b(?:kubectl|ktriage|etcdctl) [^;,]*)$`)
)

// Hint adds advice as a row. If it ends with a colon and a command, the command gets a line of its own.
func Hint(s *layout.Screen, label, text string) {
	switch m := trailingCommand().FindStringSubmatch(text); {
	case m != nil:
		s.Row(label, layout.Capitalize(m[1]))
		s.Command("", m[2])
	case endsInCode().MatchString(text):
		s.Row(label, layout.Capitalize(text))
	default:
		s.Row(label, layout.Sentence(text))
	}
}
