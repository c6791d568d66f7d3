package logs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// page writes a check's page from its catalogue entries.
func page(c *interpret.Check) string {
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\n\n## What it looks at\nThese messages, in any log, Event or command output.\n", c.ID)
	fmt.Fprintf(&b, "It passes only if output of %s was read to its end.\n", writers(c))
	for _, e := range c.Entries {
		fmt.Fprintf(&b, "\n%s (%s):\n\n    %s\n", e.Summary(), weight(e), e.Yes[0])
	}
	if from := projects(c); from != "" {
		fmt.Fprintf(&b, "\nSource: %s.\n", from)
	}
	fmt.Fprintf(&b, "\n## Why it matters\n%s\n\n## What to do\nFor the steps of just one message, pass it to `ktriage explain` in quotes.\n", c.Why)
	writeRemedies(&b, c.Remedies)
	for _, e := range c.Entries {
		if len(e.Remedies) > 0 && len(c.Entries) > 1 {
			fmt.Fprintf(&b, "\nFor \"%s\":\n", e.Summary())
		}
		writeRemedies(&b, e.Remedies)
	}
	b.WriteString("\n## When it is wrong\nA log describes the past, and may stop before the recovery. " +
		"Trouble that ended, or that belongs to\na normal start, is only advice.\n\n## Facts\n")
	for _, f := range needs(c) {
		fmt.Fprintf(&b, "`%s`\n", f.Name())
	}
	return b.String()
}

// Explain returns a short page on one message: what it means, and what to do. It reports false if no check knows the message.
func Explain(message string) (string, bool) {
	r, ok := interpret.Message("", message)
	if !ok || r.Entry.Check == nil || r.Entry.Check.ID == interpret.UnclassifiedCheck {
		return "", false
	}
	var b strings.Builder
	c := r.Entry.Check
	fmt.Fprintf(&b, "# %s\n\nThis message means: %s.\n", c.ID, r.Diagnosis)
	if !r.Entry.Trouble() {
		b.WriteString("It is not a problem by itself.\n")
	} else if r.Entry.Has(interpret.Transient) {
		b.WriteString("Healthy clusters log it too, so it matters only if it persists.\n")
	}
	if steps := r.Remedies(); r.Entry.Trouble() && len(steps) > 0 {
		b.WriteString("\n## What to do")
		isDangerous := func(r interpret.Remedy) bool { return r.Risk == interpret.Dangerous }
		writeRemedies(&b, slices.DeleteFunc(slices.Clone(steps), isDangerous))
		if slices.ContainsFunc(steps, isDangerous) {
			b.WriteString("\nThe other repairs can lose data, and one message does not show which is safe. Let a diagnosis choose.\n\n    ktriage doctor\n")
		}
	}
	fmt.Fprintf(&b, "\n## Why it matters\n%s\n\nFor the other messages of this check:\n\n    ktriage explain %s\n", c.Why, c.ID)
	return b.String(), true
}

// projects names the upstream projects that write a check's messages. The catalogue has the files.
func projects(c *interpret.Check) string {
	var names []string
	for _, e := range c.Entries {
		for _, w := range e.Wordings {
			for _, s := range w.Sources {
				name, _, _ := strings.Cut(s, " ")
				name, _, _ = strings.Cut(strings.TrimPrefix(name, "github.com/"), "@")
				switch {
				case name == "observed":
					name = "public reports"
				case name == "any":
					continue
				case name == "go":
					name = "Go"
				case strings.HasPrefix(name, "k8s.io/"):
					name = "Kubernetes"
				case strings.HasPrefix(name, "go.etcd.io/"):
					name = "etcd"
				}
				if !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
		}
	}
	return strings.Join(names, ", ")
}

func weight(e *interpret.Entry) string {
	switch {
	case !e.Trouble():
		return "never a problem"
	case e.Has(interpret.Critical):
		return "critical"
	case e.Has(interpret.Transient):
		return "a problem unless it proves transient"
	case e.Has(interpret.Race) && !e.Has(interpret.Retried):
		return "a problem if it lasts, as a retry usually succeeds"
	case e.Few > 1:
		return fmt.Sprintf("a problem from %d lines in one episode", e.Few)
	}
	return "one line is a problem"
}

// writers names the programs whose output a check needs.
func writers(c *interpret.Check) string {
	if len(c.Logs) == 0 {
		return "any program"
	}
	var names []string
	for _, e := range c.Logs {
		names = append(names, string(e))
	}
	return strings.Join(names, " or ")
}

// writeRemedies writes each remedy, with its command unless that needs a name from a message.
func writeRemedies(b *strings.Builder, rs []interpret.Remedy) {
	for i, r := range rs {
		text := r.ForCheck()
		text.Command = ""
		step, _ := advice.Build(command.Place{}, text)
		title := step.Title()
		statesCost := r.Cost.Confined || r.Cost.Restarts != "" || r.Cost.GivesUp != ""
		byHand := i > 0 && r.Command == "" && r.Effect != "" && r.Effect == rs[i-1].Effect && strings.Contains(rs[i-1].Command, "ktriage fix ")
		if byHand {
			title = "if you cannot use that command, " + title
		}
		if r.Effect == effect.Restore { // a report offers it only then
			title = "if a majority of the members has lost its data, " + title
		}
		switch {
		case r.Risk == interpret.Dangerous:
			title += ". This step is dangerous"
		case r.Risk == interpret.Disruptive && !statesCost && !byHand:
			title += ". This can interrupt the component that you change"
		}
		fmt.Fprintf(b, "\n%s%s.\n", strings.ToUpper(title[:1]), title[1:])
		_, complete := r.Fill(nil)
		if line, ok := (command.Place{}).Write(r.Command); ok && complete && line != "" {
			fmt.Fprintf(b, "\n    %s\n", line)
		}
	}
}
