package config

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/report"
)

// acceptedKey is the top-level key of the entries that ktriage accept writes.
const acceptedKey = "accepted"

func (p *parser) acceptance(n *yaml.Node) report.Acceptance {
	a := report.Acceptance{From: fmt.Sprintf("%s:%d", p.file, n.Line)}
	var expires, atMost, level, namespaces, work string
	p.fields(n, "an accepted problem",
		p.wordField("id", &a.ID), p.wordField("reason", &a.Reason), p.wordField("expires", &expires), p.wordField("server", &a.Server),
		p.wordField("at-most", &atMost), p.wordField("impact", &level), p.wordField("namespaces", &namespaces), p.wordField("work", &work),
		field{"covers", func(n *yaml.Node) {
			p.items(n, "covers", func(n *yaml.Node) { a.Covers = append(a.Covers, p.covered(n)) })
		}},
	)
	if n.Kind != yaml.MappingNode {
		return a
	}
	if a.ID == "" || a.Reason == "" || expires == "" || len(a.Covers) == 0 {
		p.fail(n, "an accepted problem needs id, reason, expires and covers; ktriage accept writes them")
		return a
	}
	var err error
	if a.Expires, err = parseExpiry(expires); err != nil {
		p.fail(n, "expires: %v", err)
	}
	switch atMost {
	case "", checks.Warning.String():
		a.AtMost = checks.Warning
	case checks.Critical.String():
		a.AtMost = checks.Critical
	default:
		p.fail(n, "at-most: %q is neither warning nor critical", atMost)
	}
	if a.Impact = impact.Level(level); level != "" && !slices.Contains(impact.Levels, a.Impact) {
		p.fail(n, "impact: %q is not one of %v", level, impact.Levels)
	}
	if a.Work = report.Work(work); work != "" && a.Work != report.WorkContinues && a.Work != report.WorkFails {
		p.fail(n, "work: %q is neither %s nor %s", work, report.WorkContinues, report.WorkFails)
	}
	if a.Namespaces, err = strconv.Atoi(namespaces); namespaces != "" && (err != nil || a.Namespaces < 0) {
		p.fail(n, "namespaces: %q is not a number of namespaces", namespaces)
	}
	return a
}

func (p *parser) covered(n *yaml.Node) identity.Identity {
	var cause, kind, program string
	var owner condition.Ref
	p.fields(n, "an entry of covers", p.wordField("cause", &cause), p.wordField("kind", &kind), p.wordField("program", &program),
		p.wordField("node", &owner.Node), p.wordField("namespace", &owner.Namespace), p.wordField("name", &owner.Name))
	if n.Kind == yaml.MappingNode && strings.TrimSpace(cause) == "" {
		p.fail(n, "an entry of covers needs a cause")
	}
	owner.Kind, owner.Program = condition.RefKind(kind), condition.Program(program)
	return identity.Identity{Cause: identity.Cause(cause), Owner: owner}
}

func (p *parser) wordField(key string, into *string) field {
	return field{key, func(n *yaml.Node) { p.word(n, key, into) }}
}
