package config

import (
	"go.yaml.in/yaml/v4"

	"github.com/ktriage/ktriage/collectors/redact"
)

// maxPatterns bounds the time that each quoted line takes.
const maxPatterns = 100

// A Pattern is one of the user's patterns for secrets, with its line.
type Pattern struct {
	redact.Pattern
	Line int
}

// redaction reads the redact section.
func (p *parser) redaction(section *yaml.Node) (patterns []Pattern) {
	const what = "redact.patterns"
	add := func(n *yaml.Node) {
		if n.Kind != yaml.ScalarNode {
			p.fail(n, "%s: an item must be a string; put the regular expression in single quotes", what)
			return
		}
		var expr string
		if p.word(n, "an item of "+what, &expr); expr == "" {
			return
		}
		compiled, err := redact.CompilePattern(expr)
		if err != nil {
			p.fail(n, "%s: %v", what, err)
			return
		}
		if len(patterns) == maxPatterns {
			p.fail(n, "%s has over %d items", what, maxPatterns)
		}
		patterns = append(patterns, Pattern{compiled, n.Line})
	}
	p.fields(section, "redact", field{"patterns", func(n *yaml.Node) { p.items(n, what, add) }})
	return patterns
}
