package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// An acceptStore holds accepted problems, in the format of ktriage.yaml.
type acceptStore interface {
	// String names it for the user.
	fmt.Stringer
	// Edit replaces its content, unless edit fails. The content is empty if nothing is stored yet.
	Edit(ctx context.Context, edit func(content []byte) ([]byte, error)) error
}

// chooseAcceptance returns the acceptance of the problem that a user has named, without its reason and expiry. The name is the
// problem's ID, or what has it: NAME or NAMESPACE/NAME. A name selects only that part of a problem.
func chooseAcceptance(r *report.Report, name string) (report.Problem, report.Acceptance, error) {
	isNamed := func(part report.Identity) bool {
		o := part.Owner
		return part.ID() == name || (o.Name != "" && (o.Name == name || o.Namespace+"/"+o.Name == name))
	}
	var found []report.Problem
	var ids []string
	for _, p := range slices.Concat(r.Problems, r.Accepted) {
		if p.ID == name {
			return p, report.AcceptanceOf(p, p.AllParts()), nil
		}
		if slices.ContainsFunc(p.AllParts(), isNamed) {
			found, ids = append(found, p), append(ids, p.ID)
		}
	}
	switch len(found) {
	case 0:
		return report.Problem{}, report.Acceptance{}, usererr.Hint(usererr.Usagef("no problem has the ID or name %q", name), "run the command without a problem to list them")
	case 1:
		parts := slices.DeleteFunc(slices.Clone(found[0].AllParts()), func(part report.Identity) bool { return !isNamed(part) })
		return found[0], report.AcceptanceOf(found[0], parts), nil
	}
	return report.Problem{}, report.Acceptance{}, usererr.Hint(usererr.Usagef("%q has %d problems", name, len(found)), "give one of their IDs: "+strings.Join(ids, ", "))
}
