package sibling

import (
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/drift"
)

func TestARuntimeGetsOnlyGoodValuesThatWork(t *testing.T) {
	const (
		config, notOffered = "/etc/containerd/config.toml", "not offered"
		driver, runcType   = "cri.runtimes.runc.options.SystemdCgroup", "cri.runtimes.runc.runtime_type"
	)
	for _, tt := range []struct{ key, value, kubelet, want string }{
		{driver, "true", "cgroupfs", "false"},
		{driver, "true", "systemd", notOffered},
		{driver, "true", "", notOffered},
		{"crio.runtime.cgroup_manager", "cgroupfs", "cgroupfs", notOffered},
		{runcType, "io.containerd.runsc.v1", "systemd", "io.containerd.runc.v2"},
		{"version", "2", "systemd", notOffered},
	} {
		var f Fleet
		f.add(condition.Runtime, "cp-1").addService(host.ProgramSetup{
			Unit: "containerd.service", Config: []host.Assignment{{Name: tt.key, Value: tt.value, File: config}},
			Modified: map[string]time.Time{config: now},
		}, now.Add(-time.Hour))
		if tt.kubelet != "" {
			f.add(condition.Kubelet, "cp-1").set(drift.KubeletConfig, "/config.yaml", "", map[string]string{"cgroupDriver": tt.kubelet})
		}
		got, changes := notOffered, f.Changes(Stored{})
		if i := slices.IndexFunc(changes, func(x drift.Drift) bool { return x.Setting == tt.key }); i >= 0 {
			got = changes[i].Good.Text
		}
		if got != tt.want {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}
