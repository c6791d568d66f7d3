package diagnose

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

// rejects says which requests a cause fails, and with which status. With
// [needed], it models "X's requests for resource R are rejected by Y" for every
// client and every Y.
var rejects = clause{cause: func(t *topology, p *prediction) bool {
	switch {
	case slices.Contains(denied, p.kind):
		return p.narrowToNamed()
	case p.kind == c.AdmissionDenied, p.kind == c.QuotaExceeded:
		p.codes = []string{"400", "403", "422"}
		return p.narrowToNamed()
	case p.kind == c.APFRejecting:
		p.codes, p.resources = []string{"429"}, nil
		return true
	}
	p.codes = []string{"5xx"}
	switch {
	case slices.Contains(brokenWebhook, p.kind):
		return intercepted.cause(t, p)
	case p.kind == delayed:
		return true
	case p.kind == c.APIErrors:
		p.narrowToNamed()
		return p.steps == 0
	}
	p.resources = nil
	return true
}}

// sameResource requires that cause and effect name the same resource.
var sameResource = ifEffect(func(_ *topology, p *prediction, e *observation) bool {
	return overlap(c.Resource, p.values(c.Resource), e.Values(c.Resource))
})

// narrowToNamed keeps the resources that the cause names, or all if most requests
// fail. It reports whether either is the case.
func (p *prediction) narrowToNamed() bool {
	if p.has(c.Most) || p.source.number(c.Ratio) >= 0.5 {
		p.resources = nil
		return true
	}
	return len(p.resources) > 0
}

// needed requires that the affected requests are ones that the effect depends on.
var needed = byEffect(
	when(with(leaseTrouble, c.LeaseRequestsFail, c.NoLeader), affects("leases")),
	when(kinds{c.APILeaseStale}, affects("leases"), to(c.APIServer)),
	when(kinds{c.ProcessUnhealthy}, affects("leases"), to(elected...), sometimes),
	when(kinds{c.NodesSilent, c.NodeLeaseStale}, affects("leases"), manyNodes),
	when(kinds{c.NodeNotReady, c.NodeNotRegistered}, affects("nodes", "nodes/status"), manyNodes),
	when(with(schedulerBehind, c.PodsNotScheduled), affects("pods/binding", "pods/status"), to(c.Scheduler)),
	when(with(controllersBehind, c.ControllerSlow, c.NotReconciled, c.DiscoveryFailing),
		affects("pods", "replicasets", "endpointslices"), to(c.Controllers), sometimes),
)

// responsible requires that the work left undone is the failed component's.
var responsible = byEffect(
	when(kinds{c.NotReconciled, c.ControllersLagging}, from(c.Controllers), to(c.Controllers), itself),
	when(kinds{c.PodsNotScheduled}, from(c.Scheduler), to(c.Scheduler), itself),
	when(kinds{c.NodeUninitialized, c.CloudResourcePending}, from(c.CloudController), sometimes),
)

// own limits an effect to the program that can be in that condition.
var own = byEffect(
	when(kinds{c.MemberStalled, c.EtcdSlow, c.MemberLagging}, to(c.Etcd)),
	when(kinds{c.APIStalled, c.APISlow, c.EtcdUnreachable}, to(c.APIServer)),
	when(kinds{c.KubeletDown}, to(c.Kubelet)),
	when(kinds{c.RuntimeDown}, to(c.Runtime)),
)

var toThatServer = byEffect(
	when(kinds{c.APIUnreachable}, server(c.APIServer)),
	when(kinds{c.EtcdUnreachable}, server(c.Etcd)),
)

var byThatFlag = byEffect(
	when(kinds{c.SigningKeyChanged}, causeHas(c.FlagName, "service-account-")),
	when(kinds{c.ObjectUndecodable, c.EncryptionFailing}, causeHas(c.FlagName, "encryption-provider-")),
)

// readsGroup requires that a controller depends on an unavailable API group.
var readsGroup = byEffect(
	when(kinds{c.DiscoveryFailing}, lasting),
	when(kinds{c.NotReconciled}, effectHas(c.Queue, "garbage")),
	when(kinds{c.AutoscalingFailing}, causeHas(c.GroupVersion, "metrics.k8s.io", "custom.metrics.", "external.metrics.")),
)

// signatures are the marks that a cause leaves on its effects: a status code, a
// failing health check, a taint.
var signatures = map[c.Key]map[c.Kind][]string{
	c.Code: {
		c.NoSpaceAlarm: {"ResourceExhausted"}, c.DataCorrupt: {"DataLoss"},
		c.ObjectUndecodable: {"429", "5"}, c.ConversionFailing: {"429"},
	},
	c.HealthCheck: {
		storageProbe: {"etcd"}, c.EtcdUnreachable: {"poststarthook/", "informer-sync"},
		c.EncryptionFailing: {"kms-"}, c.ObjectUndecodable: {"informer-sync", "poststarthook/storage-readiness"},
	},
	c.Taint: {
		c.NodeNotReady: conditionTaints, c.NodesSilent: conditionTaints, c.NodePressure: conditionTaints,
		c.NodeUninitialized: {"node.cloudprovider.kubernetes.io/"},
	},
}

// signature requires the cause's mark on the effect. An effect need not report a
// status code, and an API server without etcd may not get to list its checks.
func signature(k c.Key) clause {
	return ifEffect(func(_ *topology, p *prediction, e *observation) bool {
		if len(e.Values(k)) == 0 {
			return e.Logged || k == c.Code || p.parent == c.EtcdUnreachable
		}
		return anyPrefix(e.Values(k), signatures[k][p.parent])
	})
}

// namesNoFlag requires a measured cause, and an error that blames no flag or feature gate instead.
var namesNoFlag = clause{observed: true, masks: true, effect: func(_ *topology, p *prediction, e *observation) bool {
	named := slices.Concat(e.Values(c.UnknownFlag), e.Values(c.InvalidFlag), e.Values(c.RejectedGate))
	return !p.source.Logged && !p.source.hypothetical && p.source.Status == checks.Critical && len(named) == 0
}}
