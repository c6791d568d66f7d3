package report

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/advise"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// Reports of the first two releases have remedies, but no steps. Only their text tells what a remedy needs.

// addSteps chooses the steps of such a report.
func (r *Report) addSteps() {
	verify := Remedy{Title: verification.Title, Command: r.WithFlags(verification.Command), Risk: verification.Risk, Role: verification.Role}
	for i, p := range r.Problems {
		if p.Chosen == nil {
			r.Problems[i].Chosen = p.oldSteps(verify)
		}
	}
}

// oldSteps chooses among a problem's rendered remedies. verify may be zero.
func (p Problem) oldSteps(verify Remedy) (chosen []Remedy) {
	all := slices.Clone(p.Remedies)
	if p.NextCommand != nil && len(p.Candidates) > 0 {
		all = slices.Insert(all, 0, *p.NextCommand)
		all[0].Title = advise.Narrowing + ", " + all[0].Title
	}
	c := advise.Choice{Certainty: advise.CertaintyOf(p.Confidence), Verify: oldStep(verify)}
	var options []advice.Step
	for _, r := range all {
		options = append(options, oldStep(r))
	}
	c.Options = advice.Group(options)
	all = append(all, verify)
	for _, s := range advice.Flatten(c.Chosen()) {
		r := all[slices.IndexFunc(all, func(r Remedy) bool { return r.Title == s.What && r.Command == s.Line.Text })]
		r.Role, r.Manual = s.Role, s.Flagged
		chosen = append(chosen, r)
	}
	return chosen
}

var (
	// choice matches a title that leaves a condition or a value to the operator, and editor a command that opens an editor.
	choice = lazyregexp.New(`^(on [^,]+, )?(if|unless|only if|after|then) |[,;] unless |\(replace [A-Z]`)
	editor = lazyregexp.New(`(^|&& )(sudo )?vi |\b(kubectl|oc|systemctl|talosctl|kops)\b[^|&;]* edit `)
	// readsLog matches a command that prints a log, and program the control-plane program that it names.
	readsLog = lazyregexp.New(`\b(crictl|kubectl)\b[^|;]* logs |\bjournalctl -u `)
	program  = lazyregexp.New(`kube-(apiserver|scheduler|controller-manager)|etcd|kubelet`)
)

func oldStep(r Remedy) advice.Step {
	s := advice.Step{
		What: r.Title, Role: r.Role.Or(r.Risk), Risk: r.Risk, Then: strings.HasPrefix(r.Title, "then "),
		Line:    command.Line{Text: r.Command, Status: strings.Contains(r.Command, "; ")},
		Flagged: r.Manual || r.Command == "" || choice().MatchString(r.Title) || editor().MatchString(r.Command),
	}
	s.Cost.Confined, s.Cost.Undo = true, "unknown" // those releases stated no cost
	if strings.HasPrefix(r.Title, "if ") {
		s.Needs = []advice.Precondition{{Clause: r.Title}}
	}
	if readsLog().MatchString(r.Command) {
		if s.Line.Log = program().FindString(r.Command); strings.Contains(r.Command, "-u kubelet") {
			s.Line.Log = "kubelet"
		}
	}
	return s
}
