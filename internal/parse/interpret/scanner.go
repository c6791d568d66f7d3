package interpret

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"unsafe"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

const (
	// An error ranked below weakRank, such as a timeout, says nothing without an operation.
	weakRank = 25
	// The message that a process exits with outranks similar ones that it survived.
	fatalBonus = 10
)

// A trigger is a pattern that the prefilter can select, or else a topic.
type trigger struct {
	entry   *Entry
	pattern *pattern
	clears  bool
	topic   Topics
}

var index = sync.OnceValues(func() ([]trigger, *prefilter) {
	var triggers []trigger
	var literals []literal
	for _, c := range Checks() {
		for _, e := range c.Entries {
			for i, p := range slices.Concat(e.match, e.cleared) {
				for _, text := range mostSelective(p.required()) {
					literals = append(literals, literal{text: text, id: len(triggers)})
				}
				triggers = append(triggers, trigger{entry: e, pattern: p, clears: i >= len(e.match)})
			}
		}
	}
	for _, t := range topicLiterals() {
		for _, text := range t.literals {
			literals = append(literals, literal{text: text, id: len(triggers)})
		}
		triggers = append(triggers, trigger{topic: t.topic})
	}
	return triggers, newPrefilter(literals)
})

// A Match is one reading of a message.
type Match struct {
	Entry     *Entry // under whose check it is reported
	Operation *Entry // the symptom that wraps Entry, if Entry is an error
	Error     *Entry // the error that explains Entry, if Entry is an operation or a symptom
	Entities  map[string]string
	Fatal     bool // the process exited with this message

	matched string // the text that identified the cause
	class   string
	by      Emitter
}

// Rank orders matches: causes before failed operations, and those before symptoms.
func (m Match) Rank() int {
	rank := m.Entry.Rank
	if m.Error != nil && m.Entry.Trouble() {
		rank = max(rank, m.Error.Rank) + 1
	}
	if m.Fatal && m.Entry.Has(Broad) {
		return max(rank, Lookup("unclassified-fatal").Rank)
	}
	if m.Fatal && rank >= defaultRanks[Operation] && !m.Entry.Has(Fallback) {
		rank += fatalBonus
	}
	return rank
}

// Precision says how much the message tells about the cause.
func (m Match) Precision() condition.Precision {
	deciding := m.Entry
	if m.Error != nil && m.Error.Level >= deciding.Level {
		deciding = m.Error
	}
	says := deciding.Level
	switch operation := m.Entry.Kind == Operation; {
	case m.Entry.Has(Broad), m.Entry.Has(Fallback):
		if m.Fatal {
			says = max(says, condition.GivesReason)
		}
		return min(says, condition.Suggests)
	case m.Fatal && says == condition.GivesReason && deciding.Kind != Operation && !deciding.Has(Startup):
		return condition.NamesCause // it was not survived, and is not what a dependency says while it starts
	case m.Fatal && (operation || says == condition.GivesReason):
		return max(says, condition.Suggests)
	case operation && m.Error != nil && !m.Error.Has(Generic):
		return max(says, condition.GivesReason)
	}
	return says
}

// A Scanner classifies lines. The zero value is ready; it is not safe for
// concurrent use.
type Scanner struct {
	candidates       []int
	matches, cleared []Match
	repeats          repeats
	lower            []byte // the current line
	topics           Topics // of that line
}

// Topics returns those of the line that was last scanned or classified.
func (s *Scanner) Topics() Topics { return s.topics }

// Scan returns the readings of a line, the best first and one per check, and the
// entries whose trouble the line shows to be over. Both are valid until the next call,
// and must not be changed.
//
// It redacts a line that has a reading, in place, so that no entity or quote holds a part
// of a secret. The many lines that have none are not searched for secrets.
func (s *Scanner) Scan(by Emitter, l *logline.Line) (matches, cleared []Match) {
	if matches, cleared = s.Classify(by, l); len(matches) > 0 && Redact(l) {
		return s.Classify(by, l)
	}
	return matches, cleared
}

// Redact removes the secrets of a line, and reports whether it had any.
func Redact(l *logline.Line) bool {
	text, state := l.Text, l.State
	if l.Text = redact.Quote(text); state != nil {
		l.State = redact.Messages(redact.Value(state))
	}
	return l.Text != text || l.State != state
}

