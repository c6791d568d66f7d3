package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/live/trusted"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/restore"
	"github.com/ktriage/ktriage/internal/parse/syntaxfix"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// A replacement is a file with its present and its new content. before is nil if the file does not exist.
type replacement struct {
	file          string
	fileType      host.FileType
	before, after []byte
	isCorrection  bool // after is before with its syntax corrected
}

// planReplace plans to correct one file, or to repair it from a copy. The guards then compare the two contents, as for any edit.
func (e *Edit) planReplace(ctx context.Context, f *edit.File) error {
	r, err := e.node.readReplacement(f)
	if err != nil {
		return err
	}
	source := f.Revert.Replacement
	request := restore.Request{Role: readerOf(f), Saved: source.Saved, Error: source.Error}
	request.LaterChange = e.node.tracesOf(request.Role, r).Since(source.Saved)
	if err := e.narrow(ctx, &r, request); err != nil {
		return usererr.Hint(fmt.Errorf("%s is not replaced: %w", r.file, err), "correct the file by hand; the earlier content is in "+placeOfCopy(f))
	}
	e.Entry.Kind, e.Main, e.Running = journal.Revert, r.file, r.file
	switch {
	case f.Kind == edit.Manifest && r.fileType == host.ManifestFile:
		err = e.replaceManifest(f, r)
	case f.Kind == edit.ComponentConfig && r.fileType == host.ComponentFile:
		err = e.replaceComponentFile(f, r)
	case f.Kind == edit.KubeletConfig && r.file == e.node.kubeletConfig:
		e.Entry.Program = string(host.Kubelet)
	case f.Kind == edit.Service:
		return e.replaceServiceFile(f, r)
	default:
		err = fmt.Errorf("it is not the %s that this node uses", f.Kind)
	}
	if err != nil {
		return refuseReplacement(r, err)
	}
	return e.addReplacement(f, r)
}

// readerOf returns the program that reads the file of a replacement.
func readerOf(f *edit.File) host.Role {
	switch f.Kind {
	case edit.KubeletConfig:
		return host.Kubelet
	case edit.Service:
		return unitRoles[f.Name+".service"]
	}
	return host.Role(f.Name)
}

// tracesOf returns the signs that a file was changed before its fault.
func (n *Node) tracesOf(reader host.Role, r replacement) host.Traces {
	if r.fileType == host.ManifestFile {
		return n.found.ManifestTraces(reader)
	}
	return machine.Traces(machine.Config{Root: string(n.root)}, host.Version{Role: reader, Type: r.fileType, Path: r.file})
}

// placeOfCopy says where the operator finds the content that a replacement uses.
func placeOfCopy(f *edit.File) string {
	if len(f.Revert.Replicas) > 0 {
		return "the same file on " + f.Revert.Replicas[0]
	}
	return cmp.Or(f.Revert.Replacement.Backup, "healthy/files/"+f.Changes[0].Value+" in ktriage's state directory, where doctor ran")
}

// narrow reduces a replacement to what repairs the file, and refuses one that would lose a setting that must stay.
func (e *Edit) narrow(ctx context.Context, r *replacement, request restore.Request) error {
	request.Type, request.Present, request.Copy, request.Node = r.fileType, r.before, r.after, e.node.found
	copied, _ := content.ParsePod(r.after)
	if copied != nil {
		e.mirror = e.node.findMirror(ctx, copied)
		request.Mirror = e.mirror
	}
	if r.isCorrection {
		return nil
	}
	result, err := restore.Plan(request)
	if err != nil {
		return err
	}
	r.after = result.Text
	e.notes = append(e.notes, result.Notes...)
	if pod, _ := content.ParsePod(r.after); pod != nil && result.MayBeOutdated {
		return e.node.checkNoNewerConfiguration(pod, request.Saved)
	}
	return nil
}

// addReplacement gives a missing file the owner and mode of its backup, which may hold a credential.
func (e *Edit) addReplacement(f *edit.File, r replacement) (err error) {
	if err = e.add(r.file, r.before, r.after); err == nil && r.before == nil && f.Revert.Replacement.Backup != "" {
		e.Attributes[r.file], err = attributesOf(e.node.resolve(f.Revert.Replacement.Backup))
	}
	return err
}

func refuseReplacement(r replacement, err error) error {
	return usererr.Hint(fmt.Errorf("%s is not replaced: %w", r.file, err), "correct the file by hand")
}

