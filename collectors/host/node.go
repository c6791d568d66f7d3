package host

import (
	"bytes"
	"cmp"
	"maps"
	"net"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// A Role is a part of a control-plane node, by the name of its program.
type Role string

// The roles. The last two are what runs the others.
const (
	Etcd        Role = "etcd"
	APIServer   Role = "kube-apiserver"
	Controllers Role = "kube-controller-manager"
	Scheduler   Role = "kube-scheduler"
	Kubelet     Role = "kubelet"
	Runtime     Role = "container-runtime"
)

// Components are the roles that kubeadm runs as static pods.
var Components = []Role{Etcd, APIServer, Controllers, Scheduler}

// RoleOf tells the role of a program by its name.
func RoleOf(program string) Role {
	switch base := path.Base(program); base {
	case "etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet":
		return Role(base)
	case "containerd", "crio", "dockerd":
		return Runtime
	}
	return ""
}

// A Node is what runs on the node, and what should.
type Node struct {
	Name      string     `json:"name"`
	Root      string     `json:"root,omitempty"`      // where its file system is, if not at /
	Manifests []Manifest `json:"manifests,omitempty"` // of static pods
	Folder    string     `json:"folder"`              // where they are
	Service   *Service   `json:"service,omitempty"`   // what starts the control plane, if it is not a kubelet alone
	Processes []Process  `json:"processes,omitempty"` // of the roles
	Listeners []Listener `json:"listeners,omitempty"`
	Addresses []string   `json:"addresses,omitempty"` // of the network that ktriage is in
	Inits     bool       `json:"inits,omitempty"`     // which is that of the node's first process
	Missed    []Missed   `json:"missed,omitempty"`    // processes, manifests, listeners
	Uptime    float64    `json:"uptime,omitempty"`    // seconds since the machine started
	At        time.Time  `json:"at"`

	Distribution cluster.Distribution `json:"distribution,omitempty"` // by the node's files
	EtcdUnit     *EtcdUnit            `json:"etcdUnit,omitempty"`
	Kubelet      bool                 `json:"kubelet,omitempty"`  // a kubelet is configured, so it is a node of some cluster
	Recovery     *unfinished.State    `json:"recovery,omitempty"` // nil in captures of earlier releases
	Edits        *Edits               `json:"edits,omitempty"`    // nil there too, and without root

	// Subnets are the networks of the Addresses, and Uplink is the IPv4 network of the interface with the default route.
	// They are in CIDR notation. Older captures have none.
	Subnets []string `json:"subnets,omitempty" cel:"-"`
	Uplink  string   `json:"uplink,omitempty" cel:"-"`

	// KubeletVersion is that of the installed kubelet. It is read only if a manifest is lost or has References, and may be empty.
	KubeletVersion string `json:"kubeletVersion,omitempty"`
	// LostManifests lists those that have traces of a change. Older captures have none.
	LostManifests []LostManifest `json:"lostManifests,omitempty" cel:"-"`
	// CgroupVersion is 1, which includes the hybrid layout, or 2. It is 0 if unknown, as in older captures.
	CgroupVersion int `json:"cgroupVersion,omitempty"`

	// Units are the installed systemd services of the components. [Node.Unit] says which are expected to run.
	Units []Unit `json:"units,omitempty"`
	// UnitsRead says that unit files were looked for. It is false in older captures.
	UnitsRead bool `json:"unitsRead,omitempty"`

	// Copies are those of the manifests that are missing or invalid. CopiesSearched says that they were looked for.
	Copies         []ManifestCopy `json:"copies,omitempty"`
	CopiesSearched bool           `json:"copiesSearched,omitempty"`

	// UnusedEncryption lists the EncryptionConfiguration files under /etc/kubernetes, if the API server's manifest names none.
	UnusedEncryption []EncryptionFile `json:"unusedEncryption,omitempty"`
}

// An EncryptionFile is an EncryptionConfiguration. Its keys are not kept.
type EncryptionFile struct {
	Path string `json:"path"`
	// Sockets are those of its KMS plugins.
	Sockets []string `json:"sockets,omitempty"`
}

// Edits is what the node's journal says of the edits of ktriage fix. It has no file's content.
type Edits struct {
	Unfinished []Edit `json:"unfinished,omitempty"`
	Unreadable string `json:"unreadable,omitempty"`
}

// An Edit is one that was killed.
type Edit struct {
	ID      string `json:"id"`
	Target  string `json:"target"`
	Program string `json:"program,omitempty"` // that reads the file
	Stage   string `json:"stage"`
	// Encrypts says that the new content may have encrypted objects which the previous one cannot read.
	Encrypts bool `json:"encrypts,omitempty"`
}

// An EtcdUnit is an etcd that systemd is configured to run.
type EtcdUnit struct {
	File string   `json:"file"` // its EnvironmentFile
	Args []string `json:"args"` // the equivalent command line
}

// A Process is one of a role.
type Process struct {
	PID     int       `json:"pid"`
	Role    Role      `json:"role"`
	Args    []string  `json:"args"`
	Started time.Time `json:"started"`
	State   string    `json:"state"`             // as ps has it: R, S, D, T, Z
	Away    bool      `json:"away,omitempty"`    // it is in another network: no static pod of this node's
	Placed  bool      `json:"placed,omitempty"`  // whose network it is in could be told; only root sees that of others' processes
	Cgroup  string    `json:"cgroup,omitempty"`  // its memory control group
	Shares  string    `json:"shares,omitempty"`  // its control group of processor time: the same, but on old systems
	Kills   *uint64   `json:"kills,omitempty"`   // OOM kills in that group
	Open    int       `json:"open,omitempty"`    // files; 0 if not known
	MaxOpen int       `json:"maxOpen,omitempty"` // files it may open; 0 if not known

	Separate bool `json:"separate,omitempty"` // another etcd than the cluster's main one
}

// Flag is the value of a flag of the command line.
func (p Process) Flag(name string) (string, bool) { return cmdline.Lookup(p.Args, name) }

// A Listener is a TCP port that is listened on.
type Listener struct {
	Addr string `json:"addr"` // an IP address; 0.0.0.0 and :: are all
	Port int    `json:"port"`
	PID  int    `json:"pid,omitempty"` // 0 if it could not be told whose it is
	Name string `json:"name,omitempty"`
	Unit string `json:"unit,omitempty"` // the systemd service that is named after that process and runs it
}

// IsControlPlane reports whether the listener is a control-plane component, a kubelet or a distribution's server.
func (l Listener) IsControlPlane() bool {
	roles := []Role{Etcd, APIServer, Controllers, Scheduler, Kubelet, K3s, RKE2, K0s, Kubelite}
	return l.Name == "k3s-agent" || slices.ContainsFunc(roles, func(r Role) bool { return r.Runs(l.Name) })
}

// Of returns the processes of a role that are this node's.
func (n Node) Of(r Role) []Process {
	var out []Process
	for _, p := range n.Processes {
		if p.Role == r && !p.Away && !p.Separate && p.State != "Z" {
			out = append(out, p)
		}
	}
	return out
}

// Manifest returns that of a role. Among copies it picks the one whose name looks original.
func (n Node) Manifest(r Role) (found Manifest, ok bool) {
	for _, m := range n.Manifests {
		if m.Role == r && (!ok || byName(string(r), m, found) < 0) {
			found, ok = m, true
		}
	}
	return found, ok
}

// Duplicates returns the manifests of each pod that has several, first the one whose name looks original.
func (n Node) Duplicates() (out [][]Manifest) {
	byPod := map[string][]Manifest{}
	for _, m := range n.Manifests {
		if pod := path.Join(m.Namespace, m.Pod); m.Broken == "" {
			byPod[pod] = append(byPod[pod], m)
		}
	}
	for _, pod := range slices.Sorted(maps.Keys(byPod)) {
		if ms := byPod[pod]; len(ms) > 1 {
			slices.SortStableFunc(ms, func(a, b Manifest) int { return byName(a.Pod, a, b) })
			out = append(out, ms)
		}
	}
	return out
}

// byName orders the manifests of a pod: POD.yaml, then other files with a manifest's extension, then copies such as POD.bak.
func byName(pod string, a, b Manifest) int {
	rank := func(m Manifest) int {
		switch {
		case path.Base(m.Path) == pod+".yaml":
			return 0
		case slices.Contains([]string{".yaml", ".yml", ".json", ".manifest"}, path.Ext(m.Path)):
			return 1
		}
		return 2
	}
	return cmp.Or(rank(a)-rank(b), len(a.Path)-len(b.Path))
}

// Flag is the value of a flag of a role, or what it is by default.
func (n Node) Flag(r Role, name, otherwise string) string {
	if v, ok := cmdline.Lookup(n.Args(r), name); ok {
		return v
	}
	return otherwise
}

// ProcessName is the name of the node's instance of a role, for [cluster.Process].
func (n Node) ProcessName(r Role) string {
	if r == Etcd {
		return n.Flag(Etcd, "name", n.Name)
	}
	return n.Name
}

// HasAPIServer reports whether the node runs an API server, or is set up to run one.
func (n Node) HasAPIServer() bool { return len(n.Args(APIServer)) > 0 }

// Advertised returns the address that the API server's flags advertise, or "".
func (n Node) Advertised() string { return n.Flag(APIServer, "advertise-address", "") }

// Port returns the API server's port.
func (n Node) Port() string { return n.Flag(APIServer, "secure-port", "6443") }

// IsControlPlane reports whether the node is to run a part of a control plane:
// there is a manifest, a unit or a process of one.
func (n Node) IsControlPlane() bool {
	for _, r := range Components {
		if _, isUnit := n.Unit(r); isUnit || len(n.Of(r)) > 0 {
			return true
		}
	}
	return len(n.Manifests)+len(n.Copies) > 0 || n.Service != nil || n.EtcdUnit != nil || n.Recovery != nil && n.Recovery.Kind != unfinished.None
}

// IsWorker reports whether the node has no part of a control plane, and no sign of a lost one. It may have other static
// pods, such as a local proxy for the API servers.
func (n Node) IsWorker() bool {
	isOfOtherPod := func(m Manifest) bool { return m.Role == "" && m.Broken == "" }
	n.Manifests = slices.DeleteFunc(slices.Clone(n.Manifests), isOfOtherPod)
	return !n.IsControlPlane() && !n.HasEtcd() && !n.CopiesSearched
}

// InItsNetwork reports whether ktriage runs in the network of the node's static
// pods, so that what nobody listens on is not there. It is so if it is the network of
// the machine, or an address that the manifests and command lines name is among its own.
func (n Node) InItsNetwork() bool {
	if n.Inits || n.Service != nil && slices.Contains(n.Addresses, n.Service.Address) {
		return true
	}
	for _, p := range n.Processes {
		if !p.Away && slices.Contains(n.Parts(), p.Role) {
			return true
		}
	}
	named := false
	for _, r := range Components {
		for _, flag := range [...]string{"advertise-address", "listen-client-urls", "listen-peer-urls"} {
			for _, name := range hostsIn(n.Flag(r, flag, "")) {
				ip := net.ParseIP(name)
				if ip == nil || ip.IsLoopback() || ip.IsUnspecified() {
					continue
				}
				named = true
				if slices.Contains(n.Addresses, ip.String()) {
					return true
				}
			}
		}
	}
	return !named && !slices.ContainsFunc(n.Processes, func(p Process) bool { return p.Away })
}

// UsesLocalEtcd reports whether the API server is configured to ask an etcd of
// this node.
func (n Node) UsesLocalEtcd() bool {
	return slices.ContainsFunc(hostsIn(n.Flag(APIServer, "etcd-servers", "")), n.IsLocal)
}

// hostsIn returns the hosts of comma-separated URLs or addresses.
func hostsIn(value string) []string {
	hosts := strings.Split(value, ",")
	for i, u := range hosts {
		if u, err := url.Parse(u); err == nil && u.Host != "" {
			hosts[i] = u.Hostname()
		}
	}
	return hosts
}

// Nodes is what runs on the node, and what should.
var Nodes = &collectors.Fact[Node]{
	ID:      "host.node",
	Doc:     "the node's static pod manifests and systemd units, the processes of its control plane, and the ports that are listened on",
	Needs:   []collectors.Any{reportedNode},
	Targets: collectors.Single(Self),
	Ask:     askJournal,
	Partial: true,
	Fold:    foldNode,
}

var reportedNode = fact[Node]("host.reported-node", "the node as it was read, which has no systemd units in an older capture", NodeURL)

// ParseStat reads /proc/PID/stat: the state, and the start in clock ticks since
// the machine started.
func ParseStat(b []byte) (name, state string, start uint64, ok bool) {
	// The name is in parentheses and may hold anything, parentheses too.
	open, end := bytes.IndexByte(b, '('), bytes.LastIndexByte(b, ')')
	if open < 0 || end < open {
		return "", "", 0, false
	}
	fields := strings.Fields(string(b[end+1:]))
	if len(fields) < 20 || len(fields[0]) != 1 {
		return "", "", 0, false
	}
	start, err := strconv.ParseUint(fields[19], 10, 64)
	return strings.ToValidUTF8(string(b[open+1:end]), "?"), fields[0], start, err == nil
}

// ParseCmdline reads /proc/PID/cmdline.
func ParseCmdline(b []byte) []string {
	s := strings.ToValidUTF8(strings.TrimRight(string(b), "\x00"), "?")
	if s == "" {
		return nil
	}
	return strings.Split(s, "\x00")
}

// ParseCgroup reads /proc/PID/cgroup: the group that bounds what a controller
// gives, "memory" or "cpu", of version 1 or 2.
func ParseCgroup(b []byte, controller string) (group string, v2 bool) {
	for line := range strings.Lines(string(b)) {
		parts := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(parts) != 3 {
			continue
		}
		if slices.Contains(strings.Split(parts[1], ","), controller) {
			return parts[2], false
		}
		if parts[0] == "0" && parts[1] == "" {
			group, v2 = parts[2], true
		}
	}
	return group, v2
}

// ParseListeners reads /proc/net/tcp or tcp6: who listens, by the inode of the
// socket.
func ParseListeners(b []byte) map[string]Listener {
	out := map[string]Listener{}
	for line := range strings.Lines(string(b)) {
		f := strings.Fields(line)
		if len(f) < 10 || f[3] != "0A" {
			continue
		}
		host, port, ok := strings.Cut(f[1], ":")
		p, err := strconv.ParseUint(port, 16, 16)
		if !ok || err != nil {
			continue
		}
		ip := make(net.IP, len(host)/2)
		if len(ip) != 4 && len(ip) != 16 {
			continue
		}
		bad := false
		for i := range ip {
			x, err := strconv.ParseUint(host[2*i:2*i+2], 16, 8)
			bad = bad || err != nil
			ip[i/4*4+3-i%4] = byte(x) // in words of the machine's order
		}
		if !bad {
			out[f[9]] = Listener{Addr: ip.String(), Port: int(p)}
		}
	}
	return out
}
