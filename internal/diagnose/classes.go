package diagnose

import (
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
)

// A class says how much a condition explains by itself.
type class int

const (
	symptom  class = iota
	located        // it identifies the faulty part, but not why it fails
	specific       // it says what to fix
)

var (
	specificKinds = slices.Concat(startupFailures, badCertificates, kinds{
		c.Hazard, c.DiskSlow, c.DiskFailing, c.DiskFull, c.LimitReached, c.ClockSkew, c.ManifestDuplicate,
		c.EndpointWrong, c.ProcessFrozen, c.ConfigDrift, c.ClientCertExpired, c.SigningKeyChanged, c.WALFsyncSlow,
		c.Defragmenting, c.MemberUnstarted, c.LearnerStuck, c.DataLost, c.NoSpaceAlarm, c.CompactionStalled,
		c.DBFragmented, c.RequestTooLarge, c.WriteFlood, c.EncryptionFailing, c.ServiceIPsExhausted, c.RBACDenied,
		c.AdmissionDenied, c.QuotaExceeded, c.ClientThrottled, c.WebhookBackendMissing, c.WebhookCertInvalid,
		c.FrontProxyUntrusted, c.APIRemoved, c.ElectionMisconfigured, c.ControllerDisabled, c.FinalizerStuck,
		c.RuntimeMisconfigured, c.CNINotReady, c.PodIPsExhausted, c.ObjectMissing, c.StorageClassMissing,
		c.CSIDriverMissing, c.CloudDenied, c.CloudCapacity, c.RunawayWriter, c.ListStorm, c.WatchLeak,
		c.RecoveryUnfinished,
	})
	locatedKinds = kinds{
		c.DiskRemote, c.CPUStarved, c.CPUHigh, c.MemoryLow, c.NetworkBlocked, c.DNSFailing, c.FatalError, c.ProcessDown,
		c.BackendCommitSlow, c.MemberStalled, c.PeerLatencyHigh, c.VotersEven, c.QuorumLost, c.EtcdNoLeader,
		c.DBNearQuota, c.ObjectUndecodable, c.APIStalled, c.ExpensiveLists, c.SeatsExhausted, c.APFRejecting,
		c.LeaseRequestsQueued, c.AuthzWebhookSlow, c.CacheInconsistent, c.AuditFailing, c.WebhookFailing,
		c.WebhookSkipped, c.WebhookSlow, c.WebhookDeadlock, c.ConversionFailing, c.APIServiceDown, c.LeaseHolderGone,
		c.PodsRejected, c.SchedulerPluginSlow, c.PodsUnschedulable, c.KubeletDown, c.RuntimeDown, c.CNIFailing,
		c.NodePressure, c.NodeNotReady, c.VolumeFailing, c.ScaleUpFailing, c.ExtenderFailing,
		c.AuthProviderFailing, c.WritesRejected, c.LeaseTaken, c.KubeletUnreachable,
	}

	// ambient conditions are common on clusters that work.
	ambient = kinds{
		c.Hazard, c.DiskRemote, c.CPUStarved, c.CPUHigh, c.MemoryLow, c.IOWait, c.MemberStalled, c.ClientThrottled,
	}
	// heterogeneous conditions cover unrelated things, so two findings are not one fault.
	heterogeneous = kinds{c.Hazard, c.Anomaly, c.APIDegraded, c.CloudResourcePending, c.WriteFlood, c.WorkloadUnavailable,
		c.RunawayWriter}
	// shared conditions appear in the logs of every component that meets them.
	shared = with(badCertificates, c.NoSpaceAlarm, c.CompactionStalled, c.RequestTooLarge, c.EtcdNoLeader,
		c.LeaderChanges, c.DataLost, c.AddressMissing, c.SigningKeyChanged, c.WebhookFailing, c.WebhookBackendMissing,
		c.WebhookCertInvalid, c.APIServiceDown, c.AdmissionDenied, c.NodesSilent, c.CNINotReady, c.RuntimeDown)
)

func classOf(k c.Kind) class {
	switch {
	case slices.Contains(specificKinds, k):
		return specific
	case slices.Contains(locatedKinds, k):
		return located
	}
	return symptom
}

// cause is the most specific condition that an observation reports.
func (o *observation) cause() c.Kind {
	if classOf(o.Blames) > classOf(o.Kind) {
		return o.Blames
	}
	return o.Kind
}

// class is that of the observation's cause, corrected by how specific its message is.
func (o *observation) class() class {
	switch rank := o.number(c.Rank); {
	case rank == 0:
		return classOf(o.cause())
	case rank < c.CauseRank:
		return min(classOf(o.cause()), located)
	}
	return max(classOf(o.cause()), located)
}

// vaguer reports whether both are messages and o says less than the other.
func (o *observation) vaguer(other *observation) bool {
	rank := o.number(c.Rank)
	if !o.includes(other.programs...) && other.number(c.Rank) < c.CauseRank {
		return false // a failing server says more than its client's complaint
	}
	return rank > 0 && rank < other.number(c.Rank) && o.class() <= other.class()
}
