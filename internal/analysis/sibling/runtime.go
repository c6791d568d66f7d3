package sibling

import (
	"cmp"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// addRuncType gives the type of the handler runc a good value, if no source has one. Removing the setting would not
// restore it: containerd 1.x drops the defaults of a handler whose table is in the file, and then starts no pod.
func addRuncType(ds drift.List) {
	for n, d := range ds {
		isRuncType := d.Aspect == drift.RuntimeConfig && strings.HasSuffix(d.Setting, ".runtimes.runc.runtime_type")
		if isRuncType && d.Good.IsAbsent() && d.Present.Text != setup.RuncType {
			ds[n].Good, ds[n].Source, ds[n].GoodFrom = drift.ValueOf(setup.RuncType), baseline.UpstreamDefault, []string{drift.Upstream}
		}
	}
}

// wouldSplitDrivers reports whether the good value of a setting gives a node's runtime another cgroup driver than its kubelet.
// A runtime's default is no good value either if the kubelet's driver is unknown.
func (f Fleet) wouldSplitDrivers(i *Instance, d drift.Drift) bool {
	good := runtimeDriver(d.Setting, d.Good.Text)
	if d.Aspect != drift.RuntimeConfig || good == "" {
		return false
	}
	kubelet := f.Find(condition.Kubelet, i.Node)
	if kubelet == nil || kubelet.settings[drift.KubeletConfig] == nil {
		return d.Source == baseline.UpstreamDefault
	}
	flag, field := kubelet.settings[drift.Flags]["--cgroup-driver"], kubelet.settings[drift.KubeletConfig]["cgroupDriver"]
	return good != cmp.Or(flag.value, field.value, setup.Cgroupfs)
}

// runtimeDriver returns the cgroup driver that a setting of containerd or CRI-O selects, or "" for another setting.
func runtimeDriver(key, value string) string {
	switch {
	case strings.HasSuffix(key, ".cgroup_manager"):
		return cmp.Or(value, setup.SystemdDriver)
	case !strings.HasSuffix(key, ".SystemdCgroup"):
		return ""
	case value == "true":
		return setup.SystemdDriver
	}
	return setup.Cgroupfs
}
