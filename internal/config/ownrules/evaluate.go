package ownrules

import (
	"errors"
	"fmt"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types/ref"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/expr"
)

// run judges each target of the fact.
func (o *own) run(p *checks.Pass) {
	for t, v := range checks.EachOf(p, o.fact) {
		vars := map[string]any{"value": v, "target": who{string(t.Component), t.Name, t.Node}, "now": p.Now()}
		few := false
		if r, ok := v.(Reading); ok {
			vars["value"], few = r.Value, r.Observations < o.few
		}
		if o.value != nil {
			o.byLimits(p, t, vars, few)
		} else {
			o.byConditions(p, t, vars)
		}
	}
}

func (o *own) byLimits(p *checks.Pass, t collectors.Target, vars map[string]any, few bool) {
	out, err := eval(o.value, vars)
	x := 0.0
	if err == nil {
		x, err = expr.Number(out)
	}
	if err != nil {
		p.Unknown(t, o.gap(o.what, err))
		return
	}
	status, shown, past := checks.OK, o.limits[len(o.limits)-1], false
	for _, l := range o.limits { // the critical ones first
		if at := p.At(l.threshold); l.below && x < at || !l.below && x > at {
			status, shown, past = l.status, l, true
			break
		}
	}
	side := "above"
	if shown.below {
		side = "below"
	}
	number, at := tell(o.unit, x), tell(o.unit, p.At(shown.threshold))
	relation := side
	if !past {
		relation = "not " + side
	}
	if number == at && (past || x != p.At(shown.threshold)) { // rounded to the same
		number, at = o.unit.Format(x), o.unit.Format(p.At(shown.threshold))
	}
	m := checks.Measurement{
		Field: cut(o.what, 80), Floor: shown.below, Source: shown.from,
		Value: checks.Amount{Number: x, Unit: o.unit, Text: number},
		Limit: checks.Amount{Number: p.At(shown.threshold), Unit: o.unit, Text: at},
	}
	v := p.Judge(t, status, "%s is %s, %s %s", m.Field, number, relation, at)
	if o.reword(v, vars) {
		m.Label = m.Field // the rule's own words need not give the numbers
	}
	v.Record(o.fact, m).Number("value", x)
	if few && status.Bad() {
		v.TooFew()
	}
}

func (o *own) byConditions(p *checks.Pass, t collectors.Target, vars map[string]any) {
	for _, c := range o.when { // critical first
		out, err := eval(c.prog, vars)
		if err != nil {
			p.Unknown(t, o.gap(c.text, err))
			return
		}
		if holds, _ := out.Value().(bool); holds {
			v := p.Judge(t, c.status, "%s holds", cut(c.text, 80)).Saw(o.fact, cut(c.text, 200), "true", "false", c.from)
			o.reword(v, vars)
			return
		}
	}
	last := o.when[len(o.when)-1]
	v := p.OK(t, "%s does not hold", cut(last.text, 80)).Saw(o.fact, cut(last.text, 200), "false", "false", last.from)
	o.reword(v, vars)
}

// reword replaces the cause with the rule's own summary, and reports whether it did.
// A summary that fails takes no verdict away.
func (o *own) reword(v *checks.Verdict, vars map[string]any) bool {
	if o.summary == nil {
		return false
	}
	out, err := eval(o.summary, vars)
	if err != nil {
		v.Note(checks.NoteCaveat, "the rule's summary failed: %s", why(err))
		return false
	}
	text, _ := out.Value().(string)
	if text = cut(oneLine(text), maxSummary); text == "" {
		return false
	}
	v.WithCause("%s", text)
	return true
}

func eval(prog cel.Program, vars map[string]any) (ref.Val, error) {
	out, _, err := prog.Eval(vars)
	return out, err
}

// gap says why an expression has no value. Where nothing happened there is
// nothing to judge.
func (o *own) gap(what string, err error) *collectors.Gap {
	if errors.Is(err, expr.ErrNothingObserved) {
		return collectors.Gapf(collectors.OutOfScope, "%s: nothing was observed", cut(what, 80))
	}
	var unset errNotSet
	reason, remedy := collectors.Malformed, "see "+o.from+"; ktriage facts "+o.fact.Name()+" lists what can be read"
	if errors.As(err, &unset) || strings.HasPrefix(err.Error(), "no such key") {
		reason = collectors.Absent
	}
	return collectors.Gapf(reason, "%s has no value here: %s", cut(what, 80), why(err)).With(remedy)
}

func why(err error) string {
	if strings.Contains(err.Error(), "actual cost limit exceeded") {
		return fmt.Sprintf("it takes more than %d steps", maxCost)
	}
	return cut(oneLine(err.Error()), 200)
}

// tell writes a number of a unit as a summary does.
func tell(u checks.Unit, x float64) string {
	switch u {
	case checks.InRatio:
		return checks.Percent(x)
	case checks.InSeconds:
		return checks.Seconds(x)
	case checks.InBytes:
		return checks.Bytes(int64(min(max(x, -1<<62), 1<<62)))
	case checks.InRate:
		return fmt.Sprintf("%.3g/s", x)
	}
	return u.Format(x)
}

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

func cut(s string, most int) string {
	s = redact.Setting(s)
	rs := []rune(s)
	if len(rs) <= most {
		return s
	}
	return string(rs[:most-1]) + "…"
}
