package command

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// Args are the arguments of one run of ktriage, as the program gets them: without its name and without quotes.
type Args []string

// parseArgs returns the arguments of a line that is one run of ktriage.
// It returns nil for any other line, such as one with a pipe or a variable.
func parseArgs(line string) Args {
	if !strings.HasPrefix(strings.TrimPrefix(line, "kubectl "), self+" ") {
		return nil
	}
	file, err := syntax.NewParser().Parse(strings.NewReader(line), "")
	if err != nil || len(file.Stmts) != 1 {
		return nil
	}
	statement := file.Stmts[0]
	call, isCall := statement.Cmd.(*syntax.CallExpr)
	if !isCall || statement.Background || len(statement.Redirs) > 0 {
		return nil
	}
	var words Args
	for _, word := range call.Args {
		text, isLiteral := literal(word)
		if !isLiteral {
			return nil
		}
		words = append(words, text)
	}
	return words[slices.Index(words, self)+1:]
}

// literal reverses [Quote]. It rejects a word that a shell would expand, but keeps a template's values.
func literal(word *syntax.Word) (string, bool) {
	var text strings.Builder
	for _, part := range word.Parts {
		quoted, isQuoted := part.(*syntax.SglQuoted)
		plain, isPlain := part.(*syntax.Lit)
		switch {
		case isQuoted && !quoted.Dollar:
			text.WriteString(quoted.Value)
		case isPlain && plain.Value == `\'`:
			text.WriteByte('\'')
		case isPlain && !strings.ContainsAny(withoutValues(plain.Value), `\*?[{~`):
			text.WriteString(plain.Value)
		default:
			return "", false
		}
	}
	return text.String(), true
}

// String returns the command line for a shell.
func (a Args) String() string {
	words := []string{self}
	for _, arg := range a {
		words = append(words, Quote(arg))
	}
	return strings.Join(words, " ")
}

// Is reports whether the arguments begin with some words.
func (a Args) Is(words ...string) bool { return Call(a).Is(words...) }

// With returns a copy with more arguments.
func (a Args) With(more ...string) Args { return slices.Concat(a, more) }

// Has reports whether the arguments have a flag, which is named without dashes.
func (a Args) Has(flag string) bool {
	return slices.ContainsFunc(a, func(arg string) bool { return isFlag(arg, flag) })
}

func isFlag(arg, name string) bool {
	return arg == "--"+name || strings.HasPrefix(arg, "--"+name+"=")
}

// Pick returns some flags that take a value, with their values.
func (a Args) Pick(names ...string) (picked Args) {
	for i, arg := range a {
		isNamed := slices.ContainsFunc(names, func(name string) bool { return isFlag(arg, name) })
		switch {
		case isNamed && strings.Contains(arg, "="):
			picked = append(picked, arg)
		case isNamed:
			picked = append(picked, a[i:min(i+2, len(a))]...)
		}
	}
	return picked
}

// without removes a flag that has a certain value.
func (a Args) without(f Flag) Args {
	var kept Args
	for i := 0; i < len(a); i++ {
		switch {
		case a[i] == "--"+f.Name+"="+f.Value:
		case a[i:].Is("--"+f.Name, f.Value):
			i++
		default:
			kept = append(kept, a[i])
		}
	}
	return kept
}

// Without returns the connection without one of ktriage's own flags.
func (c Connection) Without(name string) Connection {
	c.Own = slices.DeleteFunc(slices.Clone(c.Own), func(f Flag) bool { return f.Name == name })
	return c
}

// HasHostRoot reports whether the run reads a node's files below a directory, as it does in a pod.
func (c Connection) HasHostRoot() bool {
	return slices.ContainsFunc(c.Own, func(f Flag) bool { return f.Name == "host-root" })
}
