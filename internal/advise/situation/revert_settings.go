package situation

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/advice"
	"github.com/ktriage/ktriage/internal/model/budget"
	"github.com/ktriage/ktriage/internal/model/filecopy"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/origin"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A link is how closely a changed setting is tied to a problem that the diagnosis does not blame on it.
type link int

const (
	unlinked link = iota
	serves        // it serves the failing function
	named         // a finding of the problem refers to it
)

// A change is a setting or a whole file that differs from a good state.
type change struct {
	setup.Suspect
	programs []condition.Program
	nodes    []string
	origin   origin.Origin
	file     *filecopy.Change // nil for a setting
}

// A linkedChange is a change with the steps that take it back.
type linkedChange struct {
	change
	link  link
	steps []advice.Step
}

// WithSettingReverted puts first the revert of a changed setting or file that is linked to the problem, if the problem's own first
// repair cannot be pasted. For example, an error says that an HTTP proxy is in the way, and HTTPS_PROXY was just added to the API server.
// It also returns that change, for the report to name.
func (x Situation) WithSettingReverted(steps []advice.Step, p diagnose.Problem) ([]advice.Step, []origin.Origin) {
	if p.Root.Observation.Over() {
		return steps, nil
	}
	if !advice.StartsWithCommand(steps) {
		steps = slices.Concat(x.repairsOfBlamedFlag(p), steps)
	}
	linked := x.linkedFiles(p)
	if p.Condition == condition.ConfigChanged || advice.StartsWithCommand(steps) {
		linked = slices.DeleteFunc(linked, func(c linkedChange) bool { return !supersedes(*c.file, steps, p) })
	} else {
		linked = append(x.linkedSettings(p), linked...)
	}
	if len(linked) == 0 {
		return steps, nil
	}
	// Of equals, MaxFunc returns the first. A setting thus comes before its whole file.
	best := slices.MaxFunc(linked, func(a, b linkedChange) int {
		if a.File == b.File && (a.file == nil) != (b.file == nil) {
			return cmp.Compare(a.link, b.link)
		}
		return cmp.Or(cmp.Compare(a.link, b.link), a.At.Compare(b.At))
	})
	isRival := func(c linkedChange) bool {
		isSameFile := c.File == best.File && (c.file != nil || best.file != nil)
		return c.link == best.link && !isSameFile && c.steps[0].Line.Text != best.steps[0].Line.Text
	}
	if best.link < named && slices.ContainsFunc(linked, isRival) { // nothing says which of them it is
		return steps, nil
	}
	if best.file != nil { // the report has the file's time already
		return slices.Concat(best.steps, steps), nil
	}
	return slices.Concat(best.steps, steps), []origin.Origin{best.origin}
}

// repairsOfBlamedFlag returns the commands of a check that has found the fault in the very flag whose change is a problem's cause.
// For example, a change of etcd's --data-dir has no revert, but the check of etcd's data has a command for a path that is not mounted.
func (x Situation) repairsOfBlamedFlag(p diagnose.Problem) []advice.Step {
	f, found := p.FaultInBlamedFlag()
	if !found {
		return nil
	}
	if steps, _ := x.Of(f).Steps(f.Remedies); advice.StartsWithCommand(steps) {
		return steps
	}
	return nil
}

// linkedSettings returns the changed settings that are linked to a problem, and whose revert can be pasted.
func (x Situation) linkedSettings(p diagnose.Problem) (linked []linkedChange) {
	for _, f := range x.Findings {
		s, ok := setup.SuspectOf(f)
		// Somebody has probably raised a limit because of the problem.
		if !ok || s.Original || s.Raised || (s.Object == "" && s.Edit == setup.Touched) { // linkedFiles has the files that were touched
			continue
		}
		if p.Root.Has(budget.AtBackend) && s.Edit != setup.Altered { // that would turn off auditing, authorization or encryption
			continue
		}
		programs, node := diagnose.Locate(f)
		c := change{Suspect: s, programs: programs, nodes: append([]string{node}, f.Values(condition.Node)...)}
		c.origin = origin.Origin{Instance: f.Subject.String(), Field: f.Change.Setting, Effect: f.Sentence(), Summary: f.Sentence()}
		if l := linkOf(c, p, x.Snapshot.At); l != unlinked {
			if step, ok := x.Of(f).revertStep(l); ok {
				linked = append(linked, linkedChange{c, l, []advice.Step{step}})
			}
		}
	}
	return linked
}

