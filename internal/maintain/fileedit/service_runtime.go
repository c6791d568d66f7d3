package fileedit

import (
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/restore"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// changeKey makes a change of the runtime's or the network's configuration in edited, which has the new content by file.
func (e *Edit) changeKey(setup host.ProgramSetup, c edit.Change, edited map[string][]byte) (err error) {
	assignments, set := setup.Config, content.SetTOML
	if c.Op == edit.SetNetworkKey {
		assignments, set = setup.Network, content.SetJSON
	}
	file := fileFor(assignments, c.Name)
	if file == "" {
		return fmt.Errorf("%s has no configuration for %s that can be parsed; edit it by hand", e.Unit, c.Name)
	}
	if c.Op == edit.SetNetworkKey {
		e.Network = file
	} else if !slices.Contains(e.Configs, file) {
		e.Configs = append(e.Configs, file)
	}
	if edited[file] == nil {
		edited[file], err = e.node.read(file)
	}
	if err == nil {
		edited[file], err = set(edited[file], c.Name, c.Value)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}

// fileFor returns the file that has a key, or else the one that has most of its tables.
func fileFor(assignments []host.Assignment, key string) (file string) {
	parts, most := strings.Split(key, "."), -1
	for _, a := range assignments {
		other, shared := strings.Split(a.Name, "."), 0
		for shared < min(len(parts), len(other)) && parts[shared] == other[shared] {
			shared++
		}
		if shared > most {
			file, most = a.File, shared
		}
	}
	return file
}

// changedKeys returns the keys that a write alters in some of the edited files, each with the value that it has before the write.
func (e *Edit) changedKeys(d txn.Direction, parse func([]byte) (content.Keys, error), files ...string) content.Keys {
	changed := content.Keys{}
	for _, it := range e.Entry.Items {
		if slices.Contains(files, it.Name) {
			from, _ := parse(e.contentOf(it, !d)) // an invalid file has no keys
			to, _ := parse(e.contentOf(it, d))
			for _, key := range from.Changed(to) {
				changed[key] = from[key]
			}
		}
	}
	return changed
}

func lastPart(key string) string { return key[strings.LastIndexByte(key, '.')+1:] }

var (
	// containerRecords are the directories, below containerd's root and state, that have an entry for each of its containers.
	containerRecords = map[string]string{"root": "io.containerd.grpc.v1.cri/containers", "state": "io.containerd.runtime.v2.task/k8s.io"}
	// cgroupKeys select the cgroup driver.
	cgroupKeys = []string{"SystemdCgroup", "cgroup_manager"}
	// addressKeys are those of a CNI configuration on which the addresses of running pods depend.
	addressKeys = []string{"subnet", "rangeStart", "rangeEnd", "gateway", "dataDir", "bridge"}
)

// checkRuntime refuses a write that would stop the node's containers, or cut the runtime off from their data.
func (e *Edit) checkRuntime(v view, d txn.Direction) error {
	if !e.restartsRuntime() {
		return nil
	}
	// systemd stops a service with its new settings. containerd's shims are in its cgroup, whereas CRI-O's conmon has its own.
	keepsShims := func(d txn.Direction) bool {
		return slices.Contains([]string{"process", "none"}, e.service(d).Directive("KillMode"))
	}
	mayHaveShims := v[runtime].process != "" || v[runtime].ok() || keepsShims(!d)
	if e.Unit == containerdUnit && mayHaveShims && !keepsShims(d) {
		return usererr.Hint(fmt.Errorf("%s would not have KillMode=process, so its restart would kill the shims of all containers", e.Unit),
			"set KillMode=process in a drop-in first, or drain the node and make the change by hand")
	}
	isInvalid := func(it journal.Item) bool {
		return slices.Contains(e.Configs, it.Name) && !content.IsValid(host.RuntimeFile, e.contentOf(it, d))
	}
	if slices.ContainsFunc(e.Entry.Items, isInvalid) { // the runtime does not start with it, and so uses no other storage
		return nil
	}
	changed, written := e.changedKeys(d, content.TOMLKeys, e.Configs...), e.changedKeys(!d, content.TOMLKeys, e.Configs...)
	for _, key := range slices.Sorted(maps.Keys(changed)) {
		movesStorage := content.IsStorageKey(key) && restore.StorageValue(key, changed[key]) != restore.StorageValue(key, written[key])
		mayBeInUse := v[runtime].ok() || e.Unit != containerdUnit || e.node.holdsContainers(key, changed[key]) // CRI-O's use is not measured
		if movesStorage && mayBeInUse {
			return usererr.Hint(fmt.Errorf("the runtime has run with the present value of %s, and the data of existing containers depends on it", key),
				"drain the node, stop the kubelet and remove its pods with crictl rmp -fa, then make the change by hand")
		}
	}
	return nil
}

// holdsContainers reports whether containerd's root or state directory is in use, even if containerd is down.
func (n *Node) holdsContainers(key string, value any) bool {
	records, _ := os.ReadDir(n.resolve(path.Join(restore.StorageValue(key, value), containerRecords[key]))) // it does not exist if containerd never ran there
	return containerRecords[key] != "" && len(records) > 0
}

// runtimeWarnings says what a write can disturb that the runtime's guards allow.
func (e *Edit) runtimeWarnings(d txn.Direction) (warnings []string) {
	for _, key := range slices.Sorted(maps.Keys(e.changedKeys(d, content.TOMLKeys, e.Configs...))) {
		if lastPart(key) == "runtime_type" {
			warnings = append(warnings, "WARNING: pods with a RuntimeClass may not start after this change of "+key+", and the tests do not show that")
		}
		if slices.Contains(cgroupKeys, lastPart(key)) {
			warnings = append(warnings, "WARNING: running pods keep their cgroups after this change of "+lastPart(key)+", and may have to be recreated")
		}
	}
	for _, key := range slices.Sorted(maps.Keys(e.changedKeys(d, content.JSONKeys, e.Network))) {
		if slices.Contains(addressKeys, lastPart(key)) {
			warnings = append(warnings, "WARNING: running pods keep their addresses after this change of "+key+"; recreate those that started with the present value")
		}
	}
	return warnings
}

// checkUnloadedStorage refuses a restart that would also load a new root or state directory, set since containerd started.
func (e *Edit) checkUnloadedStorage(setup host.ProgramSetup) error {
	processes := e.node.found.Of(host.Runtime)
	i := slices.IndexFunc(processes, func(p host.Process) bool { return p.UnitName() == containerdUnit && !p.Started.IsZero() })
	if i < 0 || !e.restartsRuntime() {
		return nil
	}
	edited := e.changedKeys(txn.Forward, content.TOMLKeys, e.Configs...)
	for _, a := range setup.Config {
		isUnloaded := setup.Modified[a.File].After(processes[i].Started.Add(startTimeError))
		if containerRecords[a.Name] != "" && isUnloaded && edited[a.Name] == nil && !e.node.holdsContainers(a.Name, a.Value) {
			return usererr.Hint(fmt.Errorf("a restart would also load %s=%s from %s, and that directory has none of the node's containers", a.Name, a.Value, a.File),
				"correct that file first")
		}
	}
	return nil
}
