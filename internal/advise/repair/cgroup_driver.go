package repair

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
)

var useSystemdCgroup = edit.Change{Op: edit.SetRuntimeKey, Name: edit.SystemdCgroup, Value: "true"}

// matchCgroupDriver repairs a containerd that uses cgroupfs beside a kubelet that uses systemd. On cgroup v2, systemd then
// takes the controllers from the pods' cgroups, and the kubelet keeps recreating the pods.
func matchCgroupDriver(node host.Node, runtime host.ProgramSetup) checks.Remedy {
	// Without SystemdCgroup, runc takes the kubelet's slice:prefix:name for a directory.
	hasCgroupOfMismatch := func(p host.Process) bool { return strings.Contains(p.Cgroup, ".slice:cri-containerd:") }
	isMismatch := node.CgroupVersion == 2 && slices.ContainsFunc(node.Processes, hasCgroupOfMismatch)
	hasOtherDefault := slices.ContainsFunc(runtime.Config, func(a host.Assignment) bool {
		return strings.HasSuffix(a.Name, ".default_runtime_name") && a.Value != "runc"
	})
	if !isMismatch || runtime.Unit != "containerd.service" || hasOtherDefault || hasSystemdCgroup(runtime) {
		return checks.Remedy{}
	}
	return checks.Remedy{
		Title:  "set SystemdCgroup to true in containerd's configuration, because the kubelet uses the cgroup driver systemd",
		Action: &edit.File{Kind: edit.Service, Name: "containerd", Changes: []edit.Change{useSystemdCgroup}},
	}
}

func valueOf(settings []host.Assignment, key string) string {
	if i := slices.IndexFunc(settings, func(a host.Assignment) bool { return a.Name == key }); i >= 0 {
		return settings[i].Value
	}
	return ""
}

func hasSystemdCgroup(runtime host.ProgramSetup) bool {
	return slices.ContainsFunc(runtime.Config, func(a host.Assignment) bool {
		isIgnored := strings.HasPrefix(a.Name, setup.FullPluginTable) && cmp.Or(valueOf(runtime.Config, "version"), "1") == "1"
		return strings.HasSuffix(a.Name, ".runtimes.runc.options."+edit.SystemdCgroup) && a.Value == "true" && !isIgnored
	})
}

// kubeletCgroupDriver returns the driver that a node's kubelet is configured with, or "" if its configuration was not read.
func kubeletCgroupDriver(files host.Files) string {
	kubelet, _ := files.SetupOf(host.Kubelet)
	driver := valueOf(kubelet.Flags, "--cgroup-driver")
	for _, c := range files.Configs {
		if c.Role == host.Kubelet && c.Settings != nil {
			driver = cmp.Or(driver, c.Settings["cgroupDriver"], setup.Cgroupfs)
		}
	}
	return driver
}

// withCgroupDriver completes an edit that turns containerd's CRI plugin on. The file that has disabled the plugin usually
// comes from Docker's package, and has replaced the one that set the driver.
func withCgroupDriver(r checks.Remedy, files host.Files) checks.Remedy {
	file, isFile := r.Action.(*edit.File)
	runtime, _ := files.SetupOf(host.Runtime)
	isOfPlugins := func(c edit.Change) bool { return c.Op == edit.SetRuntimeKey && c.Name == disabledPlugins }
	isDisabled := strings.Contains(valueOf(runtime.Config, disabledPlugins), "cri")
	enables := isFile && isDisabled && slices.ContainsFunc(file.Changes, isOfPlugins)
	if enables && kubeletCgroupDriver(files) == setup.SystemdDriver && !hasSystemdCgroup(runtime) {
		file.Changes = append(file.Changes, useSystemdCgroup)
		r.Title += ", and set SystemdCgroup to true, because the kubelet uses the cgroup driver systemd"
	}
	return r
}
