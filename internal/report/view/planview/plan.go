// Package planview renders remediation plans, and the recipes that apply to a report.
package planview

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/remediate"
)

// Write prints a plan with the connection flags in its commands. It escapes the
// text, which may come from a cluster or an untrusted file.
func Write(w io.Writer, conn command.Connection, p *remediate.Plan) {
	p = connected(conn, p)
	clean := term.Clean
	if len(p.State.Members) == 0 {
		fmt.Fprintf(w, "%s on the cluster whose kube-system is %s", clean(p.Recipe), clean(p.State.ClusterID))
	} else {
		fmt.Fprintf(w, "%s on etcd cluster %s: ", clean(p.Recipe), clean(p.State.ClusterID))
	}
	var names []string
	for _, m := range p.State.Members {
		n := m.Name
		if n == p.State.Leader {
			n += " (leads)"
		}
		names = append(names, n)
	}
	fmt.Fprintf(w, "%s\n", clean(strings.Join(names, ", ")))
	for _, n := range p.Notes {
		fmt.Fprintf(w, "  note: %s\n", clean(n))
	}
	if len(p.Steps) == 0 {
		fmt.Fprintln(w, "nothing to do")
		return
	}
	for i, s := range p.Steps {
		fmt.Fprintf(w, "\n%d. %s\n", i+1, clean(s.Describe()))
		fmt.Fprintf(w, "   why      %s\n", clean(s.Why))
		if s.Effect != "" {
			fmt.Fprintf(w, "   clients  %s\n", clean(s.Effect))
		}
		fmt.Fprintf(w, "   by hand  %s\n", clean(s.Manual))
		fmt.Fprintf(w, "   undo     %s\n", clean(s.Undo))
		var gs []string
		for _, g := range s.Guards {
			gs = append(gs, strings.TrimPrefix(string(g), "cure-"))
		}
		fmt.Fprintf(w, "   guards   %s\n", clean(strings.Join(gs, ", ")))
	}
	if p.Digest != "" { // a preview from a capture cannot be applied
		fmt.Fprintf(w, "\nplan %.12s of state %.12s, valid until %s\n", p.Digest, p.StateDigest, p.Created.Add(time.Duration(p.ValidFor)).Format(time.RFC3339))
	}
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
