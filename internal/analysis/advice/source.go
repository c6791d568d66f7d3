package advice

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

// atSource moves the edit of a generated file to the configuration that it is generated from. It also returns what
// the step must say about whoever owns its target, or "".
func atSource(at command.Place, r checks.Remedy) (_ checks.Remedy, source string) {
	if o, ok := r.Action.(*edit.Object); ok {
		return r, o.Owner.Note()
	}
	file, isFile := r.Action.(*edit.File)
	g := at.Generator()
	if g.Name == "" || !isFile && r.Effect != effect.EditManifest {
		return r, ""
	}
	if line, applies := at.Render(r.Command); !isFile && applies && line.Specific && line.Effect != "" {
		return r, "" // the distribution's own word for a setting
	}
	r.Action, r.Command = nil, ""
	if isFile && len(file.Changes) > 0 {
		if template := settingWord(file.Name, file.Changes[0]); template != "" {
			if _, applies := at.Render(template); applies {
				r.Command = template
			}
		}
	}
	if r.Command == "" {
		r.Where, r.On = "", ""
	}
	return r, g.Name + " generates its components' configuration: make the change in " + g.Source
}

// settingWord returns the template that opens a distribution's configuration for a change, or "".
func settingWord(component string, c edit.Change) string {
	if !command.Usable(component) || command.Quote(component+c.Name) != component+c.Name {
		return ""
	}
	switch c.Op {
	case edit.SetFlag, edit.RemoveFlag, edit.RenameFlag:
		return "{flags " + component + " --" + c.Name + "}"
	case edit.SetGate, edit.RemoveGate:
		return "{flags " + component + " --feature-gates}"
	case edit.SetLimit, edit.RemoveLimit:
		return "{limits " + component + " " + c.Name + "}"
	}
	return ""
}
