package ownerchain

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/edit"
)

func commandsOf(pauses []Pause, editsOf func(Pause) []*edit.Object) string {
	var commands []string
	for _, p := range pauses {
		for _, e := range editsOf(p) {
			commands = append(commands, strings.Join(e.Args()[2:], " "))
		}
	}
	return strings.Join(commands, "\n")
}

func pausingEdits(p Pause) []*edit.Object { return []*edit.Object{p.Edit()} }

const (
	inInventory = "inventory: {entries: [{id: shop_web_apps_Deployment}]}"
	inResources = "resources: [{group: apps, kind: Deployment, namespace: shop, name: web}]"
	selfHealing = "syncPolicy: {automated: {selfHeal: true}}"
)

// withMetadata adds to the metadata of the last owner in a list.
func (c cluster) withMetadata(list, metadata string) cluster {
	i := strings.LastIndex(c[list], "{metadata: {") + len("{metadata: {")
	return c.with(list, c[list][:i]+metadata+", "+c[list][i:])
}

func TestTheNarrowestPauseThatHolds(t *testing.T) {
	const (
		label   = ` --set metadata.labels[ktriage.dev/paused]="1"`
		skip    = " --set metadata.labels[kustomize.toolkit.fluxcd.io/reconcile]=disabled"
		suspend = " --set spec.suspend=true"
		apps    = "kustomization.kustomize.toolkit.fluxcd.io/apps -n cd"
		shop    = "application.argoproj.io/shop -n argocd"
		saved   = ` --set metadata.annotations[ktriage.dev/automated]="prune=false,selfHeal=true"`
		heals   = "syncPolicy: {automated: {selfHeal: true, prune: false}"
		ofRoot  = "labels: {kustomize.toolkit.fluxcd.io/name: root, kustomize.toolkit.fluxcd.io/namespace: cd}"
		applied = `, managedFields: [{manager: kustomize-controller, operation: Apply, fieldsV1: {"f:spec": {"f:%s": {}}}}]`
	)
	under := func(metadata, parent string) cluster {
		c := flux(ofKustomization, "", inInventory)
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
		{"an edit", flux(ofKustomization, "", inInventory), editOf(setCPU), "deployment/web -n shop" + skip + label, ""},
		{"a deletion", flux(ofKustomization, "", inInventory), deletion, apps + suspend + label, ""},
		{"a revert with an ID", flux(ofKustomization, "", inInventory), revert, apps + suspend + label, ""},
		{"it manages itself", under(ofKustomization, ""), deletion, apps + suspend + label, ""},
		{"Git does not set suspend", under(ofRoot+fmt.Sprintf(applied, "path"), root), deletion, apps + suspend + label, ""},
		{"Git sets suspend", under(ofRoot+fmt.Sprintf(applied, "suspend"), root), deletion, apps + skip + suspend + label, ""},
		{"an unreadable parent", under(ofRoot, ""), deletion, "", "Kustomization cd/root may revert a pause of Kustomization cd/apps"},
		{"a second pause", under("labels: {ktriage.dev/paused: '1'}", ""), deletion, apps + suspend + strings.Replace(label, "1", "2", 1), ""},
		{"only automated", argo(ofApplication, heals+"}", inResources), deletion, shop + " --remove spec.syncPolicy" + label + saved, ""},
		{"more policy", argo(ofApplication, heals+", retry: {limit: 2}}", inResources), deletion, shop + " --remove spec.syncPolicy.automated" + label + saved, ""},
		{"a manual sync", argo(ofApplication, "", ""), deletion, "", ""},
	} {
		chain := Trace(c.cluster.reader(t), c.edit)
		if got := commandsOf(chain.Pauses, pausingEdits); got != c.want || chain.NoPause != c.whyNone {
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
		{"a sync was queued before the pause", applications, fmt.Sprintf(application, "prune=true", "", "12:01"), "automated={prune: true} "},
		{"a queued sync began late", applications, fmt.Sprintf(application, "prune=true,queued=true", "", "13:00"), "automated={prune: true} "},
		{"turned off again after it has healed", applications, strings.Replace(fmt.Sprintf(application, "prune=true", "", "11:00"), "status: {",
			"status: {operationState: {startedAt: '2026-03-01T13:00:00Z', operation: {initiatedBy: {automated: true}}}, ", 1), ""},
	} {
		found := FindPauses(cluster{c.list: c.object}.reader(t), PausesURL+"?groups=argoproj.io,kustomize.toolkit.fluxcd.io")
		if got := commandsOf(found.Pauses, Pause.LiftingEdits); !strings.Contains(got, c.want) || (got == "") != (c.want == "") || len(found.Unread) > 0 {
			t.Errorf("%s: got %q and %q, want %q", c.name, got, found.Unread, c.want)
		}
	}
}

func TestAnEditLastsOnlyIfTheFactsShowIt(t *testing.T) {
	const (
		ofParent = "ownerReferences: [{apiVersion: db.example.com/v1, kind: Database, name: orders, controller: true}]"
		failed   = "}, status: {conditions: [{type: Released, status: 'False'}"
		managed  = `, managedFields: [{manager: %s, operation: %s, fieldsV1: {"f:metadata": {"f:ownerReferences": {}}, "f:spec": {"f:%s": {}}}}]`
	)
	of := func(owner, manager, operation, field string) cluster {
		return cluster{deployments: deployment(owner + fmt.Sprintf(managed, manager, operation, field))}
	}
	for name, c := range map[string]struct {
		cluster cluster
		lasts   bool
	}{
		"a release retries an upgrade":     {helmRelease(failed + "]"), false},
		"a release has given up":           {helmRelease(failed + ", {type: Stalled, status: 'True'}]"), true},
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

func TestOnlyOwnSettingsAreLifted(t *testing.T) {
	const (
		skipsReconcile = "argocd.argoproj.io/skip-reconcile: 'true'"
		ours           = "labels: {ktriage.dev/paused: '1'}, annotations: {ktriage.dev/automated: prune=true, " + skipsReconcile + "}"
		both           = "labels: {ktriage.dev/paused: '1', kustomize.toolkit.fluxcd.io/reconcile: disabled}"
		managers       = `, managedFields: [{manager: flux, fieldsV1: {"f:spec": {"f:suspend": {}}}}, {manager: ktriage, fieldsV1: ` +
			`{"f:metadata": {"f:labels": {"f:ktriage.dev/paused": {}, "f:kustomize.toolkit.fluxcd.io/reconcile": {}}}}}]`
		apps    = "kustomization.kustomize.toolkit.fluxcd.io/apps -n cd"
		unskip  = " --remove metadata.labels[kustomize.toolkit.fluxcd.io/reconcile]"
		unlabel = " --remove metadata.labels[ktriage.dev/paused]"
	)
	suspended := func() cluster { return flux(ofKustomization, "suspend: true", inInventory) }
	for name, c := range map[string]struct {
		cluster      cluster
		lift, others string
	}{
		"a team's suspend": {suspended(), "", "Kustomization cd/apps with spec.suspend"},
		"a team's skip": {
			flux(ofKustomization+", annotations: {kustomize.toolkit.fluxcd.io/reconcile: disabled}", "", inInventory), "", "Deployment shop/web with",
		},
		"a team's enabled": {argo(ofApplication, "syncPolicy: {automated: {enabled: false}}", inResources), "", "automated.enabled"},
		"a later skip-reconcile": {
			argo(ofApplication, "", inResources).withMetadata(applications, ours),
			"application.argoproj.io/shop -n argocd --set spec.syncPolicy.automated={prune: true} --remove metadata.annotations[ktriage.dev/automated]" + unlabel,
			"skip-reconcile",
		},
		"a later suspend":          {suspended().withMetadata(kustomizations, both+managers), apps + unskip + unlabel, "spec.suspend"},
		"the skip is lifted first": {suspended().withMetadata(kustomizations, both), apps + unskip + "\n" + apps + " --remove spec.suspend" + unlabel, ""},
	} {
		chain := Trace(c.cluster.reader(t), editOf(setCPU))
		_, others, _ := strings.Cut(chain.Note(editOf(setCPU)), "Somebody else has paused")
		if got := commandsOf(chain.Paused, Pause.LiftingEdits); got != c.lift || !strings.Contains(others, c.others) || (others == "") != (c.others == "") {
			t.Errorf("%s: got %q and %q, want %q and %q", name, got, others, c.lift, c.others)
		}
	}
}

func TestAnOwnerIsPausedOnlyIfThatIsSafe(t *testing.T) {
	const (
		unlisted = "does not show that it manages"
		corrects = "driftDetection: {mode: enabled}"
		policy   = `managedFields: [{manager: kubectl, operation: %s, fieldsV1: {"f:spec": {"f:syncPolicy": {"f:automated": {"f:selfHeal": {}}}}}}]`
		ofRoot   = "labels: {argocd.argoproj.io/instance: root}"
	)
	inventoried := func(inventory string) cluster {
		c := helmRelease(corrects + ", targetNamespace: shop}, status: {" + inventory)
		return c.with(releases, strings.Replace(c[releases], ofKustomization, "", 1))
	}
	claimsRoot := argo(ofApplication, selfHealing, inResources).withMetadata(applications, ofRoot)
	claimsRoot[applications] += ", {metadata: {name: root, namespace: argocd}, spec: {" + selfHealing + "}}"
	for name, c := range map[string]struct {
		cluster cluster
		whyNone string
	}{
		"another team's Application":        {argo(ofApplication, selfHealing, strings.Replace(inResources, "shop", "bank", 1)), unlisted},
		"another team's parent":             {claimsRoot, unlisted + " Application argocd/shop"},
		"a failing Kustomization":           {flux(ofKustomization, "", "inventory: {entries: []}, lastAttemptedRevision: newer"), unlisted},
		"a release in another namespace":    {helmRelease(corrects), unlisted},
		"a release in this namespace":       {inventoried(""), ""},
		"a release that lists the object":   {inventoried(inInventory), ""},
		"a release that lists other ones":   {inventoried("inventory: {entries: [{id: shop_api_apps_Deployment}]}"), unlisted},
		"an Application with an applier":    {argo(ofApplication, selfHealing, inResources).withMetadata(applications, fmt.Sprintf(policy, "Apply")), "server-side"},
		"a sync setting that is no boolean": {argo(ofApplication, "syncPolicy: {automated: {selfHeal: true, delay: 5m}}", inResources), "could not restore"},
		"an Application without appliers":   {argo(ofApplication, selfHealing, inResources).withMetadata(applications, fmt.Sprintf(policy, "Update")), ""},
	} {
		chain := Trace(c.cluster.reader(t), editOf(edit.Change{Op: edit.Delete}))
		if (len(chain.Pauses) > 0) != (c.whyNone == "") || !strings.Contains(chain.NoPause, c.whyNone) || chain.Warning() == "" {
			t.Errorf("%s: got %+v", name, chain)
		}
	}
}

func TestARunningSyncOutlastsAPause(t *testing.T) {
	for name, c := range map[string]struct {
		spec, status string
		isSyncing    bool
	}{
		"running":   {selfHealing, "operationState: {phase: Running}", true},
		"requested": {selfHealing + "}, operation: {sync: {}", "", true},
		"manual":    {"", "operationState: {phase: Running}", true},
		"ended":     {selfHealing, "operationState: {phase: Failed}", false},
	} {
		chain := Trace(argo(ofApplication, c.spec, inResources+", "+c.status).reader(t), editOf(setCPU))
		if len(chain.Pauses) > 0 {
			chain = chain.WhilePaused()
		}
		note := chain.Note(editOf(setCPU))
		if (chain.Warning() != "") != c.isSyncing || strings.Contains(note, "run argocd app terminate-op shop") != c.isSyncing {
			t.Errorf("%s: got %q and %q", name, chain.Warning(), note)
		}
	}
}

func TestParentsAreLiftedFirst(t *testing.T) {
	app := func(name, parent, child string) string {
		return fmt.Sprintf("{metadata: {name: %s, namespace: cd, labels: {ktriage.dev/paused: '1', argocd.argoproj.io/instance: %s}, "+
			"annotations: {ktriage.dev/automated: ''}}, status: {resources: [%s]}}", name, parent, child)
	}
	const child = "{group: argoproj.io, kind: Application, namespace: cd, name: %s}"
	read := cluster{deployments: deployment(ofApplication), applications: strings.Join([]string{
		app("shop", "team", "{group: apps, kind: Deployment, namespace: shop, name: web}"),
		app("team", "root", fmt.Sprintf(child, "shop")),
		app("root", "root", fmt.Sprintf(child, "team")+", "+fmt.Sprintf(child, "root")),
	}, ", ")}.reader(t)
	for _, pauses := range [][]Pause{FindPauses(read, PausesURL+"?groups=argoproj.io").Pauses, Trace(read, editOf(setCPU)).Paused} {
		var names []string
		for _, p := range pauses {
			names = append(names, p.Object.Name)
		}
		if got := strings.Join(names, " "); got != "root team shop" {
			t.Errorf("got %q", got)
		}
	}
}

func TestAFailedSearchForPausesDiffersFromAForbiddenOne(t *testing.T) {
	for reason, hasFailed := range map[collectors.Reason]bool{
		collectors.Forbidden: false, collectors.NotAsked: false, collectors.Timeout: true, collectors.ServerError: true,
	} {
		found := FindPauses(func(string) (any, *collectors.Gap) { return nil, collectors.Gapf(reason, "no") }, PausesURL+"?groups=argoproj.io")
		if (len(found.Failed) > 0) != hasFailed || (len(found.Unread) > 0) == hasFailed {
			t.Errorf("%s: got %+v", reason, found)
		}
	}
}

func TestAParentIsPausedWhoeverHasTurnedItsChildOn(t *testing.T) {
	c := argo(ofApplication, selfHealing, inResources).withMetadata(applications, "labels: {argocd.argoproj.io/instance: root}, "+
		`managedFields: [{manager: kubectl-patch, operation: Update, fieldsV1: {"f:spec": {"f:syncPolicy": {"f:automated": {"f:selfHeal": {}}}}}}]`)
	c[applications] += ", {metadata: {name: root, namespace: argocd}, spec: {" + selfHealing +
		"}, status: {resources: [{group: argoproj.io, kind: Application, namespace: argocd, name: shop}]}}"
	if pauses := Trace(c.reader(t), editOf(setCPU)).Pauses; len(pauses) != 2 || pauses[0].Object.Name != "root" {
		t.Errorf("got %+v", pauses)
	}
}

func TestAnEditOfSeveralObjectsPausesTheirOwner(t *testing.T) {
	e := editOf(setCPU)
	e.StandsForMore = true
	for _, metadata := range []string{ofKustomization, ofKustomization + ", annotations: {kustomize.toolkit.fluxcd.io/reconcile: disabled}"} {
		if pauses := Trace(flux(metadata, "", inInventory).reader(t), e).Pauses; len(pauses) != 1 || pauses[0].Object.Name != "apps" {
			t.Errorf("%s: got %+v", metadata, pauses)
		}
	}
}

func TestAForgottenPauseNamesItsSource(t *testing.T) {
	const (
		label = "ktriage.dev/paused: '1'"
		want  = "path ./prod of https://git.example.com/fleet.git at main@sha1:01234567"
	)
	suspended := flux(ofKustomization, "suspend: true", "").withMetadata(kustomizations, "labels: {"+label+"}")
	suspended["/apis/kustomize.toolkit.fluxcd.io/v1/kustomizations"] = suspended[kustomizations]
	skipped := flux(strings.Replace(ofKustomization, "labels: {", "labels: {"+label+", "+skipLabel+": disabled, ", 1), "", "")
	skipped["/apis/apps/v1/deployments"] = skipped[deployments]
	for name, c := range map[string]cluster{"a suspended Kustomization": suspended, "a skipped object": skipped} {
		if found := FindPauses(c.reader(t), PausesURL+"?groups=kustomize.toolkit.fluxcd.io"); len(found.Pauses) != 1 || found.Pauses[0].Source != want {
			t.Errorf("%s: got %+v, want the source %q", name, found, want)
		}
	}
}

func TestAPauseRestoresASyncSettingThatKtriageDoesNotKnow(t *testing.T) {
	automated := map[string]any{"prune": true, "rollbackAware": true, "selfHeal": false}
	app := &object{Object: map[string]any{"spec": map[string]any{"syncPolicy": map[string]any{"automated": automated}}, "operation": map[string]any{}}}
	const want = "{prune: true, rollbackAware: true, selfHeal: false}"
	if got := restoreAutomated(savedAutomated(app)).Value; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
