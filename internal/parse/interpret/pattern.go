package interpret

import (
	"encoding/binary"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/internal/parse/needle"
)

// A pattern is a regular expression that is matched against lower-cased text.
// That is several times faster than (?i), which disables prefix search.
type pattern struct {
	source string
	class  string // in place of its entry's

	once    sync.Once
	matcher matcher
	needs   [][]needle.Needle // see required
	names   []string          // of the groups
	re      func() *regexp.Regexp
}

// alternatives splits an expression at its top-level bars, so that each part has
// its own prefilter literal.
func alternatives(expr string) []*pattern {
	var out []*pattern
	depth, start, class := 0, 0, false
	for i := 0; i < len(expr); i++ {
		switch c := expr[i]; {
		case c == '\\':
			i++
		case class:
			class = c != ']'
		case c == '[':
			class = true
		case c == '(':
			depth++
		case c == ')':
			depth--
		case c == '|' && depth == 0:
			out, start = append(out, &pattern{source: expr[start:i]}), i+1
		}
	}
	return append(out, &pattern{source: expr[start:]})
}

// lowered returns the source in lower case, except for escapes such as \S.
func (p *pattern) lowered() string {
	b := []byte(p.source)
	for i := 0; i < len(b); i++ {
		if b[i] == '\\' {
			i++
		} else {
			b[i] = lowerByte(b[i])
		}
	}
	return string(b)
}

func (p *pattern) compile() {
	re := p.parse()
	p.matcher, p.names = newMatcher(re), re.CapNames()
	p.re = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(p.lowered()) })
	for _, set := range required(re) {
		if !slices.Contains(set, "") {
			p.needs = append(p.needs, needle.All(set...))
		}
	}
}

// index returns the positions of the match and its groups in lower, or nil.
func (p *pattern) index(lower string) []int {
	p.once.Do(p.compile)
	prefixed := p.matcher.prefix.Text != ""
	if !prefixed && !p.possible(lower) {
		return nil
	}
	if at, decided := p.matcher.index(lower); decided || prefixed && !p.possible(lower) {
		return at
	}
	return p.re().FindStringSubmatchIndex(lower)
}

// possible reports whether a text has the literals that every match has.
func (p *pattern) possible(lower string) bool {
	return !slices.ContainsFunc(p.needs, func(set []needle.Needle) bool { return !needle.Any(set, lower) })
}

// capture adds the named groups of a match in text to entities, which may be nil.
func (p *pattern) capture(text string, at []int, entities map[string]string) map[string]string {
	for i, name := range p.names {
		if name != "" && at[2*i] < at[2*i+1] && entities[name] == "" {
			if entities == nil {
				entities = map[string]string{}
			}
			entities[name] = strings.Clone(Shorten(text[at[2*i]:at[2*i+1]], maxEntity))
		}
	}
	return entities
}

// maxEntity is the longest DNS name, and so the longest object name.
const maxEntity = 253

// required returns sets of literals. Every match contains one literal of each set.
func (p *pattern) required() [][]string {
	if !strings.ContainsAny(p.source, `\.+*?()|[]{}^$`) { // parsing all patterns is much of a short run
		return [][]string{{lowerASCII(p.source)}}
	}
	return required(p.parse())
}

func (p *pattern) parse() *syntax.Regexp {
	re, err := syntax.Parse(p.lowered(), syntax.Perl)
	if err != nil {
		panic(err) // the catalogue is embedded and tested
	}
	return re
}

func required(re *syntax.Regexp) (sets [][]string) {
	if all := expansions(re); all != nil {
		return [][]string{all}
	}
	switch re.Op {
	case syntax.OpCapture, syntax.OpPlus:
		return required(re.Sub[0])
	case syntax.OpAlternate:
		var union []string
		for _, sub := range re.Sub {
			union = append(union, mostSelective(required(sub))...)
		}
		return [][]string{union}
	case syntax.OpConcat:
		run := []string{""}
		for _, sub := range re.Sub {
			if longer := product(run, expansions(sub)); longer != nil {
				run = longer
				continue
			}
			sets, run = append(append(sets, run), required(sub)...), []string{""}
		}
		return append(sets, run)
	}
	return nil
}

// maxExpansions bounds how many literals one run of a pattern is expanded to.
const maxExpansions = 64

// expansions returns all strings that re matches, or nil if there are many.
func expansions(re *syntax.Regexp) (out []string) {
	switch re.Op {
	case syntax.OpEmptyMatch:
		return []string{""}
	case syntax.OpLiteral:
		return []string{lowerASCII(string(re.Rune))}
	case syntax.OpCapture:
		return expansions(re.Sub[0])
	case syntax.OpAlternate, syntax.OpQuest:
		for _, sub := range re.Sub {
			more := expansions(sub)
			if more == nil {
				return nil
			}
			out = append(out, more...)
		}
		if re.Op == syntax.OpQuest {
			out = append(out, "")
		}
	case syntax.OpConcat:
		out = []string{""}
		for _, sub := range re.Sub {
			out = product(out, expansions(sub))
		}
	}
	return out
}

func product(as, bs []string) (out []string) {
	if len(as)*len(bs) > maxExpansions {
		return nil
	}
	for _, a := range as {
		for _, b := range bs {
			out = append(out, a+b)
		}
	}
	return out
}

// mostSelective returns the set whose shortest literal is longest. Literals are
// cut at quotes and backslashes, which a raw line may have escaped.
func mostSelective(sets [][]string) []string {
	byLength := func(a, b string) int { return len(a) - len(b) }
	best := []string{""}
	for _, set := range sets {
		cut := make([]string, len(set))
		for i, s := range set {
			if cut[i] = s; strings.ContainsAny(s, `"\`) {
				cut[i] = slices.MaxFunc(strings.Split(strings.ReplaceAll(s, `"`, `\"`), `\`), byLength)
			}
		}
		if len(slices.MinFunc(cut, byLength)) > len(slices.MinFunc(best, byLength)) {
			best = cut
		}
	}
	return best
}

func lowerByte(c byte) byte {
	if c-'A' < 26 {
		return c | 0x20
	}
	return c
}

// lowerWord is lowerByte for eight bytes at a time.
func lowerWord(w uint64) uint64 {
	const ones, high = 0x0101010101010101, 0x8080808080808080
	fromA, pastZ := w&^high+(0x80-'A')*ones, w&^high+(0x7f-'Z')*ones
	return w | (fromA&^pastZ&^w&high)>>2
}

// lowerASCII keeps byte offsets, unlike strings.ToLower.
func lowerASCII(s string) string {
	b := append(make([]byte, 0, 512), s...) // on the stack, for most lines
	toLower(b)
	return string(b)
}

func toLower(rest []byte) {
	for ; len(rest) >= 8; rest = rest[8:] {
		binary.LittleEndian.PutUint64(rest, lowerWord(binary.LittleEndian.Uint64(rest)))
	}
	for i, c := range rest {
		rest[i] = lowerByte(c)
	}
}
