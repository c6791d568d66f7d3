package interpret

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/model/principal"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A Result is a match put into words.
type Result struct {
	Match
	Diagnosis string
	Quote     string // the innermost part of the error chain
}

// Describe puts a match of a line into words. The result shares no memory with the line.
func (m Match) Describe(l *logline.Line) Result {
	r := Result{Match: m, Quote: quote(l, m.matched)}
	r.matched, r.Entities = "", addDenied(l.Text, addPeer(l.Text, maps.Clone(m.Entities)))
	r.Entities = addWait(l.Text, r.Entities)
	r.Diagnosis = r.clauses().String()
	return r
}

// Why names the innermost error in a few words, or returns "" if the message wraps no known one.
func (r Result) Why() string {
	if r.Error == nil {
		return ""
	}
	why, _, _ := strings.Cut(render(r.Error.say, r.Entities), ": ")
	return why
}

// Headline returns the diagnosis followed by the quoted error.
func (r Result) Headline() string {
	if r.Quote == "" {
		return r.Diagnosis
	}
	return r.Diagnosis + `: "` + r.Quote + `"`
}

// References returns the names that the message contains, and the settings that its entries attribute it to.
func (m Match) References() (names []string) {
	for _, value := range m.Entities {
		if !strings.Contains(value, " ") { // a phrase is no name
			names = append(names, value)
		}
	}
	slices.Sort(names)
	for _, e := range []*Entry{m.Entry, m.Error, m.Operation} {
		if e != nil {
			names = append(names, e.settings...)
		}
	}
	return names
}

// Condition returns what the message shows, and the cause that it names for it, if any.
func (m Match) Condition() (observed, blames condition.Kind) {
	switch {
	case m.Operation != nil && m.Operation.Condition == condition.AuthnFailing && m.Entry.Condition == condition.CertExpired:
		return condition.ClientCertExpired, ""
	case m.Error == nil || m.Error.Rank < defaultRanks[Operation] || m.Error.Condition == "":
		return m.Entry.Condition, ""
	case m.Entry.Kind == Symptom:
		return m.Error.Condition, ""
	}
	return m.Entry.Condition, m.Error.Condition
}

var (
	optionalPart = lazyregexp.New(`\[[^\[\]]*\{\w+\}[^\[\]]*\]`)
	sayName      = lazyregexp.New(`\{\w+\}`)
	commandName  = lazyregexp.New(`(-e )?<(\w+)>`)
	titleName    = lazyregexp.New(`<([\w,]+):([^<>]+)>`)
	// Entities come from untrusted text. Only those that need no quoting go into commands.
	plainWord = lazyregexp.New(`^[\w./:@-]+$`)
)

// render fills in a "say" template.
func render(say string, entities map[string]string) string {
	value := func(name string) string { return entities[strings.Trim(name, "{}")] }
	say = optionalPart().ReplaceAllStringFunc(say, func(part string) string {
		if slices.ContainsFunc(sayName().FindAllString(part, -1), func(n string) bool { return value(n) == "" }) {
			return ""
		}
		return part[1 : len(part)-1]
	})
	return sayName().ReplaceAllStringFunc(say, func(name string) string {
		return cmp.Or(value(name), strings.ToUpper(strings.Trim(name, "{}")))
	})
}

