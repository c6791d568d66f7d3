// Package ownrules makes checks of the rules in a user's configuration. What
// such a rule reads is checked against the real type of its fact while it is
// loaded: a field that was mistyped is a mistake in the file, not a check that
// is silent for ever.
package ownrules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cel.dev/cel-go/cel"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/parse/expr"
)

// The bounds of a rule. The costs are CEL's own: about one an operation.
const (
	maxExpression = 2000
	maxCost       = 1_000_000
	maxSummary    = 300 // characters
)

// Known are the facts that rules can be about.
type Known struct {
	Facts []collectors.Any
	// Deep are those that are asked on demand only, by their names. A rule
	// about one of them is judged on demand only.
	Deep map[string]bool
}

// Compile makes the checks of a file's rules. Its error is of type
// config.Errors, and names all that is wrong.
func Compile(c *config.Config, facts func() Known) ([]*checks.Check, error) {
	if len(c.Rules) == 0 {
		return nil, nil
	}
	known := facts()
	var out []*checks.Check
	var errs config.Errors
	for i := range c.Rules {
		k := &compiler{conf: c, rule: &c.Rules[i], known: known}
		check := k.check()
		errs = append(errs, k.errs...)
		out = append(out, check)
	}
	if len(errs) > 0 {
		return nil, errs
	}
	return out, nil
}

type compiler struct {
	conf  *config.Config
	rule  *config.Rule
	known Known
	errs  config.Errors

	env   *cel.Env
	names []string // that an expression can have
}

func (k *compiler) fail(key, format string, a ...any) {
	line, column := k.rule.Place(key)
	k.errs = append(k.errs, &config.Error{File: k.conf.File, Line: line, Column: column, Text: fmt.Sprintf("%s: %s", k.rule.ID, fmt.Sprintf(format, a...))})
}

// An own is a rule that is ready to judge.
type own struct {
	fact  collectors.Any
	what  string // the value, in words
	unit  checks.Unit
	from  string // file:line
	value cel.Program

	limits  []limit
	when    []condition
	summary cel.Program
	few     float64 // observations below which a bad value is not sure; 0 for any
}

// A limit is one that a value must not be past.
type limit struct {
	threshold *checks.Threshold
	below     bool
	status    checks.Status
	from      string
}

type condition struct {
	text, from string
	status     checks.Status
	prog       cel.Program
}

// check makes the check. It is of no use if there are errors.
func (k *compiler) check() *checks.Check {
	r := k.rule
	o := &own{from: k.conf.At(r.Line), unit: cmp.Or(config.Units[r.Unit], checks.InNumber)}
	if r.Metric != nil {
		o.fact, o.few = k.metric()
		o.what = metricWords(r.Metric)
	} else {
		o.fact = k.fact()
		o.what = r.Value
	}
	if o.fact == nil || !k.environment(o.fact) {
		return nil
	}
	c := &checks.Check{
		ID: checks.ID(r.ID), Component: k.component(o.fact), Title: r.Title, Needs: []collectors.Any{o.fact}, Remedies: r.Remedies,
		Deep: k.known.Deep[o.fact.Name()], Run: o.run,
	}
	if len(r.Limits) > 0 {
		k.limits(o, c)
	}
	for _, s := range []struct {
		key    string
		status checks.Status
	}{{"critical", checks.Critical}, {"warn", checks.Warning}} {
		if text := r.When[s.key]; text != "" {
			o.when = append(o.when, condition{text, k.at(s.key + "-when"), s.status, k.program(s.key+"-when", text, cel.BoolType)})
		}
	}
	if r.Summary != "" {
		o.summary = k.program("summary", r.Summary, cel.StringType)
	}
	c.Doc = k.page(o, c)
	return c
}

func (k *compiler) at(key string) string {
	line, _ := k.rule.Place(key)
	return k.conf.At(line)
}

func (k *compiler) fact() collectors.Any {
	var names []string
	for _, f := range k.known.Facts {
		if f.Name() == k.rule.Fact {
			return f
		}
		names = append(names, f.Name())
	}
	if near := config.Nearest(k.rule.Fact, names); near != "" {
		k.fail("fact", "there is no fact %q; did you mean %q?", k.rule.Fact, near)
	} else {
		k.fail("fact", "there is no fact %q; ktriage facts lists them", k.rule.Fact)
	}
	return nil
}

// component is the one that the rule is about: as it says, or its fact's.
func (k *compiler) component(f collectors.Any) collectors.Component {
	name := k.rule.Component
	first, _, _ := strings.Cut(f.Name(), ".")
	c := collectors.Component(cmp.Or(name, first))
	switch {
	case !slices.Contains(collectors.Components, c):
		k.fail("component", "component: %q is not one of %s", cmp.Or(name, first), components())
	case (first == string(collectors.Host)) != (c == collectors.Host):
		k.fail("component", "component: %s is required for node facts and valid only for them", collectors.Host)
	case k.rule.Metric != nil && c != collectors.Component(k.rule.Metric.Component):
		k.fail("component", "component: must match the metric's component, %s", k.rule.Metric.Component)
	}
	return c
}

func components() string {
	var out []string
	for _, c := range collectors.Components {
		out = append(out, string(c))
	}
	return strings.Join(out, ", ")
}

// Who is judged, as expressions see it.
type who struct{ Component, Name, Node string }

