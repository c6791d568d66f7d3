package ownerchain

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/field"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

const (
	// PauseLabel marks an object on which ktriage has made a pause. Its value counts the pauses, because a label stays
	// when somebody resumes by other means, and the next pause must change it to get a new time in managedFields.
	PauseLabel = "ktriage.dev/paused"
	// savedAnnotation has the spec.syncPolicy.automated that a pause has removed, such as "prune=true,selfHeal=true".
	savedAnnotation = "ktriage.dev/automated"

	skipAnnotation          = "kustomize.toolkit.fluxcd.io/reconcile"
	skipReconcileAnnotation = "argocd.argoproj.io/skip-reconcile"

	labelPath     = "metadata.labels[" + PauseLabel + "]"
	savedPath     = "metadata.annotations[" + savedAnnotation + "]"
	skipPath      = "metadata.annotations[" + skipAnnotation + "]"
	suspendPath   = "spec.suspend"
	automatedPath = "spec.syncPolicy.automated"
)

// A Pause is an edit of one object that keeps Argo CD or Flux from reverting other edits.
type Pause struct {
	Object ownership.Ref `json:"object"`
	// Title is an imperative, and GivesUp names what is no longer synced. A pause that is in force has neither, and no Changes.
	Title   string        `json:"title,omitempty"`
	GivesUp string        `json:"givesUp,omitempty"`
	Changes []edit.Change `json:"changes,omitempty"`
	// Lift ends the pause, and removes ktriage's marks.
	Lift []edit.Change `json:"lift"`
}

// Edit returns the edit that makes the pause.
func (p Pause) Edit() *edit.Object { return p.editWith(p.Changes) }

// LiftingEdit returns the edit that ends the pause. Unlike an undo, it needs no journal, and keeps the plan's other edits.
func (p Pause) LiftingEdit() *edit.Object { return p.editWith(p.Lift) }

func (p Pause) editWith(changes []edit.Change) *edit.Object {
	resource := strings.ToLower(p.Object.Kind)
	if _, isBuiltIn := objects.ForResource(resource); !isBuiltIn {
		resource += "." + p.Object.Group
	}
	return &edit.Object{Resource: resource, Namespace: p.Object.Namespace, Name: p.Object.Name, Changes: changes}
}

// PauseFields are all that a pause, or the end of one, changes besides its label. Their keys are joined by dots.
var PauseFields = []string{"metadata.annotations." + skipAnnotation, "metadata.annotations." + savedAnnotation, suspendPath, "spec.syncPolicy"}

func set(path, value string) edit.Change { return edit.Change{Op: edit.Set, Name: path, Value: value} }

func remove(path string) edit.Change { return edit.Change{Op: edit.Remove, Name: path} }

// newPause returns a pause that only sets the label so far.
func newPause(ref ownership.Ref, o *object) Pause {
	earlier, _ := strconv.Atoi(o.GetLabels()[PauseLabel])
	count := strconv.Quote(strconv.Itoa(max(earlier, 0) + 1))
	return Pause{Object: ref, Changes: []edit.Change{set(labelPath, count)}, Lift: []edit.Change{remove(labelPath)}}
}

// add puts a change and its reverse before those that the pause has.
func (p *Pause) add(change, lift edit.Change) {
	p.Changes, p.Lift = slices.Insert(p.Changes, 0, change), slices.Insert(p.Lift, 0, lift)
}

// automatedKeys are the fields of SyncPolicyAutomated in argoproj/argo-cd, pkg/apis/application/v1alpha1/types.go.
var automatedKeys = []string{"allowEmpty", "enabled", "prune", "selfHeal"}

// savedAutomated returns the value of savedAnnotation for an Application.
func savedAutomated(app *object) string {
	var pairs []string
	for _, key := range automatedKeys {
		if on, isSet := value(app.Object, automatedPath+"."+key).(bool); isSet {
			pairs = append(pairs, key+"="+strconv.FormatBool(on))
		}
	}
	return strings.Join(pairs, ",")
}

// restoreAutomated reverses savedAutomated. Anybody may have written the annotation, so it takes only known keys and values.
func restoreAutomated(saved string) edit.Change {
	var fields []string
	for pair := range strings.SplitSeq(saved, ",") {
		if key, on, _ := strings.Cut(pair, "="); slices.Contains(automatedKeys, key) && (on == "true" || on == "false") {
			fields = append(fields, key+": "+on)
		}
	}
	return set(automatedPath, "{"+strings.Join(fields, ", ")+"}")
}

// pauseInForce returns the pause that an object has, whoever has made it. isOwn says that ktriage has.
// A setting that comes from the object's source is no pause.
func pauseInForce(ref ownership.Ref, o *object) (p Pause, isOwn bool) {
	p.Object = ref
	_, isLabelled := o.GetLabels()[PauseLabel]
	found := func(isSet bool, lift edit.Change) {
		managers := managersOf(o, lift.Name)
		if !isSet || slices.ContainsFunc(managers, func(m string) bool { return slices.Contains(appliers, m) }) {
			return
		}
		p.Lift = append(p.Lift, lift)
		// Somebody who has resumed and paused again owns the setting, but not the label.
		setsLabel := func(m string) bool { return slices.Contains(managersOf(o, labelPath), m) }
		isOwn = isOwn || (isLabelled && (len(o.GetManagedFields()) == 0 || slices.ContainsFunc(managers, setsLabel)))
	}
	found(strings.EqualFold(o.GetAnnotations()[skipAnnotation], "disabled"), remove(skipPath))
	saved, hasSaved := o.GetAnnotations()[savedAnnotation]
	switch ref.GroupKind() {
	case ownership.Kustomization, ownership.HelmRelease:
		found(value(o.Object, suspendPath) == true, remove(suspendPath))
	case ownership.Application:
		found(o.GetAnnotations()[skipReconcileAnnotation] == "true", remove("metadata.annotations["+skipReconcileAnnotation+"]"))
		found(value(o.Object, automatedPath+".enabled") == false, set(automatedPath+".enabled", "true"))
		if isLabelled && hasSaved && value(o.Object, automatedPath) == nil && !hasSyncedSincePause(o) {
			p.Lift, isOwn = append(p.Lift, restoreAutomated(saved)), true
		}
	}
	if isOwn && hasSaved {
		p.Lift = append(p.Lift, remove(savedPath))
	}
	if isOwn {
		p.Lift = append(p.Lift, remove(labelPath))
	}
	return p, isOwn
}

// hasSyncedSincePause reports whether an automated sync of an Application has begun after ktriage's last write. Somebody has
// then resumed it. A removed field has no manager that would tell.
func hasSyncedSincePause(app *object) bool {
	for _, e := range app.GetManagedFields() {
		if e.Manager != ownManager || e.Time == nil {
			continue
		}
		return slices.ContainsFunc(items(app.Object, "status.history"), func(sync any) bool {
			began, _ := time.Parse(time.RFC3339, text(sync, "deployStartedAt"))
			return value(sync, "initiatedBy.automated") == true && began.After(e.Time.Time)
		})
	}
	return false
}

func managersOf(o *object, path string) (names []string) {
	parsed, _ := field.Parse(path) // it is a constant
	for _, e := range (changedPath{Path: parsed}).managers(o) {
		names = append(names, e.Manager)
	}
	return names
}
