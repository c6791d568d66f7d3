package repair

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// needsItsPlugins reports whether the undo of a takes away the configuration of admission plugins that b turned on.
// The opposite undo leaves the file in place, because it may configure older plugins too.
func needsItsPlugins(a, b drift.Drift) bool {
	return a.Setting == "--admission-control-config-file" && b.Setting == "--enable-admission-plugins" && !setup.AddsOnlyPlainPlugins(b.Forward())
}

// wouldOverlap reports whether the undo of x alone would leave an admission plugin both enabled and disabled.
func wouldOverlap(x, y drift.Drift) bool {
	areLists := strings.HasSuffix(x.Setting, "able-admission-plugins") && strings.HasSuffix(y.Setting, "able-admission-plugins")
	return areLists && slices.ContainsFunc(strings.Split(restored(x).Good.Text, ","), func(plugin string) bool { return setup.HasWord(y.Present.Text, plugin) })
}

// mayShareEdit reports whether y is another setting that the edit which made x may have changed.
func mayShareEdit(x, y drift.Drift) bool {
	isSetting := x.Aspect != drift.Files && y.Aspect != drift.Files
	sameFile := x.Program() == y.Program() && x.File == y.File && (x.File != "" || x.Aspect == y.Aspect)
	sameNode := slices.ContainsFunc(x.Nodes, func(node string) bool { return slices.Contains(y.Nodes, node) })
	isOlder := y.Edit == setup.Custom && x.Edit != setup.Custom
	return isSetting && sameFile && sameNode && !isOlder && x.Setting != y.Setting
}

// dependingOn returns the changes without which x cannot be undone.
func dependingOn(x drift.Drift, others drift.List) drift.List {
	inFile := slices.DeleteFunc(slices.Clone(others), func(y drift.Drift) bool { return !mayShareEdit(x, y) })
	needed := neededInGroup(x, inFile)
	return slices.DeleteFunc(inFile, func(y drift.Drift) bool {
		return !slices.Contains(needed, y.Setting) && !needsItsPlugins(x, y) && !wouldOverlap(x, y)
	})
}

// neededInGroup names the changes of x's group that must go back with it. For example, a tuned --leader-elect-lease-duration
// stays when an extreme --leader-elect-retry-period is removed.
func neededInGroup(x drift.Drift, inFile drift.List) (names []string) {
	group := setup.GroupOf(x.Setting)
	values := x.Beside.With(x.Setting, restored(x).Good.Text)
	var optional []setup.Change
	for _, y := range inFile {
		switch {
		case !group.Has(y.Setting):
		case group.IsTuning && !setup.IsRoutine(y.Program(), y.Forward()):
			names = append(names, y.Setting)
			values = values.With(y.Setting, y.Good.Text)
		default:
			optional = append(optional, restored(y).Back())
			values = values.With(y.Setting, y.Present.Text)
		}
	}
	for _, change := range group.Completion(values, optional) {
		names = append(names, change.Setting)
	}
	return names
}

// isSameMistake reports whether y belongs to the mistake that x is blamed for. Having changed since the same record or backup
// is not enough, because y may come from a separate, deliberate edit.
func isSameMistake(x, y drift.Drift) bool {
	if y.IsRoutine() || setup.ProtectionLost(y.Program(), y.Back()) != "" {
		return false
	}
	isBroken := y.Broken != "" || (y.Needed && y.Edit == setup.Removed)
	isOneOverride := x.Source == baseline.UnitDefault && y.Source == baseline.UnitDefault // a drop-in is written as a whole
	hasSameAddress := slices.ContainsFunc(newAddresses(x), func(ip string) bool { return slices.Contains(newAddresses(y), ip) })
	return isBroken || isOneOverride || hasSameAddress
}

// isLost reports whether the container runtime's configuration lacks a setting that it had, or that the other nodes have.
func isLost(x drift.Drift) bool {
	return x.Aspect == drift.RuntimeConfig && (x.Source == baseline.Replica || x.ChangedTogether) && x.Present.IsAbsent()
}

// fewestLost is how many lost settings show that a file was overwritten, as by a package upgrade (heuristic).
const fewestLost = 3

// isOverwritten reports whether one write has replaced a whole file, so that none of its lost settings was removed on purpose.
// The file must have lost more settings than it has kept, and show no sign of an edit before that write.
func isOverwritten(inFile drift.List) bool {
	var lost, altered, present int
	for _, x := range inFile {
		switch {
		case x.FollowsOtherEdit:
			return false
		case isLost(x):
			lost++
			present = len(x.Beside)
		case !x.Present.IsAbsent():
			altered++
		}
	}
	kept := present - altered
	return lost >= fewestLost && lost > kept
}

// newAddresses returns the addresses that have replaced others in a setting. One replacement usually covers a whole file.
func newAddresses(x drift.Drift) []string {
	if x.Good.IsAbsent() {
		return nil
	}
	return slices.DeleteFunc(ipAddress().FindAllString(x.Present.Text, -1), func(ip string) bool {
		isOfNoNode := ip == "0.0.0.0" || strings.HasPrefix(ip, "127.") || strings.Contains(x.Present.Text, ip+"/")
		return isOfNoNode || setup.HasWord(x.Good.Text, ip)
	})
}

var ipAddress = lazyregexp.New(`\b\d{1,3}(\.\d{1,3}){3}\b|\[[0-9a-f:]{4,}\]`)

// hasEdit reports whether ktriage fix makes the change of a remedy.
func hasEdit(r checks.Remedy) bool { return r.Action != nil && !edit.RevertOf(r.Action).IsUnsafe() }

