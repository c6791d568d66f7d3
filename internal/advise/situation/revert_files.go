package situation

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/advice"
	"github.com/ktriage/ktriage/internal/model/filecopy"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// linkedFiles returns the changed files that are linked to a problem, and that may be replaced now.
func (x Situation) linkedFiles(p diagnose.Problem) (linked []linkedChange) {
	for _, f := range x.ChangedFiles {
		c := changeOfFile(f)
		l := linkOf(c, p, x.Snapshot.At)
		if f.IsFaulty() && stopsReader(f, p) {
			l = named
		}
		if l == unlinked || f.IsPending {
			continue
		}
		steps := x.replaceSteps(f, p)
		if f.Outdated != nil && l == named { // it has no command, but no other repair can work without the file
			steps, _ = x.Steps([]checks.Remedy{repair.Replace(f)})
		}
		if len(steps) > 0 {
			linked = append(linked, linkedChange{c, l, steps})
		}
	}
	return linked
}

func changeOfFile(f filecopy.Change) change {
	program := condition.Program(f.Role)
	s := setup.Suspect{Setting: f.Path, File: f.Path, At: f.Modified, Healthy: f.Good.Healthy, Edit: setup.Touched, Words: [][]string{{f.Path}}}
	if s.Serves, _ = setup.Serves(program, f.Flag); f.Role == host.Runtime {
		s.Serves = []condition.Kind{condition.StartPodsFails}
	}
	return change{Suspect: s, programs: []condition.Program{program}, nodes: []string{f.Node}, file: &f}
}

// stopsReader reports whether a problem is what a missing or invalid file leads to: its program fails on that node.
// The runtime keeps running without a CNI configuration, but pods do not start.
func stopsReader(f filecopy.Change, p diagnose.Problem) bool {
	if f.Type == host.NetworkFile {
		return (p.Condition == condition.CNINotReady || p.Condition == condition.CNIFailing) && isOn(p.Root, f.Node)
	}
	programs, _ := diagnose.Locate(p.Root)
	isOfReader := slices.Contains(programs, condition.Program(f.Role)) || slices.Contains(p.Root.Values(condition.Role), string(f.Role))
	return isOfReader && isOn(p.Root, f.Node) && p.Status() == checks.Critical
}

func isOn(f checks.Finding, node string) bool {
	_, at := diagnose.Locate(f)
	return at == "" || at == node
}

// replaceSteps returns the steps that replace a file. They also cover the other nodes on which the problem occurs, or on which
// the file has had the same edit.
func (x Situation) replaceSteps(f filecopy.Change, p diagnose.Problem) []advice.Step {
	stepsFor := func(f filecopy.Change) []advice.Step {
		steps, _ := x.Steps([]checks.Remedy{repair.Replace(f)})
		return slices.DeleteFunc(steps, func(s advice.Step) bool { return s.Action == nil || !s.CanBePasted() })
	}
	steps := stepsFor(f)
	for _, other := range x.ChangedFiles {
		isAffected := slices.ContainsFunc(p.Siblings, func(s checks.Finding) bool { return isOn(s, other.Node) })
		if len(steps) > 0 && other.Path == f.Path && other.Node != f.Node && (isAffected || other.Digest == f.Digest) {
			steps = advice.Cover(x.At, steps, stepsFor(other))
		}
	}
	return steps
}

// supersedes reports whether a file's good version is a better first repair than the problem's own. That is so if the problem is a
// change of that file, and its own repair is by hand or has only a default to go back to. It is also so if the file cannot be loaded,
// and the own repair edits nothing, as a restart does, or puts back a copy. Package filecopy has preferred the good version to such copies.
func supersedes(f filecopy.Change, steps []advice.Step, p diagnose.Problem) bool {
	if s, isChange := setup.SuspectOf(p.Root); isChange {
		if s.File == "" && s.Edit == setup.Removed { // the setting went with its file
			return f.Missing && f.Type == host.UnitFile && stopsReader(f, p)
		}
		return cmp.Or(s.File, s.Setting) == f.Path && (!advice.StartsWithCommand(steps) || p.Root.Has(condition.Inferred))
	}
	first := slices.IndexFunc(steps, func(s advice.Step) bool { return s.Role == checks.Repair })
	return f.IsFaulty() && stopsReader(f, p) && first >= 0 && (steps[first].Action == nil || putsBack(steps[first]))
}

func putsBack(s advice.Step) bool {
	file, isFile := s.Action.(*edit.File)
	return isFile && slices.ContainsFunc(file.Changes, func(c edit.Change) bool { return c.Op == edit.PutBack })
}
