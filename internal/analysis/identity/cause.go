package identity

import (
	"cmp"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A Cause is a condition, with any details that tell it from other causes of the same owner.
type Cause string

// Condition returns the cause without its details.
func (cause Cause) Condition() c.Kind {
	kind, _, _ := strings.Cut(string(cause), "/")
	return c.Kind(kind)
}

func (cause Cause) with(detail string) Cause {
	if detail == "" {
		return cause
	}
	return cause + "/" + Cause(detail)
}

// includes reports whether other is the same cause, perhaps with more details.
func (cause Cause) includes(other Cause) bool {
	return strings.HasPrefix(string(other)+"/", string(cause)+"/")
}

// views lists the conditions that are stages or views of another one.
var views = map[c.Kind][]c.Kind{
	c.ProcessDown: {
		c.ProcessFrozen, c.ProcessUnhealthy, c.ProcessRestarting, c.PodFailing, c.FatalError,
		c.APINotReady, c.APINotLive, c.NoLeader, c.LeaseNotRenewed, c.LeaseHolderGone,
		c.KubeletDown, c.RuntimeDown, c.NodeNotReady, c.NodeLeaseStale, c.NodeFlapping, c.NodesSilent,
	},
	c.ConfigInvalid: {
		c.ConfigDrift, c.FileMissing, c.MountMissing, c.ManifestInvalid, c.EndpointWrong, c.RuntimeMisconfigured,
	},
	c.DiskSlow:            {c.WALFsyncSlow, c.BackendCommitSlow},
	c.DBNearQuota:         {c.NoSpaceAlarm},
	c.SeatsExhausted:      {c.RequestsQueued, c.LeaseRequestsQueued, c.APFRejecting, c.APIThrottling},
	c.WebhookFailing:      {c.WebhookBackendMissing, c.WebhookSkipped, c.WebhookSlow, c.WebhookDeadlock},
	c.QueueBacklog:        {c.QueueSlow},
	c.DeletionStuck:       {c.FinalizerStuck},
	c.PodIPsExhausted:     {c.PodIPsLeaked},
	c.WorkloadUnavailable: {c.PodsNotStarting},
}

// viewed maps each view to its condition.
var viewed = func() map[c.Kind]c.Kind {
	conditions := map[c.Kind]c.Kind{}
	for kind, all := range views {
		for _, view := range all {
			conditions[view] = kind
		}
	}
	return conditions
}()

// observed returns the most specific condition that a finding reports.
func observed(f checks.Finding) c.Kind {
	o := f.Observation
	if trait.ClassOf(o.Blames) >= max(trait.ClassOf(o.Kind), trait.Located) {
		return o.Blames
	}
	return cmp.Or(o.Kind, c.Anomaly) // a rule from the configuration need not name a condition
}

// conditionOf returns the condition of which a finding reports a stage or a view.
func conditionOf(f checks.Finding) c.Kind {
	kind := observed(f)
	switch {
	case f.Has(OfDefaultRBAC):
		return c.RBACDenied
	case kind == c.ConfigChanged && (!isChangeOfObject(f) || isWorkload(f.Subject.Kind)): // its log says the same later
		return c.ConfigInvalid
	case kind == c.Hazard && isAboutCertificate(f):
		return c.CertExpired
	case kind == c.EtcdNoLeader && nodeOf(f) == "":
		return c.QuorumLost
	}
	return cmp.Or(viewed[kind], kind)
}

func isChangeOfObject(f checks.Finding) bool { return f.Change != nil && f.Change.Object != "" }

func isAboutCertificate(f checks.Finding) bool {
	isCertificateFile := f.Subject.Kind == c.RefFile && f.Target.Component == collectors.Certificates
	return f.Subject.Kind == c.RefCertificate || isCertificateFile
}

func causeOf(f checks.Finding, kind c.Kind, owner c.Ref) Cause {
	switch {
	case kind == c.Hazard, kind == c.Anomaly: // only the check says what is wrong
		return Cause(kind).with(string(f.Check))
	case kind == c.ProcessDown && owner.Kind == KindWorkload:
		return Cause(c.WorkloadUnavailable)
	case observed(f) == c.ManifestInvalid: // a wrong setting in the same manifest shows only after this is repaired
		return Cause(kind).with("manifest")
	case kind == c.PodsUnschedulable:
		return Cause(kind).with(cmp.Or(f.Values(Reason)...))
	}
	return Cause(kind)
}
