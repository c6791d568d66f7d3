package fileedit

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/edit/splice"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/restore"
	"github.com/ktriage/ktriage/internal/model/staticetcd/unfinished"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// Target returns what the journal calls the file.
func (n *Node) Target(f *edit.File) string {
	switch name := strings.TrimSuffix(strings.TrimPrefix(f.Name, "kube-"), ".conf"); {
	case f.Kind == edit.Manifest:
		return "the " + f.Name + " manifest"
	case f.Kind == edit.Service:
		return "the configuration of " + f.Name + ".service"
	case f.Kind == edit.ComponentConfig:
		return f.Changes[0].Name
	case f.Kind == edit.Credentials:
		return "the node's certificates and kubeconfigs"
	case f.Kind == edit.KubeletConfig:
		return n.kubeletConfig
	case name == "kubelet":
		return n.kubelet
	default:
		return unfinished.ConfigDir + "/" + path.Base(name) + ".conf"
	}
}

// Plan reads the files and computes their new content.
func (n *Node) Plan(ctx context.Context, f *edit.File) (*Edit, error) {
	if err := n.editable(); err != nil {
		return nil, err
	}
	if err := n.checkRevert(f.Revert); err != nil {
		return nil, err
	}
	e := &Edit{Entry: &journal.Entry{Kind: journal.File, Target: n.Target(f)}, node: n, after: map[string][]byte{}}
	e.Kind, e.AllowSmall, e.Attributes = f.Kind, n.AllowSmall, map[string]attributes{}
	plan := e.planFile
	switch role := host.RoleOf("kube-" + strings.TrimSuffix(path.Base(e.Entry.Target), ".conf")); {
	case slices.ContainsFunc(f.Changes, func(c edit.Change) bool { return c.Op == edit.Replace }):
		plan = e.planReplace
	case f.Kind == edit.Service:
		plan = e.planService
	case f.Kind == edit.Credentials:
		plan = e.planCredentials
	case putsBack(f):
		plan, e.Entry.Program = e.planPutBack, f.Name
	case usesData(f):
		plan, e.Entry.Program = e.planUseData, f.Name
	case f.Kind == edit.Manifest:
		plan, e.Entry.Program = e.planManifest, f.Name
	case e.Entry.Target == n.kubelet || e.Entry.Target == n.kubeletConfig:
		e.Entry.Program = string(host.Kubelet)
	default:
		e.Entry.Program = string(role)
	}
	if err := plan(ctx, f); err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(e.Entry.Items, func(it journal.Item) bool { return it.After != digest(it.Before) }) {
		return nil, fmt.Errorf("%s: %w", e.Entry.Target, txn.ErrNoChange)
	}
	return e, nil
}

func (e *Edit) add(file string, before, after []byte) (err error) {
	e.Entry.Items, e.after[file] = append(e.Entry.Items, journal.Item{Name: file, Before: before, After: digest(after)}), after
	if before == nil {
		e.Attributes[file], err = e.node.newAttributes(e.Kind)
		return err
	}
	e.Attributes[file], err = e.node.attributes(file)
	return err
}

func (e *Edit) planFile(_ context.Context, f *edit.File) error {
	n, file := e.node, e.Entry.Target
	if _, err := n.stat(file); err != nil {
		return err
	}
	before, err := n.read(file)
	if err != nil {
		return err
	}
	after, err := content.Apply(f.Kind, before, f.Changes, n.stat)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	old, _ := splice.Decode(before)
	changed, _ := splice.Decode(after)
	e.Main, e.Running = file, file
	return errors.Join(n.checkSettings("", old, changed), e.add(file, before, after))
}

