package host

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/systemd"
)

// A Supervisor is what starts and restarts a program.
type Supervisor int

// The supervisors.
const (
	Unsupervised   Supervisor = iota // or not known
	AsStaticPod                      // by the kubelet
	AsUnit                           // by systemd
	AsChildProcess                   // by the service of k0s, k3s or RKE2
)

// A Program is a part of a node, with what runs it.
type Program struct {
	Role       Role
	Supervisor Supervisor
	Unit       Unit // set for AsUnit
	// Generated is set if a distribution's configuration decides its flags, whatever runs it.
	Generated bool

	children []Role // whose output is in its log
}

// Program returns how the node runs a role.
func (n Node) Program(r Role) Program {
	p := Program{Role: r, Generated: n.Service != nil}
	_, inPod := n.Manifest(r)
	unit, isUnit := n.Unit(r)
	switch {
	case inPod:
		p.Supervisor = AsStaticPod
	case isUnit:
		p.Supervisor, p.Unit = AsUnit, unit
	case n.Service == nil:
	case n.Service.Role != r:
		p.Supervisor = AsChildProcess
	default:
		layout, _ := LayoutOf(r)
		p.Supervisor, p.Unit = AsUnit, Unit{Role: r, Name: layout.Unit + ".service"}
		if !r.Whole() {
			p.children = append(slices.Clone(Components), Kubelet, "containerd")
		}
	}
	return p
}

// supervisorLine matches what k0s logs under a child's name: its restarts and exits, and the envelope of an empty line.
var supervisorLine = lazyregexp.New(`^(respawning in \S+|Restarted \(\d+\))$|^time="[^"]+" level=\w+ (msg="Failed to wait for process" )?component=`)

// Output returns the lines of its log that the program wrote itself, without those of its supervisor and of its children.
// Of a component that is a unit, they are those of its latest run.
func (p Program) Output(t Tail) []string {
	if p.Supervisor == AsUnit && !p.Generated {
		return systemd.LastRun(p.Unit.Name, t.Lines).Output
	}
	return slices.DeleteFunc(slices.Clone(t.Lines), func(line string) bool {
		byChild := func(child Role) bool { return strings.Contains(line+" ", " component="+string(child)+" ") }
		return slices.ContainsFunc(p.children, byChild) || (p.Supervisor == AsChildProcess && supervisorLine().MatchString(line))
	})
}

// A ProgramSetup is how a systemd service is configured. Each list is sorted by name, and has no credentials.
type ProgramSetup struct {
	Role Role   `json:"role"`
	Unit string `json:"unit"`
	// Fragment is the unit file. Drop-ins and environment files override it.
	Fragment string `json:"fragment"`
	// Flags say which file gives the program each flag. Their names have two dashes.
	Flags []Assignment `json:"flags,omitempty"`
	// Directives are those of its [Service] section, and its environment variables.
	Directives []Assignment `json:"directives,omitempty"`
	// Config and Network are set for a container runtime: its TOML configuration, and the CNI configuration that it uses.
	Config  []Assignment `json:"config,omitempty"`
	Network []Assignment `json:"network,omitempty"`
	// MayImport are the drop-ins that only some releases of containerd load, if its release is unknown. Config is then empty.
	MayImport []string `json:"mayImport,omitempty"`
	// Modified has the mtime of each file.
	Modified map[string]time.Time `json:"modified,omitempty"`
}

// An Assignment is the effective value of a setting, and the file that has it.
type Assignment struct {
	Name  string `json:"name"`
	Value string `json:"value"`
	File  string `json:"file"`
}

// SetupOf returns the setup of a role that is a systemd service.
func (f Files) SetupOf(r Role) (ProgramSetup, bool) {
	i := slices.IndexFunc(f.Setups, func(s ProgramSetup) bool { return s.Role == r })
	if i < 0 {
		return ProgramSetup{}, false
	}
	return f.Setups[i], true
}
