// Package commandtest checks that suggested commands can be pasted and carry an honest risk label.
package commandtest

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

var (
	leftover  = regexp.MustCompile(`(?:^|[^$%])(\{[a-z][a-z-]*[ }])`)
	foreign   = []string{"{print ", "{range ", "{end}"} // awk's and JSONPath's
	emptyArg  = regexp.MustCompile(`^(''|""|'\^\$'|[\w.-]+=|.*://(:.*)?)$`)
	twoOrders = regexp.MustCompile(`\bsort [^|;]*-\w*[ghn]\w*[ghn]`)
	endless   = regexp.MustCompile(`^(kubectl .*(get .*(-w|--watch)|logs .*-f)|(tail|journalctl) (.* )?-f|watch|less) |` +
		`^(top|iotop|ping|vmstat|iostat)( [^ ]+)? $`)
)

// Lint returns what is wrong with a rendered command.
func Lint(line string, risk checks.Risk) error {
	file, err := syntax.NewParser().Parse(strings.NewReader(line), "")
	if err != nil {
		return fmt.Errorf("not shell: %w", err)
	}
	var errs []error
	fail := func(format string, a ...any) { errs = append(errs, fmt.Errorf(format, a...)) }
	if !command.Printable(line) {
		fail("control character")
	}
	if twoOrders.MatchString(line) {
		fail("sort accepts only one of -g, -h and -n")
	}
	for _, m := range leftover.FindAllStringSubmatch(line, -1) {
		if !slices.Contains(foreign, m[1]) {
			fail("unknown placeholder %s", m[1])
		}
	}
	source := func(n syntax.Node) string { return line[n.Pos().Offset():n.End().Offset()] }
	syntax.Walk(file, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.Redirect:
			if (n.Op == syntax.RdrOut || n.Op == syntax.AppOut) && n.Word.Lit() != "/dev/null" && risk == checks.ReadOnly {
				fail("labelled read-only, but writes %s", source(n.Word))
			}
		case *syntax.CallExpr:
			var args []string
			for i, w := range n.Args {
				args = append(args, source(w))
				if emptyArg.MatchString(args[i]) || i > 0 && strings.HasSuffix(line[:w.Pos().Offset()], "  ") {
					fail("empty argument at %s", args[i])
				}
				if (args[0] == "kubectl" || args[0] == "curl") && expands(w) {
					fail("the shell would expand %s: quote it", args[i])
				}
			}
			if len(args) == 0 {
				break
			}
			args[0] = path.Base(args[0])
			if call := strings.Join(args, " ") + " "; endless.MatchString(call) && !strings.HasPrefix(call, "top -bn") {
				fail("%s does not end", args[0])
			}
			if least := leastRisk(args); slices.Index(risks, risk) < slices.Index(risks, least) {
				fail("labelled %s, but %q is at least %s (see commandtest/risk.go)", risk, source(n), least)
			}
		}
		return true
	})
	return errors.Join(errs...)
}

// expands reports whether a word has an unquoted backslash, or a pattern, which zsh rejects if no file matches.
func expands(w *syntax.Word) bool {
	return slices.ContainsFunc(w.Parts, func(p syntax.WordPart) bool {
		l, ok := p.(*syntax.Lit)
		return ok && l.Value != `\'` && strings.ContainsAny(l.Value, `*?[\`)
	})
}