// Remedies returns the next steps, read-only ones first. It leaves out commands
// that need an entity which the message does not name.
func (m Match) Remedies() []Remedy {
	all := slices.Concat(m.Entry.Remedies, m.Entry.Check.Remedies)
	switch {
	case m.Entry.Has(OwnSteps):
		all = m.Entry.Remedies
	case m.Error == nil:
	case m.Entry.Has(Wrapper) && !m.Error.Weak():
		all = slices.Concat(m.Error.Remedies, m.Error.Check.Remedies)
	case m.Entry.Kind == Symptom && m.Error.Condition == condition.RBACDenied && len(m.Error.Remedies) > 0:
		// The server is up and has said why, so the check's questions to it do not apply.
		rest := slices.DeleteFunc(slices.Clone(m.Entry.Check.Remedies), func(r Remedy) bool { return r.Risk == ReadOnly && r.Where == "" })
		all = slices.Concat(m.Error.Remedies, m.Entry.Remedies, rest)
	case m.Entry.Kind == Symptom:
		all = slices.Concat(m.Error.Remedies, all)
	default:
		// An operation knows whose certificate or file it is, and a generic command does not.
		ofError := slices.DeleteFunc(slices.Clone(m.Error.Remedies), func(r Remedy) bool { return r.Risk != ReadOnly && r.Command != "" })
		// The steps of the operation look for a cause, which such an error has named.
		namesCause := slices.Contains([]condition.Kind{condition.NetworkBlocked, condition.DiskFailing, condition.DiskFull}, m.Error.Condition) ||
			(m.Error.Level == condition.NamesCause && m.Error.Condition == condition.ConfigInvalid)
		if namesCause {
			all = slices.Concat(ofError, all)
		} else {
			all = append(all, ofError...)
		}
	}
	// The check's read-only steps are for its messages that leave the cause open. A run of ktriage, or a step that
	// inspects what the message names, may still lead to a more exact repair.
	if m.hasOwnRepair() {
		all = slices.DeleteFunc(slices.Clone(all), func(r Remedy) bool {
			isGeneral := !strings.HasPrefix(r.Command, "{ktriage ") && !commandName().MatchString(r.Command)
			return r.Risk == ReadOnly && isGeneral && slices.Contains(m.Entry.Check.Remedies, r) && !slices.Contains(m.Entry.Remedies, r)
		})
	}
	var out []Remedy
	for _, risk := range []Risk{ReadOnly, Safe, Disruptive, Dangerous} {
		for _, r := range all {
			if r, ok := r.Fill(m.Entities); ok && r.Risk == risk && m.fits(r) && !slices.Contains(out, r) {
				out = append(out, r)
			}
		}
	}
	// A restore is the last resort, however harmless its command.
	restores := func(r Remedy) bool { return r.Effect == effect.Restore }
	return slices.Concat(slices.DeleteFunc(slices.Clone(out), restores), slices.DeleteFunc(out, func(r Remedy) bool { return !restores(r) }))
}

// hasOwnRepair reports whether the message points to its cause, and has a repair that the check's other messages lack.
func (m Match) hasOwnRepair() bool {
	repairs := func(e *Entry) bool {
		return e != nil && e.Kind != Operation && e.Level >= condition.Suggests && slices.ContainsFunc(e.Remedies, func(r Remedy) bool {
			_, isUsable := r.Fill(m.Entities)
			isForSomeMessages := e != m.Entry || len(e.Check.Entries) > 1 || r.For != ""
			return r.Risk == Disruptive && isUsable && isForSomeMessages && m.fits(r)
		})
	}
	return repairs(m.Entry) || repairs(m.Error)
}

func (m Match) fits(r Remedy) bool {
	return (r.For == "" || m.selected(r.For)) && (r.Except == "" || !m.selected(r.Except))
}

// selected reports whether the entity that a selector starts with matches one of the shell patterns after it.
// The entity "error" is the ID of the innermost error's entry. The pattern @everybody stands for [principal.IsEverybody].
func (m Match) selected(selector string) bool {
	words := strings.Fields(selector)
	value := m.Entities[words[0]]
	if words[0] == "error" && m.Error != nil {
		value = m.Error.ID
	}
	return slices.ContainsFunc(words[1:], func(pattern string) bool {
		matches, _ := path.Match(pattern, value) // a malformed pattern matches nothing
		return matches || (pattern == "@everybody" && principal.IsEverybody(value))
	})
}

// fillTitle replaces each "<flag,gate:the setting>" with the first usable entity that it lists, or else with its last part.
func fillTitle(title string, entities map[string]string) string {
	if !strings.Contains(title, "<") {
		return title
	}
	return titleName().ReplaceAllStringFunc(title, func(s string) string {
		m := titleName().FindStringSubmatch(s)
		for name := range strings.SplitSeq(m[1], ",") {
			if value := entities[name]; plainWord().MatchString(value) {
				return value
			}
		}
		return m[2]
	})
}

// Fill puts entities into the title and the command, and reports whether all of the command's were usable. One
// that starts with a dash is usable only as the argument of grep's -e.
func (r Remedy) Fill(entities map[string]string) (Remedy, bool) {
	r.Title = fillTitle(r.Title, entities)
	if !strings.Contains(r.Command, "<") {
		return r, true
	}
	ok := true
	r.Command = commandName().ReplaceAllStringFunc(r.Command, func(s string) string {
		m := commandName().FindStringSubmatch(s)
		value := entities[m[2]]
		ok = ok && plainWord().MatchString(value) && (value[0] != '-' || m[1] != "") && !redact.HasStandIn(value)
		return m[1] + value
	})
	return r, ok
}
