package fileedit

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// expandSystemdCgroup replaces a change of [edit.SystemdCgroup] with those that containerd's present configuration needs.
func (s *serviceEdit) expandSystemdCgroup(changes []edit.Change, config []host.Assignment) []edit.Change {
	i := slices.IndexFunc(changes, func(c edit.Change) bool { return c.Op == edit.SetRuntimeKey && c.Name == edit.SystemdCgroup })
	if i < 0 || s.unit != containerdUnit {
		return changes
	}
	config = slices.DeleteFunc(slices.Clone(config), func(a host.Assignment) bool {
		return slices.Contains(changes, edit.Change{Op: edit.SetRuntimeKey, Name: a.Name}) // the edit removes it
	})
	return slices.Concat(setSystemdCgroup(config, changes[i].Value), changes[:i], changes[i+1:])
}

func setSystemdCgroup(config []host.Assignment, value string) (changes []edit.Change) {
	set := func(key, value string) {
		changes = append(changes, edit.Change{Op: edit.SetRuntimeKey, Name: key, Value: value})
	}
	values := map[string]string{}
	for _, a := range config {
		values[a.Name] = a.Value
	}
	// A table with a full name needs version 2. In version 1, containerd 1.x ignores it, and 2.x takes either it or
	// plugins.cri at random. Source: cmd/containerd/server/config/config.go, v1Migrate.
	mayHaveShortName := func(a host.Assignment) bool {
		isShort := strings.HasPrefix(a.Name, "plugins.") && !strings.HasPrefix(a.Name, setup.FullPluginTable)
		return isShort || a.Name == "required_plugins" || a.Name == "disabled_plugins"
	}
	table := `plugins."io.containerd.grpc.v1.cri".containerd.`
	switch version := cmp.Or(values["version"], "1"); {
	case version == "2":
	case version != "1":
		table = `plugins."io.containerd.cri.v1.runtime".containerd.`
	case slices.ContainsFunc(config, mayHaveShortName): // version 2 rejects the short names of plugins
		table = "plugins.cri.containerd."
	default:
		set("version", "2")
	}
	handler := table + "runtimes." + cmp.Or(values[table+"default_runtime_name"], "runc")
	// containerd 1.x drops the default of a runtime whose table is in the file.
	if value != "" && values[handler+".runtime_type"] == "" {
		set(handler+".runtime_type", setup.RuncType)
	}
	set(handler+".options."+edit.SystemdCgroup, value)
	return changes
}
