package ownerchain

import (
	"cmp"
	"slices"
	"strings"
)

// application locates the source of an Argo CD Application, and returns what the Application does with the edit.
// Source: autoSync in argoproj/argo-cd, controller/appcontroller.go.
func (t *tracer) application(link *Link, app *object) Fate {
	locateApplication(link, app)
	ignored := argoIgnoreRules(app)
	switch {
	case t.isDroppedBy(app):
		return disowned
	case app.GetAnnotations()[skipReconcileAnnotation] == "true":
		return t.unlessSpared(AtRisk, "once skip-reconcile is removed", ignored)
	case !isAutomated(app):
		return t.unlessSpared(AtRisk, "at the next manual sync", ignored)
	case value(app.Object, automatedPath+".selfHeal") == true:
	case hasUnsyncedRevision(app):
		return t.unlessSpared(Reverted, "within seconds, because there was a commit since its last sync", ignored)
	default:
		return t.unlessSpared(AtRisk, "at the next sync, such as after a new commit", ignored)
	}
	return t.unlessSpared(Reverted, "within seconds, or 5 minutes if self-healing backs off", ignored)
}

func isAutomated(app *object) bool {
	return value(app.Object, automatedPath) != nil && value(app.Object, automatedPath+".enabled") != false
}

// hasUnsyncedRevision reports whether a commit that changed none of an Application's objects came after its last sync.
// Any drift then starts an automated sync. Source: alreadyAttemptedSync in argoproj/argo-cd, controller/appcontroller.go.
func hasUnsyncedRevision(app *object) bool {
	revisions := func(path string) []string {
		return append(texts(app.Object, path+".revisions"), text(app.Object, path+".revision"))
	}
	const last = "status.operationState.syncResult"
	skipsOtherPaths := app.GetAnnotations()["argocd.argoproj.io/manifest-generate-paths"] != ""
	return value(app.Object, last) != nil && !skipsOtherPaths && !slices.Equal(revisions(last), revisions("status.sync"))
}

// isDroppedBy reports whether an Application would prune the object, because its source no longer has it.
func (t *tracer) isDroppedBy(app *object) bool {
	child := t.child()
	return slices.ContainsFunc(items(app.Object, "status.resources"), func(r any) bool {
		isChild := text(r, "kind") == child.Kind && text(r, "namespace") == child.Namespace && text(r, "name") == child.Name
		return isChild && value(r, "requiresPruning") == true
	})
}

func locateApplication(link *Link, app *object) {
	sources, revisions := items(app.Object, "spec.sources"), items(app.Object, "status.sync.revisions")
	if dry := value(app.Object, "spec.sourceHydrator.drySource"); dry != nil { // the synced revision is that of the generated branch
		sources, revisions = []any{dry}, nil
	} else if one := value(app.Object, "spec.source"); len(sources) == 0 && one != nil {
		sources, revisions = []any{one}, []any{text(app.Object, "status.sync.revision")}
	}
	var paths, charts []string
	for i, source := range sources {
		repository, revision := maskURL(text(source, "repoURL")), cmp.Or(text(source, "targetRevision"), "HEAD")
		if chart := text(source, "chart"); chart != "" {
			charts = append(charts, "chart "+chart+" "+revision+" of "+repository)
			continue
		}
		if i < len(revisions) {
			if synced, _ := revisions[i].(string); synced != "" && synced != revision {
				revision += "@" + synced
			}
		}
		paths = append(paths, inRepository(text(source, "path"), repository, revision))
	}
	switch {
	case len(paths) > 0:
		link.Source, link.IsRepository = strings.Join(paths, " or "), true
	case len(charts) > 0:
		link.Source = "the values of " + link.Object.String() + " (" + strings.Join(charts, ", ") + ")"
	}
}

// jqToPointer converts a plain path such as .webhooks[]?.clientConfig. Any other expression then matches no field.
var jqToPointer = strings.NewReplacer("[]?", "/*", "[]", "/*", ".", "/")

func argoIgnoreRules(app *object) (rules []ignoreRule) {
	for _, entry := range items(app.Object, "spec.ignoreDifferences") {
		rule := ignoreRule{target: entry, pointers: texts(entry, "jsonPointers")}
		for _, expression := range texts(entry, "jqPathExpressions") {
			rule.pointers = append(rule.pointers, jqToPointer.Replace(expression))
		}
		rules = append(rules, rule)
	}
	return rules
}
