package healthy

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

// Source names a record as the source of good values.
const Source = "the last healthy run"

// A Revert takes back one difference between an API object and its record.
type Revert struct {
	// Edit has no changes if data may depend on the difference. Its Revert.Unsafe then gives the safe way.
	Edit *edit.Object
	// IsFault is set if the object cannot work with the difference. Any other may be deliberate.
	IsFault bool
	// These describe the difference, as in a drift.Difference.
	Setting, Summary string
	Words            [][]string
	IsUnrivaled      bool
	// Loses says what it may take back besides a mistake.
	Loses string
}

// Reverts returns a revert for each field, taint or place in a file in which an object differs from the record. The name is
// NAMESPACE/NAME or NAME. Those of the differences that are faults in themselves come first.
//
// A difference has no revert if the record lacks its exact value.
func (h History) Reverts(kind, name string) (out []Revert) {
	c, ok := h.compare(kind, name)
	if !ok {
		return nil
	}
	all := c.differences()
	var candidates []Revert
	for _, d := range all {
		if !d.hasRevert() {
			continue
		}
		r := Revert{Edit: h.editOf(c, d), IsFault: d.isFault, Setting: d.setting, Summary: d.summary, Words: d.words, Loses: d.loses}
		if d.isFault {
			out = append(out, r)
			continue
		}
		r.IsUnrivaled = len(all) == 1 && !d.needsError && !c.hasUnrecordedEdit()
		candidates = append(candidates, r)
	}
	return append(out, candidates...)
}

// A difference is what one revert takes back.
type difference struct {
	setting, summary string
	words            [][]string
	changes          []edit.Change
	unsafe           string // see [edit.Revert]
	loses            string

	isFault    bool // the object cannot work with it
	needsError bool // being the only difference is no evidence against it
}

func (d difference) hasRevert() bool {
	isInexact := func(c edit.Change) bool { return !isExact(c.Name) || !isExact(c.Value) }
	return d.unsafe != "" || (len(d.changes) > 0 && !slices.ContainsFunc(d.changes, isInexact))
}

// isExact reports whether a recorded text is what the object had. A capture or a report may have redacted the record
// after it was made, and no record has the expressions of a webhook's matchConditions.
func isExact(text string) bool {
	return !IsRedacted(text) && !strings.Contains(text, "redacted") && !strings.Contains(text, `"expression":""`) && !IsDigest(strings.Trim(text, `"`))
}

func (h History) editOf(c comparison, d difference) *edit.Object {
	o := &edit.Object{Resource: strings.ToLower(c.kind), Name: c.name, Revert: &edit.Revert{Source: Source, Unsafe: d.unsafe}}
	if namespace, name, ok := strings.Cut(c.name, "/"); ok {
		o.Namespace, o.Name = namespace, name
	}
	if c.now != nil {
		o.Owner = ownership.Owner{Tool: c.now.Owner.Tool, Source: c.now.Owner.Source}
		o.Revert.Found = []string{fmt.Sprintf("object=%s%.6x", digestPrefix, sha256.Sum256([]byte(encode(c.now.Values)+c.now.Object)))}
	}
	if d.unsafe != "" {
		return o
	}
	o.Changes = d.changes
	for _, workload := range []string{"Deployment", "DaemonSet"} {
		if c.kind == "ConfigMap" && h.addons.Get(defaults.InSystem(workload, o.Name)) != nil {
			o.Changes = append(o.Changes, edit.Change{Op: edit.Restart, Name: strings.ToLower(workload) + "/" + o.Name})
			break
		}
	}
	return o
}

// A comparison is that of an object with its record. old is nil if the object is new, and now is nil if it was deleted.
type comparison struct {
	kind, name string
	old, now   *Part
	changes    []Change

	files     map[string]string // those that an add-on's ConfigMap has now; nil if they were not read
	isStalled bool              // see [History.isStalled]
}

