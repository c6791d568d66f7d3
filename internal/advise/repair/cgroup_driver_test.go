package repair

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestContainerdGetsTheKubeletsCgroupDriver(t *testing.T) {
	const (
		mismatched       = "/system.slice/containerd.service/kubepods-burstable-pod1.slice:cri-containerd:2f"
		matched          = "/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod1.slice/cri-containerd-2f.scope"
		criRuntimes      = `plugins."io.containerd.grpc.v1.cri".containerd.`
		systemdCgroupKey = criRuntimes + "runtimes.runc.options.SystemdCgroup"
	)
	for _, tt := range []struct {
		name, cgroup, config, want string
		version                    int
	}{
		{"the default configuration", mismatched, "version=2 " + systemdCgroupKey + "=false", "SystemdCgroup=true", 2},
		{"a file without a version", mismatched, "root=/data", "SystemdCgroup=true", 2},
		{"a table that needs a version", mismatched, systemdCgroupKey + "=true", "SystemdCgroup=true", 2},
		{"the drivers match", matched, "version=2", "", 2},
		{"cgroup v1 tolerates it", mismatched, "version=2", "", 1},
		{"the file is already corrected", mismatched, "version=2 " + systemdCgroupKey + "=true", "", 2},
		{"another default runtime", mismatched, "version=2 " + criRuntimes + "default_runtime_name=nvidia", "", 2},
	} {
		runtime := host.ProgramSetup{Role: host.Runtime, Unit: "containerd.service"}
		for setting := range strings.FieldsSeq(tt.config) {
			name, value, _ := strings.Cut(setting, "=")
			runtime.Config = append(runtime.Config, host.Assignment{Name: name, Value: value})
		}
		node := host.Node{CgroupVersion: tt.version, Processes: []host.Process{{Role: host.Etcd, Cgroup: tt.cgroup}}}
		got := ""
		if r := matchCgroupDriver(node, runtime); r.Action != nil {
			got = strings.ReplaceAll(strings.Join(r.Action.Args()[4:], " "), "--set-runtime-key ", "")
		}
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}
