package diagnose

import (
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
)

// Conditions that no check observes. They join many causes to many effects, and
// carry effects that metrics miss: a request that hangs is in no histogram yet.
const (
	blocked      c.Kind = "requests-blocked" // a client's requests for some resources fail
	delayed      c.Kind = "requests-delayed" // or are slow
	storageHangs c.Kind = "storage-hangs"
	storageProbe c.Kind = "storage-probe-fails"
	electing     c.Kind = "heartbeats-missed"
)

var (
	// What a process logs itself, and may survive. The other start-up failures are reported by its kubelet or kernel.
	ownErrors = kinds{
		c.ConfigInvalid, c.FileMissing, c.PermissionDenied, c.PortInUse, c.VersionIncompatible, c.HostMisconfigured,
		c.AddressMissing, c.DataCorrupt, c.DatastoreFailing, c.MembershipMismatch, c.CredentialInvalid,
	}
	startupFailures    = with(ownErrors, c.MountMissing, c.ManifestInvalid, c.ImageUnavailable, c.ExecFailed, c.OOMKilled)
	badCertificates    = kinds{c.CertExpired, c.CertUntrusted, c.CertNameMismatch}
	connectionFailures = with(badCertificates, c.EndpointWrong, c.NetworkBlocked, c.DNSFailing)
	slowMember         = kinds{c.WALFsyncSlow, c.BackendCommitSlow, c.Defragmenting, c.MemberStalled, c.PacketLoss}
	notServing         = kinds{c.ProcessDown, c.ProcessUnhealthy}
	leaseTrouble       = kinds{c.LeaseRenewalSlow, c.LeaseNotRenewed, c.LeaseLost}
	restarts           = kinds{c.ProcessRestarting, c.PodFailing}
	unreachable        = kinds{c.APIUnreachable, c.EtcdUnreachable}
	leaderless         = kinds{c.EtcdNoLeader, c.LeaderChanges}
	slowEtcd           = kinds{c.EtcdSlow, c.MemberLagging, c.PeerLatencyHigh}
	etcdErrors         = kinds{c.EtcdSlow, c.EtcdRequestsFail}
	storageErrors      = kinds{c.StorageSlow, c.StorageFailing}
	listErrors         = kinds{c.APIErrors, c.APIThrottling, c.WatchCacheFailing}
	failedProbes       = kinds{c.APINotReady, c.APINotLive}
	badBackend         = kinds{c.WebhookBackendMissing, c.WebhookCertInvalid}
	brokenWebhook      = with(badBackend, c.WebhookFailing)
	groupDown          = kinds{c.APIServiceDown, c.ConversionFailing}
	denied             = kinds{c.RBACDenied, c.RequestsRejected}
	clientErrors       = kinds{c.RequestsRejected, c.WatchFailing}
	rejectedWork       = kinds{c.PodsRejected, c.WritesRejected}
	nodeDown           = kinds{c.NodeNotReady, c.NodesSilent}
	cloudErrors        = kinds{c.CloudDenied, c.CloudCapacity}
	schedulerBehind    = kinds{c.SchedulerErrors, c.SchedulerPluginSlow, c.SchedulingSlow}
	controllersBehind  = kinds{c.ControllerFailing, c.QueueBacklog, c.QueueSlow, c.ControllersLagging}

	// demand are the conditions of a client that sends too many requests.
	demand = kinds{c.ListStorm, c.RunawayWriter, c.WriteFlood}
	// saturation is what too much demand does to the control plane.
	saturation = kinds{c.CPUStarved, c.CPUHigh, c.EtcdSlow, c.StorageSlow, c.APISlow, c.APIStalled, c.WatchCacheLagging}

	// What a component shows when its requests are slow, when they fail, and when it does not run.
	slowedWork  = slices.Concat(schedulerBehind, controllersBehind, kinds{c.ControllerSlow})
	stoppedWork = slices.Concat(leaseTrouble, nodeDown, schedulerBehind, controllersBehind, kinds{
		c.LeaseRequestsFail, c.NoLeader, c.APILeaseStale, c.ProcessUnhealthy, c.NodeLeaseStale, c.NodeNotRegistered,
		c.PodsNotScheduled, c.NotReconciled, c.DiscoveryFailing,
	})
	undoneWork = kinds{
		c.NotReconciled, c.ControllersLagging, c.PodsNotScheduled, c.NodeUninitialized, c.CloudResourcePending,
	}

	awaitsCaches = kinds{
		c.NoLeader, c.LeaseNotRenewed, c.ProcessDown, c.PodsNotScheduled, c.NotReconciled, c.ControllersLagging,
		c.DiscoveryFailing, c.PodFailing,
	}

	// averaged are measured as a moving average, which outlasts its cause.
	averaged = kinds{c.PeerLatencyHigh}

	// ownExits are the exit codes of a component that gives up. Older releases exit through klog.Fatal, with 255.
	ownExits = []string{"1", "255"}

	elected         = []c.Program{c.Scheduler, c.Controllers, c.CloudController}
	conditionTaints = []string{
		"node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable", "node.kubernetes.io/disk-pressure",
		"node.kubernetes.io/memory-pressure", "node.kubernetes.io/pid-pressure",
	}
)

func with(group kinds, more ...c.Kind) kinds { return slices.Concat(group, more) }
