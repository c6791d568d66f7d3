package ownerchain

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

// protect adds the pauses that an edit needs, and those that are in force, given the object of its nearest owner.
// That is nil only if the fate is neither Reverted nor AtRisk.
func (t *tracer) protect(ref ownership.Ref, owner *object) {
	isKustomization := ref.GroupKind() == ownership.Kustomization
	switch {
	case !slices.Contains(PausableKinds, ref.GroupKind()):
	case isKustomization && t.canBeSkipped() && (t.chain.Fate.Outcome == Reverted || t.chain.Fate.Outcome == Likely):
		p := newPause(t.ref, t.live)
		p.Title, p.GivesUp = "make Flux skip "+t.ref.String(), "Flux's updates and pruning of this one object"
		p.add(set(skipPath, "disabled"), remove(skipPath))
		t.chain.Pauses = []Pause{p}
	case t.chain.Fate.Outcome != Reverted:
		if t.chain.Fate.Outcome == AtRisk && manages(owner, t.ref) {
			t.noteOwnersInForce(ref, owner)
		}
		if isKustomization && !t.deletes() {
			t.chain.Paused = append(t.chain.Paused, t.notePauses(t.ref, t.live)...)
		}
	default:
		if t.chain.Pauses, t.chain.NoPause = t.pausesFromTop(ref, owner); t.chain.NoPause != "" {
			t.chain.Syncing = nil // the next sync would revert the edit too
		}
	}
}

// noteOwnersInForce adds the pauses and the running syncs of an owner that does not revert the edit by itself.
// If ktriage has paused it, it may have paused its parents too.
func (t *tracer) noteOwnersInForce(ref ownership.Ref, owner *object) {
	for range mostLinks {
		t.noteSync(owner)
		own := t.notePauses(ref, owner)
		t.chain.Paused = append(own, t.chain.Paused...)
		above := ownership.Of(owner).Object
		if len(own) == 0 || !slices.Contains(PausableKinds, above.GroupKind()) {
			return
		}
		parent := t.readOwner(above)
		if parent == nil || !manages(parent, ref) {
			return
		}
		above.Namespace = parent.GetNamespace()
		if slices.ContainsFunc(t.chain.Paused, func(p Pause) bool { return p.Object == above }) {
			return
		}
		ref, owner = above, parent
	}
}

// notePauses adds the pauses that others have made on an object. It returns that of ktriage, if there is one.
func (t *tracer) notePauses(ref ownership.Ref, o *object) []Pause {
	own, others := pauseInForce(ref, o)
	if len(others) > 0 {
		t.chain.PausedByOthers = append(t.chain.PausedByOthers, ref.String()+" with "+strings.Join(others, " and "))
	}
	if len(own.Lift) == 0 {
		return nil
	}
	return []Pause{own}
}

// noteSync adds an Application whose sync has begun.
func (t *tracer) noteSync(o *object) {
	name := o.GetName()
	if home := text(o.Object, "status.controllerNamespace"); home != "" && home != o.GetNamespace() {
		name = o.GetNamespace() + "/" + name
	}
	if isSyncing(o) && !slices.Contains(t.chain.Syncing, name) {
		t.chain.Syncing = append(t.chain.Syncing, name)
	}
}

// canBeSkipped reports whether a label on the edited object can protect the edit. A deletion removes the label,
// and the ID of a revert changes with each write of its object.
// Source: shouldSkipApply in fluxcd/pkg, ssa/manager_apply.go. Only newer helm-controllers read their annotation from the live object.
func (t *tracer) canBeSkipped() bool {
	_, isRevertByID := edit.AsCommanded(t.edit).(*edit.TakeBack)
	return t.live.Object != nil && slices.Contains(skippableKinds, t.ref.Kind) && !t.deletes() && !isRevertByID && !t.edit.StandsForMore
}

