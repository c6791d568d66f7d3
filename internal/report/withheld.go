package report

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var withheldClause = lazyregexp.New(`; (not suggested:|dangerous steps are withheld) `)

// Withheld says which steps are not offered, and why. Saved reports have that only as the last clauses of Because.
func (p Problem) Withheld() (clauses []string) {
	rest := p.Because
	for _, match := range slices.Backward(withheldClause().FindAllStringIndex(rest, -1)) {
		clauses = slices.Insert(clauses, 0, strings.TrimPrefix(rest[match[0]:], "; "))
		rest = rest[:match[0]]
	}
	return clauses
}
