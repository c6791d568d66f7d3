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
	isAutomated := value(app.Object, "spec.syncPolicy.automated") != nil && value(app.Object, "spec.syncPolicy.automated.enabled") != false
	ignored := argoIgnoreRules(app)
	switch {
	case t.isDroppedBy(app):
		return disowned
	case app.GetAnnotations()["argocd.argoproj.io/skip-reconcile"] == "true":
		return t.unlessSpared(AtRisk, "once skip-reconcile is removed", ignored)
	case !isAutomated:
		return t.unlessSpared(AtRisk, "at the next manual sync", ignored)
	case value(app.Object, "spec.syncPolicy.automated.selfHeal") != true:
		return t.unlessSpared(AtRisk, "at the next sync, such as after a new commit", ignored)
	}
	return t.unlessSpared(Reverted, "within seconds, or 5 minutes if self-healing backs off", ignored)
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
