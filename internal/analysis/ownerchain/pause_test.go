package ownerchain

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
)

func commandsOf(pauses []Pause, editOf func(Pause) *edit.Object) string {
	var commands []string
	for _, p := range pauses {
		commands = append(commands, strings.Join(editOf(p).Args()[2:], " "))
	}
	return strings.Join(commands, "\n")
}

func TestTheNarrowestPauseThatHolds(t *testing.T) {
	const (
		label   = ` --set metadata.labels[ktriage.dev/paused]="1"`
		skip    = " --set metadata.annotations[kustomize.toolkit.fluxcd.io/reconcile]=disabled"
		suspend = " --set spec.suspend=true"
		apps    = "kustomization.kustomize.toolkit.fluxcd.io/apps -n cd"
		shop    = "application.argoproj.io/shop -n argocd"
		saved   = ` --set metadata.annotations[ktriage.dev/automated]="prune=false,selfHeal=true"`
		heals   = "syncPolicy: {automated: {selfHeal: true, prune: false}"
		ofRoot  = "labels: {kustomize.toolkit.fluxcd.io/name: root, kustomize.toolkit.fluxcd.io/namespace: cd}"
		applied = `, managedFields: [{manager: kustomize-controller, operation: Apply, fieldsV1: {"f:spec": {"f:%s": {}}}}]`
	)
	under := func(metadata, parent string) cluster {
		c := flux(ofKustomization, "", "")
		return c.with(kustomizations, strings.Replace(c[kustomizations], "namespace: cd", "namespace: cd, "+metadata, 1)+parent)
	}
	const root = ", {metadata: {name: root, namespace: cd}, spec: {interval: 1m}}"
	deletion := editOf(edit.Change{Op: edit.Delete})
	revert := editOf(edit.Change{Op: edit.RestoreTemplate, Name: edit.PodTemplate})
	revert.Revert = &edit.Revert{}
	for _, c := range []struct {
		name          string
		cluster       cluster
		edit          *edit.Object
		want, whyNone string
	}{
		{"an edit", flux(ofKustomization, "", ""), editOf(setCPU), "deployment/web -n shop" + skip + label, ""},
		{"a deletion", flux(ofKustomization, "", ""), deletion, apps + suspend + label, ""},
		{"a revert with an ID", flux(ofKustomization, "", ""), revert, apps + suspend + label, ""},
		{"it manages itself", under(ofKustomization, ""), deletion, apps + suspend + label, ""},
		{"Git does not set suspend", under(ofRoot+fmt.Sprintf(applied, "path"), root), deletion, apps + suspend + label, ""},
		{"Git sets suspend", under(ofRoot+fmt.Sprintf(applied, "suspend"), root), deletion, apps + skip + suspend + label, ""},
		{"an unreadable parent", under(ofRoot, ""), deletion, "", "Kustomization cd/root may revert a pause of Kustomization cd/apps"},
		{"a second pause", under("labels: {ktriage.dev/paused: '1'}", ""), deletion, apps + suspend + strings.Replace(label, "1", "2", 1), ""},
		{"only automated", argo(ofApplication, heals+"}", ""), deletion, shop + " --remove spec.syncPolicy" + label + saved, ""},
		{"more policy", argo(ofApplication, heals+", retry: {limit: 2}}", ""), deletion, shop + " --remove spec.syncPolicy.automated" + label + saved, ""},
		{"a manual sync", argo(ofApplication, "", ""), deletion, "", ""},
	} {
		chain := Trace(c.cluster.reader(t), c.edit)
		if got := commandsOf(chain.Pauses, Pause.Edit); got != c.want || chain.NoPause != c.whyNone {
			t.Errorf("%s: got %q and %q, want %q and %q", c.name, got, chain.NoPause, c.want, c.whyNone)
		}
	}
}

