package content

import (
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/field"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
)

// restore makes a Restore or an Unset. at is the path of the field in the document.
func (d *document) restore(at string, c edit.Change) {
	if c.Op == edit.Restore {
		d.root, d.err = edit.Change{Op: edit.Set, Name: at, Value: c.Value}.Apply(d.root)
		return
	}
	d.at(at, func(p field.Path) (any, error) { return unset(d.root, p) })
}

// unset removes a field, and each map or list around it that is then empty. An empty evictionHard, for example, would
// turn the kubelet's default thresholds off.
func unset(doc any, p field.Path) (any, error) {
	if _, err := p.Get(doc); err != nil {
		return doc, nil // it is absent already
	}
	doc, err := p.Remove(doc)
	if err != nil || len(p) == 1 {
		return doc, err
	}
	parent, _ := p[:len(p)-1].Get(doc)
	fields, isMap := parent.(map[string]any)
	items, isList := parent.([]any)
	if (isMap && len(fields) == 0) || (isList && len(items) == 0) {
		return unset(doc, p[:len(p)-1])
	}
	return doc, nil
}

// inContainer resolves the prefix "container." to the component's own container.
func inContainer(own, name string) string {
	if rest, found := strings.CutPrefix(name, edit.OwnContainer); found {
		return own + "." + rest
	}
	return name
}

func mountAt(p *Pod, dir string) int {
	return slices.IndexFunc(p.Container().VolumeMounts, func(m corev1.VolumeMount) bool { return path.Clean(m.MountPath) == path.Clean(dir) })
}

// isShared reports whether another mount of the pod uses the volume of a mount.
func isShared(p *Pod, mount corev1.VolumeMount) bool {
	uses := 0
	for _, c := range slices.Concat(p.Spec.InitContainers, p.Spec.Containers) {
		for _, m := range c.VolumeMounts {
			if m.Name == mount.Name {
				uses++
			}
		}
	}
	return uses > 1
}

// unmount removes a mount with its volume, unless a flag still names a path in it.
func (d *document) unmount(p *Pod, own, dir string) {
	i := mountAt(p, dir)
	isUsed := slices.ContainsFunc(cmdline.Effective(p.Args()), func(f cmdline.Flag) bool {
		return kube.IsMounted([]string{dir}, strings.TrimPrefix(f.Value, "unix://"))
	})
	if i < 0 || isUsed {
		return
	}
	d.remove(fmt.Sprintf("%s.volumeMounts[%d]", own, i))
	if mount := p.Container().VolumeMounts[i]; !isShared(p, mount) {
		d.remove(fmt.Sprintf("spec.volumes[name=%q]", mount.Name))
	}
}

// remount gives a mount another hostPath.
func (d *document) remount(p *Pod, dir, hostPath string, stat Stat) {
	i := mountAt(p, dir)
	if i < 0 {
		d.fail("nothing is mounted at %s", dir)
		return
	}
	mount := p.Container().VolumeMounts[i]
	volume := fmt.Sprintf("spec.volumes[name=%q].hostPath", mount.Name)
	isDir, err := stat(hostPath)
	switch kind, _ := d.get(volume + ".type").(string); {
	case err != nil:
		d.fail("%w", err)
	case d.get(volume) == nil || isShared(p, mount):
		d.fail("the volume %s is not a hostPath of this mount alone; edit it by hand", mount.Name)
	case isDir && strings.HasPrefix(kind, string(corev1.HostPathFile)):
		d.set(volume+".type", string(corev1.HostPathDirectory))
	case !isDir && strings.HasPrefix(kind, string(corev1.HostPathDirectory)):
		d.set(volume+".type", string(corev1.HostPathFile))
	}
	d.set(volume+".path", hostPath)
}
