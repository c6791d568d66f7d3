package ownrules

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
)

// page writes the rule's page, with the sections that all pages have.
func (k *compiler) page(o *own, c *checks.Check) string {
	var b strings.Builder
	r := k.rule
	fmt.Fprintf(&b, "# %s\n\n%s\n\n## What it looks at\n", r.ID, oneLine(r.Title))
	if r.Metric != nil {
		fmt.Fprintf(&b, "The %s of each instance (%s)", code(metricWords(r.Metric)), c.Component)
	} else {
		fmt.Fprintf(&b, "The fact %s: %s", code(r.Fact), o.fact.Describe())
	}
	b.WriteString(".")
	if r.Value != "" {
		fmt.Fprintf(&b, " Of it, %s.", code(r.Value))
	}
	for _, l := range o.limits {
		side := "above"
		if l.below {
			side = "below"
		}
		fmt.Fprintf(&b, " %s %s %s.", title(l.status), side, l.threshold)
	}
	for _, w := range o.when {
		fmt.Fprintf(&b, " %s when %s.", title(w.status), code(w.text))
	}
	fmt.Fprintf(&b, "\nThe rule is written in %s.\n", o.from)
	fmt.Fprintf(&b, "\n## Why it matters\n%s\n", cmp.Or(strings.TrimSpace(r.Why), "The configuration does not say (key `why`)."))
	b.WriteString("\n## What to do\n")
	if len(r.Remedies) == 0 {
		b.WriteString("The configuration does not say (key `remedies`).\n")
	}
	for _, x := range r.Remedies {
		fmt.Fprintf(&b, "- %s", oneLine(x.Title))
		if x.Command != "" {
			fmt.Fprintf(&b, ": %s (%s)", code(x.Command), x.Risk)
		}
		b.WriteString("\n")
	}
	fmt.Fprintf(&b, "\n## When it is wrong\nThis is a custom rule with thresholds from the configuration. A value "+
		"that %s does not provide, or that cannot\nbe computed, is unknown and never ok.\n", code(o.fact.Name()))
	fmt.Fprintf(&b, "\n## Facts\n%s.\n", code(o.fact.Name()))
	return b.String()
}

func title(s checks.Status) string {
	return map[checks.Status]string{checks.Critical: "Critical", checks.Warning: "Warning"}[s]
}

// code is text between backquotes, as many as it takes.
func code(s string) string {
	s = oneLine(s)
	if strings.Contains(s, "`") {
		return "`` " + strings.ReplaceAll(s, "``", "` `") + " ``"
	}
	return "`" + s + "`"
}