// checkSettings refuses a changed setting that names a missing file.
func (n *Node) checkSettings(key string, old, changed any) (err error) {
	switch v := changed.(type) {
	case map[string]any:
		was, _ := old.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(v)) {
			err = errors.Join(err, n.checkSettings(key, was[key], v[key]))
		}
	case []any:
		was, _ := old.([]any)
		for i, item := range v {
			err = errors.Join(err, n.checkSettings(key, append(was[min(i, len(was)):], nil)[0], item))
		}
	case string:
		if file := strings.TrimPrefix(v, "unix://"); old != changed && path.IsAbs(file) && (host.IsInputFile(strings.ToLower(key), file) ||
			slices.Contains([]string{"staticPodPath", "resolvConf", "containerRuntimeEndpoint", "certificate-authority"}, key)) {
			_, err = n.stat(file)
		}
	}
	return err
}

func (e *Edit) planManifest(ctx context.Context, f *edit.File) error {
	n := e.node
	files, err := n.manifestsOf(f.Name)
	if err != nil {
		return err
	}
	untab := slices.Contains(f.Changes, edit.Change{Op: edit.Untab})
	running, runs := n.running(ctx, f.Name, files)
	named := func(name string) int {
		return slices.IndexFunc(files, func(m manifest) bool { return m.path == name || path.Base(m.path) == name })
	}
	// source has the content to keep, and main is the name that it gets.
	source, main := running, max(named(f.Name+".yaml"), 0)
	if untab && files[main].pod == nil {
		source = main // its copy runs only because it is broken
	}
	gone := map[int]bool{}
	only := true // copies are removed, and nothing is edited
	for _, c := range f.Changes {
		i := named(c.Name)
		switch {
		case c.Op != edit.RemoveCopy:
			only = only && c.Op == edit.DiscardRunning
		case i >= 0:
			gone[i] = true
		case n.root.Exists(path.Join(n.manifests, path.Base(c.Name))):
			return fmt.Errorf("%s is not a manifest of %s", c.Name, f.Name)
		}
	}
	if len(gone) == len(files) {
		return fmt.Errorf("that would leave no manifest of %s", f.Name)
	}
	for i := range files {
		if gone[main] && !gone[i] {
			main = i
		}
	}
	if gone[source] {
		source = main
	} else if only || gone[named(f.Name+".yaml")] || named(f.Name+".yaml") < 0 {
		main = source
	}
	from, was := files[source], files[running]
	if runs && gone[running] && !same(from.pod, was.pod) && !slices.Contains(f.Changes, edit.Change{Op: edit.DiscardRunning}) {
		return usererr.Hint(fmt.Errorf("the kubelet runs %s, and %s differs from it:\n%s", was.path, from.path,
			strings.TrimSpace(txn.Diff(was.path, was.content, from.path, from.content))),
			"to keep the running settings, use --remove-copy "+path.Base(from.path)+"; to give them up, add --discard-running")
	}

	text := from.content
	if untab {
		text, err = content.Untab(text)
	}
	var old, pod *content.Pod
	if err == nil {
		old, _ = content.ParsePod(text) // --set may repair it
		text, err = content.Apply(edit.Manifest, text, f.Changes, n.stat)
	}
	if err == nil {
		pod, err = content.ParsePod(text)
	}
	if err == nil {
		err = n.checkPod(f.Name, old, pod)
	}
	if err != nil && !untab && bytes.Contains(from.content, []byte("\t")) && from.pod == nil {
		err = usererr.Hint(err, "it has tabs; add --untab")
	}
	if err != nil {
		return fmt.Errorf("%s: %w", from.path, err)
	}
	for i, m := range files {
		// Of copies of a stopped etcd, any may be the one with the current data.
		if (runs && i == running || !runs && !gone[i]) && m.pod != nil && (m.pod.Role() == host.Etcd || pod.Role() == host.Etcd) {
			old = m.pod
		}
		if err := checkMember(old, pod); err != nil {
			return fmt.Errorf("%s: %w", m.path, err)
		}
	}
	if runs {
		if err := checkVersion(was.pod, pod); err != nil {
			return err
		}
	}
	e.Pod, e.Main, e.Running = f.Name, files[main].path, was.path
	if !restore.IsLoadable(host.ManifestFile, was.content) {
		e.mirror = n.findMirror(ctx, pod)
	}
	if main != source {
		e.notes = append(e.notes, fmt.Sprintf("the kubelet runs %s, so %s takes its content", from.path, e.Main))
	}
	for i, m := range files {
		switch {
		case i == main:
			err = e.add(m.path, m.content, text)
		case n.resolve(e.Main) == n.root.Path(m.path):
			err = fmt.Errorf("%s is a link to %s, so both define the pod; remove the link by hand", e.Main, m.path)
		case gone[i] || !only:
			err = e.add(m.path, m.content, nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// manifestsOf returns the files that define a pod. One that cannot be parsed counts by its name.
func (n *Node) manifestsOf(name string) (files []manifest, err error) {
	all, err := n.readManifests(n.manifests)
	var pods, namespaces []string
	for _, m := range all {
		stem, _, _ := strings.Cut(path.Base(m.path), ".")
		if m.pod != nil {
			stem, pods = m.pod.Name, append(pods, m.pod.Name)
		}
		if stem == name {
			if files = append(files, m); m.pod != nil && !slices.Contains(namespaces, m.pod.Namespace) {
				namespaces = append(namespaces, m.pod.Namespace)
			}
		}
	}
	switch {
	case err == nil && len(files) == 0:
		hint := "it has none; run it on a control-plane node, or add --ssh=HOST,HOST"
		if len(pods) > 0 {
			hint = "its pods are " + strings.Join(slices.Compact(slices.Sorted(slices.Values(pods))), ", ")
		}
		err = usererr.Hint(fmt.Errorf("no manifest in %s defines the pod %s", n.manifests, name), hint)
	case len(namespaces) > 1:
		err = fmt.Errorf("several namespaces have a static pod %s: %s", name, strings.Join(namespaces, ", "))
	}
	return files, err
}

// running returns the file that the kubelet runs, and whether its container runs. Otherwise it returns NAME.yaml, or the first.
func (n *Node) running(ctx context.Context, name string, files []manifest) (found int, runs bool) {
	original := max(0, slices.IndexFunc(files, func(m manifest) bool { return path.Base(m.path) == name+".yaml" }))
	for i, m := range slices.Backward(files) {
		if m.pod == nil {
			continue
		}
		if in, _ := n.instances(ctx, m.pod); in[0].running && startedWith(in[0].args, m.pod) {
			if same(m.pod, files[original].pod) {
				return original, true
			}
			return i, true
		}
	}
	return original, false
}

func same(a, b *content.Pod) bool { return a != nil && b != nil && reflect.DeepEqual(a.Pod, b.Pod) }

// checkPod refuses a pod that could not start because of the edit.
func (n *Node) checkPod(name string, old, pod *content.Pod) error {
	if old == nil {
		old = pod
	}
	switch {
	case pod.Name != name || pod.Namespace != old.Namespace:
		return errors.New("the pod's name and namespace cannot be changed")
	case pod.Unknown != nil && old.Unknown == nil:
		return fmt.Errorf("the kubelet would ignore the change: %w", pod.Unknown)
	}
	for _, v := range pod.Spec.Volumes {
		if v.HostPath != nil && !slices.ContainsFunc(old.Spec.Volumes, func(w corev1.Volume) bool { return reflect.DeepEqual(v.HostPath, w.HostPath) }) {
			if _, err := n.stat(v.HostPath.Path); err != nil {
				return err
			}
		}
	}
	for _, f := range cmdline.Effective(pod.Args()) {
		file := pod.OnNode(f.Value)
		if !host.IsInputFile(f.Name, f.Value) || pod.Flag(f.Name) == old.Flag(f.Name) && file == old.OnNode(f.Value) {
			continue
		}
		if _, err := n.stat(cmp.Or(file, f.Value)); err != nil {
			return fmt.Errorf("--%s: %w", f.Name, err)
		}
		if file == "" {
			return usererr.Hint(fmt.Errorf("--%s: %s is not mounted into the container", f.Name, f.Value), "add --mount "+f.Value)
		}
	}
	return nil
}
