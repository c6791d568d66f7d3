package healthy

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/collectors/rollout"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/edit"
)

const replicas = "spec.replicas"

// workloadDifferences compares a Deployment or DaemonSet. A pod template comes from the workload's own revision history,
// since a record has only a part of it.
func (c comparison) workloadDifferences() (out []difference) {
	const paused, strategy = "spec.paused", "spec.updateStrategy.type"
	if c.changed("spec.selector") { // it is immutable
		return nil
	}
	// Other numbers are an autoscaler's. A workload without pods does not fail because of its template.
	if c.changed(replicas) && c.now.Values[replicas] == "0" {
		was, err := strconv.Atoi(c.old.Values[replicas])
		if err != nil {
			return nil
		}
		return []difference{{changes: []edit.Change{setOrRemove(replicas, was)}, isFault: true}}
	}
	if c.changed(paused) && c.old.Values[paused] == "" {
		out = append(out, fieldDifference(setOrRemove(paused, nil)))
	}
	if c.changed(strategy) && c.old.Values[strategy] != "" {
		out = append(out, fieldDifference(setOrRemove(strategy, c.old.Values[strategy])))
	}
	for _, d := range c.templateDifferences() {
		if mountsClaim(c.old) || mountsClaim(c.now) {
			d.unsafe = "its new pods may have migrated the data on their volume; back the volume up, and then use kubectl rollout undo"
		}
		out = append(out, d)
	}
	return out
}

// templateDifferences returns the last revision if it never became ready. Otherwise only an image can be taken back, if an error names it.
func (c comparison) templateDifferences() (out []difference) {
	if countEdits(c.old, c.now) <= 0 || !slices.ContainsFunc(c.changes, Change.IsOfTemplate) { // without edits, it was created again
		return nil
	}
	if c.isStalled {
		return []difference{{changes: []edit.Change{{Op: edit.RestoreTemplate, Name: edit.PodTemplate}}, isFault: true}}
	}
	for _, change := range c.changes {
		if image := change.NewImage(); image != "" {
			d := fieldDifference(edit.Change{Op: edit.RestoreTemplate, Name: strings.ReplaceAll(change.Setting, "[", "[name=")})
			d.words = [][]string{{image}}
			d.needsError = true
			out = append(out, d)
		}
	}
	return out
}

// countEdits returns by how much an object's generation has risen. Either part may be nil.
func countEdits(old, now *Part) int {
	if old == nil || now == nil {
		return 0
	}
	was, _ := strconv.Atoi(old.Values[Revision]) // 0 for a kind without generations
	is, _ := strconv.Atoi(now.Values[Revision])
	return is - was
}

func mountsClaim(p *Part) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(p.Values)), func(setting string) bool { return strings.Contains(setting, ".persistentVolumeClaim.") })
}

// IsOfTemplate reports whether a change is one of a workload's pod template. An edit that changed no recorded field is taken
// to be, because the template has most of the other fields, such as the arguments and probes.
func (c Change) IsOfTemplate() bool {
	isWorkload := c.Kind == "Deployment" || c.Kind == "DaemonSet"
	return isWorkload && (c.Action == Edited || strings.HasPrefix(c.Setting, edit.PodTemplate+"."))
}

// NewImage returns the image that a change gave an existing container of a workload, or "".
func (c Change) NewImage() string {
	if c.IsOfTemplate() && strings.HasSuffix(c.Setting, "].image") && c.Old != "" {
		return c.New
	}
	return ""
}

// IsKept reports whether a change is one of a pod template that has rolled out, or may have. It is presumed to be deliberate.
func (h History) IsKept(c Change) bool { return c.IsOfTemplate() && !h.isStalled(c.Kind, c.Name) }

// isStalled reports whether the last edit of a workload explains why its new pods are not ready. A later edit or the deletion
// of what those pods read explains it as well.
func (h History) isStalled(kind, name string) bool {
	if !slices.Contains(h.stalled, kind+" "+name) {
		return false
	}
	isDeletedInput := func(c Change) bool { return c.Name == name && c.Action == Deleted }
	if slices.ContainsFunc(h.Changes, isDeletedInput) {
		return false
	}
	addon, isInSystem := strings.CutPrefix(name, "kube-system/")
	workload := h.addons.Get(defaults.InSystem(kind, addon))
	return !isInSystem || workload == nil || !rollout.IsConfiguredAfterEdit(workload, h.addons.Get)
}

// HasEarlierValue reports whether a field of a workload's pod template has changed since the record, so that the revision history
// has the value from before.
func (h History) HasEarlierValue(kind, name, path string) bool {
	c, ok := h.compare(kind, name)
	isInTemplate := strings.HasPrefix(path, edit.PodTemplate+".")
	return ok && isInTemplate && countEdits(c.old, c.now) > 0 && c.changed(strings.ReplaceAll(path, "[name=", "["))
}
