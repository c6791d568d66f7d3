package setup

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/rollout"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
	model "github.com/ktriage/ktriage/internal/model/setup"
)

// stalledEdit records a recent edit of a workload whose rollout has not completed since. The edit may be of any field, such as
// an image, an argument or a probe. The repair takes the previous pod template from the workload's revision history.
func (a *addon) stalledEdit(w graph.Workload) {
	o := a.have.Get(w.Ref)
	last := lastEdit(o)
	isExplained := slices.ContainsFunc(a.found, func(d *difference) bool { return d.Needed })
	isRecentEdit := o.GetGeneration() > 1 && last.Time != nil && !byInstaller(last) && clock.Server(a.p).Sub(last.Time.Time) <= recentEdit
	if isExplained || w.Idle || !isRecentEdit || rollout.IsConfiguredAfterEdit(o, a.have.Get) {
		return
	}
	if rollout.FailsAfterRollout(o) {
		a.failedAfterRollout(w)
		return
	}
	if !rollout.IsEditStalled(o) {
		return
	}
	d := a.differs(w.Ref, "", "was edited, and its rollout has not completed since")
	d.Needed, d.Edit, d.Source = false, model.Touched, ""
	d.Words = commandErrors(w)
	for _, c := range slices.Concat(w.Spec.InitContainers, w.Spec.Containers) {
		d.Words = append(d.Words, []string{c.Image})
	}
	d.repair = d.fromRevisions(edit.PodTemplate)
}

// failedAfterRollout records an edit that has reached all pods, which now fail. It is taken back only for an error of the template.
func (a *addon) failedAfterRollout(w graph.Workload) {
	d := a.differs(w.Ref, "", "was edited, and none of its pods is ready")
	d.Needed, d.Edit, d.Source = false, model.Custom, ""
	words := commandErrors(w)
	d.Words = slices.Clone(words)
	for _, c := range slices.Concat(w.Spec.InitContainers, w.Spec.Containers) {
		d.Words = append(d.Words, []string{c.Image})
		hasOwnRevert := slices.ContainsFunc(a.history.Changes, func(x healthy.Change) bool {
			return x.Name == recordedName(w.Ref) && x.NewImage() == c.Image
		})
		if !hasOwnRevert {
			words = append(words, []string{c.Image})
		}
	}
	d.repair = d.fromRevisions(edit.PodTemplate)
	d.doubt = &drift.Difference{
		Setting: edit.PodTemplate, Summary: "the pod template", Words: words, Reverts: []*edit.Revert{d.ownEdit().Revert},
	}
}

// commandErrors returns the words of the errors that a wrong command line causes in a workload's own pods.
func commandErrors(w graph.Workload) [][]string {
	words := [][]string{
		{"unknown flag"}, {"flag provided but not defined"}, {"invalid argument", "flag"}, {"invalid value", "for flag"},
		{"executable file not found"}, {"exec", "no such file or directory"},
	}
	for i := range words {
		words[i] = append(words[i], w.Ref.Name)
	}
	return words
}

// lastEdit returns the last write to a workload. A restart does not count, because it only shows a fault that is elsewhere.
func lastEdit(o objects.Object) metav1.ManagedFieldsEntry {
	isRestart := func(e metav1.ManagedFieldsEntry) bool { return e.Manager == kube.RestartManager }
	return newestWrite(o, slices.DeleteFunc(slices.Clone(o.GetManagedFields()), isRestart))
}
