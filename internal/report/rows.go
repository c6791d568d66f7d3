package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/quotation"
)

// A Row is one labelled field below a headline. It is shown whole or not at all.
type Row struct {
	Label    RowLabel
	Text     string
	Priority Priority
	Quoted   bool // it holds the cluster's own text
}

// Title returns the label with a capital.
func (r Row) Title() string { return strings.ToUpper(string(r.Label[:1])) + string(r.Label[1:]) }

// A RowLabel says what a row holds.
type RowLabel string

// The labels of the rows that are not plain evidence.
const (
	RowQuote      RowLabel = "quote"
	RowTime       RowLabel = "time"
	RowChanged    RowLabel = "changed"
	RowAlso       RowLabel = "also"
	RowSeenBy     RowLabel = "seen by"
	RowConfidence RowLabel = "confidence"
	RowImpact     RowLabel = "impact"
)

// A Priority says how soon a row is left out when space is short.
type Priority int

// The priorities, the highest first.
const (
	Required Priority = iota
	Supporting
	Context
	Detail
)

// Rows returns every field of a problem that goes between its headline and its steps, for formats that list its
// symptoms and other targets themselves.
func (p Problem) Rows() []Row {
	return distinctRows(p.Headline(), p.causeRows(), p.objectRows(), p.examinedRows(), p.stateRows(p.When()), p.assessmentRows())
}

// BriefRows has the evidence for the default screen, with the other targets and the worst symptom.
func (r *Report) BriefRows(p Problem) []Row {
	return distinctRows(p.Headline(), p.otherTargetRows(), p.causeRows(), p.worstSymptomRows(), p.objectRows(), p.examinedRows(), p.stateRows(r.Course(p)))
}

// Rows returns the fields that go below the finding's headline. Those of advice say why it is not a problem.
func (f Finding) Rows() []Row {
	rows := descriptionRows(f.Description)
	for _, n := range f.Notes {
		if n.Role == checks.NoteExcuse && f.Status == checks.Info {
			rows = append(rows, Row{Label: "note", Text: n.Text})
		}
	}
	return distinctRows(f.Headline(), rows)
}

// EntryRows returns what a list of problems needs beside the headline: the quotation, if the cause names no specific fault.
func (p Problem) EntryRows() []Row {
	if diagnose.ConfidenceOf(p.Condition) == diagnose.Confirmed && p.Condition != condition.FatalError {
		return nil
	}
	return distinctRows(p.Headline(), firstQuoteRow(p.Quotes, Required))
}

// distinctRows joins groups of rows, without those that are empty or that the headline or another row contains.
// A row gives way only to one that is kept at least as long.
func distinctRows(headline string, groups ...[]Row) (out []Row) {
	all := slices.Concat(groups...)
	for _, row := range all {
		contains := func(other Row) bool { return other.Priority <= row.Priority && mentions(other.Text, row.Text) }
		extends := func(other Row) bool { return contains(other) && !mentions(row.Text, other.Text) }
		isRepeated := slices.ContainsFunc(out, func(other Row) bool { return other.Text == row.Text && contains(other) })
		isCovered := slices.ContainsFunc(all, func(other Row) bool {
			return (row.Priority >= Context || (other.Label == row.Label && !row.Quoted)) && extends(other)
		})
		isInHeadline := !row.Quoted && mentions(headline, row.Text) // a quotation is the proof of what it repeats
		if row.Text != "" && !isInHeadline && !isRepeated && !isCovered {
			out = append(out, row)
		}
	}
	return out
}

func descriptionRows(d checks.Description) (rows []Row) {
	notes := func(role checks.NoteRole, priority Priority) {
		for _, n := range d.Notes {
			if n.Role == role {
				rows = append(rows, Row{Label: noteLabel(role), Text: n.Text, Priority: priority})
			}
		}
	}
	for _, q := range d.Quotes {
		priority := Required
		if q.Paraphrased && q.File == "" { // it adds neither a fact nor a place to look
			priority = Detail
		}
		rows = append(rows, quoteRow(q, priority))
	}
	notes(checks.NoteReason, Required)
	notes(checks.NoteCaveat, Required)
	rows = append(rows, Row{Label: "effect", Text: d.Effect, Priority: Supporting})
	for _, m := range d.Measurements {
		if m.Label != "" {
			rows = append(rows, measurementRow(m))
		}
	}
	notes(checks.NoteDetail, Detail)
	notes(checks.NoteTime, Context)
	notes(checks.NoteEnding, Required)
	return rows
}

