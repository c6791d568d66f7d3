package setup

import (
	"cmp"

	"k8s.io/apimachinery/pkg/api/resource"
)

// An Exercise is work that the cluster is made to do before and after an edit. Edit journals store its value, and
// --skip-exercise takes it.
type Exercise string

// The exercises.
const (
	TryRead          Exercise = "read"
	TryWrite         Exercise = "write"
	TryIdentities    Exercise = "component-access"
	TryDenial        Exercise = "authorization"
	TryEarlierTokens Exercise = "earlier-tokens"
	TryNewToken      Exercise = "new-token"
	TryAggregation   Exercise = "aggregated-apis"
	TryAPIEndpoint   Exercise = "api-endpoint"
	TryServerNames   Exercise = "server-names"
	TryPodLogs       Exercise = "pod-logs"
	TryEtcdAlarms    Exercise = "etcd-alarms"
	TryEtcdPeers     Exercise = "etcd-peers"
	TryDNS           Exercise = "dns"
	TryAdmit         Exercise = "admit"
	TryReconcile     Exercise = "reconcile"
	TrySchedule      Exercise = "schedule"
	TryStartPods     Exercise = "start-pods"
	TryEndpoints     Exercise = "endpoints"
	TryServices      Exercise = "services"
	TryServiceDNS    Exercise = "service-dns"
	TryNodeReady     Exercise = "node-ready"
	TryRunningPods   Exercise = "running-pods"
	TryLeadership    Exercise = "leadership"
)

// A Proof says what shows that a new value works.
//
// Most settings have none. Their effect comes later (timeouts, compaction, certificate signing), reaches clients elsewhere
// (OIDC, ciphers, ports), or is wider than any exercise (feature gates, --controllers, encryption).
type Proof struct {
	// MainJob requires the program to do its main job, such as scheduling a pod.
	MainJob   bool
	Exercises []Exercise

	exists  bool
	isLimit bool       // a lower value may pass on an idle cluster, and fail under load
	when    changeTest // nil for every change
}

var (
	// byProbes is for a setting that affects no function of a process that runs and passes its probes.
	byProbes  = Proof{exists: true}
	byMainJob = Proof{exists: true, MainJob: true}
)

func by(exercises ...Exercise) Proof { return Proof{exists: true, Exercises: exercises} }

func (p Proof) unlessLowered() Proof {
	p.isLimit = true
	return p
}

func (p Proof) only(when changeTest) Proof {
	p.when = when
	return p
}

// Covers reports whether the proof applies to a change.
func (p Proof) Covers(change Change) bool { return p.exists && (p.when == nil || p.when(change)) }

// LowersLimit reports whether a change may make the row's limit tighter.
func (r *Row) LowersLimit(change Change) bool {
	if !r.Proof.isLimit || cmp.Or(change.To, r.Unset) == Unlimited {
		return false
	}
	from, errFrom := resource.ParseQuantity(cmp.Or(change.From, r.Unset))
	to, errTo := resource.ParseQuantity(cmp.Or(change.To, r.Unset))
	// For several flags, zero or less means no limit, or the default.
	wasOff := from.Sign() < 0 || (from.Sign() == 0 && change.To != "")
	return errFrom != nil || errTo != nil || to.Cmp(from) < 0 || wasOff
}
