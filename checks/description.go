package checks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
)

// A Description is what a finding says to its reader. Reports show or leave out whole fields of it.
// Cause, Effect and Notes are ktriage's own words, so no decision may depend on them.
type Description struct {
	// Subject is the thing that the finding is about.
	Subject condition.Ref `json:"subject,omitzero"`
	// Cause is the diagnosis, as a clause that can follow the subject's name: "database fills 98% of its 2.0 GiB quota".
	Cause string `json:"cause,omitempty"`
	// Predicate is set if the subject's name, a space and Cause form one sentence, with which the summary then begins.
	Predicate bool `json:"predicate,omitempty"`
	// Effect is what follows from it, as a clause of its own: "etcd rejects writes at 100%".
	Effect       string        `json:"effect,omitempty"`
	Measurements []Measurement `json:"measurements,omitempty"`
	Quotes       []Quote       `json:"quotes,omitempty"`
	Notes        []Note        `json:"notes,omitempty"`
	// Change is the setting that differs from its good value, if the finding is about one.
	Change *condition.Change `json:"change,omitempty"`
}

// A Quote is the cluster's own text: a log line, an error, or the message of an Event or a status condition.
type Quote struct {
	Text string `json:"text"`
	// Writer is the program or pod that wrote it, if that is not the subject.
	Writer string `json:"writer,omitempty"`
	File   string `json:"file,omitempty"`
	Line   int    `json:"line,omitempty"`
	Count  int    `json:"count,omitempty"`
	// Paraphrased is set if the cause already says what matters in it.
	Paraphrased bool `json:"paraphrased,omitempty"`
}

// A Note is a clause that adds to a finding, and can be read by itself.
type Note struct {
	Role NoteRole `json:"role"`
	Text string   `json:"text"`
}

// A NoteRole says what a note contributes, and so when it is shown.
type NoteRole string

// The roles.
const (
	NoteReason NoteRole = "reason" // who or what is behind the cause; the operator needs it to act
	NoteCaveat NoteRole = "caveat" // a limit of what is known; without it the cause would overstate
	NoteTime   NoteRole = "time"   // since when, or how often
	NoteDetail NoteRole = "detail" // supports the cause, and may be left out
	NoteExcuse NoteRole = "excuse" // why it is only advice; left out if a symptom makes it the cause of a problem
	NoteEnding NoteRole = "ending" // why the condition counts as over
)

// Sentence joins the fields into the one line that is a finding's Summary.
func (d Description) Sentence() string {
	var b strings.Builder
	add := func(separator, text string) {
		if b.Len() > 0 && text != "" {
			b.WriteString(separator)
		}
		b.WriteString(text)
	}
	if d.Predicate {
		add("", d.Subject.String())
	}
	add(" ", d.Cause)
	for _, q := range d.Quotes {
		switch {
		case q.Paraphrased:
		case q.Writer == "":
			add(": ", `"`+q.Text+`"`)
		default:
			add("; ", q.Writer+` reports: "`+q.Text+`"`)
		}
	}
	add("; ", d.Effect)
	for _, n := range d.Notes {
		add("; ", n.Text)
	}
	return b.String()
}

// Described returns the finding's description. A Summary that was assigned directly, as other modules may do, is its cause.
func (f Finding) Described() Description {
	d := f.Description
	if f.Summary == "" || f.Summary == d.Sentence() {
		return d
	}
	d.Cause, d.Effect, d.Notes, d.Quotes = f.Summary, "", nil, slices.Clone(d.Quotes)
	d.Predicate = false
	for i := range d.Quotes {
		d.Quotes[i].Paraphrased = true
	}
	return d
}

// Revise returns the finding as a verdict, so that a later step can add to its description.
func (f *Finding) Revise() *Verdict { return (*Verdict)(f) }

// describe changes the description, and derives the summary from it.
func (v *Verdict) describe(change func(*Description)) *Verdict {
	v.Description = Finding(*v).Described()
	change(&v.Description)
	v.Summary = v.Sentence()
	return v
}

// About names the subject, where the target does not give its kind.
func (v *Verdict) About(subject condition.Ref) *Verdict {
	return v.describe(func(d *Description) { d.Subject = subject })
}

// SaidOf is About for a cause that continues the subject's name, such as "is scaled to 0". The summary begins with that name.
func (v *Verdict) SaidOf(subject condition.Ref) *Verdict {
	return v.describe(func(d *Description) { d.Subject, d.Predicate = subject, true })
}

// WithDescription replaces the whole description.
func (v *Verdict) WithDescription(with Description) *Verdict {
	return v.describe(func(d *Description) { *d = with })
}

// WithCause replaces the cause.
func (v *Verdict) WithCause(format string, a ...any) *Verdict {
	return v.describe(func(d *Description) { d.Cause = fmt.Sprintf(format, a...) })
}

// WithEffect sets the effect.
func (v *Verdict) WithEffect(format string, a ...any) *Verdict {
	return v.describe(func(d *Description) { d.Effect = fmt.Sprintf(format, a...) })
}

// Note adds a note, unless it is empty or the finding has it.
func (v *Verdict) Note(role NoteRole, format string, a ...any) *Verdict {
	n := Note{role, fmt.Sprintf(format, a...)}
	if n.Text == "" || slices.Contains(v.Notes, n) {
		return v
	}
	return v.describe(func(d *Description) { d.Notes = append(slices.Clip(d.Notes), n) })
}

// Quote adds a quotation, unless it is empty or the finding has it.
func (v *Verdict) Quote(q Quote) *Verdict {
	if q.Text == "" || slices.Contains(v.Quotes, q) {
		return v
	}
	return v.describe(func(d *Description) { d.Quotes = append(slices.Clip(d.Quotes), q) })
}

// Quoting adds a message of the subject's own.
func (v *Verdict) Quoting(text string) *Verdict { return v.Quote(Quote{Text: text}) }