func (k *compiler) environment(f collectors.Any) bool {
	value, _ := celType(f.Type())
	var opts []cel.EnvOption
	if k.rule.Metric != nil {
		value = cel.DoubleType
		opts, k.names = native(whoType)
	} else {
		opts, k.names = native(f.Type(), whoType)
	}
	opts = append(opts, cel.Variable("value", value), cel.Variable("target", cel.ObjectType(objectName(whoType))), cel.Variable("now", cel.TimestampType),
		cel.ParserExpressionSizeLimit(maxExpression))
	opts = slices.Concat(opts, expr.Sizes(), expr.Functions())
	env, err := cel.NewEnv(opts...)
	if err != nil {
		k.fail("fact", "%s cannot be read by rules: %v", f.Name(), err)
		return false
	}
	k.env = env
	return true
}

// compile reads an expression; its type is to be one of those wanted.
func (k *compiler) compile(key, text string) *cel.Ast {
	ast, issues := k.env.Compile(text)
	if issues.Err() == nil {
		return ast
	}
	for _, e := range issues.Errors() {
		k.fail(key, "%s: %s, at character %d of %q%s", key, oneLine(e.Message), e.Location.Column()+1, cut(text, 120), k.meant(e.Message))
	}
	return nil
}

// meant proposes what was meant by a name that there is not.
func (k *compiler) meant(message string) string {
	_, after, ok := strings.Cut(message, "'")
	word, _, _ := strings.Cut(after, "'")
	var names []string
	switch {
	case ok && strings.HasPrefix(message, "undefined field"):
		names = k.names
	case ok && strings.HasPrefix(message, "undeclared reference"):
		names = append([]string{"value", "target", "now", "KiB", "MiB", "GiB", "TiB", "has", "size", "duration"}, expr.FunctionNames...)
	case strings.HasPrefix(message, "found no matching overload"):
		return "; int and double do not mix: convert with double(x), or divide with ratio(a, b)"
	default:
		return ""
	}
	about := "ktriage facts " + k.rule.Fact + " lists the fields"
	if k.rule.Metric != nil {
		about = "of a metric, value is the number"
	}
	if near := config.Nearest(word, names); near != "" {
		return fmt.Sprintf("; did you mean %q? %s", near, about)
	}
	return "; " + about
}

func (k *compiler) program(key, text string, want *cel.Type) cel.Program {
	ast := k.compile(key, text)
	if ast == nil {
		return nil
	}
	if got := ast.OutputType(); !got.IsExactType(want) {
		words := map[*cel.Type]string{cel.BoolType: "true or false", cel.StringType: "a string; convert a number with string(x)"}[want]
		k.fail(key, "%s: %q yields %s, and is to yield %s", key, cut(text, 120), got, words)
		return nil
	}
	return k.finish(key, ast)
}

func (k *compiler) finish(key string, ast *cel.Ast) cel.Program {
	prog, err := k.env.Program(ast, cel.CostLimit(maxCost))
	if err != nil {
		k.fail(key, "%s: %s", key, oneLine(err.Error()))
		return nil
	}
	return prog
}

// limits reads what the value is, and what it is held against.
func (k *compiler) limits(o *own, c *checks.Check) {
	r := k.rule
	if ast := k.compile("value", cmp.Or(r.Value, "value")); ast != nil {
		got := ast.OutputType()
		switch {
		case got.IsExactType(cel.DurationType):
			if r.Unit != "" && o.unit != checks.InSeconds {
				k.fail("unit", "unit: %q yields a duration; omit unit or use seconds", cut(r.Value, 120))
			}
			o.unit = checks.InSeconds
		case got.IsExactType(cel.IntType), got.IsExactType(cel.UintType):
			if o.unit == checks.InRatio {
				k.fail("value", "value: %q yields an integer, but a ratio is between 0 and 1; divide integers with ratio(a, b)", cut(r.Value, 120))
			}
		case got.IsExactType(cel.DoubleType):
		case got.IsExactType(cel.TimestampType):
			k.fail("value", "value: %q yields a time, and is to yield a number or a duration such as now - %s", cut(r.Value, 120), cut(r.Value, 120))
		default:
			k.fail("value", "value: %q yields %s, and is to yield a number or a duration", cut(r.Value, 120), got)
		}
		o.value = k.finish("value", ast)
	}
	set := map[string]float64{}
	for _, x := range []struct {
		name   string
		below  bool
		status checks.Status
	}{{config.CriticalAbove, false, checks.Critical}, {config.CriticalBelow, true, checks.Critical}, {config.WarnAbove, false, checks.Warning}, {config.WarnBelow, true, checks.Warning}} {
		text, ok := r.Limits[x.name]
		if !ok {
			continue
		}
		n, err := o.unit.Parse(text)
		if err != nil {
			k.fail(x.name, "%s: %v", x.name, err)
			continue
		}
		set[x.name] = n
		t := checks.NewThreshold(x.name, o.unit, n, "for "+o.what, k.at(x.name))
		c.Thresholds = append(c.Thresholds, t)
		o.limits = append(o.limits, limit{t, x.below, x.status, k.at(x.name)})
	}
	for _, pair := range [...][2]string{{config.WarnAbove, config.CriticalAbove}, {config.CriticalBelow, config.WarnBelow}, {config.CriticalBelow, config.CriticalAbove}, {config.WarnBelow, config.WarnAbove}} {
		low, ok := set[pair[0]]
		high, okHigh := set[pair[1]]
		if ok && okHigh && low >= high {
			k.fail(pair[1], "%s is %s, and must be more than %s, which is %s", pair[1], o.unit.Format(high), pair[0], o.unit.Format(low))
		}
	}
}
