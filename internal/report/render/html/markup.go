package html

import (
	"fmt"
	"html"
	"strings"

	"github.com/ktriage/ktriage/internal/ui/term"
)

// Pages are made by functions and not by html/template: that calls methods by
// name, and a program that does keeps every method of every type it links, which
// made this one half as large again.

// markup is HTML that is written as it stands. All that comes from outside has
// gone through text or el on its way there.
type markup string

const nl markup = "\n"

// text is what a cluster, a file or a person says: nothing in it is a tag, ends an
// attribute or steers a terminal.
func text(s string) markup { return markup(html.EscapeString(term.Clean(s))) }

// An attr is an attribute of an element.
type attr struct{ name, value string }

func class(names ...string) attr { return attr{"class", strings.Join(names, " ")} }

func href(to string) attr { return attr{"href", to} }

// void are the elements that have no end.
var void = map[string]bool{"br": true, "meta": true}

// el is an element with what is inside of it: markup as it stands, all else as
// text. An attr is the element's own wherever it stands.
func el(name string, inside ...any) markup {
	var tag, body strings.Builder
	tag.WriteString("<" + name)
	for _, x := range inside {
		switch x := x.(type) {
		case attr:
			fmt.Fprintf(&tag, ` %s="%s"`, x.name, text(x.value))
		case markup:
			body.WriteString(string(x))
		default:
			body.WriteString(string(text(fmt.Sprint(x))))
		}
	}
	tag.WriteString(">")
	if void[name] {
		return markup(tag.String())
	}
	return markup(tag.String() + body.String() + "</" + name + ">")
}

// lines are blocks, each on a line of its own, for who reads the source.
func lines(blocks ...markup) markup {
	var b strings.Builder
	for _, m := range blocks {
		if m != "" {
			b.WriteString(string(m) + "\n")
		}
	}
	return markup(b.String())
}

// each makes one after another.
func each[T any](xs []T, make func(T) markup) markup {
	var b strings.Builder
	for _, x := range xs {
		b.WriteString(string(make(x)))
	}
	return markup(b.String())
}

// listed makes them with commas between.
func listed[T any](xs []T, make func(T) markup) markup {
	out := []string{}
	for _, x := range xs {
		out = append(out, string(make(x)))
	}
	return markup(strings.Join(out, ", "))
}

// when is markup that is there on a condition only.
func when(is bool, m func() markup) markup {
	if !is {
		return ""
	}
	return m()
}
