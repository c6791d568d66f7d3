package interpret

import (
	"slices"
	"strings"
)

// Clauses are the parts of a diagnosis.
type Clauses struct {
	Cause   string
	Remarks []string // what follows a semicolon in the entries' "say" templates
	Effect  string   // the operation that failed as a result, if any
}

// String returns the whole diagnosis.
func (c Clauses) String() string {
	all := slices.Concat([]string{c.Cause}, c.Remarks)
	if c.Effect != "" {
		all = append(all, c.Effect)
	}
	return strings.Join(all, "; ")
}

// Clauses returns the diagnosis in parts. One that a capture has in another release's words is put into
// the present words, unless their templates need entities that the capture did not store. Then it stays whole.
func (r Result) Clauses() Clauses {
	if c := r.clauses(); (r.hasEntities() && !r.needsWriter()) || slices.Equal(unpunctuated(c.String()), unpunctuated(r.Diagnosis)) {
		return c
	}
	return Clauses{Cause: r.Diagnosis}
}

// hasEntities reports whether the templates can be filled in. If no entity is stored, an optional one of the
// main entry counts as missing too. That of an inner error does not, since the quotation has it.
func (m Match) hasEntities() bool {
	for _, e := range []*Entry{m.Entry, m.Error, m.Operation} {
		if e == nil {
			continue
		}
		say := e.say
		if len(m.Entities) > 0 || e != m.Entry {
			say = optionalPart().ReplaceAllString(say, "")
		}
		for _, name := range sayName().FindAllString(say, -1) {
			if m.Entities[strings.Trim(name, "{}")] == "" {
				return false
			}
		}
	}
	return m.Entry != nil
}

// unpunctuated returns the words without the punctuation and the words that join clauses, which differ between releases.
func unpunctuated(diagnosis string) []string {
	words := strings.FieldsFunc(diagnosis, func(r rune) bool { return strings.ContainsRune(" :;()", r) })
	return slices.DeleteFunc(words, func(w string) bool { return w == "because" || w == "the" })
}

func (m Match) clauses() (c Clauses) {
	var causes []string
	for _, e := range []*Entry{m.Entry, m.Error} {
		if e == nil {
			continue
		}
		cause, remark, _ := strings.Cut(e.say, "; ")
		causes = append(causes, render(cause, m.Entities))
		if remark != "" {
			c.Remarks = append(c.Remarks, render(remark, m.Entities))
		}
	}
	if releases := m.releases(); releases != "" { // in place of the entry's guess
		what, _, _ := strings.Cut(causes[0], ": ")
		causes[0] = what + ": " + releases
	}
	switch len(causes) {
	case 1:
		c.Cause = causes[0]
	case 2:
		c.Cause = joinError(causes[0], causes[1], m.Error)
	}
	if m.Operation != nil {
		c.Effect = "as a result, " + render(m.Operation.say, m.Entities)
		c.nameHolder(m.Operation)
	}
	return c
}
