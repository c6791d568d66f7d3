package interpret

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

func TestEveryPatternAgreesWithRegexpOnTheExamples(t *testing.T) {
	var patterns []*pattern
	var examples []string
	for _, c := range Checks() {
		for _, e := range c.Entries {
			patterns = slices.Concat(patterns, e.match, e.cleared, e.not, e.with, e.find, e.alone)
			for _, example := range slices.Concat(e.Yes, e.No) {
				examples = append(examples, lowerASCII(unescape(example)))
			}
		}
	}
	matches := 0
	for _, p := range patterns {
		p.once.Do(p.compile)
		for _, text := range examples {
			if got := p.index(text); got != nil || p.possible(text) {
				if want := p.re().FindStringSubmatchIndex(text); !slices.Equal(got, want) {
					t.Errorf("%s in %q: got %v, want %v", p.source, text, got, want)
				}
				matches += min(len(got), 1)
			}
		}
	}
	if matches < len(examples)/2 {
		t.Errorf("only %d matches in %d examples", matches, len(examples))
	}
}

func FuzzMatcherAgreesWithRegexp(f *testing.F) {
	fuzzseed.Add(f)
	for _, c := range [][2]string{
		{`a(b|bc)(c?)d`, "xabcd"}, {`(\S+ )?x(.*?)y$`, "a x1y2y"}, {`\bab\b`, "cab ab"}, {`^a|b`, "ca"}, {`(a*)*b`, "aaab"}, {`(?:(a)|b)+`, "ab"},
		{`"(\w{2,3})"`, `"a" "abc"`}, {`a.c`, "aüc"}, {`\Bx`, "üx"}, {`(x+x+)+y`, "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"}, {`[aA]b`, "Ab"}, {`a*`, ""},
	} {
		f.Add(c[0], c[1])
	}
	f.Fuzz(func(t *testing.T, expr, text string) {
		re, err := regexp.Compile(expr)
		if err != nil {
			return
		}
		tree, _ := syntax.Parse(expr, syntax.Perl)
		m := newMatcher(tree)
		if got, decided := m.index(text); decided && !slices.Equal(got, re.FindStringSubmatchIndex(text)) {
			t.Errorf("%s in %q: got %v, want %v", expr, text, got, re.FindStringSubmatchIndex(text))
		}
	})
}