func TestOnlyOwnPausesInForceAreFound(t *testing.T) {
	const (
		allKustomizations = "/apis/kustomize.toolkit.fluxcd.io/v1/kustomizations"
		label             = `"f:metadata": {"f:labels": {"f:ktriage.dev/paused": {}}}`
		setting           = `"f:spec": {"f:suspend": {}}`
		kustomization     = "{metadata: {name: apps, namespace: cd, labels: {ktriage.dev/paused: '1'}, managedFields: [%s]}, spec: {suspend: %t}}"
		application       = "{metadata: {name: shop, namespace: cd, labels: {ktriage.dev/paused: '1'}, annotations: {ktriage.dev/automated: %q}, " +
			"managedFields: [{manager: ktriage, time: '2026-03-01T12:00:00Z'}]}, spec: {%s}, " +
			"status: {history: [{deployStartedAt: '2026-03-01T%s:00Z', initiatedBy: {automated: true}}]}}"
		ours = "{manager: ktriage, fieldsV1: {" + label + ", " + setting + "}}"
	)
	for _, c := range []struct{ name, list, object, want string }{
		{"suspended", allKustomizations, fmt.Sprintf(kustomization, ours, true), "--remove spec.suspend --remove metadata.labels[ktriage.dev/paused]"},
		{"resumed", allKustomizations, fmt.Sprintf(kustomization, ours, false), ""},
		{"suspended again by a person", allKustomizations,
			fmt.Sprintf(kustomization, "{manager: ktriage, fieldsV1: {"+label+"}}, {manager: flux, fieldsV1: {"+setting+"}}", true), ""},
		{"not automated", applications, fmt.Sprintf(application, "prune=true,selfHeal=true", "", "11:00"), "automated={prune: true, selfHeal: true} "},
		{"other text in the annotation", applications, fmt.Sprintf(application, "prune=true,a: b=true,selfHeal=[]", "", "11:00"), "automated={prune: true} "},
		{"automated again", applications, fmt.Sprintf(application, "prune=true", "syncPolicy: {automated: {}}", "11:00"), ""},
		{"turned off again by a person", applications, fmt.Sprintf(application, "prune=true", "", "13:00"), ""},
	} {
		found := FindPauses(cluster{c.list: c.object}.reader(t), PausesURL+"?groups=argoproj.io,kustomize.toolkit.fluxcd.io")
		if got := commandsOf(found.Pauses, Pause.LiftingEdit); !strings.Contains(got, c.want) || (got == "") != (c.want == "") || len(found.Unread) > 0 {
			t.Errorf("%s: got %q and %q, want %q", c.name, got, found.Unread, c.want)
		}
	}
}

func TestAnEditLastsOnlyIfTheFactsShowIt(t *testing.T) {
	const (
		ofParent = "ownerReferences: [{apiVersion: db.example.com/v1, kind: Database, name: orders, controller: true}]"
		managed  = `, managedFields: [{manager: %s, operation: %s, fieldsV1: {"f:metadata": {"f:ownerReferences": {}}, "f:spec": {"f:%s": {}}}}]`
	)
	of := func(owner, manager, operation, field string) cluster {
		return cluster{deployments: deployment(owner + fmt.Sprintf(managed, manager, operation, field))}
	}
	for name, c := range map[string]struct {
		cluster cluster
		lasts   bool
	}{
		"an operator sets the field":       {of(ofParent, "db", "Apply", "replicas"), false},
		"it applies other fields":          {of(ofParent, "db", "Apply", "paused"), true},
		"it may replace the whole spec":    {of(ofParent, "db", "Update", "paused"), false},
		"it has left a person's change":    {of(ofParent, "kubectl-edit", "Update", "replicas"), true},
		"an unreadable Flux sets it":       {of(ofKustomization, "kustomize-controller", "Apply", "replicas"), false},
		"an unreadable Flux sets another":  {of(ofKustomization, "kustomize-controller", "Apply", "paused"), true},
		"Argo CD has synced this commit":   {argo(ofApplication, "syncPolicy: {automated: {}}", "operationState: {syncResult: {revision: '"+commit+"'}}"), true},
		"Argo CD last synced an older one": {argo(ofApplication, "syncPolicy: {automated: {}}", "operationState: {syncResult: {revision: older}}"), false},
	} {
		chain := Trace(c.cluster.reader(t), editOf(edit.Change{Op: edit.Set, Name: "spec.replicas", Value: "1"}))
		if (chain.Warning() == "") != c.lasts {
			t.Errorf("%s: got %+v", name, chain.Fate)
		}
	}
}