// Classify is Scan without the redaction, which costs as much as the rest. It is for counting
// lines: before anything of one is kept, Redact it and classify it again.
func (s *Scanner) Classify(by Emitter, l *logline.Line) (matches, cleared []Match) {
	key := keyOf(by, l)
	known := s.repeats.slot(key)
	if known == nil {
		return s.classify(by, l)
	}
	if known.key != key {
		own := *l
		own.Text = strings.Clone(l.Text) // the matches refer to it
		matches, cleared = s.classify(by, &own)
		known.key, known.matches, known.cleared = keyOf(by, &own), slices.Clone(matches), slices.Clone(cleared)
		known.topics = s.topics
	}
	s.topics = known.topics
	return known.matches, known.cleared
}

func (s *Scanner) classify(by Emitter, l *logline.Line) (matches, cleared []Match) {
	s.topics = AllTopics // unless the line's own text goes through the prefilter
	switch {
	case l.Entry != "":
		m := Match{Entry: Lookup(l.Entry)}
		if l.Entities != nil {
			m.Entities = *l.Entities
		}
		return []Match{m}, nil
	case l.State != nil:
		l = s.matchState(by, *l)
	default:
		s.topics = s.match(by, l.Text)
	}
	if len(s.matches) == 0 && l.Level < logline.Error && l.Level != logline.NoLevel && l.Format != logline.Event {
		return nil, s.cleared
	}
	fatal := IsFatal(by, l)
	matches = combine(s.matches, l, fatal)
	switch {
	case len(matches) > 0:
	case fatal && by.Command(): // every failure ends a command, and that says nothing about the cluster
		matches, fatal = append(matches, Match{Entry: Lookup("unclassified-error")}), false
	case fatal:
		matches = append(matches, Match{Entry: Lookup("unclassified-fatal")})
	case isCommandError(l):
		matches = append(matches, Match{Entry: Lookup("unclassified-error")})
	case isFailureEvent(l):
		matches = append(matches, Match{Entry: Lookup("unclassified-event")})
	}
	for i := range matches {
		matches[i].Fatal, matches[i].by = fatal, by
	}
	return matches, s.cleared
}

// match finds every entry that matches a line, and returns the line's topics.
func (s *Scanner) match(by Emitter, raw string) (topics Topics) {
	triggers, filter := index()
	s.matches, s.cleared = s.matches[:0], s.cleared[:0]
	s.candidates = slices.DeleteFunc(filter.find(raw, s.candidates[:0]), func(id int) bool {
		t := &triggers[id]
		topics |= t.topic
		return t.entry == nil || !t.entry.from(by)
	})
	if traceMark.In(raw) {
		topics |= HasTrace
	}
	if len(s.candidates) == 0 {
		return topics
	}
	text := unescape(raw)
	s.lower = append(s.lower[:0], text...)
	toLower(s.lower)
	lower := unsafe.String(unsafe.SliceData(s.lower), len(s.lower)) // only searched, and not kept
	found := func(p *pattern) bool { return p.index(lower) != nil }
	missing := func(p *pattern) bool { return !found(p) }
	for _, id := range s.candidates {
		t := triggers[id]
		e := t.entry
		switch at, last := t.pattern.index(lower), len(s.matches)-1; {
		case at == nil, e.IsOff:
		case t.clears:
			s.cleared = append(s.cleared, Match{Entry: e, Entities: t.pattern.capture(text, at, nil)})
		case last >= 0 && s.matches[last].Entry == e:
			s.matches[last].class = cmp.Or(s.matches[last].class, t.pattern.class)
			s.matches[last].Entities = t.pattern.capture(text, at, s.matches[last].Entities)
		case !slices.ContainsFunc(e.not, found) && !slices.ContainsFunc(e.with, missing):
			m := Match{Entry: e, Entities: t.pattern.capture(text, at, nil), matched: text[at[0]:at[1]], class: cmp.Or(t.pattern.class, e.Class)}
			m.findEntities(text, lower)
			s.matches = append(s.matches, m)
		}
	}
	return topics
}

func (m *Match) findEntities(text, lower string) {
	for _, p := range m.Entry.find {
		if at := p.index(lower); at != nil {
			m.Entities = p.capture(text, at, m.Entities)
		}
	}
}
