package diagnose

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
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
	// exitSuspects leave no process, and rejectingSuspects fail a request at once.
	exitSuspects      = kinds{c.ConfigInvalid, c.FatalError, c.OOMKilled, c.KubeletDown, c.RuntimeDown}
	rejectingSuspects = kinds{c.RBACDenied, c.EndpointWrong, c.CertExpired, c.SigningKeyChanged, c.AdmissionDenied}

	// failsWith lists the suspects that can make a request fail in each way. An expired certificate
	// keeps an API server from etcd, so that it hangs or exits.
	failsWith = map[c.Flag]kinds{
		c.Refused:        slices.Concat(stoppedSuspects, routeSuspects, kinds{c.CertExpired, c.WebhookBackendMissing}),
		c.DialTimeout:    slices.Concat(stoppedSuspects, routeSuspects, kinds{c.ProcessFrozen, c.WebhookBackendMissing}),
		c.TimedOut:       slices.Concat(slowSuspects, stoppedSuspects, routeSuspects, kinds{c.CertExpired, c.WebhookBackendMissing}),
		c.NoRoute:        with(routeSuspects, c.WebhookBackendMissing),
		c.BrokeOff:       {c.ExpensiveLists, c.CPUStarved, c.MemoryLow, c.NetworkBlocked},
		c.Denied:         {c.RBACDenied, c.AdmissionDenied, c.ConfigInvalid},
		c.BadCertificate: {c.WebhookCertInvalid, c.EndpointWrong, c.ConfigInvalid}, // the error names an expiry
	}
)

// contradicts reports whether a problem's own evidence rules out a hypothesis that the model allows.
func (t *topology) contradicts(p Problem, h hypothesis) bool {
	o := p.root
	failsOnlyWrites := h.kind == c.NoSpaceAlarm || h.kind == c.AdmissionDenied
	needsNoBackend := o.Kind == c.LeaseRequestsFail && slices.Contains(badBackend, h.kind) // no conversion webhook or aggregated API
	pressures, codes := o.Values(c.Pressure), o.Values(c.Code)
	switch {
	case o.seenRunning(h):
		return true
	case o.Has(timeline.Terminated): // it ran until it handled the signal, but may have been too slow for its liveness probe
		return h.kind == c.ProcessFrozen || !slices.Contains(slowSuspects, h.kind)
	case o.Has(c.OthersRenewed) && (h.entity.Program == c.Etcd || h.entity.Program == c.APIServer):
		return true
	case o.isRead() && (failsOnlyWrites || needsNoBackend):
		return true
	case len(pressures) > 0 && !slices.Contains(pressures, string(h.kind)):
		return true // the node's condition names the resource
	case h.kind == c.CNINotReady && o.Has(c.Silent):
		return true // a kubelet reports a missing plugin, and needs none for its heartbeat
	case h.kind == c.QuorumLost && o.Kind == c.EtcdNoLeader && !o.Logged:
		return true // it restates the finding
	case h.kind == c.RBACDenied && slices.Equal(codes, []string{"401"}), h.kind == c.CertExpired && slices.Equal(codes, []string{"403"}):
		return true
	case o.Kind == c.LeaseLost && t.leadsAgain() && slices.Contains(rejectingSuspects, h.kind):
		return true // such a fault would also keep it from taking the Lease again
	case h.kind == c.CertExpired && t.refusedWhileServersRun(p):
		return true
	case h.kind == c.QuorumLost && o.Kind == c.APISlow && o.number(c.Mean) > 0 && o.number(c.Mean) < shortest[c.APISlow]:
		return true // without a quorum, requests wait until they time out
	case o.number(c.Latency) > 0 && !o.Has(c.Failure) && slices.Contains(rejectingSuspects, h.kind):
		return true // what is only late has been served
	case slices.Contains(failedRequests, o.Kind) || o.Has(c.Denied):
		for outcome, possible := range failsWith {
			if o.Has(outcome) && !slices.Contains(possible, h.kind) {
				return true
			}
		}
		return false
	case o.hangs() && !o.isSharedEndpoint():
		return slices.Contains(exitSuspects, h.kind)
	}
	return (o.Kind == c.ProcessDown || slices.Contains(restarts, o.Kind)) && slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool {
		at := locate(&f)
		return (o.node == "" || at.node == o.node) && slices.Equal(at.programs, o.programs) && exitRulesOut(f, h.kind)
	})
}

// seenRunning reports whether a hypothesis needs a program to have stopped that the input shows running.
func (o *observation) seenRunning(h hypothesis) bool {
	running := o.Values(timeline.Running)
	runs := func(p c.Program) bool { return slices.Contains(running, string(p)) }
	switch h.kind {
	case c.QuorumLost, c.RuntimeDown: // a Ready node has a runtime, and its heartbeat is a write
		return runs(c.Kubelet)
	case c.ProcessDown, c.KubeletDown, c.FatalError, c.OOMKilled:
		return runs(h.entity.Program)
	}
	return false
}

// hangs reports whether a process accepts connections and does not respond.
func (o *observation) hangs() bool { return o.Kind == c.ProcessDown && !o.Logged && o.Has(c.TimedOut) }

// isSharedEndpoint reports whether the observation may be of a load balancer, which accepts connections for servers that are gone.
func (o *observation) isSharedEndpoint() bool { return o.node == "" && o.includes(c.APIServer) }

// refusedWhileServersRun reports whether a client's connections are refused although every API server is up.
func (t *topology) refusedWhileServersRun(p Problem) bool {
	return slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool {
		o := &observation{Finding: &f, Observation: f.Observation, scope: locate(&f)}
		return o.Has(c.Refused) && t.cutOff(o)
	})
}

func (o *observation) isRead() bool {
	return o.Has(c.OnRead) || o.Kind == c.WatchFailing || o.Kind == c.DiscoveryFailing || o.Kind == c.APIServiceDown
}

// exitRulesOut reports whether the way in which a process last ended excludes a cause.
func exitRulesOut(f checks.Finding, cause c.Kind) bool {
	const sigkill, sigterm = "137", "143"
	codes := f.Values(c.ExitCode)
	keepsRestarting := f.Has(c.CrashLoop) || (f.Observation.Kind == c.PodFailing && len(codes) > 0)
	switch cause {
	case c.KubeletDown, c.RuntimeDown:
		return keepsRestarting
	case c.ProcessFrozen:
		return keepsRestarting || (f.Observation.Kind == c.ProcessDown && f.Has(c.Refused))
	}
	if len(codes) != 1 || codes[0] == "" {
		return false
	}
	switch cause {
	case c.FatalError:
		return codes[0] == sigkill || codes[0] == sigterm
	case c.OOMKilled: // a pod's status names an OOM kill, which is then a finding
		return codes[0] != sigkill || f.Target.Component == collectors.Pods
	}
	return false
}

// suggests reports whether the root's error is typical of a candidate.
func (o *observation) suggests(x Candidate) bool {
	if !slices.Contains(failedRequests, o.Kind) && !slices.Contains(leaseTrouble, o.Kind) {
		return (o.number(c.Latency) > 0 || o.hangs()) && slices.Contains(slowSuspects, x.Kind)
	}
	// gRPC redials until the deadline, so a stopped etcd gives a timeout too.
	return o.Has(c.TimedOut) && o.Kind != c.EtcdUnreachable && (x.Kind == c.QuorumLost || slices.Contains(slowSuspects, x.Kind)) ||
		o.Has(c.DialTimeout) && slices.Contains(routeSuspects, x.Kind)
}
