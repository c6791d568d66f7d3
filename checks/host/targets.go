package host

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

// Attributes of a finding that its remedies use as {file}, {manifest} and so on.
const (
	pidKey      condition.Key = "process-id"
	snapshotKey condition.Key = "snapshot"
	urlKey      condition.Key = "url"
)

// nodeName is the node's, as far as it is known.
func nodeName(p *checks.Pass) string {
	n, _ := checks.One(p, host.Nodes)
	return n.Name
}

// self is the node as a whole.
func self(p *checks.Pass) collectors.Target {
	n := nodeName(p)
	return collectors.Target{Component: collectors.Host, Name: n, Node: n}
}

func roleTarget(p *checks.Pass, r host.Role) collectors.Target {
	return collectors.Target{Component: collectors.Host, Name: string(r), Node: nodeName(p)}
}

func placeNamed(p *checks.Pass, name string) collectors.Target {
	return collectors.Target{Component: collectors.Host, Name: name, Node: nodeName(p)}
}

// roleMarks are those of a part: a service that is the whole control plane is each
// part of it, too.
func roleMarks(n host.Node, r host.Role) []string {
	out := []string{"role=" + string(r)}
	if !r.Whole() {
		return out
	}
	for _, x := range host.Components {
		if x != host.Etcd || n.HasEtcd() {
			out = append(out, "role="+string(x))
		}
	}
	return out
}

// onNode is the subject of a finding about something on this node. The name of the host itself is empty.
func onNode(p *checks.Pass, kind condition.RefKind, name string) condition.Ref {
	return condition.Ref{Kind: kind, Name: name, Node: nodeName(p)}
}

// processOf is the subject of a finding about a component, where the target is one of its settings or files.
func processOf(p *checks.Pass, r host.Role) condition.Ref {
	return condition.Ref{Kind: condition.RefProcess, Program: condition.Program(r), Node: nodeName(p)}
}