func noteLabel(role checks.NoteRole) RowLabel {
	switch role {
	case checks.NoteTime: // it can say how often, too
		return "history"
	case checks.NoteEnding:
		return "state"
	}
	return RowLabel(role)
}

func quoteRow(q checks.Quote, priority Priority) Row {
	source := position(q)
	if !strings.Contains(source, q.Writer) {
		source = joinNonEmpty(" wrote at ", q.Writer, source)
	}
	return Row{Label: RowQuote, Text: joinNonEmpty(": ", source, quotation.Mark(q.Text)), Priority: priority, Quoted: true}
}

// firstQuoteRow returns the first quotation that adds to its cause, if any does.
func firstQuoteRow(quotes []checks.Quote, priority Priority) []Row {
	for _, q := range quotes {
		if !q.Paraphrased {
			return []Row{quoteRow(q, priority)}
		}
	}
	return nil
}

// position returns "file:line", or as much of it as is known.
func position(q checks.Quote) string {
	if q.File == "" || q.Line == 0 {
		return q.File
	}
	return fmt.Sprintf("%s:%d", q.File, q.Line)
}

func measurementRow(m checks.Measurement) Row {
	text := m.Label + " is " + m.Value.Text
	switch {
	case m.Limit == checks.NoLimit:
	case m.Floor:
		text += " (minimum " + m.Limit.Text + ")"
	default:
		text += " (threshold " + m.Limit.Text + ")"
	}
	return Row{Label: "value", Text: text, Priority: Supporting}
}

// causeRows describes the cause, and who or what is behind it.
func (p Problem) causeRows() []Row {
	rows, usage := descriptionRows(p.Description), Required
	if p.Budget != nil {
		rows = append(rows, Row{Label: RowTime, Text: p.Budget.String()})
	}
	if p.Taker != "" { // the reason names it
		usage = Detail
	} else if p.Budget != nil {
		usage = Supporting
	}
	for _, e := range p.Evidence {
		if IsUsage(e) {
			rows = append(rows, Row{Label: "usage", Text: e.Field + " " + e.Value, Priority: usage})
		}
	}
	for _, o := range p.Origins {
		namesFile := func(edit origin.Origin) bool { return isEdit(edit) && mentions(edit.Summary, o.Name) }
		isToldByOther := (o.Kind == origin.File && slices.ContainsFunc(p.Origins, namesFile)) ||
			slices.ContainsFunc(p.Origins, func(other origin.Origin) bool { return isCreatedFor(other, o) })
		if !isToldByOther {
			rows = append(rows, Row{Label: originLabel(o), Text: o.Summary})
		}
	}
	return rows
}

// isCreatedFor reports whether an object names another one, and was created together with it, as a policy's binding usually is.
func isCreatedFor(o, named origin.Origin) bool {
	areCreated := o.Action == origin.Created && named.Action == origin.Created && o.Manager == named.Manager
	return areCreated && o.Kind != named.Kind && named.Effect == "" && mentions(o.Effect, named.Name) && o.Time.Sub(named.Time).Abs() <= time.Second
}

// isEdit reports whether an origin is a setting of an instance that was just changed.
func isEdit(o origin.Origin) bool { return o.Instance != "" && o.Field != "" }

// originLabel does not call a change the origin: the headline says whether it is the cause.
func originLabel(o origin.Origin) RowLabel {
	if o.Time.IsZero() && !isEdit(o) {
		return "origin"
	}
	return RowChanged
}

// otherTargetRows names those that have the problem too, and those that only report it.
func (p Problem) otherTargetRows() (rows []Row) {
	const mostNamed = 3
	own := subjectName(p.Target, p.Subject)
	var affected, witnesses []string
	for _, a := range p.Also {
		names, name := &affected, subjectName(a.Target, a.Subject)
		if a.Witness {
			names = &witnesses
		}
		if name == own { // another view of the same subject
			if instanceName(a.Target) == "" || a.Target.Is(p.Target) || mentions(own, a.Target.Name) {
				continue
			}
			names, name = &witnesses, ProcessName(a.Target)
		}
		if !slices.Contains(*names, name) {
			*names = append(*names, name)
		}
	}
	return []Row{
		{Label: RowAlso, Text: listNames(affected, mostNamed)},
		{Label: RowSeenBy, Text: listNames(witnesses, mostNamed), Priority: Supporting},
	}
}

