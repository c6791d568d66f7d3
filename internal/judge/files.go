package judge

import (
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/filecopy"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/sibling"
)

// ChangedFiles lists the configuration files that can be replaced with a good version. It leaves out a file if that would
// also take back an upgrade, or a setting that is not safe to revert.
func (r Result) ChangedFiles() []filecopy.Change {
	files := filecopy.Read(r.Viewpoints()).Changes(r.LastHealthy())
	if len(files) == 0 {
		return nil
	}
	fleet, stored := sibling.Read(r.Entities()), r.Stored()
	settings := fleet.Changes(stored)
	return slices.DeleteFunc(files, func(f filecopy.Change) bool {
		if f.Good.Source == filecopy.Correction { // it takes nothing back
			return false
		}
		if f.Good.Source == filecopy.Record && fleet.WasUpgraded(c.Program(f.Role), f.Node, stored) {
			return true
		}
		return slices.ContainsFunc(settings, func(x sibling.Change) bool {
			isInFile := x.File == f.Path && slices.Contains(x.Nodes, f.Node) && x.Edit != setup.Touched && x.Edit != setup.Custom
			return isInFile && !setup.IsSafeToRevert(x.Program, setup.Change{Setting: x.Name, From: x.Value, To: x.Others})
		})
	})
}
