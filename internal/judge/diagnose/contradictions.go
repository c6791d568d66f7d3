package diagnose

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
)

var (
	// failedRequests are the conditions whose error is that of a request. A wait, such as for a lease or a static pod,
	// times out however its requests fail.
	failedRequests = slices.Concat(unreachable, clientErrors, groupDown, storageErrors, kinds{
		c.LeaseRequestsFail, c.KubeletUnreachable, c.WebhookFailing, c.EtcdRequestsFail, c.PeerUnreachable,
		c.NodeLeaseStale, c.NodeNotRegistered,
	})

	slowSuspects    = kinds{c.CPUStarved, c.MemoryLow, c.DiskSlow, c.WALFsyncSlow, c.PeerLatencyHigh, c.ExpensiveLists, c.ProcessFrozen}
	stoppedSuspects = kinds{c.ConfigInvalid, c.FatalError, c.OOMKilled, c.KubeletDown, c.RuntimeDown, c.DiskFull, c.ProcessDown, c.QuorumLost}
	routeSuspects   = kinds{c.EndpointWrong, c.NetworkBlocked, c.CNINotReady}

	// failsWith lists the suspects that can make a request fail in each way. An expired certificate
	// keeps an API server from etcd, so that it hangs or exits.
	failsWith = map[c.Flag]kinds{
		c.Refused:        slices.Concat(stoppedSuspects, routeSuspects, kinds{c.CertExpired, c.WebhookBackendMissing}),
		c.DialTimeout:    slices.Concat(stoppedSuspects, routeSuspects, kinds{c.ProcessFrozen, c.WebhookBackendMissing}),
		c.TimedOut:       slices.Concat(slowSuspects, stoppedSuspects, routeSuspects, kinds{c.CertExpired, c.WebhookBackendMissing}),
		c.NoRoute:        with(routeSuspects, c.WebhookBackendMissing),
		c.Denied:         {c.RBACDenied, c.AdmissionDenied, c.ConfigInvalid},
		c.BadCertificate: {c.WebhookCertInvalid, c.EndpointWrong, c.ConfigInvalid}, // the error names an expiry
	}
)

// contradicts reports whether the problem's own evidence rules out a hypothesis that the model allows.
func (p Problem) contradicts(h hypothesis) bool {
	o := p.root
	if o.isRead() && (h.kind == c.NoSpaceAlarm || h.kind == c.AdmissionDenied || o.Kind == c.LeaseRequestsFail && slices.Contains(badBackend, h.kind)) {
		return true // they fail only writes; a Lease needs no conversion webhook or aggregated API either
	}
	if pressures := o.Values(c.Pressure); len(pressures) > 0 && !slices.Contains(pressures, string(h.kind)) {
		return true // the node's condition names the resource
	}
	if h.kind == c.CNINotReady && o.Has(c.Silent) {
		return true // a kubelet reports a missing plugin, and needs none for its heartbeat
	}
	if slices.Contains(failedRequests, o.Kind) || o.Has(c.Denied) {
		for outcome, possible := range failsWith {
			if o.Has(outcome) && !slices.Contains(possible, h.kind) {
				return true
			}
		}
		return false
	}
	return (o.Kind == c.ProcessDown || slices.Contains(restarts, o.Kind)) && slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool {
		at := locate(&f)
		return at.node == o.node && slices.Equal(at.programs, o.programs) && exitRulesOut(f, h.kind)
	})
}

func (o *observation) isRead() bool {
	return o.Has(c.OnRead) || o.Kind == c.WatchFailing || o.Kind == c.DiscoveryFailing || o.Kind == c.APIServiceDown
}

// exitRulesOut reports whether the way in which a process last ended excludes a cause.
func exitRulesOut(f checks.Finding, cause c.Kind) bool {
	const sigkill, sigterm = "137", "143"
	codes := f.Values(c.ExitCode)
	if len(codes) != 1 || codes[0] == "" {
		return false
	}
	switch cause {
	case c.FatalError:
		return codes[0] == sigkill || codes[0] == sigterm
	case c.OOMKilled: // a pod's status names an OOM kill, which is then a finding
		return codes[0] != sigkill || f.Target.Component == collectors.Pods
	case c.KubeletDown, c.RuntimeDown:
		return f.Has(c.CrashLoop) || f.Observation.Kind == c.PodFailing // they keep starting it
	}
	return false
}

// suggests reports whether the root's error is typical of a candidate.
func (o *observation) suggests(x Candidate) bool {
	if !slices.Contains(failedRequests, o.Kind) && !slices.Contains(leaseTrouble, o.Kind) {
		return o.number(c.Latency) > 0 && slices.Contains(slowSuspects, x.Kind) // what is only late has been served
	}
	// gRPC redials until the deadline, so a stopped etcd gives a timeout too.
	return o.Has(c.TimedOut) && o.Kind != c.EtcdUnreachable && (x.Kind == c.QuorumLost || slices.Contains(slowSuspects, x.Kind)) ||
		o.Has(c.DialTimeout) && slices.Contains(routeSuspects, x.Kind)
}
