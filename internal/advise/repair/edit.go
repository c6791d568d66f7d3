package repair

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/advise/edit"
	"github.com/ktriage/ktriage/internal/lazyregexp"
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
func (p patient) edit(title string, changes ...edit.Change) checks.Remedy {
	r := checks.Remedy{
		Title: title, Action: &edit.File{Kind: edit.Manifest, Name: p.name, Changes: changes},
		Risk: checks.Disruptive, Effect: effect.EditManifest, On: p.node,
		Cost: effect.Cost{Confined: true, Undo: effect.Journal},
	}
	if p.component == string(cluster.RoleEtcd) {
		r.Effect = effect.RestartMember
	}
	if serves := r.Effect == effect.RestartMember || p.component == string(cluster.RoleAPIServer); serves && p.healthy && len(p.replicas) == 0 {
		r.Cost.Restarts = "the only " + p.name + " that is known to work"
	}
	return r
}

func setFlag(name, value string) edit.Change {
	return edit.Change{Op: edit.SetFlag, Name: name, Value: value}
}

func removeFlag(name string) edit.Change { return edit.Change{Op: edit.RemoveFlag, Name: name} }
