package command

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
)

// A Call is one run of ktriage in a command: its arguments, each a shell word. A template writes it as the word
// {ktriage fix etcd-defrag --members {name}}.
type Call []string

// self is the word for a Call.
const self = "ktriage"

// Is reports whether the call begins with some arguments.
func (c Call) Is(args ...string) bool {
	return len(c) >= len(args) && slices.Equal(c[:len(args)], args)
}

// Has reports whether the call has a flag, named without dashes.
func (c Call) Has(flag string) bool { return slices.Contains(c, "--"+flag) }

// Recipe returns the argument of ktriage fix, or "".
func (c Call) Recipe() string {
	if len(c) > 1 && c.Is("fix") {
		return c[1]
	}
	return ""
}

// NeedsNode reports whether the call works on the files of the machine that it runs on.
func (c Call) NeedsNode() bool {
	return c.Is("fix", "etcd-member-replace") || c.Is("fix", "etcd-restore") || c.Is("etcd", "restore-runbook") || c.Is("host") || c.Has("node")
}

// NeedsEtcd reports whether the call connects to etcd.
func (c Call) NeedsEtcd() bool { return c.Is("etcd") || strings.HasPrefix(c.Recipe(), "etcd-") }

// Call renders an action. It returns false if an argument cannot be pasted safely.
func (p Place) Call(action edit.Action) (Line, bool) {
	args := action.Args()
	if slices.ContainsFunc(args, func(a string) bool { return !Printable(a) }) {
		return Line{}, false
	}
	r := renderer{Place: p}
	c := make(Call, len(args))
	for i, a := range args {
		c[i] = Quote(a)
	}
	text := r.call(c)
	if !r.Substitute {
		r.Fixes = []Fix{{Action: edit.AsCommanded(action), Route: p.flags(c).Route()}}
	}
	return r.finish(text)
}

func (p Place) flags(c Call) Args {
	if p.Flags == nil {
		return nil
	}
	return p.Flags(c)
}

// call returns a run of ktriage, or what takes its place where ktriage cannot reach etcd.
func (r *renderer) call(c Call) string {
	if c.NeedsEtcd() && !r.EtcdReached {
		if template, replaced := r.profile().WithoutEtcdAccess(r.situation(), c[:min(2, len(c))]); replaced {
			r.Substitute = true
			r.failed = r.failed || c.Has("delete-events") // no other tool does that
			return r.define(self, template, "", "")
		}
	}
	r.Calls, r.Local = append(r.Calls, c), r.Local || c.NeedsNode()
	words := slices.Clone(c)
	for _, flag := range r.flags(c) {
		words = append(words, quoteValue(flag))
	}
	return self + " " + strings.Join(words, " ")
}

// quoteValue quotes only the value of an argument such as --ssh=HOST.
func quoteValue(arg string) string {
	if name, value, found := strings.Cut(arg, "="); found {
		return name + "=" + Quote(value)
	}
	return Quote(arg)
}
