package objectedit

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/remediate/txn"
)

// Hold implements [txn.Holder]. It leaves a rollback to the operator if that has a loss of its own, or may start the
// previous version of a program on data that another has migrated.
func (e *Edit) Hold(ctx context.Context, d txn.Direction) error {
	for _, x := range e.Objects {
		if loss := lossFrom(x.ends(d)); loss != "" {
			return errors.New("going back " + loss)
		}
	}
	x := e.Objects[0]
	if x.Released {
		return errFinalized
	}
	if wasKilled := e.earlierPods == nil; wasKilled && d == txn.Back && x.mayMigrate(txn.Forward) {
		return errors.New("a pod may have migrated its data since the change; read its log first")
	}
	if d == txn.Back && x.Before == nil && e.network != nil {
		for _, p := range e.network.providers {
			if p.useOf(x.After).requires {
				return fmt.Errorf("the pods of %s %s cannot start without the new object", p.Kind, p.Metadata.Name)
			}
		}
	}
	if field := x.versionField(); field != "" {
		return fmt.Errorf("data may have been migrated since %s changed", field)
	}
	switch starting, err := e.watchData(ctx); {
	case e.ranOnData != "":
		return fmt.Errorf("pod %s has run since the change, and may have migrated its volume or its database, or still be doing so; read its log first", e.ranOnData)
	case starting != "":
		return fmt.Errorf("pod %s is bound to a node, and may have started to migrate its data before its status shows that; read its events and log first", starting)
	case err != nil:
		return fmt.Errorf("a pod may have migrated its data: %w", err)
	}
	return nil
}

// migrationNote warns of a migration in the preview. It is empty if the edit cannot start one that ktriage knows of.
func (x *object) migrationNote(d txn.Direction) string {
	switch {
	case !x.mayMigrate(txn.Forward) && x.versionField() == "":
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

// mayMigrate reports whether a write may make a workload's pods migrate data. An undo only brings older images back.
func (x *object) mayMigrate(d txn.Direction) bool {
	return x.changesProgramOnData(d) || (d == txn.Forward && upgradeBetween(x.Before, x.After).exists())
}

// changesProgramOnData reports whether a write may change what a workload's pods do to a persistent volume.
func (x *object) changesProgramOnData(d txn.Direction) bool {
	from, to := x.ends(d)
	old, w := workloadOf(from), workloadOf(to)
	if old == nil || w == nil {
		return false
	}
	changesProgram := slices.ContainsFunc(x.uncertainFields(), func(field string) bool { return within(field, "spec.template") })
	return (changesProgram || w.releasesTemplate(old)) && (writesPersistentVolume(x.Before) || writesPersistentVolume(x.After))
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
		belongsToNode := v.HostPath != nil && isNodePath(v.HostPath.Path)
		return writable[v.Name] && !endsWithPod && !isCopy && !belongsToNode
	})
}

// nodeDirectories hold the system's files, logs, and state that a network plugin rebuilds.
var nodeDirectories = []string{
	"/run", "/var/run", "/proc", "/sys", "/dev/net", "/boot", "/etc", "/lib", "/lib64",
	"/usr/bin", "/usr/lib", "/usr/libexec", "/usr/src", "/usr/local/bin", "/home/kubernetes",
	"/var/log", "/var/lib/docker/containers", "/var/lib/calico", "/var/lib/cilium",
}

// isNodePath reports whether a hostPath is one that node agents mount, and that has no application's data.
// A device below /dev can be a data disk.
func isNodePath(hostPath string) bool {
	// Distributions move these two directories, but keep their names.
	isKubeletOrCNI := slices.ContainsFunc(strings.Split(hostPath, "/"), func(name string) bool { return name == "kubelet" || name == "cni" })
	return isKubeletOrCNI || path.Clean(hostPath) == "/dev" || kube.IsMounted(nodeDirectories, hostPath)
}

// rememberPods records which pods exist before a write that may start a migration.
func (e *Edit) rememberPods(ctx context.Context, d txn.Direction) {
	if x := e.Objects[0]; x.mayMigrate(d) {
		e.earlierPods = map[types.UID]bool{}
		// After an error, earlier pods count as new ones, which can only prevent a rollback.
		_ = e.eachPod(ctx, workloadOf(x.Before), func(p *corev1.Pod) { e.earlierPods[p.UID] = true })
	}
}

// cannotStart has the reasons of a container that waits for a usable image or configuration.
var cannotStart = []string{"ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName", "ImageInspectError", "CreateContainerConfigError"}

// A start is how far some containers of a pod have got.
type start int

const (
	notStarted start = iota
	// mayStart is for a pod that has a node and shows no reason not to start. Its status lags behind its containers.
	mayStart
	started
)

func startOf(p *corev1.Pod, counts func(container string) bool) start {
	isBlocked := func(c corev1.ContainerStatus) bool {
		return c.State.Waiting != nil && slices.Contains(cannotStart, c.State.Waiting.Reason)
	}
	hasRun := func(c corev1.ContainerStatus) bool {
		return c.State.Running != nil || c.State.Terminated != nil || c.LastTerminationState.Terminated != nil || c.RestartCount > 0
	}
	containers := slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses)
	containers = slices.DeleteFunc(containers, func(c corev1.ContainerStatus) bool { return !counts(c.Name) })
	switch {
	case slices.ContainsFunc(containers, hasRun), p.Status.Phase == corev1.PodRunning:
		return started
	case p.Spec.NodeName == "", slices.ContainsFunc(slices.Concat(p.Status.InitContainerStatuses, containers), isBlocked):
		return notStarted
	}
	return mayStart
}

// watchData records a pod that has started a container since such a write. It may be gone by the time of a rollback.
// It also returns a new pod that may be starting.
func (e *Edit) watchData(ctx context.Context) (starting string, err error) {
	if e.earlierPods == nil || e.ranOnData != "" {
		return "", nil
	}
	x := e.Objects[0]
	u := upgradeBetween(x.Before, x.After)
	isOnlyUpgrade := u.exists() && !x.changesProgramOnData(txn.Forward)
	counts := func(container string) bool { return !isOnlyUpgrade || u.changes(container) }
	err = e.eachPod(ctx, workloadOf(x.Before), func(p *corev1.Pod) {
		if e.earlierPods[p.UID] || (isOnlyUpgrade && u.precedes(p)) {
			return
		}
		switch startOf(p, counts) {
		case started:
			e.ranOnData = p.Name
		case mayStart:
			starting = p.Name
		}
	})
	return starting, err
}
