// Package program is the model of a supervised program on a node. It answers the same questions for a static pod, a systemd
// unit, and a part of k0s, k3s, RKE2 or MicroK8s: whether it runs, how it last exited, which flags and limits it has and from
// which file, where its log is, and how it is restarted.
package program

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// KubeletUnit is the kubelet's service, unless a distribution starts the kubelet.
const KubeletUnit = "kubelet.service"

// roles are those that a node can have besides its distribution's service.
var roles = append(slices.Clone(host.Components), host.Kubelet, host.Runtime)

// Facts are what a node shows of its programs. Only Node is required. An answer that needs another fact is empty without it.
type Facts struct {
	Node    host.Node
	Runtime host.ContainerRuntime // for the exits of containers, and for the runtime's own supervisor
	Logs    host.Tails
	Files   host.Files // for the settings of units
}

// Read returns the facts of a snapshot. Those that it lacks are empty.
func Read(s *collectors.Snapshot) (f Facts) {
	f.Node, _ = host.Nodes.One(s)
	f.Runtime, _ = host.Containers.One(s)
	f.Logs, _ = host.Ends.One(s)
	f.Files, _ = host.Named.One(s)
	return f
}

// Typical stands in for a control-plane node that was not seen. It shows only what the distribution's service runs.
func Typical(kind cluster.Identity) Facts {
	n := host.Node{Distribution: kind.Distribution}
	if s := distro.Named(string(kind.Distribution)).Node.Service; s != nil {
		n.Service = &host.Service{Distribution: kind.Distribution, Role: host.Role(s.Program)}
		if !kind.SQL && s.EtcdData != "" {
			n.Service.Etcd = []string{string(host.Etcd)}
		}
	}
	return Facts{Node: n}
}

// A State says whether a program runs.
type State int

// The states.
const (
	Unknown State = iota // its process could be hidden
	Absent               // it has no process, and nothing is set up to start it
	Down                 // it should run, and has no process
	Frozen               // its process was stopped by SIGSTOP or a debugger
	Running
)

// StateOf returns the state of one process.
func StateOf(p host.Process) State {
	if p.State == "T" || p.State == "t" {
		return Frozen
	}
	return Running
}

// A Program is a role on a node. Its Unit is the service whose restart restarts it, so a child has that of its parent.
type Program struct {
	host.Program
	State State
	// Expected says that the node is set up to run it. DefinedBy is the file that shows so, if there is one.
	Expected  bool
	DefinedBy string
	Manifest  host.Manifest // of a static pod
	// RunsIn is the role of its processes. It differs from Role for a part of k3s or MicroK8s.
	RunsIn    host.Role
	Processes []host.Process

	facts Facts
}

// Of returns a program by what the node alone shows.
func Of(n host.Node, r host.Role) Program { return Facts{Node: n}.Program(r) }

// Program returns the program that has a role.
func (f Facts) Program(r host.Role) Program {
	n := f.Node
	p := Program{Program: n.Program(r), RunsIn: r, facts: f}
	p.Manifest, _ = n.Manifest(r)
	switch {
	case p.Supervisor == host.AsChildProcess && p.belongsToService():
		p.Unit = n.Program(n.Service.Role).Unit
		if n.Service.Role.Whole() && r != host.Runtime {
			p.RunsIn = n.Service.Role
		}
	case r == host.Kubelet:
		p.runAs(KubeletUnit)
	case r == host.Runtime && f.runtimeUnit() != "":
		p.runAs(f.runtimeUnit() + ".service")
	case p.Supervisor == host.AsChildProcess:
		p.Supervisor = host.Unsupervised
	}
	p.DefinedBy, p.Expected = n.Planned(p.RunsIn)
	p.Expected = p.Expected || (n.Kubelet && (r == host.Kubelet || r == host.Runtime))
	p.Processes = n.Of(p.RunsIn)
	p.State = p.state()
	return p
}

// belongsToService reports whether the node's distribution starts or contains a program that has no manifest.
func (p Program) belongsToService() bool {
	n, socket := p.facts.Node, p.facts.Runtime.Socket
	switch {
	case p.Role == host.Runtime: // RKE2 uses the path of k3s
		return strings.Contains(socket, "/k3s/") || strings.Contains(socket, "/k0s/")
	case p.Role == host.Kubelet:
		return true
	case p.profile().Hosting == distro.StaticPods:
		return false
	case p.Role == host.Etcd:
		return len(n.Service.Etcd) > 0 || (!n.Service.Role.Whole() && len(n.Of(host.Etcd)) > 0)
	}
	return slices.Contains(host.Components, p.Role)
}

// runtimeUnit returns the service that serves the kubelet's CRI socket, or "".
func (f Facts) runtimeUnit() string {
	return host.RuntimeUnits[strings.TrimPrefix(f.Runtime.Socket, "/var")]
}

// runAs gives the kubelet or the runtime its unit. The files of such a unit are read along with its journal.
func (p *Program) runAs(unit string) {
	p.Supervisor, p.Generated = host.AsUnit, false
	if tail, _ := p.facts.Logs.Of(p.Role); tail.Unit != nil && tail.Unit.Name == unit {
		p.Unit = *tail.Unit
	}
	p.Unit.Role, p.Unit.Name = p.Role, unit
}

func (p Program) state() State {
	n := p.facts.Node
	isPart := slices.Contains(host.Components, p.RunsIn) || slices.Contains(n.Parts(), p.RunsIn)
	areHidden := slices.ContainsFunc(n.Missed, func(m host.Missed) bool { return strings.HasPrefix(m.What, "processes") })
	switch {
	case len(p.Processes) > 0:
		return StateOf(p.Processes[0])
	case areHidden, isPart && !n.InItsNetwork():
		return Unknown
	case !isPart && !slices.Contains(roles, p.Role): // the processes of other programs are not collected
		return Unknown
	case p.Expected:
		return Down
	}
	return Absent
}

// Runs reports whether it has a process, frozen or not.
func (p Program) Runs() bool { return len(p.Processes) > 0 }

// IsEmbedded reports whether it is a part of another program's process.
func (p Program) IsEmbedded() bool { return p.RunsIn != p.Role }

// HasOwnUnit reports whether systemd runs it with settings that no distribution generates.
func (p Program) HasOwnUnit() bool { return p.Supervisor == host.AsUnit && !p.Generated }

// Service returns the name of its unit without the extension, or "".
func (p Program) Service() string { return strings.TrimSuffix(p.Unit.Name, ".service") }

func (p Program) profile() *distro.Profile {
	n := p.facts.Node
	layout, _ := host.LayoutOf(cmp.Or(n.Service, &host.Service{}).Role)
	return distro.Named(string(cmp.Or(layout.Distribution, n.Distribution)))
}
