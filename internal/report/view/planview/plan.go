// Package planview renders remediation plans, and the recipes that apply to a report.
package planview

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/remediate"
)

// Text renders a plan with the connection flags in its commands. The verbose form adds
// each step's manual command and guards, the rule that selected it, and the plan's digests.
func Text(s *layout.Screen, conn command.Connection, p *remediate.Plan, verbose bool) string {
	p = connected(conn, p)
	word := plainText
	if verbose {
		word = func(text string) string { return text }
	}
	headline(s, p)
	s.Gap()
	s.Row("Cluster", describeCluster(p.State))
	label := "Note"
	for _, note := range p.Notes {
		pasteable(s, s.Label(label), word(note), p.State)
		label = ""
	}
	if len(p.Steps) == 0 {
		return s.String()
	}
	s.Gap()
	for i, step := range p.Steps {
		s.Hang(fmt.Sprintf("%3d. ", i+1), layout.Strong, layout.Capitalize(step.Describe()))
		pasteable(s, detail("Why"), word(step.Why), p.State)
		pasteable(s, detail("Effect"), effect(step, p.Steps[:i], verbose), p.State)
		if verbose || !slices.Contains(needNoUndo, step.Action.Kind) {
			pasteable(s, detail("Undo"), step.Undo, p.State)
		}
		if verbose {
			s.Raw(detail("By hand") + s.Paint(layout.Code, step.Manual))
			s.Hang(detail("Guards"), layout.Plain, guardNames(step))
			s.Gap()
		}
	}
	s.Gap()
	s.Row("Safety", "Before each step, ktriage checks that the cluster can take it.")
	if !verbose {
		s.Row("", "-v lists those checks, and the manual command for each step.")
	}
	if p.Digest != "" { // a preview from a capture cannot be applied
		s.Row("", "The plan is valid until "+p.Created.Add(time.Duration(p.ValidFor)).Format(time.RFC3339)+".")
		if verbose {
			s.Row("Digest", fmt.Sprintf("plan %.12s, cluster state %.12s", p.Digest, p.StateDigest))
		}
	}
	return s.String()
}

// Compact renders a plan that has steps for the question on a terminal, in the layout of a problem's plan.
func Compact(s *layout.Screen, conn command.Connection, p *remediate.Plan) string {
	p = connected(conn, p)
	s.Row("Plan", title(p)+".")
	for i, step := range p.Steps {
		lead := s.Label("")
		clauses := []string{plainText(step.Why), effect(step, p.Steps[:i], false)}
		if !slices.Contains(needNoUndo, step.Action.Kind) {
			clauses = append(clauses, undoClause(step))
		}
		if len(p.Steps) > 1 { // else the title is the step
			lead += fmt.Sprintf("%d. ", i+1)
			s.Hang(lead, layout.Plain, sentences(step.Describe(), false, p.State))
		}
		text := strings.Join(slices.DeleteFunc(clauses, func(clause string) bool { return clause == "" }), "; ")
		pasteable(s, term.Pad("", term.Columns(lead)), text, p.State)
	}
	label := "Note"
	for _, note := range p.Notes {
		pasteable(s, s.Label(label), plainText(note), p.State)
		label = ""
	}
	return s.String()
}

// Done renders the result of a plan that has finished, and what each of its steps has changed.
func Done(s *layout.Screen, result string, changes []string) string {
	s.Raw("")
	s.Headline(part.Tone(checks.OK), "DONE", result)
	if len(changes) > 1 {
		s.Gap()
		s.Row("Changed", changes...)
	}
	return s.String()
}

// needNoUndo lists the steps that lose neither data nor a setting.
var needNoUndo = []remediate.Kind{
	remediate.Snapshot, remediate.Defragment, remediate.MoveLeader, remediate.Disarm, remediate.VerifyWrite, remediate.HandOver,
}

func headline(s *layout.Screen, p *remediate.Plan) {
	if len(p.Steps) == 0 {
		s.Headline(layout.Strong, "PLAN", string(p.Recipe)+" has nothing to do")
		return
	}
	s.Headline(layout.Strong, "PLAN", title(p))
}

func title(p *remediate.Plan) string {
	title := string(p.Recipe)
	if recipe, ok := remediate.Find(p.Recipe); ok {
		title = layout.Capitalize(recipe.Title)
	}
	if len(p.Steps) == 1 { // this is more exact: the recipe's title describes its default options
		title = layout.Capitalize(p.Steps[0].Describe())
	}
	return title + " (" + checks.Count(len(p.Steps), "step") + duration(p) + ")"
}

