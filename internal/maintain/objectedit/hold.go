package objectedit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/internal/maintain/txn"
)

// Hold implements [txn.Holder]. It leaves a rollback to the operator if that has a loss of its own, or may start the
// previous version of a program on data that another has migrated.
func (e *Edit) Hold(ctx context.Context, d txn.Direction) error {
	x := e.Objects[0]
	if loss := lossFrom(x.ends(d)); loss != "" {
		return errors.New("going back " + loss)
	}
	if field := x.versionField(); field != "" {
		return fmt.Errorf("data may have been migrated since %s changed", field)
	}
	switch err := e.watchData(ctx); {
	case e.ranOnData != "":
		return fmt.Errorf("pod %s has run with the changed template on a persistent volume, and may have migrated its data or still be doing so; read its log first", e.ranOnData)
	case err != nil:
		return fmt.Errorf("a pod may have migrated its data: %w", err)
	}
	return nil
}

// migrationNote warns of a migration in the preview. It is empty if the edit cannot start one that ktriage knows of.
func (x *object) migrationNote(d txn.Direction) string {
	switch {
	case !x.changesProgramOnData() && x.versionField() == "":
		return ""
	case d == txn.Back:
		return "data may have been migrated since the edit: the undo stops a migration that still runs, and the previous version may not read the data"
	}
	return "this may migrate stored data, so back that up first; once the change may have run, a failed edit is not rolled back"
}

// versionField returns a changed field that selects an image or a version in an object whose pods cannot be followed,
// such as a database operator's custom resource.
func (x *object) versionField() string {
	if workloadOf(x.Before) != nil {
		return ""
	}
	for _, field := range x.uncertainFields() {
		name := strings.ToLower(field)
		if within(field, "spec") && (strings.Contains(name, "image") || strings.HasSuffix(name, "version")) {
			return field
		}
	}
	return ""
}

// changesProgramOnData reports whether the edit may change what a workload's pods do to a persistent volume.
func (x *object) changesProgramOnData() bool {
	changesProgram := slices.ContainsFunc(x.uncertainFields(), func(field string) bool { return within(field, "spec.template") })
	return changesProgram && workloadOf(x.Before) != nil && (writesPersistentVolume(x.Before) || writesPersistentVolume(x.After))
}

// writesPersistentVolume reports whether a workload's containers can write to a volume that outlives their pod.
func writesPersistentVolume(d document) bool {
	var w struct {
		Spec struct {
			Template             corev1.PodTemplateSpec
			VolumeClaimTemplates []any
		}
	}
	if convert(d, &w) != nil || len(w.Spec.VolumeClaimTemplates) > 0 {
		return true
	}
	pod, writable := w.Spec.Template.Spec, map[string]bool{}
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		for _, mount := range c.VolumeMounts {
			writable[mount.Name] = writable[mount.Name] || !mount.ReadOnly
		}
		for _, device := range c.VolumeDevices {
			writable[device.Name] = true
		}
	}
	return slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool {
		endsWithPod := v.EmptyDir != nil || v.Ephemeral != nil
		isCopy := v.ConfigMap != nil || v.Secret != nil || v.Projected != nil || v.DownwardAPI != nil || v.Image != nil
		isRuntimeState := v.HostPath != nil && (strings.HasPrefix(v.HostPath.Path, "/run/") || strings.HasPrefix(v.HostPath.Path, "/var/run/"))
		return writable[v.Name] && !endsWithPod && !isCopy && !isRuntimeState
	})
}

// rememberPods records which pods exist before a write that may start a migration.
func (e *Edit) rememberPods(ctx context.Context) {
	if x := e.Objects[0]; x.changesProgramOnData() {
		e.earlierPods = map[types.UID]bool{}
		// After an error, earlier pods count as new ones, which can only prevent a rollback.
		_ = e.eachPod(ctx, workloadOf(x.Before), func(p *corev1.Pod) { e.earlierPods[p.UID] = true })
	}
}

// watchData records a pod that has started a container since such a write. It may be gone by the time of a rollback.
func (e *Edit) watchData(ctx context.Context) error {
	if e.earlierPods == nil || e.ranOnData != "" {
		return nil
	}
	return e.eachPod(ctx, workloadOf(e.Objects[0].Before), func(p *corev1.Pod) {
		hasRun := slices.ContainsFunc(slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses), func(c corev1.ContainerStatus) bool {
			return c.State.Running != nil || c.State.Terminated != nil || c.LastTerminationState.Terminated != nil || c.RestartCount > 0
		})
		if (hasRun || p.Status.Phase == corev1.PodRunning) && !e.earlierPods[p.UID] {
			e.ranOnData = p.Name
		}
	})
}
