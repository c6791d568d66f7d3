package repair

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
)

func TestRepairsAfterAPackageUpgrade(t *testing.T) {
	const noCRI = "unknown service runtime.v1.RuntimeService"
	for _, tt := range []struct{ name, rejected, message, flags, disabled, driver, want string }{
		{
			name: "flags that were removed no later", rejected: "pod-infra-container-image",
			flags: "config container-runtime-endpoint iptables-drop-bit machine-id-file network-plugin pod-infra-container-image",
			want:  "service kubelet --remove-flag iptables-drop-bit --remove-flag network-plugin --remove-flag pod-infra-container-image",
		},
		{
			name: "flags of dockershim", rejected: "network-plugin", flags: "container-runtime container-runtime-endpoint network-plugin pod-infra-container-image",
			want: "service kubelet --remove-flag container-runtime --remove-flag network-plugin",
		},
		{name: "a node that may still run on Docker", rejected: "network-plugin", flags: "config network-plugin"},
		{name: "a mistyped flag is not removed", rejected: "confg", flags: "confg container-runtime-endpoint network-plugin"},
		{name: "a flag that no file has", rejected: "network-plugin", flags: "config"},
		{name: "the CRI is disabled", message: noCRI, disabled: `["cri"]`, driver: "cgroupfs", want: "service containerd --set-runtime-key disabled_plugins="},
		{
			name: "the CRI is disabled beside a kubelet that uses systemd", message: noCRI, disabled: `["cri"]`, driver: "systemd",
			want: "service containerd --set-runtime-key disabled_plugins= --set-runtime-key SystemdCgroup=true",
		},
		{name: "the CRI is disabled, and the kubelet's driver is unknown", message: noCRI, disabled: `["cri"]`},
		{name: "other plugins are disabled too", message: noCRI, disabled: `["cri", "zfs"]`, driver: "systemd"},
		{name: "cgroup v1", message: "kubelet is configured to not run on a host using cgroup v1", want: "kubelet-config --set failCgroupV1=false"},
	} {
		f := marked(condition.UnknownFlag, tt.rejected)
		if f.Quotes = []checks.Quote{{Text: tt.message}}; tt.rejected != "" {
			f.Quotes[0].Text = "failed to parse kubelet flag: unknown flag: --" + tt.rejected
		}
		kubelet := host.ProgramSetup{Role: host.Kubelet, Unit: "kubelet.service"}
		for name := range strings.FieldsSeq(tt.flags) {
			kubelet.Flags = append(kubelet.Flags, host.Assignment{Name: "--" + name, Value: "x"})
		}
		runtime := host.ProgramSetup{Role: host.Runtime, Unit: "containerd.service", Config: []host.Assignment{{Name: "disabled_plugins", Value: tt.disabled}}}
		files := host.Files{Setups: []host.ProgramSetup{kubelet, runtime}}
		if tt.driver != "" {
			files.Configs = []host.ServiceFile{{Role: host.Kubelet, Settings: map[string]string{"cgroupDriver": tt.driver}}}
		}
		got := ""
		if r := afterUpgrade(f, host.Node{}, files); r.Action != nil {
			got = strings.Join(r.Action.Args()[1:], " ")
		}
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}
