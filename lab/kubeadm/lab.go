// Package kubeadm runs a cluster made by the real kubeadm on one Linux host, without a container engine or a registry.
//
// Each machine is a systemd in its own namespaces and cgroups. Nodes run the kubelet, containerd and
// runc. The workstation has only a kubeconfig; it also holds the bridge, so the lab has no link to the host's network.
package kubeadm

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/ktriage/ktriage/lab/build"
)

// DirEnv overrides the lab's directory.
const DirEnv = "KTRIAGE_KUBEADM_DIR"

// optionsFile marks a directory as a lab's. Down removes no directory without it.
const optionsFile = "kubeadm-lab.json"

// DefaultDir is the lab's directory. It is under /var/tmp because /tmp is often a tmpfs, and etcd needs a real disk.
func DefaultDir() string { return cmp.Or(os.Getenv(DirEnv), "/var/tmp/ktriage-kubeadm") }

// Options describe a cluster.
type Options struct {
	// Nodes is the number of stacked control-plane nodes: 1 or 3.
	Nodes int `json:"nodes"`
	// Workers is the number of further nodes. With any, applications run there, and a DaemonSet sets up the pod network.
	Workers int `json:"workers,omitempty"`
	// Layout is how the control plane is run.
	Layout Layout `json:"layout,omitempty"`
	// Kubernetes is the minor version of one of [Releases]. Empty means the default of [FindRelease].
	Kubernetes string `json:"kubernetes"`
	// NoCNI leaves the cluster as kubeadm does, without a network plugin.
	NoCNI bool `json:"noCNI"`
	// Customised gives the first node manifests that an operator has worked on, and backup copies of them.
	Customised bool `json:"customised"`
	// Production customises the cluster as production ones are. It needs one control-plane node and Kubernetes 1.34
	// or later, and excludes NoCNI and Customised.
	Production bool `json:"production"`
	// AddOns runs metrics-server, Kueue and local-path-provisioner. It needs a layout with kubeadm, and excludes
	// NoCNI and Production.
	AddOns bool `json:"addOns"`
	// Ktriage is the statically linked binary under test. It is optional.
	Ktriage string `json:"ktriage"`
}

// Lab is a cluster and its workstation.
type Lab struct {
	Dir         string
	Options     Options
	Workstation Machine
	// Nodes are those of the control plane.
	Nodes   []Machine
	Workers []Machine
	release Release
}

func newLab(dir string, o Options) (*Lab, error) {
	if o.Nodes != 1 && o.Nodes != 3 {
		return nil, fmt.Errorf("a lab has 1 or 3 nodes, not %d", o.Nodes)
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	release, err := FindRelease(o.Kubernetes)
	if err != nil {
		return nil, err
	}
	isOld := release.Kubernetes != build.Prebuilt.Kubernetes && !release.isCompiled()
	if o.Production && (o.Nodes != 1 || isOld || o.NoCNI || o.Customised) {
		return nil, errors.New("a production lab has one control-plane node, Kubernetes 1.34 or later and a network plugin, and cannot also be customised")
	}
	if err := cmp.Or(o.checkLayout(), o.checkAddOns(), o.checkWorkers()); err != nil {
		return nil, err
	}
	l := &Lab{Dir: dir, Options: o, release: release}
	l.Workstation = Machine{Name: "workstation", IP: "10.88.0.1", dir: filepath.Join(dir, "workstation")}
	for i := range o.Nodes {
		name := fmt.Sprintf("cp-%d", i+1)
		l.Nodes = append(l.Nodes, Machine{
			Name: name, IP: fmt.Sprintf("10.88.0.%d", 11+i), PodCIDR: fmt.Sprintf("10.244.%d.0/24", i),
			dir: filepath.Join(dir, name),
		})
	}
	for i := range o.Workers {
		name := fmt.Sprintf("worker-%d", i+1)
		l.Workers = append(l.Workers, Machine{Name: name, IP: fmt.Sprintf("10.88.0.%d", 31+i), isWorker: true, dir: filepath.Join(dir, name)})
	}
	return l, nil
}

// Open returns the lab that Up made in dir.
func Open(dir string) (*Lab, error) {
	data, err := os.ReadFile(filepath.Join(dir, optionsFile))
	if err != nil {
		return nil, fmt.Errorf("no kubeadm lab in %s: %w", dir, err)
	}
	var o Options
	if err := json.Unmarshal(data, &o); err != nil {
		return nil, fmt.Errorf("read %s: %w", filepath.Join(dir, optionsFile), err)
	}
	return newLab(dir, o)
}

func (l *Lab) saveOptions() error {
	options, err := json.Marshal(l.Options)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(l.Dir, optionsFile), options, 0o644)
}

// Shared is the host path of /shared/name, which every machine sees.
func (l *Lab) Shared(name string) string { return filepath.Join(l.Dir, "shared", name) }

// Machine finds a machine by its host name.
func (l *Lab) Machine(name string) (Machine, error) {
	var names []string
	for _, m := range l.machines() {
		if m.Name == name {
			return m, nil
		}
		names = append(names, m.Name)
	}
	return Machine{}, fmt.Errorf("no machine %q: the lab has %s", name, strings.Join(names, ", "))
}

func (l *Lab) machines() []Machine { return append([]Machine{l.Workstation}, l.AllNodes()...) }

// Down stops the lab in dir, if there is one, and removes its cgroups and files. It goes on after ctx is cancelled,
// because the cgroups stay busy until the killed processes have exited.
func Down(ctx context.Context, dir string) error {
	ctx = context.WithoutCancel(ctx)
	l, err := Open(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := each(l.machines(), func(m Machine) error { return m.PowerOff(ctx) }); err != nil {
		return err
	}
	return os.RemoveAll(l.Dir)
}