// revertStep returns the step that takes back the change of the situation's finding, if it has a command and nothing speaks against it.
// An edit that is the operator's decision, as that of --cluster-cidr is, counts only for a setting that the problem names.
func (x Situation) revertStep(l link) (advice.Step, bool) {
	steps, _ := x.Steps(x.Finding.Remedies)
	i := slices.IndexFunc(steps, func(s advice.Step) bool {
		if o, isObject := s.Action.(*edit.Object); isObject && slices.Contains(o.Changes, edit.Change{Op: edit.Delete}) {
			return false // WithObjectReverted weighs that against a bypass
		}
		return (edit.RevertOf(s.Action) != nil || (l == named && s.Action != nil)) && s.CanBePasted()
	})
	if i < 0 {
		return advice.Step{}, false
	}
	return steps[i], true
}

// How long before a problem a change may lie (heuristics).
const (
	namedWithin   = time.Hour
	triggerWithin = 10 * time.Minute // twice the kubelet's longest back-off
	clockSlack    = 5 * time.Second
)

func linkOf(c change, p diagnose.Problem, now time.Time) link {
	if !c.canActOn(p.Root) {
		return unlinked
	}
	s, onset := c.Suspect, p.Course().First
	precedes := func(within time.Duration) bool {
		lead := onset.Sub(s.At)
		return !onset.IsZero() && lead > -clockSlack && lead < within
	}
	isNamed := slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool { return f.Status.Bad() && setup.MentionsOf(f).Include(s) })
	if isNamed && (precedes(namedWithin) || now.Sub(s.At) < namedWithin || !s.Healthy.IsZero()) {
		return named
	}
	// A cause that is known by itself, such as a full disk, is only linked to a change that it names.
	isKnown := p.Confidence == diagnose.Confirmed && trait.ClassOf(p.Condition) == trait.Specific
	isUndated := onset.IsZero() || !onset.Before(now)
	isTimely := precedes(triggerWithin) || (isUndated && now.Sub(s.At) < triggerWithin)
	// The diagnosis has weighed the settings whose effects are known, and has not blamed this one.
	isCleared := s.IsRoutine(c.programs) || s.ActsOnlyOnItsFunctions(c.programs)
	if isKnown || !isTimely || s.Edit == setup.Custom || isCleared {
		return unlinked
	}
	failing := failingFunctions(p)
	servesOneOf := func(functions []function.Function) bool {
		return slices.ContainsFunc(functions, func(f function.Function) bool { return slices.Contains(s.Serves, f.Failure()) })
	}
	switch {
	case s.Object != "" && !servesOneOf(addOnFunctions(p)): // WithObjectReverted has the objects that a problem was traced to
		return unlinked
	case servesOneOf(failing):
		return serves
	}
	return unlinked
}

// canActOn reports whether a change can act on the node of a finding. An API server and an API object serve every node.
func (c change) canActOn(f checks.Finding) bool {
	failing, node := diagnose.Locate(f)
	isShared := slices.Contains(c.programs, condition.APIServer) && !slices.Contains(failing, condition.APIServer)
	return node == "" || isShared || c.Object != "" || slices.Contains(c.nodes, node)
}

// failingFunctions lists the functions that a problem shows failing, and those that have its root on their path.
func failingFunctions(p diagnose.Problem) []function.Function {
	subject := func(f checks.Finding) function.Subject {
		programs, node := diagnose.Locate(f)
		return function.Subject{Finding: f, Programs: programs, Node: node}
	}
	return slices.DeleteFunc(slices.Clone(function.All), func(g function.Function) bool {
		showsFailure := func(f checks.Finding) bool { return subject(f).Shows(g).Bad() }
		return g == function.Redundancy || !(subject(p.Root).OnPath(g) || slices.ContainsFunc(p.Findings(), showsFailure))
	})
}

// addOnFunctions lists the functions whose add-on a problem is about.
func addOnFunctions(p diagnose.Problem) []function.Function {
	return slices.DeleteFunc(slices.Clone(function.All), func(g function.Function) bool {
		return !slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool { return function.Subject{Finding: f}.IsAddOnOf(g) })
	})
}
