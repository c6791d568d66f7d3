// Package kubeadm computes what kubeadm writes for a version and a ClusterConfiguration: the static pods of the control
// plane, and the kubelet's configuration.
//
// "make kubeadm-table" generates table.txt by running kubeadm 1.29 to 1.34. Versions 1.35 to 1.38 were not run: their
// differences were read from cmd/kubeadm/app at v1.35.12, v1.36.8, v1.37.2 and v1.38.0. The rules that depend on the
// configuration are code, and are tested against the same binaries. No feature gate of kubeadm changes a flag, mount or probe.
//
// The cluster does not store kubeadm's patches, or that its CA is external, which empties the controller manager's
// --cluster-signing-cert-file and --cluster-signing-key-file. Both show as differences.
package kubeadm

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/kubeadm/stored"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
)

// Any is a value that cannot be derived: the setting must exist, and may have any value.
const Any = "\x00"

const (
	etcd              = "etcd"
	apiServer         = "kube-apiserver"
	controllerManager = "kube-controller-manager"
	scheduler         = "kube-scheduler"
	kubelet           = "kubelet"
)

// CADirectories are mounted where the host has them. Until 1.30, so was all of /etc/pki (cmd/kubeadm/app/phases/controlplane/volumes.go).
var CADirectories = []string{"/etc/pki/ca-trust", "/etc/pki/tls/certs", "/etc/ca-certificates", "/usr/share/ca-certificates", "/usr/local/share/ca-certificates"}

// A Node is a control-plane node. Name and Address, which is the advertise address, are empty if unknown.
type Node struct {
	Name, Address string
	Port          int // the API server's bindPort, which is not in the ClusterConfiguration; 0 for the default
}

// A Pod is a static pod. The value of a flag or probe may be Any.
type Pod struct {
	Flags    map[string]string // as [cmdline.Values] gives them
	Optional []string          // sorted flags that are not in Flags, and that kubeadm may have written, with any value
	Mounts   map[string]string // hostPath by mountPath, without the CA directories that only some hosts have
	Probes   map[string]string // as in host.Manifest: "host:port/path" by field
	Fields   map[string]string // as in host.Manifest
}

// Expected returns the static pod that kubeadm 1.minor writes for "etcd", "kube-apiserver", "kube-controller-manager" or
// "kube-scheduler". Beyond the table it returns what the nearest versions have in common, and for minor 0 what all have.
// ok is false for another program, and for etcd if it is external.
func Expected(program string, minor int, cfg Config, n Node) (p Pod, ok bool) {
	sure, perhaps := rows(program, minor)
	if len(sure) == 0 || program == kubelet || program == etcd && cfg.Etcd.External != nil {
		return Pod{}, false
	}
	p = Pod{Flags: map[string]string{}, Mounts: map[string]string{}, Probes: map[string]string{}, Fields: map[string]string{}}
	fill, volumes := variables(program, cfg, n), map[string]stored.Volume{}
	for _, r := range sure {
		switch value := fill(r.value); {
		case r.kind == flagRow, r.kind == podSubnetRow && cfg.Networking.PodSubnet != "":
			p.Flags[r.name] = value
		case r.kind == podSubnetRow && !cfg.Known:
			p.Optional = append(p.Optional, r.name)
		case r.kind == mountRow:
			volumes[r.name] = mounted(value)
		case r.kind == probeRow:
			p.Probes[r.name] = value
		case r.kind == fieldRow:
			p.Fields[r.name] = value
		}
	}
	for _, r := range perhaps {
		if r.kind == flagRow || r.kind == podSubnetRow {
			p.Optional = append(p.Optional, r.name)
		}
	}

	extra := cfg.component(program)
	switch program {
	case etcd:
		p.asMember(minor, cfg)
	case apiServer:
		p.asAPIServer(minor, cfg)
	case controllerManager:
		if dir, set := extra.ExtraArgs.Last("flex-volume-plugin-dir"); set && volumes["flexvolume-dir"].HostPath != "" {
			volumes["flexvolume-dir"] = mounted(dir)
		}
	}
	p.override(program, extra.ExtraArgs)
	for _, v := range extra.ExtraVolumes {
		volumes[v.Name] = v
	}
	for _, name := range slices.Sorted(maps.Keys(volumes)) {
		p.Mounts[volumes[name].MountPath] = volumes[name].HostPath
	}
	p.Optional = slices.DeleteFunc(p.Optional, func(name string) bool { _, set := p.Flags[name]; return set })
	slices.Sort(p.Optional)
	p.Optional = slices.Compact(p.Optional)
	return p, true
}

