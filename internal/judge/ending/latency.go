package ending

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// Speeds say which requests were fast in the window. Each method is about one node, or about all if the node is "".
type Speeds interface {
	AreRequestsFast(node string) bool
	// IsStorageFast is about the API server's requests to etcd.
	IsStorageFast(node string) bool
	// IsFastForClients leaves out the delays that only some clients have, such as an APF queue.
	IsFastForClients(node string) bool
	IsDiskFast(node string) bool
	// CountsNoEtcdErrors reports whether the API server counted its failed requests to etcd, and had none.
	CountsNoEtcdErrors(node string) bool
}

// isEarlierWarning reports whether a log, an Event or a counter dates a warning before the window.
func (t trouble) isEarlierWarning() bool {
	isDated := !t.Start.IsZero() && !t.course.Last.IsZero() && !t.Has(timeline.Floating)
	isOpen := t.Status == checks.Warning && !t.Observation.Over() && !t.Has(c.Fatal)
	return isDated && isOpen && t.silence() > 0
}

func (t trouble) isEarlier(kinds ...c.Kind) bool {
	return slices.Contains(kinds, t.kind) && t.isEarlierWarning()
}

// isEtcdDelay includes late probes and handshakes, because the health checks ask etcd.
func isEtcdDelay(t trouble) bool {
	isLateProbe := t.isEarlier(c.PodFailing, c.TLSFailing) && diagnose.IsTimeout(*t.Finding)
	isTimeout := t.isEarlierWarning() && diagnose.IsEtcdTimeout(*t.Finding)
	return isLateProbe || isTimeout || t.isEarlier(c.EtcdSlow, c.StorageSlow, c.WALFsyncSlow, c.BackendCommitSlow, c.MemberStalled)
}

func isSlowFsync(t trouble) bool { return t.isEarlier(c.WALFsyncSlow) }

func isAPIDelay(t trouble) bool { return t.isEarlier(c.APISlow, c.APITimeouts) }

func isClientTimeout(t trouble) bool {
	return t.isEarlier(c.LeaseRequestsFail, c.APIUnreachable) && diagnose.IsTimeout(*t.Finding)
}

func isPeerTimeout(t trouble) bool {
	return t.isEarlier(c.PeerUnreachable) && t.Observation.Logged && t.Has(c.TimedOut)
}

// isUnexplainedEtcdError leaves out a write that etcd rejected for a reason, because it may be retried much later.
func isUnexplainedEtcdError(t trouble) bool {
	return t.isEarlier(c.StorageFailing, c.EtcdRequestsFail) && t.Observation.Says < c.GivesReason
}

func isStorageFast(t trouble) bool { return t.speeds.IsStorageFast(t.node()) }

func isDiskFast(t trouble) bool { return t.speeds.IsDiskFast(t.node()) }

func areRequestsFast(t trouble) bool { return t.speeds.AreRequestsFast(t.node()) }

func wouldRenewInTime(t trouble) bool {
	return t.silence() >= leaseRetry && t.speeds.IsFastForClients(t.node())
}

// wouldProbeInTime requires a silence in which etcd's prober would have logged the timeout again.
func wouldProbeInTime(t trouble) bool { return t.silence() >= leaseRetry && isStorageFast(t) }

func doEtcdRequestsSucceed(t trouble) bool {
	return isStorageFast(t) && t.speeds.CountsNoEtcdErrors(t.node())
}
