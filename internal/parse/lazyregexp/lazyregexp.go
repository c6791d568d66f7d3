// Package lazyregexp compiles regular expressions at their first use. The
// program has more than a hundred, and a run needs few of them.
package lazyregexp

import (
	"os"
	"regexp"
	"strings"
	"sync"
)

// New returns what compiles expr when first called. In a test it compiles at
// once, so that a wrong expression fails every test of its package.
func New(expr string) func() *regexp.Regexp {
	compiled := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
	// Not testing.Testing: it would link package testing into the program.
	if len(os.Args) > 0 && strings.HasSuffix(strings.TrimSuffix(os.Args[0], ".exe"), ".test") {
		compiled()
	}
	return compiled
}
