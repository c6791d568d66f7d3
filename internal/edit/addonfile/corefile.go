package addonfile

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Directive is a server block or a plugin of a Corefile, on the lines [From, To).
type Directive struct {
	Name, Args string
	From, To   int
}

// A Corefile is the configuration of CoreDNS.
type Corefile struct {
	Lines   []string
	Root    Directive
	Plugins []Directive // of Root
	// Others has the plugins of each other server block, such as that of a stub domain.
	Others [][]Directive
}

// The reasons why a Corefile cannot be read.
var (
	ErrUnbalanced = errors.New("the Corefile has unbalanced braces")
	ErrNoRootZone = errors.New("the Corefile has no server block for the root zone")
)

// ParseCorefile finds the server block of the root zone.
func ParseCorefile(text string) (c Corefile, err error) {
	c.Lines = strings.SplitAfter(text, "\n")
	blocks, balanced := directives(c.Lines, 0, len(c.Lines))
	i := slices.IndexFunc(blocks, func(b Directive) bool { return strings.HasPrefix(strings.TrimPrefix(b.Name, "dns://")+":", ".:") })
	switch {
	case !balanced:
		return c, ErrUnbalanced
	case i < 0 || blocks[i].To-blocks[i].From < 2:
		return c, ErrNoRootZone
	}
	c.Root = blocks[i]
	c.Plugins, _ = directives(c.Lines, c.Root.From+1, c.Root.To-1)
	for _, b := range slices.Delete(blocks, i, i+1) {
		plugins, _ := directives(c.Lines, b.From+1, b.To-1)
		c.Others = append(c.Others, plugins)
	}
	return c, nil
}

// directives returns those that start at the outermost level of the lines [from, to).
func directives(lines []string, from, to int) (out []Directive, balanced bool) {
	depth := 0
	for i := from; i < to && depth >= 0; i++ {
		code, _, _ := strings.Cut(lines[i], "#")
		if words := strings.Fields(strings.Trim(code, " \t\r\n{}")); depth == 0 && len(words) > 0 {
			out = append(out, Directive{words[0], strings.Join(words[1:], " "), i, i + 1})
		} else if depth > 0 && len(out) > 0 {
			out[len(out)-1].To = i + 1
		}
		depth += strings.Count(code, "{") - strings.Count(code, "}")
	}
	return out, depth == 0
}

// Plugin returns the first use of a plugin.
func (c Corefile) Plugin(name string) (Directive, bool) {
	if i := slices.IndexFunc(c.Plugins, func(p Directive) bool { return p.Name == name }); i >= 0 {
		return c.Plugins[i], true
	}
	return Directive{}, false
}

// Options returns the lines of a plugin after its first.
func (c Corefile) Options(p Directive) string { return strings.Join(c.Lines[p.From+1:p.To], "") }

// afterArguments matches a line from its block or its comment on. A brace without a space after it starts a variable.
var afterArguments = lazyregexp.New(`(?s)\s*(\{\s.*|#.*)?$`)

func changeCorefile(text string, change edit.Change) (string, error) {
	c, err := ParseCorefile(text)
	if err != nil {
		return "", err
	}
	lines := c.Lines
	rename := func(d Directive, name string) { lines[d.From] = strings.Replace(lines[d.From], d.Name, name, 1) }
	p, exists := c.Plugin(change.Name)
	switch {
	case change.Op == edit.SetRootZone:
		rename(c.Root, change.Name)
	case change.Op == edit.AddPlugin:
		name, _, _ := strings.Cut(change.Name, " ")
		if _, exists := c.Plugin(name); !exists {
			lines = slices.Insert(lines, c.Root.To-1, "    "+change.Name+"\n")
		}
	case change.Op == edit.RenamePlugin:
		named := slices.DeleteFunc(slices.Concat(c.Plugins, slices.Concat(c.Others...)), func(p Directive) bool { return p.Name != change.Name })
		if len(named) == 0 {
			return "", fmt.Errorf("the Corefile has no plugin %q", change.Name)
		}
		for _, p := range named {
			rename(p, change.Value)
		}
	case !exists:
		return "", fmt.Errorf("the Corefile has no plugin %q for the root zone", change.Name)
	case change.Op == edit.RemovePlugin:
		lines = slices.Delete(lines, p.From, p.To)
	case change.Op == edit.SetPlugin:
		indent, _, _ := strings.Cut(lines[p.From], p.Name)
		lines[p.From] = indent + strings.TrimSpace(p.Name+" "+change.Value) + afterArguments().FindString(lines[p.From])
	}
	return strings.Join(lines, ""), nil
}