// pausesFromTop returns the pause of an owner, after those of the parents that would revert it. Otherwise it says why there is none.
func (t *tracer) pausesFromTop(ref ownership.Ref, owner *object) (pauses []Pause, whyNone string) {
	child := t.ref
	for len(pauses) < mostLinks {
		switch {
		case !manages(owner, child):
			return nil, "the status of " + ref.String() + " does not show that it manages " + child.String()
		case t.rejectsUpdateOf(ref, owner):
			return nil, "the webhook also rejects changes of " + ref.String()
		case ref.GroupKind() == ownership.Application && hasAppliedSyncPolicy(owner):
			return nil, ref.String() + " is applied server-side, and its source could no longer remove a sync setting that ktriage has restored"
		case !canSaveAutomated(owner):
			return nil, ref.String() + " has a setting in " + automatedPath + " that a pause could not restore"
		}
		t.noteSync(owner)
		pauses = slices.Insert(pauses, 0, pauseOfOwner(ref, owner))
		above := ownership.Of(owner)
		if above.Tool == "" {
			return pauses, ""
		}
		ofPause := tracer{read: t.read, edit: pauses[0].editWith(pauses[0].Changes[:1]), ref: ref, live: owner}
		if ref.GroupKind() == ownership.Application { // whoever has last turned automated sync on, the parent's source may set it too
			ofPause.live = owner.DeepCopy()
			ofPause.live.SetManagedFields(nil)
		}
		link, fate, parent := ofPause.follow(above)
		if parent != nil && manages(parent, ref) {
			t.noteSync(parent)
		}
		isPaused := slices.ContainsFunc(pauses, func(p Pause) bool { return p.Object == link.Object }) // such as one that manages itself
		switch {
		case above.Tool == ownership.Controller: // an ApplicationSet overwrites the whole spec, and removes labels
			return nil, describeOwner(link) + " would revert a pause of " + ref.String()
		case isPaused, fate.Outcome == Kept, fate.Outcome == Disowned:
			return pauses, ""
		case fate.Outcome == "", fate.Outcome == Likely:
			return nil, describeOwner(link) + " may revert a pause of " + ref.String()
		case fate.Outcome == Reverted && link.Object.GroupKind() == ownership.Kustomization:
			pauses[0].Changes, pauses[0].SkipsToo = slices.Insert(pauses[0].Changes, 0, set(skipPath, "disabled")), true
			pauses[0].GivesUp += ", and Flux's updates of " + ref.String() + " itself"
			return pauses, ""
		case fate.Outcome == AtRisk && (parent == nil || !isAutomated(parent)): // any commit would make an automated parent sync
			return pauses, ""
		case parent == nil:
			return nil, describeOwner(link) + " would revert a pause of " + ref.String()
		}
		child, ref, owner = ref, link.Object, parent
	}
	return nil, "too many owners would have to be paused"
}

func canSaveAutomated(app *object) bool {
	_, isAll := automatedSettings(app)
	return isAll
}

// hasAppliedSyncPolicy reports whether a manager has set an Application's sync policy with server-side apply.
// The end of a pause would make ktriage the manager of those fields, so they would stay after their removal from the source.
func hasAppliedSyncPolicy(app *object) bool {
	return slices.ContainsFunc(entriesOf(app, "spec.syncPolicy"), func(e metav1.ManagedFieldsEntry) bool {
		return e.Operation == metav1.ManagedFieldsOperationApply
	})
}

