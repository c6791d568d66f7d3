package program

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// A Method is a way to restart a program.
type Method int

// The methods.
const (
	NoMethod      Method = iota // its supervisor is unknown
	StopContainer               // the kubelet then starts a new one
	RestartUnit
)

// A Restart says how a program is restarted.
type Restart struct {
	Method Method
	Unit   string // for RestartUnit
	// Command is a template for the node's shell. It is empty if there is none.
	Command string
	// With lists the other programs that restart too. The containers of static pods outlive the kubelet and the runtime.
	With []host.Role
}

// Restart returns how the program is restarted.
func (p Program) Restart() Restart {
	switch p.Supervisor {
	case host.Unsupervised:
		return Restart{}
	case host.AsStaticPod:
		return Restart{Method: StopContainer, Command: p.restartCommand()}
	}
	r := Restart{Method: RestartUnit, Unit: p.Unit.Name, Command: p.restartCommand()}
	if service := p.facts.Node.Service; service != nil {
		r.With = slices.DeleteFunc(append([]host.Role{service.Role}, roles...), func(other host.Role) bool {
			return other == p.Role || p.facts.Program(other).Unit.Name != r.Unit
		})
	}
	return r
}

// Units returns the services of the control plane that commands must name, by program.
func (f Facts) Units() map[string]string { return f.unitsOf(f.Node.Parts()...) }

// unitsOf leaves out the programs for which the distribution has commands of its own.
func (f Facts) unitsOf(roles ...host.Role) map[string]string {
	units := map[string]string{}
	for _, r := range roles {
		p := f.Program(r)
		hasCommands := p.Generated && (p.profile().Hosting != distro.StaticPods || r == host.Kubelet)
		if p.Unit.Name != "" && !hasCommands {
			units[string(r)] = p.Service()
		}
	}
	return units
}

// restartCommand returns the template of the distribution's command that restarts the program.
func (p Program) restartCommand() string {
	words := p.profile().Words(distro.Situation{OnNode: true, Units: p.facts.unitsOf(p.Role)})
	return strings.ReplaceAll(distro.Lookup(words, "restart", string(p.Role)), "{1}", string(p.Role))
}
