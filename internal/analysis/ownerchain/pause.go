package ownerchain

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/field"
	"github.com/ktriage/ktriage/internal/model/ownership"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

const (
	// PauseLabel marks an object on which ktriage has made a pause. Its value counts the pauses, because a label stays
	// when somebody resumes by other means, and the next pause must change it to get a new time in managedFields.
	PauseLabel = "ktriage.dev/paused"
	// savedAnnotation has the spec.syncPolicy.automated that a pause has removed, such as "prune=true,selfHeal=true".
	savedAnnotation = "ktriage.dev/automated"

	// skipLabel makes a Kustomization skip an object. Flux also takes it as an annotation. But the Deployment controller copies
	// annotations to ReplicaSets, from where kubectl rollout undo would bring it back.
	skipLabel = "kustomize.toolkit.fluxcd.io/reconcile"

	skipReconcileAnnotation = "argocd.argoproj.io/skip-reconcile"

	labelPath     = "metadata.labels[" + PauseLabel + "]"
	savedPath     = "metadata.annotations[" + savedAnnotation + "]"
	skipPath      = "metadata.labels[" + skipLabel + "]"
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
	// SkipsToo says that the paused owner also has the skipLabel, so that its parent does not revert the pause.
	SkipsToo bool `json:"skipsToo,omitempty"`
	// IsSyncing says that a sync has begun in spite of a pause that is in force. Only [FindPauses] sets it.
	IsSyncing bool `json:"isSyncing,omitempty"`
	// Source is where the paused objects come from. Only [FindPauses] sets it.
	Source string `json:"source,omitempty"`
	// Lift ends the rest of the pause, and removes ktriage's marks.
	Lift []edit.Change `json:"lift"`
}

// Edit returns the edit that makes the pause.
func (p Pause) Edit() *edit.Object { return p.editWith(p.Changes) }

// LiftingEdits returns the edits that end the pause. Unlike an undo, they need no journal, and keep the plan's other edits.
// The parent must sync between them. Otherwise the owner resumes with its old spec, which still has the fault.
func (p Pause) LiftingEdits() []*edit.Object {
	if p.SkipsToo {
		return []*edit.Object{p.editWith([]edit.Change{remove(skipPath)}), p.editWith(p.Lift)}
	}
	return []*edit.Object{p.editWith(p.Lift)}
}

// IsPause reports whether an action makes a pause.
func IsPause(action edit.Action) bool {
	e, isObject := action.(*edit.Object)
	return isObject && slices.ContainsFunc(e.Changes, func(c edit.Change) bool { return c.Op == edit.Set && c.Name == labelPath })
}

func (p Pause) editWith(changes []edit.Change) *edit.Object {
	resource := strings.ToLower(p.Object.Kind)
	if _, isBuiltIn := objects.ForResource(resource); !isBuiltIn {
		resource += "." + p.Object.Group
	}
	return &edit.Object{Resource: resource, Namespace: p.Object.Namespace, Name: p.Object.Name, Changes: changes}
}

// A pause, or the end of one, changes at least one of the PauseLabels, and otherwise only PauseFields. Their keys are joined by dots.
var (
	PauseLabels = []string{"metadata.labels." + PauseLabel, "metadata.labels." + skipLabel}
	PauseFields = []string{"metadata.annotations." + savedAnnotation, suspendPath, "spec.syncPolicy"}
)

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

// isFieldName matches the name of a field of a custom resource.
var isFieldName = lazyregexp.New(`^[a-z][A-Za-z0-9]*$`)

// automatedSettings returns the booleans of an Application's automated sync, and whether it has no other fields.
// A new release of Argo CD can add one, as 3.7 did with rollbackAware.
func automatedSettings(app *object) (pairs []string, isAll bool) {
	fields, _ := value(app.Object, automatedPath).(map[string]any)
	isAll = true
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if on, isBool := fields[key].(bool); isBool && isFieldName().MatchString(key) && key != queuedKey {
			pairs = append(pairs, key+"="+strconv.FormatBool(on))
		} else if fields[key] != nil {
			isAll = false
		}
	}
	return pairs, isAll
}

// queuedMark in the savedAnnotation says that a sync was requested before the pause, and had not begun.
const (
	queuedKey  = "queued"
	queuedMark = queuedKey + "=true"
)

// savedAutomated returns the value of savedAnnotation for an Application.
func savedAutomated(app *object) string {
	pairs, _ := automatedSettings(app)
	if value(app.Object, "operation") != nil && text(app.Object, "status.operationState.phase") != "Running" {
		pairs = append(pairs, queuedMark)
	}
	return strings.Join(pairs, ",")
}

// restoreAutomated reverses savedAutomated. Anybody may have written the annotation, so it takes only booleans.
func restoreAutomated(saved string) edit.Change {
	var fields []string
	for pair := range strings.SplitSeq(saved, ",") {
		if key, on, _ := strings.Cut(pair, "="); isFieldName().MatchString(key) && key != queuedKey && (on == "true" || on == "false") {
			fields = append(fields, key+": "+on)
		}
	}
	return set(automatedPath, "{"+strings.Join(fields, ", ")+"}")
}

