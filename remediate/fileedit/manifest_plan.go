package fileedit

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/restore"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// podFiles are the files that define one pod, with the part that each has in an edit. The numbers index all.
type podFiles struct {
	all       []manifest
	running   int  // the file that the kubelet runs
	isRunning bool // its container runs
	source    int  // has the content to keep
	main      int  // gets that content
	removed   map[int]bool
	// onlyRemoves says that copies are removed, and nothing is edited.
	onlyRemoves bool
}

// named returns the file with a path or base name, or -1.
func (p *podFiles) named(name string) int {
	return slices.IndexFunc(p.all, func(m manifest) bool { return m.path == name || path.Base(m.path) == name })
}

// planChanges plans to change the pod's fields, and to remove its copies.
func (m *manifestEdit) planChanges(ctx context.Context, f *edit.File) error {
	n := m.node
	files, err := n.choosePodFiles(ctx, f)
	if err != nil {
		return err
	}
	source := files.all[files.source]
	running := files.all[files.running]
	discardsRunning := files.isRunning && files.removed[files.running] && !same(source.pod, running.pod)
	if discardsRunning && !hasOp(f, edit.DiscardRunning) {
		diff := strings.TrimSpace(txn.Diff(running.path, running.content, source.path, source.content))
		err := fmt.Errorf("the kubelet runs %s, and %s differs from it:\n%s", running.path, source.path, diff)
		return usererr.Hint(err, "to keep the running settings, use --remove-copy "+path.Base(source.path)+
			"; to give them up, add --discard-running")
	}
	text, old, pod, err := n.changeManifest(source, f)
	if err != nil {
		return fmt.Errorf("%s: %w", source.path, err)
	}
	if err := files.checkSameMember(old, pod); err != nil {
		return err
	}
	m.mainFile = files.all[files.main].path
	m.runningFile = running.path
	if !restore.IsLoadable(host.ManifestFile, running.content) {
		m.mirror = n.findMirror(ctx, pod)
	}
	if files.main != files.source {
		m.notes = append(m.notes, fmt.Sprintf("the kubelet runs %s, so %s takes its content", source.path, m.mainFile))
	}
	for i, file := range files.all {
		switch {
		case i == files.main:
			err = m.add(file.path, file.content, text)
		case n.resolve(m.mainFile) == n.root.Path(file.path):
			err = fmt.Errorf("%s is a link to %s, so both define the pod; remove the link by hand",
				m.mainFile, file.path)
		case files.removed[i] || !files.onlyRemoves:
			err = m.add(file.path, file.content, nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// choosePodFiles decides which content an edit starts from, and which file keeps it.
func (n *Node) choosePodFiles(ctx context.Context, f *edit.File) (*podFiles, error) {
	all, err := n.manifestsOf(f.Name)
	if err != nil {
		return nil, err
	}
	p := &podFiles{all: all, removed: map[int]bool{}, onlyRemoves: true}
	p.running, p.isRunning = n.running(ctx, f.Name, all)
	for _, c := range f.Changes {
		switch i := p.named(c.Name); {
		case c.Op != edit.RemoveCopy:
			p.onlyRemoves = p.onlyRemoves && c.Op == edit.DiscardRunning
		case i >= 0:
			p.removed[i] = true
		case n.root.Exists(path.Join(n.manifests, path.Base(c.Name))):
			return nil, fmt.Errorf("%s is not a manifest of %s", c.Name, f.Name)
		}
	}
	if len(p.removed) == len(all) {
		return nil, fmt.Errorf("that would leave no manifest of %s", f.Name)
	}
	original := p.named(f.Name + ".yaml")
	p.source = p.running
	p.main = max(original, 0)
	if hasOp(f, edit.Untab) && all[p.main].pod == nil {
		p.source = p.main // its copy runs only because it is broken
	}
	for i := range all {
		if p.removed[p.main] && !p.removed[i] {
			p.main = i
		}
	}
	if p.removed[p.source] {
		p.source = p.main
	} else if p.onlyRemoves || original < 0 || p.removed[original] {
		p.main = p.source
	}
	return p, nil
}

// changeManifest returns the changed text of a manifest, and its pod before and after. old may be nil.
func (n *Node) changeManifest(source manifest, f *edit.File) (text []byte, old, pod *content.Pod, err error) {
	text = source.content
	if hasOp(f, edit.Untab) {
		if text, err = content.Untab(text); err != nil {
			return nil, nil, nil, err
		}
	}
	old, _ = content.ParsePod(text) // --set may repair it
	text, err = content.Apply(edit.Manifest, text, f.Changes, n.stat)
	if err == nil {
		pod, err = content.ParsePod(text)
	}
	if err == nil {
		err = n.checkPod(f.Name, old, pod)
	}
	needsUntab := source.pod == nil && bytes.Contains(source.content, []byte("\t")) && !hasOp(f, edit.Untab)
	if err != nil && needsUntab {
		err = usererr.Hint(err, "it has tabs; add --untab")
	}
	return text, old, pod, err
}

// checkSameMember refuses a pod that could start etcd on other data than one of the files does. old may be nil.
func (p *podFiles) checkSameMember(old, pod *content.Pod) error {
	for i, file := range p.all {
		// Of copies of a stopped etcd, any may be the one with the current data.
		mayBeCurrent := (p.isRunning && i == p.running) || (!p.isRunning && !p.removed[i])
		if mayBeCurrent && file.pod != nil && (file.pod.Role() == host.Etcd || pod.Role() == host.Etcd) {
			old = file.pod
		}
		if err := checkMember(old, pod); err != nil {
			return fmt.Errorf("%s: %w", file.path, err)
		}
	}
	if p.isRunning {
		return cmp.Or(checkVersion(p.all[p.running].pod, pod), checkVersionIsKnown(p.all[p.running].pod, pod))
	}
	return nil
}

// planReplace plans to correct the manifest's syntax, or to repair it from another version.
func (m *manifestEdit) planReplace(ctx context.Context, f *edit.File) error {
	r, err := m.node.readReplacement(f)
	if err != nil {
		return err
	}
	m.findMirror(ctx, &r)
	if err := m.narrowReplacement(f, host.Role(f.Name), &r); err != nil {
		return err
	}
	if r.fileType != host.ManifestFile {
		return refuseOtherFile(f, r)
	}
	if err := m.node.checkReplacedManifest(f.Name, r); err != nil {
		return refuseReplacement(r, err)
	}
	if !restore.IsLoadable(r.fileType, r.before) {
		m.source = f.Revert.Source
	}
	return m.addReplacement(f, r)
}

// findMirror looks up what the pod of a replacement last ran with.
func (m *manifestEdit) findMirror(ctx context.Context, r *replacement) {
	if pod, _ := content.ParsePod(r.after); pod != nil {
		m.mirror = m.node.findMirror(ctx, pod)
		r.mirror = m.mirror
	}
}

func (n *Node) checkReplacedManifest(name string, r replacement) error {
	pod, err := content.ParsePod(r.after)
	if err != nil {
		return err
	}
	if path.Dir(r.file) != n.manifests || pod.Name != name {
		return fmt.Errorf("it is not the manifest of %s in %s", name, n.manifests)
	}
	files, _ := n.manifestsOf(name) // there are none if it was deleted
	for _, other := range files {
		if other.path != r.file {
			return fmt.Errorf("%s defines the same pod", other.path)
		}
	}
	old, _ := content.ParsePod(r.before)
	wasLoadable := old != nil && restore.IsLoadable(r.fileType, r.before)
	switch {
	case r.isCorrection:
		return nil
	case wasLoadable:
		return errors.Join(n.checkPod(name, old, pod), checkMember(old, pod))
	case pod.Role() == host.Etcd:
		return errors.New("another version of etcd's manifest may name an earlier data directory")
	}
	return nil
}

// manifestsOf returns the files that define a pod. One that cannot be parsed counts by its name.
func (n *Node) manifestsOf(name string) (files []manifest, err error) {
	all, err := n.readManifests(n.manifests)
	var pods, namespaces []string
	for _, m := range all {
		podName, _, _ := strings.Cut(path.Base(m.path), ".")
		if m.pod != nil {
			podName = m.pod.Name
			pods = append(pods, podName)
		}
		if podName != name {
			continue
		}
		files = append(files, m)
		if m.pod != nil && !slices.Contains(namespaces, m.pod.Namespace) {
			namespaces = append(namespaces, m.pod.Namespace)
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

// running returns the file that the kubelet runs, and whether its container runs. Otherwise it returns NAME.yaml, or
// the first file.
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
		hasSamePath := func(w corev1.Volume) bool { return reflect.DeepEqual(v.HostPath, w.HostPath) }
		if v.HostPath == nil || slices.ContainsFunc(old.Spec.Volumes, hasSamePath) {
			continue
		}
		isCreated := v.HostPath.Type != nil && *v.HostPath.Type == corev1.HostPathDirectoryOrCreate
		if isCreated && path.Dir(pod.OnNode(pod.Flag("audit-log-path"))) == v.HostPath.Path { // it holds only output
			continue
		}
		if _, err := n.stat(v.HostPath.Path); err != nil {
			return err
		}
	}
	for _, f := range cmdline.Effective(pod.Args()) {
		file := pod.OnNode(f.Value)
		isUnchanged := pod.Flag(f.Name) == old.Flag(f.Name) && file == old.OnNode(f.Value)
		if isUnchanged || !host.IsInputFile(f.Name, f.Value) {
			continue
		}
		if _, err := n.stat(cmp.Or(file, f.Value)); err != nil {
			return fmt.Errorf("--%s: %w", f.Name, err)
		}
		if file == "" {
			err := fmt.Errorf("--%s: %s is not mounted into the container", f.Name, f.Value)
			return usererr.Hint(err, "add --mount "+f.Value)
		}
	}
	return nil
}
