package host

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// The services of distributions: programs that are the control plane, or start it.
const (
	K3s      Role = "k3s"
	RKE2     Role = "rke2"
	K0s      Role = "k0s"
	Kubelite Role = "kubelite" // of MicroK8s
)

// A Service is that of a node whose distribution does not leave the control plane to
// a kubelet alone.
type Service struct {
	Distribution cluster.Distribution `json:"distribution"`
	Role         Role                 `json:"role"`
	Home         string               `json:"home"`               // folder of its files
	HomeFrom     string               `json:"homeFrom,omitempty"` // the configuration file that moves it
	Mark         string               `json:"mark"`               // by what it is known: only a control-plane node has it
	Port         string               `json:"port,omitempty"`     // of an API server that is part of it
	Address      string               `json:"address,omitempty"`  // of the node, if its configuration names it
	// Etcd is the command line that the etcd of the node has, or would have; none if it
	// has no etcd, or one whose own process tells it. It may be made up: read it with [Node.CommandLine].
	Etcd []string `json:"etcd,omitempty"`
	// Data is where the node keeps what it stores elsewhere than in etcd.
	Data string `json:"data,omitempty"`
}

// A Layout is where a distribution keeps on its nodes what kubeadm keeps below
// /etc/kubernetes.
type Layout struct {
	Role         Role
	Distribution cluster.Distribution
	Home         string // folder of its files, if its configuration names no other
	Config       string // file of its configuration; empty if none matters here
	// Below the folder: Mark is on control-plane nodes only, unless Worker is there, too.
	Mark, Worker string
	Certs        []string // patterns of certificates
	Manifests    string   // folder of static pods
	Etcd         string   // folder of etcd's data, in which there may be its configuration
	Store        string   // folder of another store's data
	KubeletLog   string
	Unit         string // of systemd
	Port         string // of the API server, if the configuration names no other
}

// Layouts are those of the distributions that differ from kubeadm.
var Layouts = layouts()

func layouts() (out []Layout) {
	for _, p := range distro.All {
		if n, s := p.Node, p.Node.Service; s != nil {
			out = append(out, Layout{
				Role: Role(s.Program), Distribution: cluster.Distribution(p.Name), Home: n.Home, Config: n.Config,
				Mark: n.Marks[0], Worker: n.Worker, Certs: n.Certs, Manifests: s.Manifests,
				Etcd: s.EtcdData, Store: s.SQLData, KubeletLog: s.KubeletLog, Unit: s.Unit, Port: s.Port,
			})
		}
	}
	return out
}

// profile returns the distribution whose service has this role.
func (r Role) profile() *distro.Profile {
	l, _ := LayoutOf(r)
	return distro.Named(string(l.Distribution))
}

// LayoutOf returns that of a service; false for what kubeadm has.
func LayoutOf(r Role) (Layout, bool) {
	i := slices.IndexFunc(Layouts, func(l Layout) bool { return l.Role == r })
	if i < 0 {
		return Layout{}, false
	}
	return Layouts[i], true
}

// Whole reports whether a service is the control plane itself, and no program that
// starts it.
func (r Role) Whole() bool { return r.profile().Hosting == distro.OneProcess }

// RoleOfCommand is RoleOf a command line. Of those programs that do more than one
// thing only what serves a control plane has a role; k3s writes its name and what it
// does into one argument, so as to hide the others.
func RoleOfCommand(args []string) Role {
	if len(args) == 0 {
		return ""
	}
	words := strings.Fields(args[0])
	if len(words) == 0 {
		return ""
	}
	words = append(words, args[1:]...)
	does := ""
	if len(words) > 1 {
		does = words[1]
	}
	role := Role(path.Base(words[0]))
	if s := role.profile().Node.Service; s != nil && (s.Verbs == nil || slices.Contains(s.Verbs, does)) {
		return role
	}
	return RoleOf(args[0])
}

// HasVerb reports whether a word is a subcommand by which a service runs a control plane.
func (r Role) HasVerb(word string) bool {
	s := r.profile().Node.Service
	return s != nil && slices.Contains(s.Verbs, word)
}

// Parts are those that the node is to run, whatever the distribution: the service
// first, if there is one.
func (n Node) Parts() []Role {
	switch {
	case n.Service == nil:
		return Components
	case n.Service.Role.Whole():
		return []Role{n.Service.Role}
	}
	return append([]Role{n.Service.Role}, Components...)
}

// Limitable are the programs whose cgroup limits are read: the parts, and what runs their pods.
func (n Node) Limitable() []Role { return slices.Concat(n.Parts(), []Role{Kubelet, Runtime}) }

// Planned reports whether a part is to run on the node, and by which file.
func (n Node) Planned(r Role) (by string, ok bool) {
	if m, ok := n.Manifest(r); ok {
		return m.Path, true
	}
	if r == Etcd && n.EtcdUnit != nil {
		return n.EtcdUnit.File, true
	}
	if u, ok := n.Unit(r); ok {
		return cmp.Or(cmp.Or(u.Files...), u.Name), true
	}
	if n.Service == nil { // on kops, only the API server's flags show that etcd belongs here
		if api, ok := n.Manifest(APIServer); ok && r == Etcd && n.UsesLocalEtcd() &&
			distro.Named(string(n.Distribution)).Etcd.Datastore == distro.EtcdOnHost {
			return api.Path, true
		}
		return "", false
	}
	// k0s starts the others as processes, etcd only where it has its data.
	starts := n.Service.Role.profile().Hosting == distro.Processes && slices.Contains(Components, r) &&
		(r != Etcd || len(n.Service.Etcd) > 0)
	return n.Service.Mark, r == n.Service.Role || starts
}

// Without is the service that is to start a part and does not run itself; empty if
// there is none such.
func (n Node) Without(r Role) Role {
	if n.Service == nil || n.Service.Role == r || len(n.Of(n.Service.Role)) > 0 {
		return ""
	}
	return n.Service.Role
}

// ParseEtcdConfig reads a configuration file of etcd's as the command line that would
// say the same.
func ParseEtcdConfig(b []byte) ([]string, error) {
	var top map[string]any
	if err := yaml.Unmarshal(b, &top); err != nil {
		return nil, fmt.Errorf("read etcd's configuration: %w", err)
	}
	args := []string{string(Etcd)}
	add := func(prefix string, from map[string]any) {
		for name, v := range from {
			switch v := v.(type) {
			case float64:
				args = append(args, "--"+prefix+name+"="+strconv.FormatFloat(v, 'f', -1, 64))
			case string, bool:
				args = append(args, "--"+prefix+name+"="+fmt.Sprint(v))
			}
		}
	}
	add("", top)
	for section, prefix := range map[string]string{"client-transport-security": "", "peer-transport-security": "peer-"} {
		if m, ok := top[section].(map[string]any); ok {
			add(prefix, m)
		}
	}
	slices.Sort(args[1:])
	return args, nil
}
