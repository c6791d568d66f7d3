package setup

import (
	"path"
	"slices"
	"strings"

	c "github.com/ktriage/ktriage/checks/condition"
)

// OfService is the flag of a change to a systemd unit, a container runtime's configuration or the CNI configuration.
const OfService c.Flag = "of-service"

// A ServiceSetting is what is known about a setting of a systemd unit, a container runtime or a CNI plugin.
type ServiceSetting struct {
	names string // patterns, separated by spaces
	// Default is upstream's value, if it has one that does not depend on the version.
	Default string
	// Errors are what programs report when it gets in their way. One of them has to be in a message.
	Errors []string
	// Below has the directories of which such an error must name one, if it is confined to them.
	Below []string
	// Holds is a word that the value must have to cause those errors, if there is one.
	Holds string
	// Usual are values that are right wherever they occur. If one does not work, something else is missing.
	Usual []string
	// Refers is set if its value names something, so that an error about it quotes the value.
	Refers bool
	// IsLimit is set if a greater value gives the program more of a resource.
	IsLimit bool
	// Repair replaces the general advice for an environment variable, which confines nothing.
	Repair string
	// ProtectsNothing is set if no value of it is a protection or a policy, and no data depends on it.
	ProtectsNothing bool
}

var readOnly = []string{"read-only file system"}

// Directives has the settings of a unit. The errors are Go's texts of the errno values that systemd.exec(5) and
// systemd.resource-control(5) describe, and those of Go's runtime and net/http.
var Directives = []ServiceSetting{
	{names: "ProtectSystem ReadOnlyPaths ReadOnlyDirectories", Errors: readOnly},
	{names: "ProtectHome", Errors: readOnly, Below: []string{"/home", "/root", "/run/user"}},
	{names: "ProtectKernelTunables", Errors: readOnly, Below: []string{"/proc/sys", "/sys"}},
	{names: "ProtectControlGroups", Errors: readOnly, Below: []string{"/sys/fs/cgroup"}},
	{names: "InaccessiblePaths InaccessibleDirectories TemporaryFileSystem WorkingDirectory RootDirectory", Refers: true},
	{names: "LimitNOFILE", IsLimit: true, Errors: []string{"too many open files"}},
	{names: "LimitFSIZE", IsLimit: true, Errors: []string{"file too large"}},
	{names: "LimitNPROC TasksMax", IsLimit: true, Errors: []string{"failed to create new OS thread", "pthread_create failed", "resource temporarily unavailable"}},
	{names: "MemoryMax MemoryLimit LimitAS LimitDATA", IsLimit: true, Errors: []string{"oom-kill", "out of memory", "cannot allocate memory"}},
	{names: "CPUQuota RuntimeMaxSec", IsLimit: true},
	{
		names:  "User Group DynamicUser CapabilityBoundingSet PrivateUsers PrivateDevices ProtectKernelLogs RestrictNamespaces SystemCallFilter",
		Errors: []string{"permission denied", "operation not permitted"},
	},
	{names: "PrivateNetwork IPAddressDeny", Errors: []string{"network is unreachable", "cannot assign requested address"}},
	{names: "RestrictAddressFamilies", Errors: []string{"address family not supported"}},
	{names: "HTTP_PROXY HTTPS_PROXY http_proxy https_proxy", Errors: []string{"proxyconnect"}, Repair: "add the cluster's addresses to NO_PROXY, or correct"},
	{names: "SSL_CERT_FILE SSL_CERT_DIR", Errors: []string{"certificate signed by unknown authority"}, Repair: "correct"},
	{names: "PATH", ProtectsNothing: true, Errors: []string{"executable file not found"}, Repair: "add the missing program's directory to"},
}

// RuncType is the runtime_type of containerd's handler runc.
const RuncType = "io.containerd.runc.v2"

// FullPluginTable begins the keys of a table with a plugin's full name. containerd 1.x ignores it in a file without a version.
const FullPluginTable = `plugins."io.containerd.`

// The cgroup drivers. The kubelet and containerd default to cgroupfs.
const (
	Cgroupfs      = "cgroupfs"
	SystemdDriver = "systemd"
)

// RuntimeSettings has those of containerd's configuration, by their last key. Source: github.com/containerd/containerd,
// pkg/cri/config/config_unix.go and defaults.
var RuntimeSettings = []ServiceSetting{
	{names: "snapshotter", Default: "overlayfs", Refers: true},
	{names: "default_runtime_name", Default: "runc", Refers: true},
	{names: "runtime_type", Usual: []string{RuncType}, Refers: true}, // no default: it would unsandbox a handler such as gVisor
	{names: "version", Usual: []string{"2", "3", "4"}},               // without it, containerd ignores the tables of its plugins
	{names: "bin_dir", ProtectsNothing: true, Default: "/opt/cni/bin", Refers: true},
	{names: "conf_dir", ProtectsNothing: true, Default: "/etc/cni/net.d", Refers: true, Errors: []string{"cni plugin not initialized"}},
	{names: "disabled_plugins", Holds: "cri", Errors: []string{"unknown service runtime.v1", "unknown service runtime.v1alpha2"}},
	{names: "SystemdCgroup", ProtectsNothing: true, Default: "false", Errors: []string{"expected cgroupsPath to be of format"}}, // runc's, if the kubelet uses cgroupfs
	{names: "sandbox_image sandbox BinaryName base_runtime_spec runtime_path pause_image", Refers: true},
}

// NetworkSettings has those of a CNI configuration, by their last key. Source: github.com/containernetworking/cni (libcni,
// pkg/invoke, pkg/version) and plugins (bridge, host-local).
var NetworkSettings = []ServiceSetting{
	{names: "cniVersion", Errors: []string{"incompatible CNI versions"}},
	{names: "subnet rangeStart rangeEnd", Errors: []string{"invalid CIDR address"}},
	{names: "dataDir kubeconfig master", Refers: true},
	{names: "type", Refers: true, Usual: strings.Fields(`bridge ptp macvlan ipvlan loopback host-local dhcp static portmap bandwidth firewall tuning
		flannel calico calico-ipam cilium-cni weave-net multus aws-cni antrea`)},
}

// LookupService returns the entry of a setting in one of these tables.
func LookupService(table []ServiceSetting, name string) (ServiceSetting, bool) {
	i := slices.IndexFunc(table, func(s ServiceSetting) bool { return slices.Contains(strings.Fields(s.names), lastField(name)) })
	if i < 0 {
		return ServiceSetting{}, false
	}
	return table[i], true
}

// Mentions lists the words by which an error would refer to the setting with that value.
func (s ServiceSetting) Mentions(value string) (words [][]string) {
	if s.names == "type" { // every error of a plugin has its type
		return [][]string{{"failed to find plugin", `"` + value + `"`}}
	}
	if s.Holds != "" && !HasWord(value, s.Holds) {
		return nil
	}
	for _, phrase := range s.Errors {
		for _, spelling := range []string{phrase, strings.ToUpper(phrase[:1]) + phrase[1:]} { // Go's, and the C library's
			if s.Below == nil {
				words = append(words, []string{spelling})
			}
			for _, dir := range s.Below {
				words = append(words, []string{spelling, dir})
			}
		}
	}
	if s.Refers {
		for part := range strings.FieldsSeq(value) {
			if part = strings.TrimLeft(part, "-+"); path.Clean(part) != "/" && part != "" {
				words = append(words, []string{part})
			}
		}
	}
	return words
}