// readReplacement gets the new content from its source, and checks that it is the one that the diagnosis chose.
func (n *Node) readReplacement(f *edit.File) (r replacement, err error) {
	if len(f.Changes) != 1 || f.Revert == nil || f.Revert.Replacement == nil {
		return r, errors.New("a file cannot be replaced and changed in one edit")
	}
	source := f.Revert.Replacement
	r.file, r.fileType = f.Changes[0].Name, source.Type
	if r.before, err = n.read(r.file); err != nil {
		return r, err
	}
	switch {
	case source.IsRemote:
		r.after = []byte(source.Text)
	case source.Backup != "":
		r.after, _, err = trusted.Read(n.resolve(source.Backup), n.resolve(n.existingDirectoryOf(r.file)), maxManifestSize)
	default:
		format, _ := content.FormatOf(r.fileType)
		fix, _ := syntaxfix.Correct(format, r.before) // without one, the digest differs
		r.after, r.isCorrection = fix.Text, true
	}
	if err == nil && (r.after == nil || host.TextDigest(r.after) != f.Changes[0].Value || !content.IsValid(r.fileType, r.after)) {
		err = fmt.Errorf("the new content of %s, from %s: %w", r.file, f.Revert.Source, txn.ErrChanged)
	}
	return r, err
}

// existingDirectoryOf returns the directory of a file or, if that was deleted too, the nearest one above it.
func (n *Node) existingDirectoryOf(file string) string {
	dir := path.Dir(file)
	for len(dir) > 1 && !n.root.Exists(dir) {
		dir = path.Dir(dir)
	}
	return dir
}

func (e *Edit) replaceManifest(f *edit.File, r replacement) error {
	n := e.node
	pod, err := content.ParsePod(r.after)
	if err != nil {
		return err
	}
	if path.Dir(r.file) != n.manifests || pod.Name != f.Name {
		return fmt.Errorf("it is not the manifest of %s in %s", f.Name, n.manifests)
	}
	files, _ := n.manifestsOf(f.Name) // there are none if it was deleted
	if i := slices.IndexFunc(files, func(m manifest) bool { return m.path != r.file }); i >= 0 {
		return fmt.Errorf("%s defines the same pod", files[i].path)
	}
	e.Pod, e.Entry.Program = f.Name, f.Name
	old, _ := content.ParsePod(r.before)
	if !restore.IsLoadable(r.fileType, r.before) {
		old = nil
		e.Copy = f.Revert.Source
	}
	switch {
	case r.isCorrection:
		return nil
	case old == nil && pod.Role() == host.Etcd:
		return errors.New("another version of etcd's manifest may name an earlier data directory")
	case old == nil:
		return nil
	}
	return errors.Join(n.checkPod(f.Name, old, pod), checkMember(old, pod))
}

// replaceComponentFile finds the flag that names the file.
func (e *Edit) replaceComponentFile(f *edit.File, r replacement) error {
	m, _ := e.node.found.Manifest(host.Role(f.Name))
	for _, flag := range cmdline.Effective(m.Args) {
		if host.IsInputFile(flag.Name, flag.Value) && m.OnHost(flag.Value) == r.file && flag.Name != encryption && m.Role != host.Etcd {
			e.Flag, e.Entry.Program = flag.Name, f.Name
			return nil
		}
	}
	return fmt.Errorf("no flag of %s names it as a configuration file", f.Name)
}

func (e *Edit) replaceServiceFile(f *edit.File, r replacement) error {
	e.Unit = f.Name + ".service"
	e.Entry.Program = string(unitRoles[e.Unit])
	switch r.fileType {
	case host.RuntimeFile:
		e.Configs = []string{r.file}
	case host.NetworkFile:
		e.Network = r.file
	}
	if err := e.addReplacement(f, r); err != nil {
		return err
	}
	service, err := e.readService() // after add, so that it knows a drop-in that was deleted
	if err != nil {
		return err
	}
	e.resolveKubeletArgs()
	if args, isKnown := e.args[txn.Forward]; isKnown && cmdline.Values(args)["kubeconfig"] == "" {
		return refuseReplacement(r, errors.New("without --kubeconfig the kubelet has no API server, and deletes the node's pods"))
	}
	for _, change := range e.kubeletFlagChanges(txn.Forward) {
		if change.From != "" && restore.WeakensKubelet(change) {
			return refuseReplacement(r, fmt.Errorf("the new content changes %s, which would leave the kubelet less protected", change.Setting))
		}
	}
	return e.checkUnloadedStorage(service)
}