// pauseInForce returns the pause that ktriage has made on an object. Its Lift is empty if there is none.
// others has the settings with which somebody else has paused the object. A setting that comes from the object's source is no pause.
func pauseInForce(ref ownership.Ref, o *object) (own Pause, others []string) {
	own.Object = ref
	_, isLabelled := o.GetLabels()[PauseLabel]
	isPausedBy := func(path string, isSet bool) bool {
		return isSet && !slices.ContainsFunc(managersOf(o, path), func(m string) bool { return slices.Contains(appliers, m) })
	}
	addOther := func(path string, isSet bool) {
		if isPausedBy(path, isSet) {
			others = append(others, path)
		}
	}
	add := func(path string, isSet bool) {
		// Somebody who has resumed and paused again owns the setting, but not the label.
		setsLabel := func(m string) bool { return slices.Contains(managersOf(o, labelPath), m) }
		if isLabelled && isPausedBy(path, isSet) && (len(o.GetManagedFields()) == 0 || slices.ContainsFunc(managersOf(o, path), setsLabel)) {
			own.Lift = append(own.Lift, remove(path))
		} else {
			addOther(path, isSet)
		}
	}
	saved, hasSaved := o.GetAnnotations()[savedAnnotation]
	switch ref.GroupKind() {
	case ownership.Kustomization, ownership.HelmRelease:
		add(suspendPath, value(o.Object, suspendPath) == true)
	case ownership.Application:
		addOther("metadata.annotations["+skipReconcileAnnotation+"]", o.GetAnnotations()[skipReconcileAnnotation] == "true")
		addOther(automatedPath+".enabled", value(o.Object, automatedPath+".enabled") == false)
		if isLabelled && hasSaved && value(o.Object, automatedPath) == nil && !hasSyncedSincePause(o) {
			own.Lift = append(own.Lift, restoreAutomated(saved))
		}
	}
	addOther("metadata.annotations["+skipLabel+"]", strings.EqualFold(o.GetAnnotations()[skipLabel], "disabled"))
	add(skipPath, strings.EqualFold(o.GetLabels()[skipLabel], "disabled"))
	if len(own.Lift) == 0 {
		return own, others
	}
	own.Lift, own.SkipsToo = own.Lift[:1], len(own.Lift) > 1
	if hasSaved {
		own.Lift = append(own.Lift, remove(savedPath))
	}
	own.Lift = append(own.Lift, remove(labelPath))
	return own, others
}

// longestQueueing is how long Argo CD may take to begin a sync that was requested just before a pause (heuristic).
const longestQueueing = time.Minute

// hasSyncedSincePause reports whether an automated sync of an Application was requested after ktriage's last write. Somebody has
// then resumed it. A removed field has no manager that would tell. The history leaves out the syncs that only self-heal.
func hasSyncedSincePause(app *object) bool {
	for _, e := range app.GetManagedFields() {
		if e.Manager != ownManager || e.Time == nil {
			continue
		}
		starts := map[string]bool{}
		add := func(sync any, timePath, automatedPath string) {
			began, _ := time.Parse(time.RFC3339, text(sync, timePath))
			if value(sync, automatedPath) == true && began.Sub(e.Time.Time) > longestQueueing {
				starts[text(sync, timePath)] = true
			}
		}
		add(value(app.Object, "status.operationState"), "startedAt", "operation.initiatedBy.automated")
		for _, sync := range items(app.Object, "status.history") {
			add(sync, "deployStartedAt", "initiatedBy.automated")
		}
		return len(starts) > strings.Count(app.GetAnnotations()[savedAnnotation], queuedMark)
	}
	return false
}

// IsPausedAgain reports whether somebody has ended ktriage's pause of an object, and has then made one of their own.
func IsPausedAgain(fields map[string]any) bool {
	o := &object{Object: fields}
	if _, isLabelled := o.GetLabels()[PauseLabel]; !isLabelled {
		return false
	}
	_, others := pauseInForce(ownership.RefTo(o.GroupVersionKind().GroupKind(), o.GetNamespace(), o.GetName()), o)
	isTurnedOffAgain := o.GetKind() == ownership.Application.Kind && value(fields, automatedPath) == nil && hasSyncedSincePause(o)
	return isTurnedOffAgain || slices.Contains(others, suspendPath) || slices.Contains(others, skipPath)
}

func entriesOf(o *object, path string) []metav1.ManagedFieldsEntry {
	parsed, _ := field.Parse(path) // it is a constant
	return changedPath{Path: parsed}.managers(o)
}

func managersOf(o *object, path string) (names []string) {
	for _, e := range entriesOf(o, path) {
		names = append(names, e.Manager)
	}
	return names
}
