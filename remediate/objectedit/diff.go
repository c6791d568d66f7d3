package objectedit

import (
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A Detail says how a preview shows the objects that are created or deleted, or that get another caBundle.
// Any other change is always a diff.
type Detail int

// The details.
const (
	WholeIfFew Detail = iota // and otherwise one line each
	Brief                    // one line each, or a count with names if there are many
	Whole
)

const (
	// few is how many objects are shown one by one.
	few = 3
	// mostNamed is how many of many created objects are named. Deleted ones are all named.
	mostNamed = 5
)

// grantingKinds give access that their name does not tell.
var grantingKinds = []string{"Role", "ClusterRole", "NetworkPolicy"}

// An objectChange is what a write would make of one object.
type objectChange struct {
	*object
	now, next document
}

func (c objectChange) creates() bool { return c.now == nil && c.next != nil }
func (c objectChange) deletes() bool { return c.now != nil && c.next == nil }
func (c objectChange) kind() string  { return meta(c.either()).GetKind() }

// changesOnlyCABundles reports whether a diff would have only long lines of base64, one pair for each webhook.
func (c objectChange) changesOnlyCABundles() bool {
	if c.now == nil || c.next == nil {
		return false
	}
	fields := changedFields(bare(c.now), c.next, "")
	return len(fields) > 0 && !slices.ContainsFunc(fields, func(field string) bool { return !strings.HasSuffix(field, ".caBundle") })
}

func (c objectChange) name() string {
	m := meta(c.either())
	return strings.TrimPrefix(m.GetNamespace()+"/"+m.GetName(), "/")
}

// diff shows the changes of a preview.
func (e *Edit) diff(changes []objectChange) string {
	var diffs string
	var created, deleted, trusting []objectChange
	for _, c := range changes {
		isTold := e.restoresDefaults || !slices.Contains(grantingKinds, c.kind())
		switch {
		case e.Detail == Brief && c.creates() && isTold:
			created = append(created, c)
		case e.Detail == Brief && c.deletes():
			deleted = append(deleted, c)
		case e.Detail == Brief && c.changesOnlyCABundles():
			trusting = append(trusting, c)
		default:
			diffs += c.diff(e.Detail == WholeIfFew && len(changes) > few)
		}
	}
	return summarize("creates", created, mostNamed) + summarize("deletes", deleted, len(deleted)) +
		summarize("changes the caBundle of", trusting, len(trusting)) + diffs
}

// diff is a unified diff, unless the object comes or goes and has only one line.
func (c objectChange) diff(isOneLine bool) string {
	m := meta(c.either())
	name := strings.ToLower(m.GetKind()) + "/" + m.GetName()
	place := phrase.Prefixed(" in namespace ", m.GetNamespace())
	switch {
	case isOneLine && c.creates():
		return term.Clean("create "+name+place) + "\n"
	case isOneLine && c.deletes():
		return term.Clean("delete "+name+place) + "\n"
	}
	before, after := hideSecrets(bare(c.now), c.next)
	hideUnchanged(before, after)
	return txn.Diff(name, text(before), name+" (server-side dry run)", text(after))
}

// summarize has a line for each object, or for each kind of which there are many.
func summarize(verb string, changes []objectChange, most int) (lines string) {
	var kinds []string
	byKind := map[string][]objectChange{}
	for _, c := range changes {
		if byKind[c.kind()] == nil {
			kinds = append(kinds, c.kind())
		}
		byKind[c.kind()] = append(byKind[c.kind()], c)
	}
	for _, kind := range kinds {
		var names, each []string
		for _, c := range byKind[kind] {
			names = append(names, c.name())
			each = append(each, kind+" "+c.name()+grant(c.next))
		}
		if len(names) > few {
			slices.Sort(names) // cluster-admin and the like come before system:
			each = []string{checks.Count(len(names), kind) + ": " + checks.List(names, most)}
		}
		for _, line := range each {
			lines += term.Clean(verb+" "+line) + "\n"
		}
	}
	return lines
}

// grant says whom a binding gives which role. It is empty for any other object.
func grant(d document) string {
	var binding rbacv1.RoleBinding // a ClusterRoleBinding has the same fields
	if d["roleRef"] == nil || runtime.DefaultUnstructuredConverter.FromUnstructured(d, &binding) != nil || len(binding.Subjects) == 0 {
		return ""
	}
	var subjects []string
	for _, s := range binding.Subjects {
		subjects = append(subjects, s.Kind+" "+strings.TrimPrefix(s.Namespace+"/"+s.Name, "/"))
	}
	return ", which grants " + binding.RoleRef.Kind + " " + binding.RoleRef.Name + " to " + phrase.And(subjects)
}
