package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/model/entity"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// domain matches a host name of at least four labels, and captures the first.
var domain = lazyregexp.New(`^([a-z][a-z0-9-]*)(?:\.[a-z][a-z0-9-]*){3,}$`)

// Headline returns a problem's target and its whole summary. It leaves out only a name that both of them have.
func (r *Report) Headline(p Problem) string {
	subject, instance, node := r.subjects(p)
	text := withoutWriter(instance, p.Summary)
	startsWithObject := strings.HasPrefix(p.Summary, p.Target.Name+": ") && entity.Of(p.Target).Scope != ""
	repeatsSetting := instance.Component == collectors.Topology && namesTarget(text, instance, node)
	switch first, _, _ := strings.Cut(text, " "); {
	case startsWithObject, repeatsSetting, subject == "", first == subject:
		return text
	case first == "is", first == "was":
		return subject + " " + text
	}
	return subject + ": " + text
}

// withoutWriter removes the program that introduces a message, if the target names it too.
func withoutWriter(t collectors.Target, summary string) string {
	if writer, rest, ok := strings.Cut(summary, ": "); ok && t.Component != "" && cluster.Role(writer).Component() == t.Component {
		return rest
	}
	return summary
}

// subjects returns a problem's target, with the node if nothing else names it, and a shorter name for the same.
func (r *Report) subjects(p Problem) (long string, short collectors.Target, node string) {
	var f Finding
	if i := slices.IndexFunc(r.Findings, func(f Finding) bool { return f.Check == p.Check && f.Target.Is(p.Target) }); i >= 0 {
		f = r.Findings[i]
	}
	t := p.Target
	for _, c := range r.Components {
		for _, x := range c.Instances {
			if x.Target.Is(f.Instance) {
				node = x.Node
			}
		}
	}
	if t.Component == collectors.Host {
		node = cmp.Or(f.Viewpoint, node)
	}
	if s := t.String(); !strings.Contains(s, "@") && !strings.Contains(s+" "+p.Summary, node) {
		t.Of = node
	}
	if long = t.String(); t.Of == "" && t.Component != "" && cluster.Process(cluster.Role(t.Name), t.Name, "").Is(t) && interpret.Emitter(t.Name).Daemon() {
		long = t.Name // the instance is known only by its program
	}
	if t.Component == collectors.Pods && f.Instance.Name != "" { // a static pod
		t = f.Instance
	}
	return long, t, node
}

// ShortName returns a target without the domain of the host that it is named after.
func ShortName(t collectors.Target) string {
	t.Name = domain().ReplaceAllString(t.Name, "$1")
	return t.String()
}

// namesTarget reports whether a text has the last part of a target's name, and its node.
func namesTarget(text string, t collectors.Target, node string) bool {
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(` /,;:()"=`, r) })
	said := func(name string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.TrimLeft(w, "-") == name })
	}
	name, at := entity.CutViewpoint(t)
	node = cmp.Or(t.Of, at, node)
	segments := strings.Split(name, "/")
	return said(segments[len(segments)-1]) && (node == "" || said(node))
}
