package ownerchain

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

// mostLinks ends a chain whose owners form a cycle.
const mostLinks = 6

// untraced are the kinds whose controllers create them, and then leave the fields that a repair edits alone.
var untraced = []string{"Pod", "Node", "Lease", "Job"}

// Applies reports whether [Trace] can tell more about an edit than its own Owner does.
func Applies(e *edit.Object) bool {
	kind, isKnown := objects.ForResource(e.Resource)
	createsOrLifts := slices.ContainsFunc(e.Changes, func(c edit.Change) bool { return c.Op == edit.Create || c.Name == labelPath || c.Name == skipPath })
	return (isKnown || e.Owner.Tool != "") && e.Name != "" && !slices.Contains(untraced, kind.Name) && !createsOrLifts && !e.IsLeftover
}

// A tracer follows the owners of one edit.
type tracer struct {
	read  Reader
	edit  *edit.Object
	ref   ownership.Ref // of the edited object
	live  *object       // the edited object; it is empty if it could not be read
	chain Chain
}

// Trace returns the owners of the object of an edit, for which [Applies] must hold.
// If the object cannot be read, it starts from the owner that the diagnosis saw.
func Trace(read Reader, e *edit.Object) Chain {
	kind, isKnown := objects.ForResource(e.Resource)
	if !isKnown {
		return Chain{Links: []Link{{Owner: e.Owner}}, Fate: usualFates[e.Owner.Tool]}
	}
	ref := ownership.Ref{Group: kind.Group(), Kind: kind.Name, Namespace: e.Namespace, Name: e.Name}
	t := tracer{read: read, edit: e, ref: ref, live: &object{}}
	owner := e.Owner
	if live, err := read.object(t.ref); err == nil {
		t.live, owner = live, t.ownerOf(live)
	}
	return t.climb(owner)
}

// sourceOfPaused says where the objects come from that a pause protects.
func sourceOfPaused(read Reader, ref ownership.Ref, paused *object) string {
	owner := ownership.Of(paused)
	if slices.Contains(PausableKinds, ref.GroupKind()) {
		owner = ownership.Owner{Tool: ToolOf(ref), Object: ref, Source: "the source of " + ref.String()}
	}
	t := tracer{read: read, edit: &edit.Object{}, ref: ref, live: paused}
	return t.climb(owner).place()
}

// climb follows the nearest owner to the top.
func (t *tracer) climb(owner ownership.Owner) Chain {
	for owner.Tool != "" && len(t.chain.Links) < mostLinks {
		link, fate, next := t.follow(owner)
		if len(t.chain.Links) == 0 {
			t.chain.Kind, t.chain.Fate = t.ref.Kind, fate
			if next != nil {
				t.chain.Backend = t.backendUnder(next)
			}
			t.protect(link.Object, next)
		} else if fate.Outcome == Disowned {
			break
		}
		t.chain.Links = append(t.chain.Links, link)
		if next == nil || link.IsRepository {
			break
		}
		owner = ownership.Of(next)
	}
	return t.chain
}

// ownerOf adds the owners that an object's metadata does not show.
func (t *tracer) ownerOf(o *object) ownership.Owner {
	owner := ownership.Of(o)
	creators := []string{o.GetAnnotations()["createdby"], text(o.Object, "spec.template.metadata.annotations.createdby")}
	switch {
	case o.GetDeletionTimestamp() != nil: // the repair only lets the deletion finish
		return ownership.Owner{}
	case owner.Tool == ownership.AddonManager && slices.Contains(creators, "kubespray"): // it sets the label, but runs no such manager
		return ownership.Owner{Tool: ownership.Kubespray, Source: "the variables of Kubespray's inventory"}
	case owner.Tool == "" && t.changesAddonImage() && t.hasMachines():
		return ownership.Owner{Tool: ownership.ClusterAPI, Source: "the KubeadmControlPlane in the management cluster"}
	}
	return owner
}

// changesAddonImage reports whether the edit changes an image that a KubeadmControlPlane sets.
func (t *tracer) changesAddonImage() bool {
	isAddon := t.ref.Namespace == metav1.NamespaceSystem && (t.ref.Name == "coredns" || t.ref.Name == "kube-proxy")
	return isAddon && slices.ContainsFunc(t.edit.Changes, func(c edit.Change) bool { return strings.HasSuffix(c.Name, ".image") })
}

func (t *tracer) hasMachines() bool {
	nodes, _ := t.read.list("/api/v1/nodes?limit=1") // without them, nothing points to Cluster API
	return len(nodes) > 0 && nodes[0].GetAnnotations()["cluster.x-k8s.io/machine"] != ""
}

// usualFates are those of the tools that have no settings to read.
var usualFates = map[ownership.Tool]Fate{
	ownership.Controller:   {Likely, "probably reverts this edit when it next reconciles"},
	ownership.OLM:          {Likely, "probably reverts this edit when it next reconciles"},
	ownership.AddonManager: {Likely, "reverts this edit within about a minute, if it runs in this cluster"},
	ownership.K3s:          {AtRisk, "can revert this edit when a server starts, or the manifest changes"},
	ownership.Helm:         {AtRisk, "keeps this edit only until the next upgrade or rollback"},
	ownership.EKS:          {AtRisk, "can revert this edit when the add-on is updated"},
	ownership.Kubespray:    {AtRisk, "reverts this edit when its playbook next runs"},
	ownership.ClusterAPI:   {Likely, "can set the image again when it next reconciles"},
}

