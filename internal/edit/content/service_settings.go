package content

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A setting is a directive, a variable or a flag of a service.
type setting interface {
	// key names it in messages, and tells the three kinds apart.
	key() string
	// find returns the assignment that is in effect.
	find(Service) (place, bool)
	// spell returns the text of an assignment.
	spell(value string, inUnit bool) string
	// add assigns it where no file does.
	add(s Service, value string) Service
}

type (
	directive string
	variable  string
	flag      string // without its dashes
)

var (
	settingName = lazyregexp.New(`^\w[\w.-]*$`)
	// plainWord matches the values that need no quotes in a unit or an environment file.
	plainWord = lazyregexp.New(`^[\w./:@,=+*<%\[\]-]*$`)
)

// CheckServiceChange says why a change of a unit's setting could not be written exactly.
func CheckServiceChange(c edit.Change) error {
	_, err := settingOf(c)
	return err
}

func settingOf(c edit.Change) (x setting, err error) {
	name, isWritable := c.Name, plainWord().MatchString(c.Value)
	switch c.Op {
	case edit.SetFlag, edit.RemoveFlag:
		name = strings.TrimLeft(name, "-")
		x, isWritable = flag(name), isWritable && (c.Value == "") == (c.Op == edit.RemoveFlag)
	case edit.SetVariable:
		x = variable(name)
	case edit.SetDirective:
		holdsOthers := strings.HasPrefix(name, "Exec") || strings.HasPrefix(name, environment)
		x, isWritable = directive(name), !holdsOthers && !strings.ContainsAny(c.Value, "\\\r\n")
	default:
		return nil, fmt.Errorf("--%s does not apply to a systemd unit", c.Op)
	}
	if !settingName().MatchString(name) || !isWritable {
		return nil, fmt.Errorf("%s cannot be set to that value safely; edit the unit by hand", c.Name)
	}
	return x, nil
}

// escaped protects a value from systemd's specifiers, which environment files do not have.
func escaped(value string, inUnit bool) string {
	if inUnit {
		return strings.ReplaceAll(value, "%", "%%")
	}
	return value
}

// words returns the matches of a pattern in a statement's value that are whole words.
func (s Service) words(p place, pattern *regexp.Regexp, before, after string) (found []place) {
	text := s.text(p.file)[:p.body.to] + "\n"
	for _, m := range pattern.FindAllStringIndex(text[p.value:p.body.to], -1) {
		p.span = span{p.value + m[0], p.value + m[1]}
		begins := m[0] == 0 || strings.IndexByte(before, text[p.from-1]) >= 0
		if begins && strings.IndexByte(after, text[p.to]) >= 0 {
			found = append(found, p)
		}
	}
	return found
}

const space = " \t\r\n"

func (d directive) key() string { return string(d) + "=" }

func (d directive) find(s Service) (place, bool) {
	for _, p := range slices.Backward(s.places()) {
		if p.inUnit && p.key == string(d) {
			return p, true
		}
	}
	return place{}, false
}

// spell escapes nothing, since the value of a directive is read with its specifiers.
func (d directive) spell(value string, _ bool) string { return d.key() + value }

func (d directive) add(s Service, value string) Service { return s.addLine(d.spell(value, true)) }

func (v variable) key() string { return "$" + string(v) }

func (v variable) find(s Service) (place, bool) {
	name := regexp.QuoteMeta(string(v))
	assignment := regexp.MustCompile(`"` + name + `=[^"]*"|'` + name + `=[^']*'|` + name + `=("[^"]*"|'[^']*'|\S*)`)
	for _, p := range slices.Backward(s.places()) {
		if !p.inUnit && p.key == string(v) {
			return p, true
		}
		if found := s.words(p, assignment, space, space); p.inUnit && p.key == environment && len(found) > 0 {
			return found[len(found)-1], true
		}
	}
	return place{}, false
}

func (v variable) spell(value string, inUnit bool) string {
	if inUnit {
		return `"` + string(v) + "=" + escaped(value, true) + `"`
	}
	return string(v) + "=" + value
}

func (v variable) add(s Service, value string) Service {
	return s.addLine(environment + "=" + v.spell(value, true))
}

func (f flag) key() string { return "--" + string(f) }

// flagValue matches what follows a flag's name: a value after an equals sign, which may be quoted, or the next word.
const flagValue = `(=(\\"[^"]*\\"|"[^"\s]*"|'[^'\s]*'|[^\s"'\\]*)|[ \t]+[^-\s"'\\$][^\s"'\\]*)?`

// find goes by the effect of a removal. A file can have the flag in a variable that is overridden, or that nothing uses.
func (f flag) find(s Service) (last place, found bool) {
	pattern := regexp.MustCompile(`--?` + strings.ReplaceAll(regexp.QuoteMeta(string(f)), "-", "[-_]") + flagValue)
	values := f.values(s)
	for _, p := range slices.Backward(s.places()) {
		for _, word := range slices.Backward(s.words(p, pattern, space+`"'=`, space+`"'\`)) {
			switch left := f.values(s.replace(word, "")); {
			case len(left) == len(values):
			case slices.Equal(left, values[:max(0, len(values)-1)]):
				return word, true
			case !found:
				last, found = word, true
			}
		}
	}
	return last, found
}

// values returns the value of each occurrence on the command line.
func (f flag) values(s Service) (values []string) {
	for _, occurrence := range cmdline.Parse(s.Resolve().Args()) {
		if occurrence.Name == string(f) {
			values = append(values, occurrence.Value)
		}
	}
	return values
}

func (f flag) spell(value string, inUnit bool) string { return f.key() + "=" + escaped(value, inUnit) }

// add appends the flag to the last variable of an environment file that the command line uses, or else to ExecStart.
func (f flag) add(s Service, value string) Service {
	for _, p := range slices.Backward(s.places()) {
		if p.inUnit && p.key != execStart {
			continue
		}
		text, word := s.text(p.file), f.spell(value, p.inUnit)
		present := text[p.value:p.body.to]
		if p.span = (span{p.body.to, p.body.to}); !p.inUnit && len(present) > 1 && strings.ContainsAny(present[len(present)-1:], `"'`) {
			p.span = span{p.body.to - 1, p.body.to - 1}
		}
		if strings.Trim(present, `"'`) != "" {
			word = " " + word
		}
		if with := s.replace(p, word); with.settings()[f.key()] == value {
			return with
		}
	}
	return s
}
