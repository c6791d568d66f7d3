package interpret

import (
	"regexp/syntax"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/ktriage/ktriage/internal/parse/needle"
)

// A matcher runs a pattern by backtracking. The catalogue's patterns are mostly words, which it
// compares whole where package regexp takes a step for each character. It gives up on what is
// not ASCII or takes long, and regexp then decides.
type matcher struct {
	start  *step
	prefix needle.Needle // of every match; may be empty
	slots  int
}

type opcode int

const (
	opAccept opcode = iota
	opGiveUp
	opWord   // text
	opOne    // one character of set
	opMany   // as many characters of set as possible
	opEither // alt, or else next
	opSave   // the position in slot
	opAssert // empty
)

type step struct {
	op        opcode
	next, alt *step
	text      string
	set       *[utf8.RuneSelf]bool
	slot      int
	empty     syntax.EmptyOp
}

const (
	maxSlots = 24   // of the match and its groups
	maxSteps = 5000 // for one text
)

func newMatcher(re *syntax.Regexp) matcher {
	m := matcher{start: compileSteps(re.Simplify(), &step{op: opAccept}), slots: 2 * (re.MaxCap() + 1)}
	first := m.start
	for first.op == opSave || first.op == opAssert {
		first = first.next
	}
	if first.op == opWord {
		m.prefix = needle.New(first.text)
	}
	return m
}

var assertions = map[syntax.Op]syntax.EmptyOp{
	syntax.OpBeginLine: syntax.EmptyBeginLine, syntax.OpEndLine: syntax.EmptyEndLine,
	syntax.OpBeginText: syntax.EmptyBeginText, syntax.OpEndText: syntax.EmptyEndText,
	syntax.OpWordBoundary: syntax.EmptyWordBoundary, syntax.OpNoWordBoundary: syntax.EmptyNoWordBoundary,
}

// compileSteps returns the steps that match re and go on with next.
func compileSteps(re *syntax.Regexp, next *step) *step {
	choice := func(s *step, more *step) *step {
		if s.op, s.alt, s.next = opEither, more, next; re.Flags&syntax.NonGreedy != 0 {
			s.alt, s.next = next, more
		}
		return s
	}
	switch re.Op {
	case syntax.OpEmptyMatch:
		return next
	case syntax.OpLiteral:
		if text := string(re.Rune); re.Flags&syntax.FoldCase == 0 && !strings.ContainsRune(text, utf8.RuneError) {
			return &step{op: opWord, text: text, next: next}
		}
	case syntax.OpCapture:
		return &step{op: opSave, slot: 2 * re.Cap, next: compileSteps(re.Sub[0], &step{op: opSave, slot: 2*re.Cap + 1, next: next})}
	case syntax.OpConcat:
		for _, sub := range slices.Backward(re.Sub) {
			next = compileSteps(sub, next)
		}
		return next
	case syntax.OpAlternate:
		last := len(re.Sub) - 1
		rest := compileSteps(re.Sub[last], next)
		for _, sub := range slices.Backward(re.Sub[:last]) {
			rest = &step{op: opEither, alt: compileSteps(sub, next), next: rest}
		}
		return rest
	case syntax.OpQuest:
		return choice(&step{}, compileSteps(re.Sub[0], next))
	case syntax.OpStar, syntax.OpPlus:
		loop := &step{op: opMany, set: setOf(re.Sub[0]), next: next}
		body := compileSteps(re.Sub[0], loop)
		if loop.set == nil || re.Flags&syntax.NonGreedy != 0 {
			choice(loop, body)
		}
		if re.Op == syntax.OpPlus {
			return body
		}
		return loop
	}
	if set := setOf(re); set != nil {
		return &step{op: opOne, set: set, next: next}
	}
	if empty := assertions[re.Op]; empty != 0 {
		return &step{op: opAssert, empty: empty, next: next}
	}
	return &step{op: opGiveUp}
}

// setOf returns the ASCII characters of a class, or nil if re is none.
func setOf(re *syntax.Regexp) *[utf8.RuneSelf]bool {
	ranges := re.Rune
	switch re.Op {
	case syntax.OpCharClass:
	case syntax.OpAnyCharNotNL:
		ranges = []rune{0, '\n' - 1, '\n' + 1, utf8.MaxRune}
	default:
		return nil
	}
	var set [utf8.RuneSelf]bool
	for ; len(ranges) > 0; ranges = ranges[2:] {
		for c := ranges[0]; c <= min(ranges[1], utf8.RuneSelf-1); c++ {
			set[c] = true
		}
	}
	return &set
}

// An attempt is the state of matching one text.
type attempt struct {
	text  string
	slots [maxSlots]int
	steps int // that are left; negative after giving up
}

// index is regexp's FindStringSubmatchIndex, unless it gives up.
func (m *matcher) index(text string) (at []int, decided bool) {
	if m.slots > maxSlots {
		return nil, false
	}
	a := attempt{text: text, steps: maxSteps}
	for i := range m.slots {
		a.slots[i] = -1
	}
	for start := 0; start <= len(text); start++ {
		if m.prefix.Text != "" {
			i := m.prefix.Index(text[start:])
			if i < 0 {
				break
			}
			start += i
		} else if start < len(text) && text[start] >= utf8.RuneSelf {
			return nil, false
		}
		a.slots[0] = start
		if matched := a.run(m.start, start); a.steps < 0 {
			return nil, false
		} else if matched {
			return slices.Clone(a.slots[:m.slots]), true
		}
		if m.start.empty == syntax.EmptyBeginText {
			break
		}
	}
	return nil, true
}

// run reports whether the steps match at a position.
func (a *attempt) run(s *step, i int) bool {
	for ; a.steps >= 0; s = s.next {
		a.steps--
		switch s.op {
		case opAccept:
			a.slots[1] = i
			return true
		case opGiveUp:
			a.steps = -1
		case opWord:
			if !strings.HasPrefix(a.text[i:], s.text) {
				return false
			}
			i += len(s.text)
		case opOne:
			if !a.in(s, i) {
				return false
			}
			i++
		case opMany:
			end := i
			for a.in(s, end) {
				end++
			}
			a.steps -= (end - i) / 8
			for ; end > i && a.steps >= 0; end-- {
				if s.next.mayStart(a.text[end:]) && a.run(s.next, end) {
					return true
				}
			}
		case opEither:
			if s.alt.mayStart(a.text[i:]) && a.run(s.alt, i) {
				return true
			}
		case opSave:
			before := a.slots[s.slot]
			if a.slots[s.slot] = i; a.run(s.next, i) {
				return true
			}
			a.slots[s.slot] = before
			return false
		case opAssert:
			if syntax.EmptyOpContext(a.at(i-1), a.at(i))&s.empty == 0 {
				return false
			}
		}
	}
	return false
}

// mayStart spares the call of run where a word differs in its first byte.
func (s *step) mayStart(text string) bool {
	return s.op != opWord || text != "" && text[0] == s.text[0]
}

func (a *attempt) in(s *step, i int) bool {
	if i == len(a.text) {
		return false
	}
	c := a.text[i]
	if c >= utf8.RuneSelf {
		a.steps = -1
	}
	return c < utf8.RuneSelf && s.set[c]
}

func (a *attempt) at(i int) rune {
	if i < 0 || i == len(a.text) {
		return -1
	}
	return rune(a.text[i])
}