// Kubelet returns the settings that kubeadm writes into the kubelet's configuration by default, in the form of
// host.KubeletSettings. It leaves out empty strings and zeros, which stand for the kubelet's own defaults.
func Kubelet(minor int, cfg Config) map[string]string {
	sure, _ := rows(kubelet, minor)
	fill, settings := variables(kubelet, cfg, Node{}), map[string]string{}
	for _, r := range sure {
		settings[r.name] = fill(r.value)
	}
	return settings
}

// ExtraArgs returns the flags that the configuration adds to a program.
func (c Config) ExtraArgs(program string) map[string]string {
	p := Pod{Flags: map[string]string{}}
	p.override(program, c.component(program).ExtraArgs)
	return p.Flags
}

func (c Config) component(program string) stored.Component {
	switch program {
	case etcd:
		return stored.Component{ExtraArgs: c.Etcd.Local.ExtraArgs}
	case apiServer:
		return c.APIServer
	case controllerManager:
		return c.ControllerManager
	case scheduler:
		return c.Scheduler
	}
	return stored.Component{}
}

func mounted(dir string) stored.Volume { return stored.Volume{HostPath: dir, MountPath: dir} }

// override applies extraArgs. They replace kubeadm's value even if the flag is a list, such as --authorization-mode.
// A value that was redacted becomes Any.
func (p *Pod) override(program string, extra stored.Args) {
	command := []string{program}
	for _, arg := range extra {
		command = append(command, "--"+arg.Name+"="+arg.Value)
	}
	maps.Copy(p.Flags, cmdline.Values(command))
	for name, value := range p.Flags {
		if redact.HasStandIn(value) {
			p.Flags[name] = Any
		}
	}
}

func (p *Pod) asMember(minor int, cfg Config) {
	// A member that joined lists those before it.
	p.Flags["initial-cluster"] = Any
	p.Optional = append(p.Optional, "initial-cluster-state")

	// kubeadm 1.34 and 1.35 support both etcd 3.5 and 3.6, which renamed two flags.
	if tag := strings.TrimPrefix(cfg.Etcd.Local.ImageTag, "v"); (minor == 34 || minor == 35) && strings.HasPrefix(tag, "3.5.") {
		p.Flags["experimental-initial-corrupt-check"] = "true"
		p.Flags["experimental-watch-progress-notify-interval"] = p.Flags["watch-progress-notify-interval"]
		delete(p.Flags, "feature-gates")
		delete(p.Flags, "watch-progress-notify-interval")
	}
}

func (p *Pod) asAPIServer(minor int, cfg Config) {
	// The API server refuses the two flags together. kubeadm 1.29 writes both nevertheless.
	if _, set := cfg.APIServer.ExtraArgs.Last("authorization-config"); set && minor != 29 {
		delete(p.Flags, "authorization-mode")
	}
	external := cfg.Etcd.External
	if external == nil {
		if urls, set := cfg.Etcd.Local.ExtraArgs.Last("advertise-client-urls"); set {
			p.Flags["etcd-servers"] = urls
		}
		return
	}
	p.Flags["etcd-servers"] = strings.Join(external.Endpoints, ",")
	p.Flags["etcd-cafile"], p.Flags["etcd-certfile"], p.Flags["etcd-keyfile"] = external.CAFile, external.CertFile, external.KeyFile
	if external.CAFile == "" {
		delete(p.Flags, "etcd-cafile")
	}
	if external.CertFile == "" || external.KeyFile == "" {
		delete(p.Flags, "etcd-certfile")
		delete(p.Flags, "etcd-keyfile")
	}

	// Each file's directory is mounted, unless it has another mount as a prefix. kubeadm compares strings, not paths.
	covering := []string{".", cmp.Or(cfg.CertificatesDir, defaultCertificatesDir),
		"/etc/ssl/certs", "/etc/pki", "/etc/ca-certificates", "/usr/share/ca-certificates", "/usr/local/share/ca-certificates"}
	dirs := []string{path.Dir(external.CAFile), path.Dir(external.CertFile), path.Dir(external.KeyFile)}
	slices.Sort(dirs)
	for _, dir := range dirs {
		if !slices.ContainsFunc(covering, func(prefix string) bool { return strings.HasPrefix(dir, prefix) }) {
			p.Mounts[dir], covering = dir, append(covering, dir)
		}
	}
}
