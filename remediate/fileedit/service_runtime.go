package fileedit

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/restore"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// changeKey makes a change of the runtime's or the network's configuration in edited, which has the new content by
// file.
func (s *serviceEdit) changeKey(setup host.ProgramSetup, c edit.Change, edited map[string][]byte) (err error) {
	assignments := setup.Config
	set := content.SetTOML
	if c.Op == edit.SetNetworkKey {
		assignments = setup.Network
		set = content.SetJSON
	}
	if len(setup.MayImport) > 0 {
		return unknownImports(setup.MayImport[0])
	}
	file := fileFor(assignments, c.Name)
	if file == "" {
		return fmt.Errorf("%s has no configuration for %s that can be parsed; edit it by hand", s.unit, c.Name)
	}
	if c.Op == edit.SetNetworkKey {
		s.network = file
	} else if !slices.Contains(s.configs, file) {
		s.configs = append(s.configs, file)
	}
	if edited[file] == nil {
		edited[file], err = s.node.read(file)
	}
	if err == nil {
		edited[file], err = set(edited[file], c.Name, c.Value)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}

func unknownImports(file string) error {
	return usererr.Hint(fmt.Errorf("only some releases of containerd load %s, and this one does not tell its version", file),
		"say which files it loads, with imports in its config.toml")
}

// fileFor returns the file that has a key, or else the one that has most of its tables.
func fileFor(assignments []host.Assignment, key string) (file string) {
	parts := strings.Split(key, ".")
	most := -1
	for _, a := range assignments {
		other := strings.Split(a.Name, ".")
		shared := 0
		for shared < min(len(parts), len(other)) && parts[shared] == other[shared] {
			shared++
		}
		if shared > most {
			file = a.File
			most = shared
		}
	}
	return file
}

// changedKeys returns the keys that a write alters in some of the edited files, each with the value that it has before
// the write.
func (s *serviceEdit) changedKeys(
	d txn.Direction, parse func([]byte) (content.Keys, error), files ...string,
) content.Keys {
	changed := content.Keys{}
	for _, it := range s.Entry.Items {
		if slices.Contains(files, it.Name) {
			from, _ := parse(s.contentOf(it, !d)) // an invalid file has no keys
			to, _ := parse(s.contentOf(it, d))
			for _, key := range from.Changed(to) {
				changed[key] = from[key]
			}
		}
	}
	return changed
}

func lastPart(key string) string { return key[strings.LastIndexByte(key, '.')+1:] }

var (
	// containerRecords are the directories, below containerd's root and state, that have an entry for each of its
	// containers.
	containerRecords = map[string]string{
		"root":  "io.containerd.grpc.v1.cri/containers",
		"state": "io.containerd.runtime.v2.task/k8s.io",
	}
	// crioDirectories are the keys of CRI-O's counterparts of root and state.
	crioDirectories = []string{"crio.root", "crio.runroot"}
	// cgroupKeys select the cgroup driver.
	cgroupKeys = []string{"SystemdCgroup", "cgroup_manager"}
	// addressKeys are those of a CNI configuration on which the addresses of running pods depend.
	addressKeys = []string{"subnet", "rangeStart", "rangeEnd", "gateway", "dataDir", "bridge"}
)

// checkRuntime refuses a write that would stop the node's containers, or cut the runtime off from their data.
func (s *serviceEdit) checkRuntime(v view, d txn.Direction) error {
	if !slices.Contains(s.restarts(v), runtime) {
		return nil
	}
	// systemd stops a service with its new settings. containerd's shims are in its cgroup, whereas CRI-O's conmon has
	// its own.
	keepsShims := func(d txn.Direction) bool {
		return slices.Contains([]string{"process", "none"}, s.service(d).Directive("KillMode"))
	}
	mayHaveShims := v[runtime].process != "" || v[runtime].ok() || keepsShims(!d)
	if s.unit == containerdUnit && mayHaveShims && !keepsShims(d) {
		refusal := fmt.Errorf("%s would not have KillMode=process, "+
			"so its restart would kill the shims of all containers", s.unit)
		return usererr.Hint(refusal,
			"set KillMode=process in a drop-in first, or drain the node and make the change by hand")
	}
	isInvalid := func(it journal.Item) bool {
		return slices.Contains(s.configs, it.Name) && !content.IsValid(host.RuntimeFile, s.contentOf(it, d))
	}
	// The runtime does not start with an invalid file, and so uses no other storage.
	if slices.ContainsFunc(s.Entry.Items, isInvalid) {
		return nil
	}
	changed := s.changedKeys(d, content.TOMLKeys, s.configs...)
	written := s.changedKeys(!d, content.TOMLKeys, s.configs...)
	for _, key := range slices.Sorted(maps.Keys(changed)) {
		hasOtherValue := restore.StorageValue(key, changed[key]) != restore.StorageValue(key, written[key])
		movesStorage := content.IsStorageKey(key) && hasOtherValue
		// CRI-O's use is not measured.
		mayBeInUse := v[runtime].ok() || s.unit != containerdUnit || s.node.holdsContainers(key, changed[key])
		if movesStorage && mayBeInUse {
			refusal := fmt.Errorf("the runtime has run with the present value of %s, "+
				"and the data of existing containers depends on it", key)
			return usererr.Hint(refusal, "drain the node, stop the kubelet and remove its pods with crictl rmp -fa, "+
				"then make the change by hand")
		}
	}
	return nil
}

// crioRecords matches a directory for each container below crioDirectories. It begins with the storage driver's name.
// Source: store.go in github.com/containers/storage.
const crioRecords = "*-containers/*/userdata"

// holdsContainers reports whether a runtime's root or state directory is in use, even if the runtime is down.
func (n *Node) holdsContainers(key string, value any) bool {
	if slices.Contains(crioDirectories, key) {
		records, _ := fs.Glob(os.DirFS(n.resolve(restore.StorageValue(key, value))), crioRecords) // the pattern is valid
		return len(records) > 0
	}
	dir := path.Join(restore.StorageValue(key, value), containerRecords[key])
	records, err := os.ReadDir(n.resolve(dir)) // it does not exist if containerd never ran there
	isUnreadable := err != nil && !errors.Is(err, fs.ErrNotExist)
	return containerRecords[key] != "" && (len(records) > 0 || isUnreadable)
}

// runtimeWarnings says what a write can disturb that the runtime's guards allow.
func (s *serviceEdit) runtimeWarnings(d txn.Direction) (warnings []string) {
	for _, key := range slices.Sorted(maps.Keys(s.changedKeys(d, content.TOMLKeys, s.configs...))) {
		if lastPart(key) == "runtime_type" {
			warnings = append(warnings, "WARNING: pods with a RuntimeClass may not start after this change of "+key+
				", and the tests do not show that")
		}
		if slices.Contains(cgroupKeys, lastPart(key)) {
			warnings = append(warnings, "WARNING: running pods keep their cgroups after this change of "+lastPart(key)+
				", and may have to be recreated")
		}
	}
	for _, key := range slices.Sorted(maps.Keys(s.changedKeys(d, content.JSONKeys, s.network))) {
		if slices.Contains(addressKeys, lastPart(key)) {
			warnings = append(warnings, "WARNING: running pods keep their addresses after this change of "+key+
				"; recreate those that started with the present value")
		}
	}
	return warnings
}

// checkUnloadedStorage refuses a restart that would also load a new root or state directory, set since the runtime
// started.
func (s *serviceEdit) checkUnloadedStorage(setup host.ProgramSetup) error {
	processes := s.node.found.Of(host.Runtime)
	isOfUnit := func(p host.Process) bool { return p.UnitName() == s.unit && !p.Started.IsZero() }
	i := slices.IndexFunc(processes, isOfUnit)
	if i < 0 || !s.restartsRuntime() {
		return nil
	}
	for _, file := range setup.MayImport {
		if setup.Modified[file].After(processes[i].Started.Add(startTimeError)) {
			return unknownImports(file)
		}
	}
	edited := s.changedKeys(txn.Forward, content.TOMLKeys, s.configs...)
	for _, a := range setup.Config {
		isUnloaded := setup.Modified[a.File].After(processes[i].Started.Add(startTimeError))
		isDirectory := containerRecords[a.Name] != "" || slices.Contains(crioDirectories, a.Name)
		isOtherStorageKey := isDirectory && edited[a.Name] == nil
		if isOtherStorageKey && isUnloaded && !s.node.holdsContainers(a.Name, a.Value) {
			refusal := fmt.Errorf("a restart would also load %s=%s from %s, "+
				"and that directory has none of the node's containers", a.Name, a.Value, a.File)
			return usererr.Hint(refusal, "correct that file first")
		}
	}
	return nil
}