// pauseOfOwner stops an Application, a Kustomization or a HelmRelease. The first change is the one that does that.
//
// A parent Kustomization keeps a spec.suspend that its source does not set. It drops the fields only of managers whose names
// begin with kubectl. Source: apply in fluxcd/kustomize-controller, internal/controller/kustomization_controller.go.
func pauseOfOwner(ref ownership.Ref, o *object) Pause {
	p := newPause(ref, o)
	p.GivesUp = "the sync of all objects of " + ref.String()
	var names []string
	for _, managed := range managedObjects(o) {
		names = append(names, managed.String())
	}
	if len(names) > 0 {
		p.GivesUp += " (" + checks.List(names, 3) + ")"
	}
	if ref.GroupKind() != ownership.Application {
		p.Title = "suspend " + ref.String()
		p.add(set(suspendPath, "true"), remove(suspendPath))
		return p
	}
	// Without selfHeal, any new commit would still revert the edit. Only Argo CD 3.1 and later have automated.enabled.
	p.Title = "turn off the automated sync of " + ref.String()
	saved := savedAutomated(o)
	if earlier, found := o.GetAnnotations()[savedAnnotation]; !found || earlier != saved {
		p.Changes = append(p.Changes, set(savedPath, strconv.Quote(saved)))
	}
	p.Lift = slices.Insert(p.Lift, 0, remove(savedPath))
	removed := automatedPath
	if policy, _ := value(o.Object, "spec.syncPolicy").(map[string]any); len(policy) == 1 {
		removed = "spec.syncPolicy" // NormalizeApplicationSpec drops an empty one, which an undo would take for somebody else's change
	}
	p.add(remove(removed), restoreAutomated(saved))
	return p
}

// managedObjects returns the objects in the status of an owner.
func managedObjects(o *object) (refs []ownership.Ref) {
	for _, r := range items(o.Object, "status.resources") {
		refs = append(refs, ownership.Ref{Group: text(r, "group"), Kind: text(r, "kind"), Namespace: text(r, "namespace"), Name: text(r, "name")})
	}
	for _, entry := range items(o.Object, "status.inventory.entries") {
		if id := strings.Split(text(entry, "id"), "_"); len(id) >= 4 { // NAMESPACE_NAME_GROUP_KIND, with __ for a colon in the name
			name := strings.ReplaceAll(strings.Join(id[1:len(id)-2], "_"), "__", ":")
			refs = append(refs, ownership.Ref{Group: id[len(id)-2], Kind: id[len(id)-1], Namespace: id[0], Name: name})
		}
	}
	return refs
}

// manages reports whether an owner confirms that an object is its own. The object's labels do not, because a tenant can write them.
// Older HelmReleases have no inventory. They are taken to manage their release's namespace, and cluster-scoped objects.
func manages(owner *object, child ownership.Ref) bool {
	if owner.GetKind() == ownership.HelmRelease.Kind && value(owner.Object, "status.inventory") == nil {
		return child.Namespace == "" || child.Namespace == cmp.Or(text(owner.Object, "spec.targetNamespace"), owner.GetNamespace())
	}
	return slices.Contains(managedObjects(owner), child)
}

// rejectsUpdateOf reports whether the edited object has a fail-closed webhook that the write of a pause would have to pass.
func (t *tracer) rejectsUpdateOf(ref ownership.Ref, o *object) bool {
	var config admissionv1.ValidatingWebhookConfiguration // a mutating one has these fields too
	if !strings.HasSuffix(t.ref.Kind, "WebhookConfiguration") || runtime.DefaultUnstructuredConverter.FromUnstructured(t.live.Object, &config) != nil {
		return false
	}
	covers := func(r admissionv1.RuleWithOperations) bool {
		hasAny := func(list []string, wanted ...string) bool {
			return slices.ContainsFunc(list, func(s string) bool { return s == "*" || slices.Contains(wanted, s) })
		}
		updates := slices.Contains(r.Operations, admissionv1.Update) || slices.Contains(r.Operations, admissionv1.OperationAll)
		return updates && hasAny(r.APIGroups, ref.Group) && hasAny(r.Resources, "*/*", ResourceOf(ref.GroupKind()))
	}
	return slices.ContainsFunc(config.Webhooks, func(w admissionv1.ValidatingWebhook) bool {
		failsOpen := w.FailurePolicy != nil && *w.FailurePolicy == admissionv1.Ignore
		if failsOpen || !slices.ContainsFunc(w.Rules, covers) || !selects(w.ObjectSelector, o) {
			return false
		}
		namespace, err := t.read.object(ownership.Ref{Kind: "Namespace", Name: ref.Namespace})
		return err != nil || selects(w.NamespaceSelector, namespace)
	})
}

func selects(selector *metav1.LabelSelector, o *object) bool {
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	return selector == nil || err != nil || parsed.Matches(labels.Set(o.GetLabels()))
}
