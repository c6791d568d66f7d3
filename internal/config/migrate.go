package config

import "github.com/ktriage/ktriage/internal/parse/lazyregexp"

// valueOrText matches the variable value in a CEL expression, or a string that may have that word.
var valueOrText = lazyregexp.New(`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|\bvalue\b`)

// migrate lets a stored rule on the fact cluster.excerpt read the same field of cluster.access.
func (r *Rule) migrate() {
	if r.Fact != "cluster.excerpt" {
		return
	}
	rewrite := func(expression string) string {
		return valueOrText().ReplaceAllStringFunc(expression, func(found string) string {
			if found == "value" {
				return "value.excerpt"
			}
			return found
		})
	}
	r.Fact, r.Value, r.Summary = "cluster.access", rewrite(r.Value), rewrite(r.Summary)
	for status, condition := range r.When {
		r.When[status] = rewrite(condition)
	}
}