// mostNamed is the length up to which a step names further settings. The preview of the edit shows them all.
const mostNamed = 150

// furtherSettings joins the instructions for the further settings of an edit.
func furtherSettings(instructions []string) string {
	n := 1
	for n < len(instructions) && len(strings.Join(instructions[:n+1], ", and ")) <= mostNamed {
		n++
	}
	text := strings.Join(instructions[:n], ", and ")
	if rest := len(instructions) - n; rest > 0 {
		text += ", and restore " + checks.Count(rest, "more setting")
	}
	return text
}

// undoTogether extends the undo of x to the settings that depend on it, and to those that belong to the same mistake and are safe to
// restore. It only names the file's other differences.
func undoTogether(x drift.Drift, others drift.List, undo func(drift.Drift) checks.Remedy) checks.Remedy {
	r, joined := undo(x), dependingOn(x, others)
	hasCommand := func(y drift.Drift) bool {
		onAllNodes := !slices.ContainsFunc(x.Nodes, func(node string) bool { return !slices.Contains(y.Nodes, node) })
		return onAllNodes && hasEdit(undo(y))
	}
	inFile := slices.DeleteFunc(slices.Clone(others), func(y drift.Drift) bool { return !mayShareEdit(x, y) })
	wasOverwritten := isOverwritten(inFile)
	isPartial := replacesNetworkPlugins(append(inFile, x)) || slices.ContainsFunc(joined, func(y drift.Drift) bool { return !hasCommand(y) })
	if hasEdit(r) && isPartial {
		manual := byHand(x)
		manual.On, manual.If, manual.Unless = r.On, r.If, cmp.Or(manual.Unless, r.Unless)
		manual.When = r.When
		r = manual
	}
	isRevert := func(r checks.Remedy) bool { return hasEdit(r) && edit.RevertOf(r.Action) != nil }
	canJoin := func(y drift.Drift) bool {
		// A mount may hold a KMS socket or new keys, which no flag names.
		hidesFiles := y.Aspect == drift.HostPaths || (y.Aspect == drift.MountPaths && y.Good.IsAbsent())
		// A guard that refuses the further setting would refuse the whole repair. A flag that repeats the default can still
		// hide another value in the configuration file, so the values are not compared.
		mayBeRefused := setup.RowOf(y.Program(), y.Back()).Hazard.Guard == setup.Drained
		return (isSameMistake(x, y) || (wasOverwritten && isLost(y) && !content.IsStorageKey(y.Setting))) && !hidesFiles && !mayBeRefused && hasCommand(y) && isRevert(undo(y))
	}
	isTakenOut := func(y drift.Drift) bool {
		file, isFile := r.Action.(*edit.File)
		return isFile && y.Aspect == drift.Flags && takesOutFlag(file, strings.TrimPrefix(y.Setting, "--"))
	}
	var left []string
	for _, y := range others {
		switch isJoined := slices.ContainsFunc(joined, func(z drift.Drift) bool { return z.Setting == y.Setting }); {
		case isJoined, !mayShareEdit(x, y), isTakenOut(y):
		case isRevert(r) && canJoin(y) && !slices.ContainsFunc(dependingOn(y, others), func(z drift.Drift) bool { return !canJoin(z) }):
			joined = append(joined, y)
		case y.Edit != setup.Custom && !slices.Contains(left, y.Setting):
			left = append(left, y.Setting)
		}
	}
	var instructions []string
	for _, y := range joined {
		part := undo(y)
		instruction, _, _ := strings.Cut(part.Title, "; ")
		instructions = append(instructions, strings.NewReplacer(", "+asIn(x), "", " in "+cmp.Or(x.File, x.Unit, "its file"), "").Replace(instruction)) // the title has said that
		r.Unless, r.Cost.GivesUp = addClause(r.Unless, " or ", part.Unless), addClause(r.Cost.GivesUp, " and ", part.Cost.GivesUp)
		r.If = addClause(r.If, " and ", part.If)
		r.When = cmp.Or(r.When, part.When)
		if hasEdit(r) {
			joinEdits(r.Action.(*edit.File), part.Action.(*edit.File))
		}
	}
	if len(joined) > 0 {
		r.Title += "; in the same edit, " + furtherSettings(instructions)
	}
	if len(left) > 0 {
		r.Title += "; review the file's other differences afterwards, because this step keeps them: " + checks.List(left, 3)
	}
	return r
}

// joinEdits adds an edit of the same file to another.
func joinEdits(file, part *edit.File) {
	for _, c := range part.Changes {
		if !slices.Contains(file.Changes, c) {
			file.Changes = append(file.Changes, c)
		}
	}
	// A limit is checked against its request, and a mount against the flags, so those come first.
	last := func(c edit.Change) bool { return c.Op == edit.SetLimit || c.Op == edit.Unmount }
	slices.SortStableFunc(file.Changes, func(a, b edit.Change) int {
		switch {
		case last(a) == last(b):
			return 0
		case last(a):
			return 1
		}
		return -1
	})
	if file.Revert == nil || part.Revert == nil {
		file.Revert = nil
		file.Changes = slices.DeleteFunc(file.Changes, func(c edit.Change) bool { return c.Op == edit.Unmount }) // it has no flag
		return
	}
	file.Revert.Found = append(file.Revert.Found, part.Revert.Found...)
}

// addClause appends a clause that is not there yet.
func addClause(clauses, conjunction, clause string) string {
	if clauses == "" || strings.Contains(clauses, clause) {
		return cmp.Or(clauses, clause)
	}
	return clauses + conjunction + clause
}
