package addonfile

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
)

// A Directive is a server block or a plugin of a Corefile, on the lines [From, To).
type Directive struct {
	Name, Args string
	From, To   int

	// The arguments are in the bytes [argsStart, argsEnd) of the file, with the space in front of them.
	argsStart, argsEnd int
	block              []token // from its opening brace on
}

// A Corefile is the configuration of CoreDNS.
type Corefile struct {
	Lines   []string
	Root    Directive
	Plugins []Directive // of Root
	// Others has the plugins of each other server block, such as that of a stub domain.
	Others [][]Directive

	text string
}

// The reasons why a Corefile cannot be read.
var (
	ErrUnbalanced = errors.New("the Corefile has unbalanced braces")
	ErrNoRootZone = errors.New("the Corefile has no server block for the root zone")
)

// ParseCorefile finds the server block of the root zone.
func ParseCorefile(text string) (Corefile, error) {
	c := Corefile{Lines: strings.SplitAfter(text, "\n"), text: text}
	blocks, isBalanced := c.directives(tokenize(text))
	if !isBalanced {
		return c, ErrUnbalanced
	}
	root := slices.IndexFunc(blocks, isRootZone)
	if root < 0 || blocks[root].To-blocks[root].From < 2 {
		return c, ErrNoRootZone
	}
	c.Root = blocks[root]
	c.Plugins = c.pluginsOf(c.Root)
	for _, b := range slices.Delete(blocks, root, root+1) {
		c.Others = append(c.Others, c.pluginsOf(b))
	}
	return c, nil
}

func isRootZone(server Directive) bool {
	return strings.HasPrefix(strings.TrimPrefix(server.Name, "dns://")+":", ".:")
}

// pluginsOf leaves out what shares a line with the server block's braces, because edits add and remove whole lines.
func (c Corefile) pluginsOf(server Directive) []Directive {
	var body []token
	for _, t := range server.block {
		if t.firstLine > server.block[0].lastLine && t.lastLine < server.To-1 {
			body = append(body, t)
		}
	}
	plugins, _ := c.directives(body)
	return plugins
}

// directives returns those that start at the outermost level. Only a word that is a brace opens or closes a block.
func (c Corefile) directives(tokens []token) (out []Directive, isBalanced bool) {
	depth := 0
	for i, t := range tokens {
		startsLine := i == 0 || t.firstLine > tokens[i-1].lastLine
		isBrace := t.text == "{" || t.text == "}"
		if depth == 0 && startsLine && !isBrace {
			out = append(out, Directive{
				Name:      t.text,
				From:      t.firstLine,
				To:        t.lastLine + 1,
				argsStart: t.end,
				argsEnd:   t.end,
			})
			continue
		}
		switch t.text {
		case "{":
			depth++
		case "}":
			depth--
		}
		if depth < 0 {
			return out, false
		}
		if len(out) > 0 {
			c.extend(&out[len(out)-1], t)
		}
	}
	return out, depth == 0
}

// extend adds the next token to a directive.
func (c Corefile) extend(d *Directive, t token) {
	d.To = t.lastLine + 1
	if t.text == "{" || len(d.block) > 0 {
		d.block = append(d.block, t)
		return
	}
	arg := t.text
	if t.isQuoted {
		arg = c.text[t.start:t.end]
	}
	d.Args = strings.TrimPrefix(d.Args+" "+arg, " ")
	d.argsEnd = t.end
}

// Plugin returns the first use of a plugin.
func (c Corefile) Plugin(name string) (Directive, bool) {
	if i := slices.IndexFunc(c.Plugins, func(p Directive) bool { return p.Name == name }); i >= 0 {
		return c.Plugins[i], true
	}
	return Directive{}, false
}

// Options returns the lines of a plugin after its first, and the words that follow the brace on its first line.
func (c Corefile) Options(p Directive) string {
	var firstLine string
	for i, t := range p.block {
		if i > 0 && t.firstLine == p.From {
			firstLine += t.text + " "
		}
	}
	return firstLine + strings.Join(c.Lines[p.From+1:p.To], "")
}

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
		all := slices.Concat(c.Plugins, slices.Concat(c.Others...))
		named := slices.DeleteFunc(all, func(p Directive) bool { return p.Name != change.Name })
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
		return text[:p.argsStart] + strings.TrimRight(" "+change.Value, " ") + text[p.argsEnd:], nil
	}
	return strings.Join(lines, ""), nil
}
