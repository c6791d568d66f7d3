package command

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// A Call is one run of ktriage in a command: its arguments, each a shell word. A template writes it as the word
// {ktriage etcd status}.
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
func (c Call) Recipe() edit.RecipeID {
	if len(c) > 1 && c.Is("fix") {
		return edit.RecipeID(c[1])
	}
	return ""
}

// NeedsNode reports whether the call works on the files of the machine that it runs on.
func (c Call) NeedsNode() bool {
	return c.Recipe() == edit.ReplaceMember || c.Is("fix", edit.RestoreCommand) || c.Is("etcd", "restore-runbook") || c.Is("host") || c.Has("node")
}

// NeedsEtcd reports whether the call connects to etcd.
func (c Call) NeedsEtcd() bool { return c.Is("etcd") || strings.HasPrefix(string(c.Recipe()), "etcd-") }

// Call renders an action. It returns false if a [Template] does not apply here, or an argument cannot be pasted safely.
func (p Place) Call(action edit.Action) (Line, bool) {
	r := renderer{Place: p}
	t := &Template{Action: action}
	if template, isTemplate := action.(*Template); isTemplate {
		r.Place = p.inStore()
		t = r.filledIn(reflect.ValueOf(template)).Interface().(*Template)
	}
	if t.Word != "" {
		r.failed = r.failed || r.lookup(t.Word, "") == ""
		r.Effect = effectOf(t.Word, "")
		r.Specific = !distro.Portable(t.Word)
	}
	var c Call
	for _, arg := range t.Action.Args() {
		r.failed = r.failed || !Printable(arg)
		c = append(c, Quote(arg))
	}
	for _, flag := range t.Route.Flags() {
		r.failed = r.failed || !Printable(flag)
		c = append(c, quoteValue(flag))
	}
	c = append(c, t.Flags...)
	text := r.call(c)
	if t.Then != "" {
		text += " && " + t.Then
	} else if !r.Substitute && len(t.Flags) == 0 && isStep(t.Action) {
		r.Fixes = []Fix{r.fix(t, r.flags(c))}
	}
	return r.finish(text)
}

// fix returns the step that does the same as the printed command, to which the place has added some flags.
func (p Place) fix(t *Template, added Args) Fix {
	fix := Fix{Action: edit.AsCommanded(t.Action), Route: t.Route.Join(added.Route())}
	if original, isRecipe := fix.Action.(*edit.Recipe); isRecipe {
		recipe := *original
		recipe.Options.AllowSmall = recipe.Options.AllowSmall || added.Has(edit.SingleMemberFlag)
		recipe.Options.AllowDown = recipe.Options.AllowDown || added.Has("allow-down")
		if recipe.ID != edit.ReplaceMember && recipe.Access.Kubeconfig == "" {
			recipe.Access.Store = cmp.Or(recipe.Access.Store, p.value(etcdStore))
		}
		fix.Action = &recipe
	}
	return fix
}

func (p Place) flags(c Call) Args {
	if p.Flags == nil {
		return nil
	}
	return p.Flags(c)
}

// call returns a run of ktriage, or what takes its place where ktriage cannot reach etcd.
func (r *renderer) call(c Call) string {
	r.Effect = cmp.Or(c.loss(), r.Effect)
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
