package judge

import (
	"net/netip"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
)

// nameAddressedNodes gives the messages that know a node by its address the node's name, so that its measurements bear on them.
func (Judge) nameAddressedNodes(r Result) Result {
	r.Findings = withNodeNames(r.Findings, r.Entities().Nodes)
	return r
}

func withNodeNames(findings []checks.Finding, nodes entity.Nodes) []checks.Finding {
	out := slices.Clone(findings)
	for i := range out {
		f := &out[i]
		address := f.Observation.Entity.Node
		if _, err := netip.ParseAddr(address); err != nil || !f.Observation.Logged || f.Target.Component != collectors.Nodes || f.Target.Name != address {
			continue
		}
		if name := nodes.NameOf(address); name != "" && name != address {
			f.Formerly = append(slices.Clone(f.Formerly), f.Target) // for the suppressions that name it
			f.Observation.Entity.Node, f.Target.Name, f.Target.Node = name, name, name
			if f.Subject.Name == address {
				f.Subject.Name, f.Subject.Node = name, name
			}
		}
	}
	return out
}