// usualRecovery is the interval at which the scheduler and the controller manager renew their Leases.
const usualRecovery = 2 * time.Second

// duration estimates how long a defragmentation takes, as ", about 2m". Other plans have steps of unknown length.
func duration(p *remediate.Plan) string {
	var total time.Duration
	for i, step := range p.Steps {
		if kind := step.Action.Kind; kind != remediate.Defragment && kind != remediate.MoveLeader {
			return ""
		}
		if total += time.Duration(step.Stall); i < len(p.Steps)-1 {
			total += max(time.Duration(p.Options.Settle), usualRecovery)
		}
	}
	if total > time.Minute {
		total = total.Round(30 * time.Second)
	}
	if total < time.Second {
		return ""
	}
	return ", about " + checks.Span(total.Round(time.Second))
}

// effect leaves out what an earlier step of the same kind has already said, apart from the first clause.
func effect(step remediate.Step, earlier []remediate.Step, verbose bool) string {
	clauses := part.Split(step.Effect, "; ")
	rest := slices.DeleteFunc(clauses[1:], func(clause string) bool {
		return !verbose && !strings.Contains(clause, "its node") && slices.ContainsFunc(earlier, func(e remediate.Step) bool {
			return e.Action.Kind == step.Action.Kind && strings.Contains(e.Effect, "; "+clause)
		})
	})
	return strings.Join(clauses[:1+len(rest)], "; ")
}

func describeCluster(state remediate.State) string {
	if len(state.Members) == 0 {
		return "The cluster's kube-system namespace has the UID " + state.ClusterID + "."
	}
	var names []string
	for _, m := range state.Members {
		switch {
		case m.Name == state.Leader:
			names = append(names, m.Name+" (leader)")
		case slices.Contains(state.Down, m.Name):
			names = append(names, m.Name+" (no answer)")
		default:
			names = append(names, m.Name)
		}
	}
	return "etcd cluster " + state.ClusterID + " has the members " + phrase.And(names) + "."
}

// detail returns the lead of a row below a step.
func detail(label string) string { return fmt.Sprintf("     %-9s", label) }

var endsWithCommand = lazyregexp.New(`^(?:(.*?(?::| run)) )??((?:kubectl|etcdctl|crictl|mv) .*|ktriage (?:fix|etcd) \S+(?: --.*)?|.* --endpoints=.*)$`)

// sentences turns the clauses that a plan stores into sentences. Names and commands keep their spelling.
func sentences(text string, leadsToCommand bool, state remediate.State) string {
	clauses := part.Split(text, "; ")
	for i, clause := range clauses {
		first, _, _ := strings.Cut(clause, " ")
		if _, isMember := state.Member(strings.TrimRight(first, ":,")); !isMember {
			clause = layout.Capitalize(clause)
		}
		if isLast := i == len(clauses)-1; !isLast || !leadsToCommand && !endsInCode().MatchString(clause) {
			clause = strings.TrimSuffix(clause, ".") + "."
		}
		clauses[i] = clause
	}
	return strings.Join(clauses, " ")
}

// A full stop after a flag, a path or a command would be pasted with it.
var endsInCode = lazyregexp.New(`(?:[ =](?:--|/)\S+|\bktriage (?:fix|etcd|doctor)\b[^,]*)$`)

// pasteable wraps a text, but not a command with which it ends.
func pasteable(s *layout.Screen, lead, text string, state remediate.State) {
	var command string
	if m := endsWithCommand().FindStringSubmatch(text); m != nil {
		text, command = m[1], m[2]
	}
	if text != "" {
		s.Hang(lead, layout.Plain, sentences(text, command != "", state))
		lead = term.Pad("", term.Columns(lead)+2)
	}
	if command != "" {
		s.Raw(lead + s.Paint(layout.Code, command))
	}
}

func guardNames(step remediate.Step) string {
	var names []string
	for _, id := range step.Guards {
		names = append(names, strings.TrimPrefix(string(id), "cure-"))
	}
	return strings.Join(names, ", ")
}

// connected returns a copy of a plan for display, with the run's flags in its commands.
func connected(conn command.Connection, p *remediate.Plan) *remediate.Plan {
	c := *p
	c.Steps, c.Notes = slices.Clone(p.Steps), slices.Clone(p.Notes)
	for i, s := range c.Steps {
		c.Steps[i].Manual, c.Steps[i].Undo = conn.Command(s.Manual), conn.Text(s.Undo)
	}
	for i, note := range c.Notes {
		c.Notes[i] = conn.Text(note)
	}
	return &c
}
