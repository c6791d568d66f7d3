package host

import (
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
)

// controlPlane returns the node, if a part of a control plane is to run on it;
// else it says of the check why there is nothing to judge.
func controlPlane(p *checks.Pass) (host.Node, bool) {
	n, gap := checks.One(p, host.Nodes)
	if gap != nil {
		p.Unknown(self(p), gap)
		return n, false
	}
	if !n.IsControlPlane() {
		for _, m := range n.Missed {
			p.Unknown(self(p), m.Gap())
			return n, false
		}
		p.Nothing(self(p), "not a control-plane node: no control-plane manifests or processes")
		return n, false
	}
	return n, true
}

// anyNode is controlPlane for checks that apply to a worker too.
func anyNode(p *checks.Pass) (host.Node, bool) {
	if n, _ := checks.One(p, host.Nodes); n.Kubelet {
		return n, true
	}
	return controlPlane(p)
}

// missedOf is the gap of what was missed of a kind: of all of it, or of one.
func missedOf(n host.Node, kind string) *collectors.Gap {
	for _, m := range n.Missed {
		if strings.HasPrefix(m.What, kind) {
			return m.Gap()
		}
	}
	return nil
}

// withProcesses is controlPlane of a node whose processes are known.
func withProcesses(p *checks.Pass) (host.Node, bool) {
	n, ok := controlPlane(p)
	if !ok {
		return n, false
	}
	if g := missedOf(n, "processes"); g != nil {
		p.Unknown(self(p), g)
		return n, false
	}
	return n, true
}

// programOf returns a program with its exits and its log. The check must need host.Containers and host.Ends.
func programOf(p *checks.Pass, n host.Node, r host.Role) program.Program {
	runtime, _ := checks.One(p, host.Containers)
	logs, _ := checks.One(p, host.Ends)
	return program.Facts{Node: n, Runtime: runtime, Logs: logs}.Program(r)
}

// started says of a part that does not run that the service which starts it does not
// either; false if that is not why.
func started(p *checks.Pass, n host.Node, r host.Role) bool {
	s := n.Without(r)
	if s != "" {
		p.Nothing(roleTarget(p, r), "started by %s, which is not running", s)
	}
	return s != ""
}

// inNodeNetwork is controlPlane for checks of the node's addresses and ports.
func inNodeNetwork(p *checks.Pass) (host.Node, bool) {
	n, ok := controlPlane(p)
	if ok && (!n.InItsNetwork() || len(n.Addresses) == 0) {
		p.Unknown(self(p), outsideNetwork())
		return n, false
	}
	return n, ok
}

func outsideNetwork() *collectors.Gap {
	return collectors.Gapf(collectors.NoPath, "ktriage is not in the node's network namespace").
		With("run it with hostNetwork")
}
