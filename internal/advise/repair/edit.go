package repair

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var plainText = lazyregexp.New(`^[\w/*][\w./:@,=+*-]*$`)

// plain reports whether text from a cluster looks like the name or the value of a flag, or like an image.
func plain(values ...string) bool {
	for _, s := range values {
		if !plainText().MatchString(s) {
			return false
		}
	}
	return true
}

// edit returns the remedy that changes the manifest.
func (p faultyPod) edit(title string, changes ...edit.Change) checks.Remedy {
	file := &edit.File{Kind: edit.Manifest, Name: p.name, Changes: changes}
	r := checks.Remedy{
		Title: title, Action: file,
		Risk: checks.Disruptive, Effect: effect.EditManifest, On: p.node,
		Cost: effect.Cost{Confined: true, Undo: effect.Journal},
	}
	switch cluster.Role(p.component) {
	case cluster.RoleEtcd:
		if r.Effect = effect.RestartMember; p.healthy && len(p.replicas) < 2 {
			r.Cost.Restarts, file.SingleMember = p.name+", and the API may be unavailable until that member is back", true
		}
	case cluster.RoleAPIServer:
		if p.healthy && len(p.replicas) == 0 {
			r.Cost.Restarts = "the only API server that is known to run"
		}
	}
	return r
}

func setFlag(name, value string) edit.Change {
	return edit.Change{Op: edit.SetFlag, Name: name, Value: value}
}

func removeFlag(name string) edit.Change { return edit.Change{Op: edit.RemoveFlag, Name: name} }

// Quotes reports whether a finding quotes a message of a class in the error catalogue.
func Quotes(f checks.Finding, class string) bool {
	return slices.ContainsFunc(f.Quotes, func(q checks.Quote) bool { return interpret.HasClass(q.Text, class) })
}
