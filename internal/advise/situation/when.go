package situation

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// timeout and answered match the errors of a call that got no answer in time, and of one that failed otherwise.
var (
	timeout  = lazyregexp.New(`(?i)timed out|timeout\b[^=]|deadline exceeded`)
	answered = lazyregexp.New(`(?i)not found|no endpoints|connection refused|x509|certificate|no such host`)
)

// decided returns the conditions of remedies that the run can decide for a root finding, with their values.
func decided(s *collectors.Snapshot, root checks.Finding, e recovery.RunEvidence) map[effect.When]bool {
	out := map[effect.When]bool{}
	switch {
	case e.Members == 1 && e.Voters == 1:
		out[effect.QuorumHolds], out[effect.QuorumGone] = false, true
	case e.Quorum != "":
		out[effect.QuorumHolds], out[effect.QuorumGone] = true, false
	case e.QuorumLost: // whether the others come back is not known
		out[effect.QuorumHolds] = false
	}
	if late := timeout().MatchString(root.Summary); late || answered().MatchString(root.Summary) {
		out[effect.TimedOut] = late
	}
	has := func(code string, k condition.Kind) bool {
		return root.Observation.Kind == k || root.Marked(code) || slices.Contains(root.Values(condition.Code), code)
	}
	unauthorized, forbidden := has("401", condition.CertExpired), has("403", condition.RBACDenied)
	if unauthorized || forbidden || root.Observation.Kind == condition.APIUnreachable {
		out[effect.Unauthorized], out[effect.Forbidden] = unauthorized, forbidden
	}
	members, _ := etcd.Members.One(s)
	if slices.ContainsFunc(members.Members, func(m etcd.Member) bool { return m.Name == e.Member && m.Waiting != "" }) {
		out[effect.NodeGone] = false // its kubelet keeps starting it
	}
	if k, gap := host.Kernels.One(s); gap == nil && len(k.Disk) > 0 {
		out[effect.DiskSound] = false // a clean log proves nothing: the kernel overwrites its oldest lines
	}
	return out
}
