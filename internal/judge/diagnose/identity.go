package diagnose

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

// An Identity is equal for the copies of a finding, whatever their status and wording.
type Identity struct {
	check       checks.ID
	target      string
	subject     c.Ref
	observation c.Observation
	viewpoint   string
	setting     string
	quote       checks.Quote // the first, with its position in its file
}

// IdentityOf returns the identity of a finding.
func IdentityOf(f checks.Finding) Identity {
	id := Identity{check: f.Check, target: f.Target.String(), subject: f.Subject, observation: f.Observation, viewpoint: f.Viewpoint}
	if f.Change != nil {
		id.setting = f.Change.Setting
	}
	if len(f.Quotes) > 0 {
		id.quote = f.Quotes[0]
	}
	return id
}

// compareIdentities orders findings independently of the names and the order of input files. It leaves out the target
// and the name of a process, as those of a log can be its file.
func compareIdentities(a, b checks.Finding) int {
	name := func(f checks.Finding) string {
		if kind := f.Subject.Kind; f.Observation.Logged && (kind == "" || kind == c.RefProcess || kind == c.RefFile) {
			return ""
		}
		return f.Subject.Name
	}
	return cmp.Or(
		cmp.Compare(a.Check, b.Check),
		cmp.Compare(a.Observation.Kind, b.Observation.Kind),
		cmp.Compare(a.Observation.Blames, b.Observation.Blames),
		cmp.Compare(a.Subject.Program, b.Subject.Program),
		cmp.Compare(a.Subject.Namespace, b.Subject.Namespace),
		cmp.Compare(name(a), name(b)),
		cmp.Compare(a.Viewpoint, b.Viewpoint),
		slices.CompareFunc(a.Quotes, b.Quotes, func(x, y checks.Quote) int { return cmp.Compare(x.Text, y.Text) }),
	)
}
