package redact

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Pattern is a user's regular expression for a secret. Its groups named "mask" are replaced or, without any, its whole match.
type Pattern struct {
	re     *regexp.Regexp
	groups []int
}

// essentialText is what a pattern must leave alone, for logs, captures and reports to stay readable by ktriage.
var essentialText = []string{
	"2006-01-02T15:04:05.123456789Z", "E0102 15:04:05.123456", "kube-apiserver", "kube-system", "etcd", "critical", "True",
	"ValidatingWebhookConfiguration", "connection refused",
}

// CompilePattern parses a pattern. Its errors do not quote the pattern, which may spell out a secret.
func CompilePattern(expr string) (Pattern, error) {
	re, err := regexp.Compile(expr)
	if invalid := (*syntax.Error)(nil); errors.As(err, &invalid) {
		return Pattern{}, fmt.Errorf("not a regular expression in RE2 syntax: %s", invalid.Code)
	} else if err != nil {
		return Pattern{}, err
	}
	p := Pattern{re: re}
	for i, name := range re.SubexpNames() {
		if name == "mask" {
			p.groups = append(p.groups, i)
		}
	}
	if p.groups == nil {
		p.groups = []int{0}
	}
	if re.MatchString("") {
		return Pattern{}, errors.New("it matches the empty string; require at least one character")
	}
	if i := slices.IndexFunc(essentialText, re.MatchString); i >= 0 {
		return Pattern{}, fmt.Errorf("it also matches %q, which a diagnosis needs; add the secret's prefix or the text around it", essentialText[i])
	}
	return p, nil
}

// registry belongs to the process, because a text has to be masked before it is shortened, and that
// happens in pure functions of every stage. Invocations that share a process can only mask more for each other.
var registry struct {
	sync.RWMutex
	sets []*[]Pattern
}

// Register makes Custom, Quote, Output and every Redactor mask the patterns, until unregister is called.
func Register(patterns []Pattern) (unregister func()) {
	if len(patterns) == 0 {
		return func() {}
	}
	registry.Lock()
	defer registry.Unlock()
	registry.sets = append(slices.Clone(registry.sets), &patterns)
	return func() {
		registry.Lock()
		defer registry.Unlock()
		registry.sets = slices.DeleteFunc(slices.Clone(registry.sets), func(set *[]Pattern) bool { return set == &patterns })
	}
}

func registered() []*[]Pattern {
	registry.RLock()
	defer registry.RUnlock()
	return registry.sets
}

// Custom masks the matches of the registered patterns, line by line. Text leaves them, as it also
// serves the flags and addresses that ktriage goes on to use.
func Custom(s string) string { return maskCustom(s, unnumbered) }

func maskCustom(s string, standIn standInFunc) string {
	var spans []span
	for _, set := range registered() {
		offset := 0
		for line := range strings.Lines(s) {
			for _, p := range *set {
				spans = p.appendMatches(spans, strings.TrimRight(line, "\r\n"), offset)
			}
			offset += len(line)
		}
	}
	return substitute(s, spans, standIn)
}

var anyStandIn = lazyregexp.New(standInPrefix + `(?:token|password|arguments|text)(?:-\d+)?`)

// appendMatches skips a match within a stand-in: a text is redacted several times on its way.
func (p Pattern) appendMatches(spans []span, line string, offset int) []span {
	matches := p.re.FindAllStringSubmatchIndex(line, -1)
	if matches == nil {
		return spans
	}
	standIns := anyStandIn().FindAllStringIndex(line, -1)
	for _, m := range matches {
		for _, group := range p.groups {
			from, to := m[2*group], m[2*group+1]
			if from < to && !slices.ContainsFunc(standIns, func(at []int) bool { return at[0] <= from && to <= at[1] }) {
				spans = append(spans, span{offset + from, offset + to, Token})
			}
		}
	}
	return spans
}
