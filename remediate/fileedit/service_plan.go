package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/restore"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/remediate/txn"
)

var errNoKubeconfig = errors.New("without --kubeconfig the kubelet has no API server, and deletes the node's pods")

func (s *serviceEdit) plan(_ context.Context, f *edit.File) error {
	if f.Kind == edit.CNI {
		return s.planLeftover(f)
	}
	s.unit = f.Name + ".service"
	s.Entry.Kind = journal.Revert
	s.Entry.Program = string(unitRoles[s.unit])
	if hasOp(f, edit.Replace) {
		return s.planReplace(f)
	}
	return s.planChanges(f)
}

func (s *serviceEdit) planChanges(f *edit.File) error {
	found, err := s.readService()
	if err != nil {
		return err
	}
	var ofUnit []edit.Change
	edited := map[string][]byte{}
	for _, c := range s.expandSystemdCgroup(f.Changes, found.Config) {
		isFlag := c.Op == edit.SetFlag || c.Op == edit.RemoveFlag
		switch {
		case c.Op == edit.SetRuntimeKey || c.Op == edit.SetNetworkKey:
			err = s.changeKey(found, c, edited)
		case isFlag && kubeletArgsOf(s.files) == nil:
			err = fmt.Errorf("the files of %s do not show the whole command line of a kubelet; edit the unit by hand",
				s.unit)
		case s.removesLastKubeconfig(c):
			err = errNoKubeconfig
		case f.Revert == nil && s.removesProtection(c):
			err = fmt.Errorf("without --%s the kubelet may be less protected; edit the unit by hand", c.Name)
		default:
			ofUnit = append(ofUnit, c)
		}
		if err != nil {
			return err
		}
	}
	s.files.RemovesEverywhere = f.Revert == nil
	service, err := s.files.Apply(ofUnit)
	if err != nil {
		return fmt.Errorf("%s: %w", s.unit, err)
	}
	s.files.DropIns = service.DropIns
	maps.Copy(edited, service.Edited)
	for _, file := range slices.Sorted(maps.Keys(edited)) {
		before, err := s.node.read(file)
		if err != nil {
			return err
		}
		if digest(before) == digest(edited[file]) {
			continue
		}
		s.setMainFile(cmp.Or(s.mainFile, file))
		if err := s.add(file, before, edited[file]); err != nil {
			return err
		}
	}
	s.resolveKubeletArgs()
	if len(s.Entry.Items) == 0 {
		return nil
	}
	return s.checkUnloadedStorage(found)
}

// removesLastKubeconfig reports whether a change leaves the kubelet without --kubeconfig. Another file may have one.
func (s *serviceEdit) removesLastKubeconfig(c edit.Change) bool {
	if c.Op != edit.RemoveFlag || strings.TrimLeft(c.Name, "-") != "kubeconfig" {
		return false
	}
	service, _ := s.files.Apply([]edit.Change{c}) // the caller reports the error
	return cmdline.Values(kubeletArgsOf(service))["kubeconfig"] == ""
}

// removesProtection reports whether a change removes a flag whose default is open. That goes for --config too.
func (s *serviceEdit) removesProtection(c edit.Change) bool {
	name := strings.ReplaceAll(strings.TrimLeft(c.Name, "-"), "_", "-")
	value, isSet := cmdline.Lookup(kubeletArgsOf(s.files), name)
	isProtection := name == "config" || name == "config-dir" || restore.WeakensKubelet(setup.Change{Setting: "--" + name, From: value})
	return c.Op == edit.RemoveFlag && isSet && isProtection
}

// planReplace plans to correct the syntax of one of the service's files, or to repair it from another version.
func (s *serviceEdit) planReplace(f *edit.File) error {
	r, err := s.planReplacement(f, unitRoles[s.unit])
	if err != nil {
		return err
	}
	switch r.fileType {
	case host.RuntimeFile:
		s.configs = []string{r.file}
	case host.NetworkFile:
		s.network = r.file
	}
	if err := s.addReplacement(f, r); err != nil {
		return err
	}
	found, err := s.readService() // after add, so that it knows a drop-in that was deleted
	if err != nil {
		return err
	}
	s.resolveKubeletArgs()
	if args, isKnown := s.args[txn.Forward]; isKnown && cmdline.Values(args)["kubeconfig"] == "" {
		return refuseReplacement(r, errNoKubeconfig)
	}
	for _, change := range s.changes(txn.Forward) {
		if change.From != "" && restore.WeakensKubelet(change) {
			const text = "the new content changes %s, which would leave the kubelet less protected"
			return refuseReplacement(r, fmt.Errorf(text, change.Setting))
		}
	}
	return s.checkUnloadedStorage(found)
}