// compare returns false if the object has not changed, or if the record is a baseline, which may be another cluster's.
func (h History) compare(kind, name string) (comparison, bool) {
	changes := slices.DeleteFunc(slices.Clone(h.Changes), func(c Change) bool { return c.Kind != kind || c.Name != name || c.Aspect != "" })
	if len(changes) == 0 || h.Record.Server != "" {
		return comparison{}, false
	}
	return comparison{
		kind: kind, name: name, changes: changes,
		old: h.Record.Setup.Find(kind, name, ""), now: h.now.Find(kind, name, ""),
		files: h.files[name], isStalled: h.isStalled(kind, name),
	}, true
}

// changed reports whether a changed setting starts with a prefix.
func (c comparison) changed(prefix string) bool {
	return slices.ContainsFunc(c.changes, func(x Change) bool { return x.Action == Altered && strings.HasPrefix(x.Setting, prefix) })
}

// hasUnrecordedEdit reports whether an object of which the record has only a part was edited more than once.
func (c comparison) hasUnrecordedEdit() bool {
	r, isRestorable := restorables[c.kind]
	return isRestorable && !r.isWhole && countEdits(c.old, c.now) > 1
}

func (c comparison) differences() []difference {
	if hazard := c.hazard(); hazard != "" {
		return []difference{{summary: "its definition", unsafe: hazard}}
	}
	switch {
	case c.old == nil:
		return []difference{{summary: "its creation", changes: c.removal()}}
	case c.now == nil:
		return []difference{{summary: "its deletion", changes: c.creation(), loses: c.lostByCreation()}}
	}
	switch c.kind {
	case "Deployment", "DaemonSet":
		return c.workloadDifferences()
	case "Node":
		return c.nodeDifferences()
	case "StorageClass":
		change := setOrRemove(child("metadata.annotations", defaultClassAnnotation), nonEmpty(c.old.Values[defaultClass]))
		return []difference{fieldDifference(change)}
	case "ConfigMap":
		return c.fileDifferences()
	}
	return c.fieldDifferences()
}

// hazard says what may depend on the whole object by now, and the safe way to take its change back. It returns "" if nothing does.
func (c comparison) hazard() string {
	isNew := c.old == nil
	switch {
	case c.kind == "CustomResourceDefinition":
		return "its custom resources are stored in the versions that it defines, and are deleted with it; back them up, and then apply the definition from its manifest or chart"
	case c.kind == "StorageClass" && isNew:
		return "claims and volumes may use the class by now; list them with kubectl get pv,pvc -A, and delete the class only if there are none"
	case c.kind == "StorageClass" && (len(c.changes) > 1 || !c.changed(defaultClass)):
		return "its volumes depend on parameters that are not recorded; create the class again from its manifest, with the same parameters"
	case c.kind == "PriorityClass" && isNew && c.now.Values["globalDefault"] == "":
		return "a workload that names the class could no longer create pods; remove the class from those workloads before you delete it"
	}
	return ""
}

// removal takes back a new object.
func (c comparison) removal() []edit.Change {
	_, isConfiguration := restorables[c.kind]
	isLocalAPI := c.kind == "APIService" && c.now.Values["spec.service.name"] == ""
	comesBack := isLocalAPI || c.now.Owner.Tool == ownership.Controller || c.now.Owner.Tool == ownership.APIServer
	switch {
	case !isConfiguration || c.kind == "Service" || comesBack:
		return nil
	case c.kind == "PriorityClass": // pods have been given its name
		return []edit.Change{{Op: edit.Remove, Name: "globalDefault"}}
	}
	return []edit.Change{{Op: edit.Delete}}
}

// creation takes back a deletion.
func (c comparison) creation() []edit.Change {
	importsFiles := strings.Contains(c.old.Object, "import ") // a Corefile can read other keys, which are not recorded
	isWhole := restorables[c.kind].isWhole || (c.kind == "ConfigMap" && !importsFiles)
	if !isWhole || decode(c.old.Object) == nil || c.old.Owner.Tool == ownership.Controller {
		return nil
	}
	return []edit.Change{{Op: edit.Create, Name: c.old.Object}}
}

// lostByCreation says what a deleted object may have had that its record lacks.
func (c comparison) lostByCreation() string {
	lost := "any change that was made to the " + c.kind + " after that run"
	if c.kind == "ConfigMap" {
		lost += ", of which running pods may have the last copy"
	}
	return lost
}
