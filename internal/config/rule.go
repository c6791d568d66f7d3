package config

import (
	"cmp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// A Rule is a check of the user's own, as it is written. What its expressions
// mean, who knows the facts says.
type Rule struct {
	ID        string // begins with OwnPrefix
	Title     string // the healthy state, as a sentence
	Component string // empty: that of its fact
	Fact      string // the ID of a fact, or
	Metric    *Metric
	Value     string // CEL: a number or a duration
	Unit      string // of it, as checks.Unit; empty for a plain number
	Limits    map[string]string
	When      map[string]string // CEL conditions, by "warn" and "critical"
	Summary   string            // CEL: a text; may be empty where there is a Value
	Why       string            // for its page: why it matters
	Remedies  []checks.Remedy
	Line      int
	lines     map[string][2]int
}

// The limits that a rule can set. What is not above, or not below, is well.
const (
	WarnAbove     = "warn-above"
	CriticalAbove = "critical-above"
	WarnBelow     = "warn-below"
	CriticalBelow = "critical-below"
)

// A Metric is a family that a component's metrics endpoint serves.
type Metric struct {
	Component string
	Name      string
	Labels    map[string]string // what series must have; all of them are taken together
	As        string            // sum, max, rate, or a quantile such as p99
	Absent    string            // "zero": what is not served counts as 0; else that is unknown
}

// OwnPrefix is what the IDs of the user's own rules begin with, so that no check
// that is yet to come has the same.
const OwnPrefix = "own-"

// Units lists the units of a rule's value.
var Units = map[string]checks.Unit{"ratio": checks.InRatio, "seconds": checks.InSeconds, "bytes": checks.InBytes, "rate": checks.InRate, "number": checks.InNumber}

// Place returns where a key of the rule stands, or the rule itself.
func (r *Rule) Place(key string) (line, column int) {
	at, ok := r.lines[key]
	if !ok {
		return r.Line, 1
	}
	return at[0], at[1]
}

func (p *parser) rule(n *yaml.Node) Rule {
	r := Rule{Line: n.Line, Limits: map[string]string{}, When: map[string]string{}, lines: map[string][2]int{}}
	word := func(key string, into *string) field {
		return field{key, func(n *yaml.Node) {
			r.lines[key] = [2]int{n.Line, n.Column}
			p.word(n, key, into)
			*into = strings.TrimSpace(*into)
		}}
	}
	into := func(m map[string]string, key, name string) field {
		return field{key, func(n *yaml.Node) {
			v := ""
			word(key, &v).read(n)
			m[name] = v
		}}
	}
	p.fields(n, "a rule",
		word("id", &r.ID), word("title", &r.Title), word("component", &r.Component), word("fact", &r.Fact), word("value", &r.Value), word("unit", &r.Unit),
		into(r.Limits, WarnAbove, WarnAbove), into(r.Limits, CriticalAbove, CriticalAbove), into(r.Limits, WarnBelow, WarnBelow), into(r.Limits, CriticalBelow, CriticalBelow),
		into(r.When, "warn-when", "warn"), into(r.When, "critical-when", "critical"),
		word("summary", &r.Summary), word("why", &r.Why),
		field{"metric", func(n *yaml.Node) { r.lines["metric"] = [2]int{n.Line, n.Column}; r.Metric = p.metric(n) }},
		field{"remedies", func(n *yaml.Node) {
			p.items(n, "remedies", func(n *yaml.Node) { r.Remedies = append(r.Remedies, p.remedy(n)) })
		}},
	)
	if n.Kind != yaml.MappingNode {
		return r
	}
	r.migrate()
	if !OwnID(r.ID) {
		p.fail(n, "a rule needs an id that begins with %s, in lowercase letters, digits and hyphens, such as %setcd-size", OwnPrefix, OwnPrefix)
	}
	if r.Title == "" {
		p.fail(n, `a rule needs a title: the healthy state, such as "every etcd database is below 1 GiB"`)
	}
	if (r.Fact == "") == (r.Metric == nil) {
		p.fail(n, "a rule needs exactly one of fact and metric; ktriage facts lists the facts")
	}
	switch limits, whens := len(r.Limits) > 0, len(r.When) > 0; {
	case limits == whens:
		p.fail(n, "a rule needs either a threshold (%s, %s, %s, %s) or a condition (warn-when, critical-when)", WarnAbove, CriticalAbove, WarnBelow, CriticalBelow)
	case whens && r.Summary == "":
		p.fail(n, "a rule with a condition needs a summary, shown whether it passes or fails")
	case whens && (r.Value != "" || r.Unit != ""):
		p.fail(n, "value and unit apply to thresholds, not to warn-when or critical-when")
	case limits && r.Value == "" && r.Metric == nil:
		p.fail(n, "a rule with a threshold needs a value to compare with it")
	}
	if _, ok := Units[r.Unit]; r.Unit != "" && !ok {
		p.fail(n, "unit: %q is not one of bytes, number, rate, ratio, seconds", r.Unit)
	}
	return r
}

// OwnID reports whether a rule of a user's own may have the ID.
func OwnID(id string) bool {
	rest, ok := strings.CutPrefix(id, OwnPrefix)
	return ok && rest != "" && len(id) <= 80 && !strings.HasPrefix(rest, "-") && !strings.HasSuffix(rest, "-") && strings.Trim(rest, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}

func (p *parser) metric(n *yaml.Node) *Metric {
	m := &Metric{Labels: map[string]string{}}
	p.fields(n, "a metric",
		field{"component", func(n *yaml.Node) { p.word(n, "component", &m.Component) }},
		field{"name", func(n *yaml.Node) { p.word(n, "name", &m.Name) }},
		field{"as", func(n *yaml.Node) { p.word(n, "as", &m.As) }},
		field{"absent", func(n *yaml.Node) {
			if p.word(n, "absent", &m.Absent); m.Absent != "" && m.Absent != "zero" && m.Absent != "unknown" {
				p.fail(n, "absent: %q is neither zero nor unknown", m.Absent)
			}
		}},
		field{"labels", func(n *yaml.Node) {
			p.each(n, "labels", func(key, value *yaml.Node) {
				v := ""
				p.word(value, "label "+key.Value, &v)
				m.Labels[key.Value] = v
			})
		}},
	)
	if n.Kind == yaml.MappingNode && (m.Component == "" || m.Name == "" || m.As == "") {
		p.fail(n, "a metric needs a component, a name and as: sum, max, rate or a quantile such as p99")
	}
	return m
}

func (p *parser) remedy(n *yaml.Node) checks.Remedy {
	var x checks.Remedy
	risk := ""
	p.fields(n, "a remedy",
		field{"title", func(n *yaml.Node) { p.word(n, "title", &x.Title) }},
		field{"command", func(n *yaml.Node) { p.word(n, "command", &x.Command) }},
		field{"risk", func(n *yaml.Node) { p.word(n, "risk", &risk) }},
	)
	if n.Kind != yaml.MappingNode {
		return x
	}
	risks := []checks.Risk{checks.ReadOnly, checks.Safe, checks.Disruptive, checks.Dangerous}
	x.Risk = checks.Risk(cmp.Or(risk, string(checks.ReadOnly)))
	switch {
	case x.Title == "":
		p.fail(n, "a remedy needs a title: what it does, as an imperative")
	case !slices.Contains(risks, x.Risk):
		p.fail(n, "risk: %q is not one of read-only, safe, disruptive, dangerous", risk)
	case x.Command != "" && risk == "":
		p.fail(n, "a remedy with a command needs its risk: read-only, safe, disruptive or dangerous")
	}
	// The format has no key for the place.
	title, named := strings.CutPrefix(x.Title, "on {node}, ")
	if line, _ := (command.Place{}).Render(x.Command); named || !line.Local && command.NeedsNode(line.Text) {
		x.Title, x.Where = title, effect.Node
	}
	x.Action = command.ActionOf(x.Command)
	return x
}
