package situation

import (
	"net/netip"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/internal/edit"
)

// decide reports whether the condition of a remedy holds, if the run shows that.
func (f *fitting) decide(r checks.Remedy) (holds, known bool) {
	if r.When == effect.PodCIDRsFit {
		return podCIDRsFit(f.Snapshot, r.Action)
	}
	holds, known = f.conditions[r.When]
	return holds, known
}

// podCIDRsFit reports whether the --cluster-cidr that an action sets contains the pod CIDR of every node.
func podCIDRsFit(s *collectors.Snapshot, action checks.Action) (fit, known bool) {
	file, isFile := action.(*edit.File)
	allocated, _ := nodes.PodCIDRs.One(s) // without it, nothing is known
	if !isFile || len(allocated) == 0 {
		return false, false
	}
	i := slices.IndexFunc(file.Changes, func(c edit.Change) bool { return c.Op == edit.SetFlag && c.Name == "cluster-cidr" })
	if i < 0 {
		return false, false
	}
	whole, err := netip.ParsePrefix(file.Changes[i].Value)
	if err != nil {
		return false, false
	}
	known = true
	for cidr := range allocated {
		switch part, err := netip.ParsePrefix(cidr); {
		case err != nil:
			known = false
		case !whole.Contains(part.Addr()) || part.Bits() < whole.Bits():
			return false, true
		}
	}
	return known, known
}
