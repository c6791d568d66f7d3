package kubeadmconfig

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// mountPrefix begins the name of a mount among the settings of a plan.
const mountPrefix = "the mount "

// lacksMount reports whether a value is a file of the node that kubeadm's pod would not have.
func (p *podPlanner) lacksMount(file string) bool {
	mounts := slices.AppendSeq(slices.Clone(kubeadm.CADirectories), maps.Keys(p.expected(p.node).Mounts))
	return path.IsAbs(file) && p.after.OnNode(file) != "" && !kube.IsMounted(mounts, file)
}

// hostPathsOf returns a pod's hostPath mounts as entries of extraVolumes, by mountPath.
func hostPathsOf(pod *content.Pod) map[string]map[string]any {
	entries := map[string]map[string]any{}
	for _, m := range pod.Container().VolumeMounts {
		i := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name && v.HostPath != nil })
		if i < 0 {
			continue
		}
		entry := map[string]any{"name": m.Name, "mountPath": m.MountPath, "hostPath": pod.OnNode(m.MountPath)}
		if m.ReadOnly {
			entry["readOnly"] = true
		}
		if kind := pod.Spec.Volumes[i].HostPath.Type; kind != nil && *kind != "" && m.SubPath == "" {
			entry["pathType"] = string(*kind)
		}
		entries[m.MountPath] = entry
	}
	return entries
}

// keepMounts stores the edited mounts, and those without which a stored flag would name a missing file.
func (p *podPlanner) keepMounts() {
	before, after := hostPathsOf(p.before), hostPathsOf(p.after)
	wanted := changedKeys(before, after)
	for _, at := range slices.Sorted(maps.Keys(after)) {
		isNeeded := func(file string) bool { return kube.IsMounted([]string{at}, file) && p.lacksMount(file) }
		if !slices.Contains(wanted, at) && slices.ContainsFunc(p.storedValues, isNeeded) {
			wanted = append(wanted, at)
		}
	}
	for _, at := range wanted {
		entry := after[at]
		extra, _ := p.get(fmt.Sprintf("extraVolumes[mountPath=%q]", at)).(map[string]any)
		hostPath := p.expected(p.node).Mounts[at]
		switch isStored := extra != nil; {
		case entry == nil && isStored:
			p.replaceItems("extraVolumes", "mountPath", at)
		case entry == nil, slices.Contains(kubeadm.CADirectories, at):
			continue
		case path.Clean(hostPath) == entry["hostPath"] && (!isStored || (extra["readOnly"] == true) == (entry["readOnly"] == true)):
			continue
		case isStored:
			entry["name"] = extra["name"]
			p.replaceItems("extraVolumes", "mountPath", at, entry)
		default:
			for hostPath == "" && p.isNameTaken(entry["name"], at, before, after) {
				entry["name"] = fmt.Sprint(entry["name"], "-2")
			}
			p.replaceItems("extraVolumes", "mountPath", at, entry)
		}
		p.Settings = append(p.Settings, mountPrefix+at)
		p.NeedsReview = p.NeedsReview || (hostPath != "" && path.Clean(hostPath) != before[at]["hostPath"])
	}
}

// isNameTaken reports whether another mount that stays has a volume's name. kubeadm keeps only one mount for each name.
func (p *podPlanner) isNameTaken(name any, at string, before, after map[string]map[string]any) bool {
	others, _ := p.get("extraVolumes").([]any)
	others = slices.Clone(others)
	for _, entry := range after {
		others = append(others, entry)
	}
	return slices.ContainsFunc(others, func(other any) bool {
		entry, _ := other.(map[string]any)
		otherAt := fmt.Sprint(entry["mountPath"])
		isRemoved := before[otherAt] != nil && after[otherAt] == nil
		return entry["name"] == name && otherAt != at && !isRemoved
	})
}

// keepDataDir stores where etcd's data is on the node. A member that has its data elsewhere would start without it.
func (p *podPlanner) keepDataDir() {
	dataOf := func(pod *content.Pod) string { return pod.OnNode(pod.Flag("data-dir")) }
	dir := dataOf(p.after)
	if dir != "" && dir != dataOf(p.before) && dir != path.Clean(p.expected(p.node).Flags["data-dir"]) {
		p.set("dataDir", dir, false)
		p.Settings, p.NeedsReview = append(p.Settings, "--data-dir"), true
	}
}

// keepFields writes a patch for the rest of the pod, apart from the image, which an upgrade is meant to replace.
func (p *podPlanner) keepFields() {
	expected := p.expected(p.node)
	// differing returns the edited fields that have a value which kubeadm would not write.
	differing := func(prefix string, before, after any, handled ...string) map[string]any {
		old, edited := fieldsOf(before), fieldsOf(after)
		patch := map[string]any{}
		for _, name := range changedKeys(old, edited) {
			isLost := func(c setup.Change) bool {
				if probe, _, isAction := strings.Cut(c.Setting, ".httpGet."); isAction {
					return !probes(edited[probe], expected.Probes[probe])
				}
				return c.To != expected.Fields[prefix+c.Setting]
			}
			if !slices.Contains(handled, name) && slices.ContainsFunc(filesettings.Changes(settingsOf(name, old[name]), settingsOf(name, edited[name])), isLost) {
				patch[name] = edited[name]
			}
		}
		return patch
	}
	container := differing("", p.before.Container(), p.after.Container(), "name", "image", "command", "args", "volumeMounts")
	spec := differing("spec.", p.before.Spec, p.after.Spec, "containers", "volumes")
	if p.after.Role() == host.Etcd {
		p.patchMounts(container, spec)
	}
	if len(container) > 0 {
		container["name"] = p.after.Name
		spec["containers"] = []any{container}
	}
	if len(spec) > 0 {
		p.addPatch(p.after.Name+"+strategic.yaml", map[string]any{"spec": spec})
	}
}

// patchMounts adds the new mounts of etcd, which has no extraVolumes.
func (p *podPlanner) patchMounts(container, spec map[string]any) {
	var mounts, volumes []any
	for _, m := range p.after.Container().VolumeMounts {
		hasData := kube.IsMounted([]string{m.MountPath}, p.after.Flag("data-dir"))
		if hasData || !p.lacksMount(m.MountPath) || p.before.OnNode(m.MountPath) == p.after.OnNode(m.MountPath) {
			continue
		}
		i := slices.IndexFunc(p.after.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name })
		mounts, volumes = append(mounts, m), append(volumes, p.after.Spec.Volumes[i])
	}
	if mounts != nil {
		container["volumeMounts"], spec["volumes"] = mounts, volumes
	}
}

// probes reports whether a probe asks for host:port/path, which may be [kubeadm.Any].
func probes(probe any, target string) bool {
	fields, _ := probe.(map[string]any)
	get, _ := fields["httpGet"].(map[string]any)
	if get == nil {
		return target == ""
	}
	return target == kubeadm.Any || target == fmt.Sprint(cmp.Or(get["host"], any("")), ":", get["port"], get["path"])
}

func fieldsOf(apiType any) (fields map[string]any) {
	text, _ := json.Marshal(apiType)
	_ = json.Unmarshal(text, &fields) // it was just encoded
	return fields
}
