package situation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/edit"
)

// survivesRestart returns the preconditions of a step that restarts a process whose files broke after it had loaded them.
func (x Situation) survivesRestart(s advice.Step) (needs []advice.Precondition) {
	for _, f := range x.Findings {
		name, files := graph.StaleOf(f)
		if name == "" || s.Role != checks.Repair || !x.restarts(s, name, f.Target.Node) {
			continue
		}
		for _, file := range files {
			p := advice.Precondition{Clause: fmt.Sprintf("%s on %s has yet to be restored (%s would not survive the restart)", file, f.Target.Node, name), Unless: true}
			if !slices.Contains(needs, p) {
				needs = append(needs, p)
			}
		}
	}
	return needs
}

// restarts reports whether a step may restart a program on a node.
func (x Situation) restarts(s advice.Step, name, node string) bool {
	if s.Line.Effect == effect.Restore { // it stops the control plane on every node
		return true
	}
	programs := s.Line.Restarts
	switch f, isFile := s.Action.(*edit.File); {
	case len(programs) > 0:
	case isFile && f.Kind == edit.KubeletConfig, s.Line.Effect == effect.StartPods:
		programs = []string{string(host.Kubelet)}
	case isFile:
		reader := strings.TrimSuffix(f.Name, ".conf")
		programs = []string{reader, "kube-" + reader}
	case s.Line.Effect == effect.RestartMember, s.Line.Effect == effect.RebuildMember:
		programs = []string{string(host.Etcd)}
	case s.Line.Effect == effect.EditManifest, s.Line.Effect == effect.RegenerateManifest:
		if programs = []string{x.At.Known["component"]}; programs[0] == "" { // it may be any
			programs[0] = name
		}
	}
	return (slices.Contains(programs, name) || x.restartsWith(programs, host.Role(name))) && x.mayActOn(s, node)
}

// restartsWith reports whether the restart of one of some programs restarts another too.
func (x Situation) restartsWith(programs []string, other host.Role) bool {
	if len(programs) == 0 {
		return false
	}
	facts := program.Read(x.Snapshot)
	if facts.Node.Service == nil {
		facts = program.Typical(x.At.Kind)
	}
	return slices.ContainsFunc(programs, func(name string) bool {
		return slices.Contains(facts.Program(host.Role(name)).Restart().With, other)
	})
}

// restartsControlPlane reports whether a step restarts one service that runs all of the node's control plane, as on k3s.
func (x Situation) restartsControlPlane(s advice.Step) bool {
	return x.restartsWith(s.Line.Restarts, host.APIServer) || x.restartsWith(s.Line.Restarts, host.Controllers)
}

// alsoRestartsEtcd reports whether a step for another program restarts the service that runs the node's etcd member, as on k3s.
func (x Situation) alsoRestartsEtcd(s advice.Step, e recovery.RunEvidence) bool {
	onlyRestarts := slices.Contains([]effect.Kind{"", effect.EditManifest, effect.StartPods}, s.Line.Effect)
	mayBeAgent := e.Member == "" && slices.Equal(s.Line.Restarts, []string{string(host.Kubelet)})
	return onlyRestarts && !mayBeAgent && x.restartsWith(s.Line.Restarts, host.Etcd)
}

// restartsOnlyAPIServer reports whether a step interrupts an API that still serves.
func (x Situation) restartsOnlyAPIServer(s advice.Step) bool {
	server := string(host.APIServer)
	nodes := x.At.PodNodes[server]
	return !x.ReadsFail && len(nodes) == 1 && slices.Contains(s.Line.Restarts, server) && x.mayActOn(s, nodes[0])
}
