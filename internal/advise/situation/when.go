package situation

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// promptFailures are the conditions that fail a call without a wait.
var promptFailures = []condition.Kind{condition.WebhookBackendMissing, condition.WebhookCertInvalid, condition.ObjectMissing, condition.DNSFailing}

// callTimedOut reports whether the call of a finding got no response in time, if the finding says how it failed.
func callTimedOut(f checks.Finding) (timedOut, known bool) {
	if f.Has(condition.TimedOut) || f.Has(condition.DialTimeout) {
		return true, true
	}
	rejected := f.Has(condition.Refused) || f.Has(condition.BadCertificate) || f.Has(condition.Denied)
	hasOtherError := !f.Has(condition.NoRoute) && slices.ContainsFunc(f.Quotes, func(q checks.Quote) bool {
		message, _ := interpret.Message(interpret.APIServer, q.Text)
		return message.Error != nil && len(message.Outcome("")) == 0 // every timeout has an outcome
	})
	return false, rejected || hasOtherError || slices.Contains(promptFailures, cmp.Or(f.Observation.Blames, f.Observation.Kind))
}

var (
	// slowRequests are the conditions under which further requests would make all others wait longer.
	slowRequests = []condition.Kind{condition.APISlow, condition.StorageSlow}
	// measuresOfRoom must each have been measured as healthy.
	measuresOfRoom = []condition.Kind{condition.APISlow, condition.StorageSlow, condition.SeatsExhausted}
	// signsOfStrain may concern only one priority level, member or node, so they leave the question open.
	signsOfStrain = []condition.Kind{
		condition.RequestsQueued, condition.APFRejecting, condition.APITimeouts, condition.CPUHigh, condition.CPUStarved,
		condition.MemoryHigh, condition.MemoryLow, condition.EtcdSlow, condition.WALFsyncSlow, condition.BackendCommitSlow,
		condition.DBNearQuota, condition.NoSpaceAlarm,
	}
)

// serversHaveRoom reports whether the API server and etcd can take more requests, if the findings of a run show that.
func serversHaveRoom(findings []checks.Finding) (hasRoom, known bool) {
	measured := map[condition.Kind]bool{}
	isInDoubt := false
	for _, f := range findings {
		kind := f.Observation.Kind
		switch {
		case f.Status.Bad() && !f.Observation.Over() && slices.Contains(slowRequests, kind):
			return false, true
		case f.Status.Bad() && slices.Contains(signsOfStrain, kind):
			isInDoubt = true
		case !slices.Contains(measuresOfRoom, kind), f.Status == checks.OutOfScope:
		case f.Status != checks.OK:
			isInDoubt = true
		case !f.Observation.Logged: // a quiet log measures nothing
			measured[kind] = true
		}
	}
	hasRoom = !isInDoubt && len(measured) == len(measuresOfRoom)
	return hasRoom, hasRoom
}

// ownCertExpired reports whether the errors of a finding are about an expired certificate of the client, if they show that.
// A server answers such a certificate with the TLS alert certificate_expired (crypto/tls, processCertsFromClient).
func ownCertExpired(f checks.Finding) (expired, known bool) {
	if repair.Quotes(f, "own-cert-expired") {
		return true, true
	}
	return false, repair.Quotes(f, "peer-cert-refused") && !repair.Quotes(f, "expired")
}

// schedulerIsIdle reports whether a finding is about the scheduler, and pods wait for it without a scheduling attempt.
func schedulerIsIdle(root checks.Finding, findings []checks.Finding) bool {
	return root.Target.Component == collectors.Scheduler && slices.ContainsFunc(findings, func(f checks.Finding) bool {
		isPresent := f.Status.Bad() && !f.Observation.Over()
		return isPresent && f.Observation.Kind == condition.PodsNotScheduled && !f.Marked("custom-scheduler")
	})
}

// decided returns the conditions of remedies that the run can decide for a root finding, with their values.
func decided(s *collectors.Snapshot, findings []checks.Finding, root checks.Finding, e recovery.RunEvidence) map[effect.When]bool {
	out := map[effect.When]bool{}
	switch {
	case e.Members == 1 && e.Voters == 1:
		out[effect.QuorumHolds] = false
	case e.Quorum != "":
		out[effect.QuorumHolds] = true
	case e.QuorumLost:
		out[effect.QuorumHolds] = false
	}
	if timedOut, known := callTimedOut(root); known {
		out[effect.TimedOut] = timedOut
	}
	if hasRoom, known := serversHaveRoom(findings); known {
		out[effect.ServersHaveRoom] = hasRoom
	}
	if expired, known := ownCertExpired(root); known {
		out[effect.OwnCertExpired] = expired
	}
	if schedulerIsIdle(root, findings) { // without waiting pods, a holder that works would not show
		out[effect.HolderIdle] = true
	}
	has := func(code string, k condition.Kind) bool {
		return root.Observation.Kind == k || root.Marked(code) || slices.Contains(root.Values(condition.Code), code)
	}
	unauthorized, forbidden := has("401", condition.CertExpired), has("403", condition.RBACDenied)
	if unauthorized || forbidden || root.Observation.Kind == condition.APIUnreachable {
		out[effect.Unauthorized], out[effect.Forbidden] = unauthorized, forbidden
	}
	if k, gap := host.Kernels.One(s); gap == nil && len(k.Disk) > 0 {
		out[effect.DiskSound] = false // a clean log proves nothing: the kernel overwrites its oldest lines
	}
	return out
}
