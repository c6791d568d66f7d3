package ownerchain

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/model/ownership"
)

// kustomization locates the source of a Flux Kustomization, and returns what the Kustomization does with the edit.
// Source: apply in fluxcd/kustomize-controller, internal/controller/kustomization_controller.go.
func (t *tracer) kustomization(link *Link, k *object) Fate {
	repository, revision := t.fluxSource(k, "spec.sourceRef")
	revision = cmp.Or(text(k.Object, "status.lastAppliedRevision"), revision)
	link.Source, link.IsRepository = inRepository(text(k.Object, "spec.path"), repository, revision), true
	ignored := fluxIgnoreRules(k, "spec.ignore")
	switch {
	case t.isMissingFromInventory(k):
		return disowned
	case t.isSkipped():
		return skipped
	case value(k.Object, "spec.suspend") == true:
		return t.unlessSpared(AtRisk, "once it is no longer suspended", ignored)
	}
	return t.unlessSpared(Reverted, "within "+intervalOf(k), ignored)
}

var skipped = Fate{Kept, "is told to skip this object, and so keeps this edit"}

// isSkipped reports whether the edited object tells its Kustomization not to apply it.
func (t *tracer) isSkipped() bool {
	const policy = "kustomize.toolkit.fluxcd.io/ssa"
	return t.isMarked(skipLabel, "disabled") || t.isMarked(policy, "Ignore") || t.isMarked(policy, "IfNotPresent")
}

// helmRelease locates the chart of a Flux HelmRelease, and returns what the HelmRelease does with the edit.
// Source: fluxcd/helm-controller, api/v2/helmrelease_types.go and internal/action/diff.go.
func (t *tracer) helmRelease(link *Link, release *object) Fate {
	chart := []string{"chart", text(release.Object, "spec.chart.spec.chart")}
	refPath := "spec.chart.spec.sourceRef"
	if value(release.Object, "spec.chartRef") != nil {
		refPath = "spec.chartRef"
	}
	repository, _ := t.fluxSource(release, refPath)
	version := cmp.Or(text(release.Object, "status.lastAttemptedRevision"), text(release.Object, "spec.chart.spec.version"))
	chart = slices.DeleteFunc(append(chart, version, "of", repository), func(word string) bool { return word == "" })
	link.Source += " (" + strings.Join(chart, " ") + ")"

	ignored := fluxIgnoreRules(release, "spec.driftDetection.ignore")
	switch {
	case value(release.Object, "spec.suspend") == true:
		return Fate{AtRisk, "is suspended, and can revert this edit once it is resumed"}
	case hasCondition(release, "Released", "False") && !hasCondition(release, "Stalled", "True"):
		return t.unlessSpared(Reverted, "when it retries its failed upgrade", nil)
	case text(release.Object, "spec.driftDetection.mode") != "enabled", t.isMarked("helm.toolkit.fluxcd.io/driftDetection", "disabled"):
		return t.unlessSpared(AtRisk, "at the next upgrade of the release", ignored)
	}
	return t.unlessSpared(Reverted, "within "+intervalOf(release), ignored)
}

// fluxSource returns the address and revision of the source that a field refers to. Without an address, it returns its name.
func (t *tracer) fluxSource(o *object, refPath string) (repository, revision string) {
	field := value(o.Object, refPath)
	ref := ownership.Ref{
		Group: "source.toolkit.fluxcd.io", Kind: text(field, "kind"),
		Namespace: cmp.Or(text(field, "namespace"), o.GetNamespace()), Name: text(field, "name"),
	}
	source := t.readOwner(ref)
	if source == nil {
		return ref.String(), ""
	}
	return cmp.Or(maskURL(text(source.Object, "spec.url")), ref.String()), text(source.Object, "status.artifact.revision")
}

func intervalOf(o *object) string { return cmp.Or(text(o.Object, "spec.interval"), "its interval") }

// isMarked reports whether the edited object has a label or an annotation that protects the edit. A deletion removes it too,
// and it does not protect the other objects of the edit.
func (t *tracer) isMarked(key, want string) bool {
	return !t.deletes() && !t.edit.StandsForMore && (strings.EqualFold(t.live.GetAnnotations()[key], want) || strings.EqualFold(t.live.GetLabels()[key], want))
}

// isMissingFromInventory reports whether a Kustomization no longer applies the object, which it has not pruned.
// The inventory is outdated while a newer revision fails to apply.
func (t *tracer) isMissingFromInventory(k *object) bool {
	isCurrent := text(k.Object, "status.lastAppliedRevision") == text(k.Object, "status.lastAttemptedRevision")
	return value(k.Object, "status.inventory") != nil && isCurrent && !slices.Contains(managedObjects(k), t.child())
}

// fluxIgnoreRules leaves out the rules with a selector, so that an edit counts as reverted in case of doubt.
func fluxIgnoreRules(o *object, path string) (rules []ignoreRule) {
	for _, entry := range items(o.Object, path) {
		if target := value(entry, "target"); text(target, "labelSelector")+text(target, "annotationSelector") == "" {
			rules = append(rules, ignoreRule{target: target, pointers: texts(entry, "paths")})
		}
	}
	return rules
}