// listNames names a program only once if all are its instances: "etcd on cp-2 and cp-3".
func listNames(names []string, most int) string {
	var program string
	var nodes []string
	for i, name := range names {
		before, node, hasNode := strings.Cut(name, " on ")
		if !hasNode || (i > 0 && before != program) {
			return checks.List(names, most)
		}
		program, nodes = before, append(nodes, node)
	}
	return joinNonEmpty(" on ", program, checks.List(nodes, most))
}

// Lists reports whether a symptom is listed. Those that have ended are, if their problem is not happening either.
func (p Problem) Lists(s Symptom) bool {
	return s.Status.Bad() || (s.Status == checks.Info && !p.Active())
}

// HasCondition reports whether the problem's cause or one of its present symptoms is a condition.
func (p Problem) HasCondition(k condition.Kind) bool {
	return p.Condition == k || slices.ContainsFunc(p.Symptoms, func(s Symptom) bool { return s.Condition == k && s.Status.Bad() })
}

// ListedSymptoms returns the symptoms that the problem lists.
func (p Problem) ListedSymptoms() []Symptom {
	return slices.DeleteFunc(slices.Clone(p.Symptoms), func(s Symptom) bool { return !p.Lists(s) })
}

// worstSymptomRows show the worst consequence of the cause.
func (p Problem) worstSymptomRows() []Row {
	symptoms := slices.DeleteFunc(p.ListedSymptoms(), func(s Symptom) bool {
		isAnotherMessage := s.Subject == p.Subject && len(s.Quotes) > 0 && p.QuotesCause()
		isRepeated := s.Cause != "" && (s.Cause == p.Cause || s.Cause == p.Effect)
		restates := slices.ContainsFunc(p.Symptoms, func(other Symptom) bool { // several functions may give the same account
			return other.Restates && other.Subject == s.Subject && other.Cause == s.Cause
		})
		return restates || isAnotherMessage || isRepeated
	})
	if len(symptoms) == 0 {
		return nil
	}
	worst := slices.MaxFunc(symptoms, func(a, b Symptom) int {
		return cmp.Or(a.Status.Severity()-b.Status.Severity(), p.distanceTo(b)-p.distanceTo(a))
	})
	row := Row{Label: "symptom", Text: worst.Headline(), Priority: Supporting}
	if worst.HasEnded() {
		row.Text += " (this has ended)"
	}
	// A changed setting or an unconfirmed cause is borne out by the error that follows from it.
	needsProof := !p.QuotesCause() && (p.Change != nil || p.Confidence != diagnose.Confirmed)
	if needsProof {
		return append([]Row{row}, firstQuoteRow(worst.Quotes, Supporting)...)
	}
	return []Row{row}
}

// distanceTo is 1 for a symptom on another node than the cause, which a reader may take for a second suspect, and else 0.
func (p Problem) distanceTo(s Symptom) int {
	if p.Subject.Node != "" && s.Subject.Node != "" && p.Subject.Node != s.Subject.Node {
		return 1
	}
	return 0
}

func (p Problem) stateRows(when string) []Row {
	rows := []Row{{Label: "state", Text: when}}
	if p.State == condition.PhaseOngoing && !p.CauseEnded { // which the headline implies
		rows[0].Priority = Context
	}
	if !p.KnownSince.IsZero() {
		rows = append(rows, Row{Label: "state", Text: "this is not new: ktriage first saw it at " + healthy.Stamp(p.KnownSince)})
	}
	for _, l := range p.Leads {
		rows = append(rows, Row{Label: "lead", Text: l.Summary + ", which may be a coincidence"})
	}
	return rows
}

func (p Problem) assessmentRows() []Row {
	priority := Context
	if p.Impact.Compare(impact.Blocking) <= 0 { // the whole cluster suffers
		priority = Required
	}
	return []Row{{Label: RowConfidence, Text: p.Because}, {Label: RowImpact, Text: p.Suffering(), Priority: priority}}
}
