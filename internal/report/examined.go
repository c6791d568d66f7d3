package report

import (
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/examine"
)

// objectRows show the objects in one row. The state of a process that is down is in its headline.
func (p Problem) objectRows() []Row {
	var all []string
	priority := Detail
	for _, o := range p.Objects {
		all = append(all, o.String())
		if o.Kind != "Pod" || p.Condition != condition.ProcessDown {
			priority = Supporting
		}
	}
	return []Row{{Label: "object", Text: strings.Join(all, "; "), Priority: priority, Quoted: true}}
}

// examinedRows show each program's log, unless the problem quotes its cause anyway.
func (p Problem) examinedRows() (rows []Row) {
	if p.QuotesCause() {
		return nil
	}
	for rest := p.Examined; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Name == rest[0].Name {
			n++
		}
		if n == 1 && p.Component != collectors.Host { // a host check says so itself
			rows = append(rows, Row{Label: "process", Text: rest[0].State(), Priority: Context})
		}
		rows, rest = append(rows, Row{Label: "log", Text: examine.Log(rest[:n]), Priority: Supporting, Quoted: true}), rest[n:]
	}
	return rows
}
