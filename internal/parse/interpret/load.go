package interpret

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
)

func load(fsys fs.FS) (*catalog, error) {
	names, err := fs.Glob(fsys, "catalog/*.txt")
	if err != nil {
		return nil, err
	}
	c := &catalog{entries: map[string]*Entry{}}
	for _, name := range names {
		b, err := fs.ReadFile(fsys, name)
		if err != nil {
			return nil, err
		}
		set := func(string, string) error { return errors.New("a file must start with a check") }
		var check *Check
		for _, f := range fields(string(b)) {
			switch {
			case f.key == "check":
				check = &Check{ID: f.value}
				c.checks, set = append(c.checks, check), check.set
			case f.key == "entry" && c.entries[f.value] != nil:
				err = fmt.Errorf("duplicate entry %q", f.value)
			case f.key == "entry" && check != nil:
				e := &Entry{ID: f.value, Check: check, Few: 1, Condition: check.Condition}
				c.entries[e.ID], check.Entries, set = e, append(check.Entries, e), e.set
			default:
				err = set(f.key, f.value)
			}
			if err != nil {
				return nil, fmt.Errorf("%s:%d: %w", name, f.line, err)
			}
		}
	}
	return c, nil
}

type field struct {
	key, value string
	line       int
}

// fields splits a file into "key: value" lines and joins their continuations.
func fields(text string) []field {
	out := make([]field, 0, strings.Count(text, "\n"))
	n := 0
	for line := range strings.Lines(text) {
		n++
		switch trimmed := strings.TrimSpace(line); {
		case trimmed == "" || line[0] == '#':
		case line[0] == ' ' && len(out) > 0:
			out[len(out)-1].value += " " + trimmed
		default:
			key, value, _ := strings.Cut(trimmed, ": ")
			out = append(out, field{key, value, n})
		}
	}
	return out
}

func (c *Check) set(key, value string) (err error) {
	switch key {
	case "component":
		c.Component = value
	case "title":
		c.Title = value
	case "why":
		c.Why = value
	case "condition":
		c.Condition = condition.Kind(value)
	case "writers":
		if c.Writers = Writers(value); !slices.Contains([]Writers{ClusterSoftware, ComponentsOnly, AnyAPIServer}, c.Writers) {
			return fmt.Errorf("unknown writers %q", value)
		}
	case "logs":
		c.Logs, err = wordsOf(value, slices.Concat(emitters, hostTools))
	default:
		c.Remedies, err = appendRemedy(c.Remedies, key, value)
	}
	return err
}

func (e *Entry) set(key, value string) (err error) {
	switch key {
	case "kind":
		e.Kind = Kind(value)
		if defaultRanks[e.Kind] == 0 {
			return fmt.Errorf("unknown kind %q", value)
		}
		e.Rank = cmp.Or(e.Rank, defaultRanks[e.Kind])
		e.Level = cmp.Or(e.Level, levels[value], condition.Restates) // only a cause names one by default
	case "level":
		if e.Level = levels[value]; e.Level == 0 {
			return fmt.Errorf("unknown level %q", value)
		}
	case "rank":
		e.Rank, err = strconv.Atoi(value)
	case "few":
		e.Few, err = strconv.Atoi(value)
	case "slow":
		e.Slow, err = time.ParseDuration(value)
	case "flags":
		e.flags, err = wordsOf(value, flags)
	case "emitter":
		e.Emitters, err = wordsOf(value, emitters)
	case "match":
		if n := len(e.Wordings); n == 0 || e.Wordings[n-1].Sources != nil {
			e.Wordings = append(e.Wordings, Wording{})
		}
		w := &e.Wordings[len(e.Wordings)-1]
		for _, p := range alternatives(value) {
			e.match, w.Patterns = append(e.match, p), append(w.Patterns, p.source)
		}
	case "not":
		e.not = append(e.not, alternatives(value)...)
	case "alone":
		e.alone = append(e.alone, alternatives(value)...)
	case "cleared":
		e.cleared = append(e.cleared, alternatives(value)...)
	case "with":
		e.with = append(e.with, &pattern{source: value})
	case "find":
		e.find = append(e.find, alternatives(value)...)
	case "settings":
		e.settings = strings.Fields(value)
	case "say":
		e.say = value
	case "condition":
		e.Condition = condition.Kind(value)
	case "class":
		e.Class = value
	case "variant":
		class, expr, _ := strings.Cut(value, " ")
		e.variants = append(e.variants, variant{class: class, pattern: &pattern{source: expr}})
	case "yields":
		e.Yields = value
	case "as":
		for _, p := range e.match {
			p.class = cmp.Or(p.class, value)
		}
	case "source":
		if len(e.Wordings) == 0 {
			e.Wordings = append(e.Wordings, Wording{})
		}
		w := &e.Wordings[len(e.Wordings)-1]
		w.Sources = append(w.Sources, value)
	case "yes":
		e.Yes = append(e.Yes, value)
	case "no":
		e.No = append(e.No, value)
	default:
		e.Remedies, err = appendRemedy(e.Remedies, key, value)
	}
	return err
}

var risks = map[string]Risk{"look": ReadOnly, "safe": Safe, "fix": Disruptive, "danger": Dangerous}

// appendRemedy adds a remedy, or qualifies the last one.
func appendRemedy(to []Remedy, key, value string) ([]Remedy, error) {
	if n := len(to); n > 0 {
		switch last := &to[n-1]; {
		case key == "if":
			last.If = value
			return to, nil
		case key == "unless":
			last.Unless = value
			return to, nil
		case (key == "for" || key == "except") && len(strings.Fields(value)) < 2:
			return nil, fmt.Errorf("%s needs an entity and a pattern", key)
		case key == "for":
			last.For = value
			return to, nil
		case key == "except":
			last.Except = value
			return to, nil
		case key == "restarts":
			last.Cost.Restarts = value
			return to, nil
		case key == "cost" && value == "named-restart":
			last.Cost.NamesRestart = true
			return to, nil
		case key == "loses":
			last.Cost.GivesUp = value
			return to, nil
		case key == "cost" && value == "harmless":
			last.Cost = effect.Harmless
			return to, nil
		}
	}
	key, when, _ := strings.Cut(key, " if ")
	key, where, _ := strings.Cut(key, " on ")
	if where != "" && !slices.Contains(effect.Places(), effect.Place(where)) {
		return nil, fmt.Errorf("unknown place %q", where)
	}
	if when != "" && !effect.When(when).Valid() {
		return nil, fmt.Errorf("unknown condition %q", when)
	}
	name, declared, _ := strings.Cut(key, " ")
	risk, ok := risks[name]
	if !ok {
		return nil, fmt.Errorf("unknown key %q", key)
	}
	if declared != "" && !slices.Contains(effect.All(), effect.Kind(declared)) {
		return nil, fmt.Errorf("unknown effect %q", declared)
	}
	title, command, _ := strings.Cut(value, " | ")
	return append(to, Remedy{
		Title: title, Command: command, Risk: risk, Effect: effect.Kind(declared), When: effect.When(when), Where: effect.Place(where),
	}), nil
}

func wordsOf[T ~string](value string, allowed []T) ([]T, error) {
	var out []T
	for w := range strings.FieldsSeq(value) {
		if !slices.Contains(allowed, T(w)) {
			return nil, fmt.Errorf("%q is not one of %v", w, allowed)
		}
		out = append(out, T(w))
	}
	return out, nil
}
