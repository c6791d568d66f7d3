package pending

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/fit"
	"github.com/ktriage/ktriage/internal/lazyregexp"
	"github.com/ktriage/ktriage/internal/origin"
)

// ExamplePod is the attribute with which a finding names the pod, as namespace/name, whose steps it takes.
const ExamplePod condition.Key = "example-pod"

// Gated marks a finding about pods with scheduling gates.
const Gated = "gated"

// Steps returns the group's first change as remedies: a look if it needs one, the repair, and its verification.
func (g Group) Steps() (steps []checks.Remedy) {
	if len(g.Changes) == 0 {
		return nil
	}
	c, s := g.Changes[0], subjectOf(g.pod)
	if c.look.command != "" {
		command, _ := uncomment(c.look.command)
		steps = append(steps, step(checks.Inspect, c.look.title, command))
	}
	title := c.Summary
	if c.Unless != "" {
		title += ", unless " + c.Unless
	}
	var commands []string
	for _, line := range c.repair {
		command, comment := uncomment(line)
		if commands = append(commands, command); comment != "" {
			title += " (" + comment + ")"
		}
	}
	if others := len(g.owners) - 1; others > 0 && c.Harm == fit.PodOnly {
		title += "; the same blocks " + checks.Count(others, "more workload")
	}
	if i := slices.IndexFunc(g.Changes[1:], func(o Change) bool { return differs(c, o) }); i >= 0 {
		title += "; the alternative is to " + g.Changes[1+i].Summary
	}
	fix := step(checks.Repair, title, strings.Join(commands, " && "))
	fix.Risk, fix.Manual = checks.Disruptive, fix.Manual || c.Manual
	return append(steps, fix, s.verify())
}

// Admit returns the repair that would get a group's rejected pods admitted. It is always a decision. There is none
// if the fault lies outside their workload and namespace, as with a webhook that is down.
func (g Group) Admit() []checks.Remedy {
	if len(g.Changes) == 0 || len(g.Changes[0].Commands) == 0 {
		return nil
	}
	title := g.Changes[0].Summary
	command, _ := uncomment(g.Changes[0].Commands[0])
	switch g.By {
	case controllers.ByQuota:
		if g.Unproved || !strings.Contains(command, " patch resourcequota ") {
			return nil // it wants requests specified, or the message has no numbers
		}
		title = "if the namespace may use more, " + title
	case controllers.ByLimitRange:
		if len(g.Changes) == 1 {
			return nil // the message has no numbers, which leaves only a look at the limits
		}
	case controllers.ByServiceAccount, controllers.ByPodSecurity, controllers.ByWebhook, controllers.ByPolicy, controllers.ByInvalid:
	default:
		return nil
	}
	switch {
	case strings.Contains(command, " edit job"): // its template is immutable
		title, command = title+", and create the Job again", ""
	case strings.Contains(command, " set resources "):
		title += "; the command changes every container, unless you name one with -c"
	}
	r := step(checks.Repair, title, command)
	r.Risk, r.Manual = checks.Disruptive, true
	return []checks.Remedy{r}
}

// differs reports whether o is another sort of change than c, and one for nodes that are meant for the pod.
func differs(c, o Change) bool {
	return len(c.Edits) > 0 && (len(o.Edits) == 0 || c.Edits[0].Kind != o.Edits[0].Kind) && !o.astray
}

func uncomment(line string) (command, comment string) {
	command, comment, _ = strings.Cut(line, "   # ")
	return command, comment
}

var (
	// A report expands braces around a word, which only cluster text can have brought into a command.
	expandable = lazyregexp.New(`\{[a-z]`)
	blank      = lazyregexp.New(` (` + noNamespace + `|` + noPod + `)\b`)
)

func step(role checks.Role, title, command string) checks.Remedy {
	r := checks.Remedy{Title: title, Command: command, Risk: checks.ReadOnly, Role: role}
	if expandable().MatchString(command) || strings.Contains(command, "\x00") {
		r.Command = ""
	}
	var blanks []string
	for _, m := range blank().FindAllStringSubmatch(r.Command, -1) {
		if !slices.Contains(blanks, m[1]) {
			blanks = append(blanks, m[1])
		}
	}
	if r.Manual = len(blanks) > 0; r.Manual {
		r.Title += " (replace " + strings.Join(blanks, " and ") + ")"
	}
	return r
}

func (s subject) verify() checks.Remedy {
	switch obj, _, ok := s.object(); {
	case s.ns == noNamespace:
		return step(checks.Verify, "verify that no pod is left Pending", "kubectl get pods -A --field-selector=status.phase=Pending")
	case ok && s.owner.Kind != "ReplicaSet":
		return step(checks.Verify, "verify that its pods become ready", s.kubectl("rollout status %s --timeout=2m", obj))
	}
	return step(checks.Verify, "verify that no pod is left Pending", s.kubectl("get pods --field-selector=status.phase=Pending"))
}

// Undo returns the change that rolls the example's Deployment back to a revision. Sure says that only pods of older ones are ready.
func (g Group) Undo(revision int, what string, sure bool) Change {
	s := subjectOf(g.pod)
	obj, _, _ := s.object()
	c := []Change{repair(fmt.Sprintf("roll %s back to revision %d, from before the rollout that %s", s.holder(), revision, what),
		s.kubectl("rollout undo %s --to-revision=%d", obj, revision))}
	c[0].Manual, c[0].Harm = !sure, fit.PodOnly
	pasteable(c)
	return c[0]
}

// Correct returns the change that edits the object which gave the example a blocking value, and recreates the pods.
func (g Group) Correct(o origin.Origin) Change {
	s := subjectOf(g.pod)
	edit, id := "kubectl edit "+strings.ToLower(o.Kind)+" "+word(o.Name), o.Name
	if o.Namespace != "" {
		edit, id = "kubectl -n "+word(o.Namespace)+strings.TrimPrefix(edit, "kubectl"), o.Namespace+"/"+o.Name
	}
	commands := []string{edit}
	if obj, _, ok := s.object(); ok && s.replace() == nil {
		commands = append(commands, s.kubectl("rollout restart %s", obj))
	}
	c := []Change{decide(fmt.Sprintf("correct %s %s, then recreate the Pending pods, which keep the value that they were given", o.Kind, id),
		append(commands, s.replace()...)...)}
	pasteable(c)
	return c[0]
}
