package fileedit

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// planLeftover plans to move out a CNI configuration. The node itself must find it unusable, and the next file usable.
func (s *serviceEdit) planLeftover(f *edit.File) error {
	if len(f.Changes) != 1 || f.Changes[0].Op != edit.RemoveLeftover {
		return errors.New("one edit removes one CNI configuration")
	}
	file := f.Changes[0].Name
	text, err := s.node.read(file)
	if err != nil {
		return err
	}
	if text == nil {
		return fmt.Errorf("%s does not exist: %w", file, txn.ErrNoChange)
	}
	const hint = "ktriage doctor on this node shows what is wrong with its pod network"
	switch found := machine.UnusableCNI(machine.Config{Root: string(s.node.root)}); {
	case found == nil || found.Path != file:
		return usererr.Hint(fmt.Errorf("%s is not an unusable CNI configuration that the runtime loads", file), hint)
	case found.Renamed != "":
		if err := s.addOriginalOf(found.Renamed); err != nil {
			return err
		}
		s.notes = append(s.notes, fmt.Sprintf("%s %s; new pods then use a copy of %s", file, found.Flaw, found.Renamed))
	case found.Hides == "":
		return usererr.Hint(fmt.Errorf("without %s, the node would have no usable CNI configuration", file), hint)
	default:
		s.notes = append(s.notes, fmt.Sprintf("%s %s; new pods then use %s", file, found.Flaw, found.Hides))
	}
	s.unit = s.node.runtimeUnit()
	s.network = file
	s.Entry.Kind = journal.Revert
	s.Entry.Program = string(host.Runtime)
	s.setMainFile(file)
	if err := s.add(file, text, nil); err != nil {
		return err
	}
	_, err = s.readService()
	return err
}

// addOriginalOf plans to copy a file to the name that it had before a plugin appended an extension.
func (s *serviceEdit) addOriginalOf(renamed string) error {
	original := strings.TrimSuffix(renamed, path.Ext(renamed))
	if _, err := s.node.stat(original); err == nil {
		return fmt.Errorf("%s cannot get its name back, because %s exists", renamed, original)
	}
	text, err := s.node.read(renamed)
	if err != nil {
		return err
	}
	s.newFileMode = 0o600 // it can hold credentials
	return s.add(original, nil, text)
}

// runtimeUnit returns the service of the running container runtime, or else that of containerd.
func (n *Node) runtimeUnit() string {
	processes := n.found.Of(host.Runtime)
	if i := slices.IndexFunc(processes, func(p host.Process) bool { return unitRoles[p.UnitName()] == host.Runtime }); i >= 0 {
		return processes[i].UnitName()
	}
	return containerdUnit
}
