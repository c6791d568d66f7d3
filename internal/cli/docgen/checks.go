package docgen

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
)

// checksIndex writes the list of checks, the false alarms that they avoid, and
// what is not checked.
func checksIndex(pages map[string]string) []byte {
	var b bytes.Buffer
	b.WriteString(generatedNote + "# Checks\n\nEach check describes a healthy state and has a page: `ktriage " +
		"explain CHECK`. See also\n[what is not checked](#not-checked) and [avoided false " +
		"alarms](#false-alarms).\n")
	link := func(id checks.ID) string { return fmt.Sprintf("[%s](%s)", id, pages[string(id)]) }
	for _, component := range collectors.Components {
		first := true
		for _, c := range suite.All() {
			if c.Component != component {
				continue
			}
			if first {
				fmt.Fprintf(&b, "\n## %s\n\n| check | healthy state | reads |\n|---|---|---|\n", component)
				first = false
			}
			fmt.Fprintf(&b, "| %s | %s | %s |\n", link(c.ID), cell(c.Title), facts(c))
		}
	}
	traps(&b, suite.Traps())
	notChecked(&b, suite.Catalogue())
	return b.Bytes()
}

// traps lists the false alarms that are known, and what keeps each out.
func traps(b *bytes.Buffer, all []suite.Trap) {
	b.WriteString("\n## False alarms\n\nObservations that are easy to misdiagnose, and the tests that cover " +
		"them.\n\n| observation | what ktriage does | tests |\n|---|---|---|\n")
	for _, t := range all {
		var held []string
		for _, h := range t.Held {
			switch {
			case h.Test != "":
				_, test, _ := strings.Cut(h.Test, " ")
				held = append(held, "`"+test+"`")
			default:
				held = append(held, "`"+h.Case+"`")
			}
		}
		for _, name := range t.Unread {
			held = append(held, "no fact reads `"+name+"`")
		}
		fmt.Fprintf(b, "| %s | %s | %s |\n", cell(t.What), cell(t.How), strings.Join(slices.Compact(held), ", "))
	}
}

// notChecked lists the known failure conditions that have no check, and why.
func notChecked(b *bytes.Buffer, sections []suite.Section) {
	b.WriteString("\n## Not checked\n\n| condition | reason |\n|---|---|\n")
	for _, s := range sections {
		for _, r := range s.Rejected {
			// The catalogue's modes are distributions, which distributions.md describes.
			if !strings.HasPrefix(string(r.ID), "mode-") {
				fmt.Fprintf(b, "| %s | %s |\n", r.ID, cell(r.Why))
			}
		}
	}
}

// facts lists what a check reads.
func facts(c *checks.Check) string {
	var out []string
	for _, f := range c.Needs {
		out = append(out, "`"+f.Name()+"`")
	}
	return strings.Join(out, " ")
}

// cell keeps a text within a table's cell.
func cell(s string) string { return strings.ReplaceAll(s, "|", `\|`) }
