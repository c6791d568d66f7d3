package link

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// These tests are about the kind of failure that the root is.

var (
	// clientFaults are what a client meets if its own settings or the server's are wrong.
	clientFaults = []c.Kind{
		c.APIUnreachable, c.EtcdUnreachable, c.RBACDenied, c.RequestsRejected, c.CertUntrusted, c.CertNameMismatch,
		c.CredentialInvalid, c.SigningKeyChanged, c.AuthnFailing, c.TLSFailing, c.WatchFailing, c.APIRemoved,
		c.NodeNotRegistered,
	}
	// runtimeFaults are what the kubelet meets if the container runtime's settings are wrong.
	runtimeFaults = []c.Kind{
		c.RuntimeDown, c.RuntimeMisconfigured, c.SandboxFailing, c.CNIFailing, c.CNINotReady, c.ImageUnavailable,
		c.PodIPsExhausted,
	}
	// changeEffects are what else a changed setting can do, as opposed to load, hardware or the network.
	changeEffects = []c.Kind{
		c.ProcessDown, c.ProcessUnhealthy, c.ProcessRestarting, c.PodFailing, c.APINotReady, c.APINotLive,
		c.StorageSlow, c.StorageFailing, c.NotReconciled, c.ControllersLagging, c.PodsNotScheduled,
		c.NodeUninitialized, c.CloudResourcePending, c.ConfigInvalid, c.ServiceProxyFailing, c.SandboxFailing,
		c.NoLeader, c.LeaseNotRenewed, c.FatalError, c.KubeletDown, c.RuntimeDown, c.KubeletUnreachable,
		c.NodeNotReady, c.NodePressure, c.NodeLeaseStale, c.PodsEvicted, c.EtcdNoLeader, c.PeerUnreachable,
		c.MemberStalled, c.EtcdSlow, c.EtcdRequestsFail, c.DBNearQuota, c.SeatsExhausted, c.RequestsQueued,
		c.APFRejecting, c.APIThrottling, c.APITimeouts, c.APIErrors, c.APISlow, c.APIStalled, c.StageSlow,
		c.AuthProviderFailing, c.AuthzWebhookSlow, c.AuditFailing, c.ObjectUndecodable, c.LeaseRequestsFail,
		c.LeaseLost,
	}
)

// IsOfRuntime reports whether an observation is about what the container runtime or its CNI plugins do for the kubelet.
func IsOfRuntime(o c.Observation) bool {
	return slices.Contains(runtimeFaults, o.Kind) || slices.Contains(runtimeFaults, o.Blames)
}

func rootIs(kinds ...c.Kind) test {
	return func(x *pair) bool { return slices.Contains(kinds, x.failure.Root.Observation.Kind) }
}

// causeIs holds if the root is one of some conditions, or its evidence names one.
func causeIs(kinds ...c.Kind) test {
	return func(x *pair) bool { return slices.Contains(kinds, x.failure.Condition) }
}

func rootIsChange(x *pair) bool { return x.failure.Root.Observation.Kind == c.ConfigChanged }

func rootIsLogged(x *pair) bool { return x.failure.Root.Observation.Logged }

func rootIsSpecific(x *pair) bool { return x.failure.Search.Class == trait.Specific }

func rootIsVague(x *pair) bool { return x.failure.Search.Class < trait.Specific }

// rootSaysWhy holds for a message that the catalogue knows.
func rootSaysWhy(x *pair) bool { return x.failure.Root.Observation.Says > 0 }

func rootHarmsWorkloads(x *pair) bool {
	return trait.HarmOf(x.failure.Root.Observation.Kind) == trait.Workloads
}

func rootIsFunction(x *pair) bool {
	_, isFunction := function.Of(x.failure.Root.Observation.Kind)
	return isFunction
}

// rootIsFailingComponent holds if the process or the container of a component fails.
func rootIsFailingComponent(x *pair) bool {
	harm := trait.HarmOf(x.failure.Root.Observation.Kind)
	isComponent := len(x.root.Programs) > 0 && !slices.Contains(x.root.Programs, c.Workload)
	return (harm == trait.Process || harm == trait.Container) && isComponent && !rootIsFunction(x)
}

func rootIsClientFault(x *pair) bool { return slices.Contains(clientFaults, x.failure.Condition) }

// rootHasNoConnection holds for a program's message that an address refuses or ignores it.
func rootHasNoConnection(x *pair) bool {
	return rootIsLogged(x) && slices.ContainsFunc([]c.Flag{c.Refused, c.DialTimeout, c.NoRoute}, x.failure.Root.Has)
}

// rootLacksPeers holds for an etcd member whose peers accept no connections.
func rootLacksPeers(x *pair) bool {
	o := x.failure.Root.Observation
	return o.Kind == c.EtcdNoLeader && o.Blames == c.QuorumLost
}

// rootIsRejectionByPlugin holds if one of the API server's own admission plugins rejects pods, such as PodSecurity.
// Its flags configure those, and not a webhook, a policy or a quota.
func rootIsRejectionByPlugin(x *pair) bool {
	root := &x.failure.Root
	namesObject := len(root.Values(c.Webhook))+len(root.Values(c.Policy)) > 0
	return root.Observation.Kind == c.PodsRejected && x.failure.Condition == c.AdmissionDenied && !namesObject
}

// maySettingCauseRoot holds unless the failure is one of load, hardware or the network.
func maySettingCauseRoot(x *pair) bool {
	root := &x.failure.Root
	isUnexplained := rootIsFunction(x) && x.failure.Condition == root.Observation.Kind
	stopsServedFunction := x.servesAny(func(f function.Function) bool {
		return x.failure.Search.Subject.IsAddOnOf(f) || root.Has(f.Stopped())
	})
	isKnownEffect := rootIsClientFault(x) || slices.Contains(changeEffects, x.failure.Condition)
	return isUnexplained || stopsServedFunction || isKnownEffect
}

func leadsAgain(x *pair) bool { return x.failure.Search.Run.LeadsAgain() }

// ServerIsBack is attached to the error of a client whose server works again with its present settings.
type ServerIsBack struct{}

func rootAwaitsRetry(x *pair) bool { return checks.HasAttachment[ServerIsBack](x.failure.Root) }