// follow reads an owner's object. It returns nil for that object if there is none, or it cannot be read.
func (t *tracer) follow(owner ownership.Owner) (Link, Fate, *object) {
	link, fate := Link{Owner: owner}, usualFates[owner.Tool]
	switch {
	case owner.Tool == ownership.APIServer:
		fate = t.defaultsFate()
	case owner.Tool == ownership.Controller, owner.Tool == ownership.K3s && owner.Object.Name != "":
		fate = t.controllerFate()
	}
	if owner.Object.Name == "" {
		return link, fate, nil
	}
	o, err := t.read.object(owner.Object)
	if err != nil {
		t.noteUnread(owner.Object, err)
		return link, cmp.Or(fate, t.unreadFate(owner, err)), nil
	}
	link.Object.Namespace = o.GetNamespace()
	switch {
	case owner.Tool == ownership.Controller:
		link.Source = link.Object.String()
	case owner.Object.GroupKind() == ownership.Application:
		fate = t.application(&link, o)
	case owner.Object.GroupKind() == ownership.Kustomization:
		fate = t.kustomization(&link, o)
	case owner.Object.GroupKind() == ownership.HelmRelease:
		fate = t.helmRelease(&link, o)
	}
	return link, fate, o
}

// readOwner returns an object, or notes why it cannot be read and returns nil.
func (t *tracer) readOwner(ref ownership.Ref) *object {
	o, err := t.read.object(ref)
	if err != nil {
		t.noteUnread(ref, err)
	}
	return o
}

func (t *tracer) noteUnread(ref ownership.Ref, err error) {
	t.chain.Unread = cmp.Or(t.chain.Unread, ref.String()+" ("+err.Error()+")")
}

// child returns the object that the owner being followed manages.
func (t *tracer) child() ownership.Ref {
	if n := len(t.chain.Links); n > 0 {
		return t.chain.Links[n-1].Object
	}
	return t.ref
}

// defaultsFate is that of a default FlowSchema or PriorityLevelConfiguration.
func (t *tracer) defaultsFate() Fate {
	if slices.ContainsFunc(t.edit.Changes, func(c edit.Change) bool { return strings.Contains(c.Name, "autoupdate-spec") }) {
		return Fate{Disowned, "leaves it alone after this edit"}
	}
	return Fate{Reverted, "reverts this edit within a minute"}
}

// controllerFate is that of an object with a parent. An operator that does not use server-side apply may also remove an added field.
func (t *tracer) controllerFate() Fate {
	paths := changedPaths(t.edit)
	mayBeSet := func(p changedPath) bool {
		isShown := isRecorded(t.live) || slices.ContainsFunc(p.managers(t.live), isImperative)
		return !isShown || p.isFromSource(t.live)
	}
	switch {
	case t.ref.Kind == "PersistentVolumeClaim" && !t.deletes():
		return Fate{AtRisk, "can bring the fault back if it creates the claim again"}
	case t.deletes(), len(paths) == 0, slices.ContainsFunc(paths, mayBeSet):
		return usualFates[ownership.Controller]
	}
	return notFromSource
}

// unreadFate is what the edited object shows by itself, if its owner's settings cannot be read. That is usually nothing.
// But unlike the other owners, a Kustomization corrects drift with its default settings.
func (t *tracer) unreadFate(owner ownership.Owner, err error) Fate {
	isKustomization := owner.Object.GroupKind() == ownership.Kustomization
	hasFailed := !errors.Is(err, errNotFound) && !errors.Is(err, errNotAsked)
	switch fate := t.unlessSpared("", "", nil); {
	case isKustomization && t.isSkipped():
		return skipped
	case fate.Outcome == Kept:
		return fate
	case isKustomization && hasFailed:
		return usualFates[ownership.Controller]
	}
	return Fate{}
}

func (t *tracer) deletes() bool {
	return slices.ContainsFunc(t.edit.Changes, func(c edit.Change) bool { return c.Op == edit.Delete })
}

// unlessSpared returns the fate of an edit whose owner applies its source at some time, such as "within 10m".
// That spares the fields which the source does not set, and those which the owner ignores.
func (t *tracer) unlessSpared(outcome Outcome, when string, ignored []ignoreRule) Fate {
	if t.deletes() {
		return Fate{outcome, "creates the object again " + when}
	}
	paths := changedPaths(t.edit)
	if len(paths) == 0 || t.live.Object == nil {
		return Fate{outcome, "reverts this edit " + when}
	}
	paths = slices.DeleteFunc(paths, func(p changedPath) bool { return !p.isFromSource(t.live) })
	if len(paths) == 0 {
		return notFromSource
	}
	if !t.edit.StandsForMore && !slices.ContainsFunc(paths, func(p changedPath) bool { return !p.isIgnored(t.live, ignored) }) {
		return Fate{AtRisk, "ignores changes of this field, but can overwrite it when the source changes"}
	}
	return Fate{outcome, "reverts this edit " + when}
}

var (
	disowned      = Fate{Disowned, "no longer has it in its source, and so will not revert this edit"}
	notFromSource = Fate{Kept, "did not set what this edit changes, and so will not put the fault back"}
)
