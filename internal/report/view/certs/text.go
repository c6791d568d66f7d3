package certs

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Draw adds the table to a screen.
func (t Table) Draw(s *layout.Screen, _ bool) {
	t.headline(s)
	table := layout.Table{Title: "expires", Headings: []string{"left", "certificate"}, Prose: true}
	for _, r := range together(t.Rows, t.At) {
		effect := "(on expiry, " + r.Breaks + ")"
		if r.Breaks == breaksNothing {
			effect = "(self-signed and not verified, so expiry has no effect)"
		}
		table.Rows = append(table.Rows,
			[]layout.Cell{{Text: r.NotAfter.Format(time.DateOnly)}, r.left(t.At), {Text: r.name()}},
			[]layout.Cell{{}, {}, {Text: effect, Tone: layout.Faint}})
	}
	s.Gap()
	s.Table(table)

	signers := layout.Table{Title: "ID of the service account signing key", Headings: []string{"accepted by"}, Prose: true}
	for _, set := range t.same() {
		for _, key := range set.keys {
			signers.Add(key, apiServers(set.who))
		}
	}
	s.Gap()
	s.Table(signers)

	s.Gap()
	s.Row("CSRs", t.requestSentences()...)
	label := "Unknown"
	for _, g := range merge(t.Unseen) {
		s.Row(label, "ktriage did not read "+checks.List(g.of, 4)+".")
		label = ""
		s.Hang(s.Label("")+"  ", layout.Plain, layout.Sentence(part.Reason(g.Detail)))
		if advice, command, ok := strings.Cut(g.Remedy, "run: "); ok {
			s.Hang(s.Label("")+"  ", layout.Plain, layout.Capitalize(advice+"run:"))
			s.Command("", command)
		} else if g.Remedy != "" {
			s.Hang(s.Label("")+"  ", layout.Plain, layout.Capitalize(g.Remedy))
		}
	}
}

func (t Table) requestSentences() (out []string) {
	for _, q := range t.Requests {
		out = append(out, fmt.Sprintf("%s has %s. The oldest has waited %s.",
			q.Signer, checks.Count(q.Pending, "pending request"), checks.Span(time.Duration(q.OldestSeconds*float64(time.Second)))))
	}
	if len(out) == 0 && !slices.ContainsFunc(t.Unseen, func(u Unseen) bool { return u.Kind == "request" }) {
		return []string{"No CertificateSigningRequest is pending."}
	}
	return out
}

// together puts rows into one that say the same of several instances.
func together(rows []Row, at time.Time) []Row {
	var out []Row
	for _, r := range rows {
		isSameFile := func(o Row) bool {
			isOnOtherNode := r.Node != "" && o.Node != "" && !slices.Contains(strings.Split(o.Node, ", "), r.Node)
			return isOnOtherNode && o.Of == r.Of && o.Kind == r.Kind && o.DaysLeft == r.DaysLeft && o.left(at) == r.left(at)
		}
		if i := slices.IndexFunc(out, isSameFile); i >= 0 {
			out[i].Node += ", " + r.Node
			continue
		}
		kind, name, ok := strings.Cut(r.Of, "/")
		i := slices.IndexFunc(out, func(o Row) bool {
			of, _, _ := strings.Cut(o.Of, "/")
			return ok && r.Kind == Serving && o.Kind == Serving && of == kind && o.Breaks == r.Breaks && o.DaysLeft == r.DaysLeft && o.left(at) == r.left(at)
		})
		if i < 0 || kind == "service" || kind == "" {
			out = append(out, r)
			continue
		}
		out[i].Of += ", " + name
	}
	return out
}

func (r Row) name() string {
	if r.Node == "" {
		return describe(r.Kind, r.Of)
	}
	return describe(r.Kind, r.Of) + " on " + phrase.And(strings.Split(r.Node, ", "))
}

// left says how much longer a certificate is valid.
func (r Row) left(at time.Time) layout.Cell {
	switch r.validity(at) {
	case expired:
		return layout.Cell{Text: "EXPIRED", Tone: layout.Critical}
	case notYetValid:
		return layout.Cell{Text: "NOT YET VALID", Tone: layout.Critical}
	case expiring:
		return layout.Cell{Text: r.span(at) + " !", Tone: layout.Warning}
	}
	return layout.Cell{Text: r.span(at)}
}

type keys struct{ who, keys []string }

// same puts API servers together that know the same keys.
func (t Table) same() []keys {
	var out []keys
	for _, k := range t.Keys {
		i := slices.IndexFunc(out, func(x keys) bool { return slices.Equal(x.keys, k.Keys) })
		if i < 0 {
			out = append(out, keys{keys: k.Keys})
			i = len(out) - 1
		}
		out[i].who = append(out[i].who, k.Of)
	}
	return out
}

type gaps struct {
	Unseen
	of []string
}

// merge puts together what is not seen for the same reason.
func merge(us []Unseen) []gaps {
	var out []gaps
	for _, u := range us {
		i := slices.IndexFunc(out, func(x gaps) bool { return x.Reason == u.Reason && x.Detail == u.Detail })
		if i < 0 {
			out = append(out, gaps{Unseen: u})
			i = len(out) - 1
		}
		if name := "the " + describe(u.Kind, u.Of); !slices.Contains(out[i].of, name) {
			out[i].of = append(out[i].of, name)
		}
	}
	return out
}
