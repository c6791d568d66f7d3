package lookback

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// Default is how far a run looks back.
const Default = time.Hour

// A SignalID names a signal in stored states, so it never changes.
type SignalID string

// A Signal is something whose every occurrence is a sign of trouble.
type Signal struct {
	ID        SignalID
	Component collectors.Component // whose metrics count it; empty if objects show it
	Family    string
	Renamed   string        // the name of Family in later releases, if it is a counter that has another
	Above     float64       // of a histogram, the bucket edge above which an observation counts
	Labels    []string      // that Match and Label read
	Match     metrics.Match // nil for all series
	Selector  string        // PromQL matchers that Match implies, where it leaves out most series
	Label     string        // its values are counted apart

	check checks.ID
	kind  c.Kind
	key   c.Key // the attribute that a value of Label is
	// noun is what is counted, or empty for times. In says, %[1]s is that count and %[2]s the value of Label.
	diagnosis, noun, says string

	// least is the count from which one episode is a problem by itself; 0 if it never is. All are heuristics.
	least float64
	// longest is the delay in seconds from which one logged occurrence is enough; 0 if there is none.
	longest float64
	// outOf is the family that counts all requests, if errors are to be expected in proportion to them.
	outOf string
	// logged is set if only a log tells whether it was bad enough.
	logged bool
	// restarts is set if an orderly restart of etcd or of an API server produces it.
	restarts bool
	// summed is set if least applies to the whole period, as each episode is a single occurrence.
	summed bool
	// shared is set if every instance counts the same occurrences.
	shared bool
	// lines are the conditions of log lines that report it; effects those of lines that it leads to.
	lines, effects []c.Kind
	// ambiguous are effects that have other common causes: slow applies also come from CPU starvation and slow peers.
	ambiguous []c.Kind
	// implied is set if each line of an effect stands for an occurrence.
	implied bool
}

const (
	walFsync     = "etcd_disk_wal_fsync_duration_seconds"
	etcdRequests = "etcd_request_duration_seconds"
	apiRequests  = "apiserver_request_total"
	webhookCalls = "apiserver_admission_webhook_admission_duration_seconds"
)

// Signals lists the signals of metrics. Of two with the same check, the first that is a problem is reported.
var Signals = []*Signal{{
	ID: "wal-fsync-1s", Component: collectors.Etcd, Family: walFsync, Above: 1.024,
	check: "etcd-wal-fsync-slow", kind: c.WALFsyncSlow, diagnosis: "slow disk: ", noun: "WAL fsync", says: "%[1]s took over 1s",
	least: 1, lines: []c.Kind{c.WALFsyncSlow}, // it outlasts the default election timeout
}, {
	ID: "wal-fsync-256ms", Component: collectors.Etcd, Family: walFsync, Above: 0.256,
	check: "etcd-wal-fsync-slow", kind: c.WALFsyncSlow, diagnosis: "slow disk: ", noun: "WAL fsync", says: "%[1]s took over 256ms",
	least: 20, outOf: walFsync + "_count", ambiguous: []c.Kind{c.EtcdSlow},
}, {
	ID: "backend-commit-1s", Component: collectors.Etcd, Family: "etcd_disk_backend_commit_duration_seconds", Above: 1.024,
	check: "etcd-backend-commit-slow", kind: c.BackendCommitSlow, noun: "backend commit", says: "%[1]s took over 1s",
	least: 3, restarts: true, effects: []c.Kind{c.WALFsyncSlow}, ambiguous: []c.Kind{c.EtcdSlow},
}, {
	ID: "late-heartbeats", Component: collectors.Etcd, Family: "etcd_server_heartbeat_send_failures_total",
	check: "etcd-heartbeat-failures", kind: c.MemberStalled, diagnosis: "member stalled: ", noun: "heartbeat", says: "sent %[1]s late",
	least: 20, longest: 1, logged: true, restarts: true, lines: []c.Kind{c.MemberStalled},
}, {
	ID: "slow-applies", Component: collectors.Etcd, Family: "etcd_server_slow_apply_total",
	check: "etcd-apply-slow", kind: c.EtcdSlow, diagnosis: "slow apply: ", noun: "request", says: "%[1]s took over 100ms",
	least: 10, logged: true, restarts: true, lines: []c.Kind{c.EtcdSlow},
}, {
	ID: "leader-changes", Component: collectors.Etcd, Family: "etcd_server_leader_changes_seen_total",
	check: "etcd-leader-flapping", kind: c.LeaderChanges, says: "the leader changed %[1]s",
	least: 3, restarts: true, summed: true, shared: true, lines: []c.Kind{c.LeaderChanges}, // maintenance moves the leader away and back
}, {
	ID: "failed-proposals", Component: collectors.Etcd, Family: "etcd_server_proposals_failed_total",
	check: "etcd-proposals-failed", kind: c.EtcdRequestsFail, noun: "proposal", says: "%[1]s failed",
	least: 10, restarts: true, effects: []c.Kind{c.EtcdRequestsFail, c.LeaderChanges},
}, {
	ID: "etcd-requests-1s", Component: collectors.APIServer, Family: etcdRequests, Above: 1,
	Labels: []string{"operation"}, Match: func(x metrics.Series) bool { return apiserver.PointOp(x.Get("operation")) },
	check: "apiserver-etcd-latency", kind: c.StorageSlow, noun: "request", says: "%[1]s to etcd took over 1s",
	least: 10, outOf: etcdRequests + "_count", restarts: true, effects: []c.Kind{c.APISlow, c.StorageFailing}, implied: true,
}, {
	ID: "server-errors", Component: collectors.APIServer, Family: apiRequests,
	Labels: []string{"code", "verb", "group", "resource", "subresource"}, Match: serverError, Selector: `code=~"5.."`,
	check: "apiserver-5xx-ratio", kind: c.APIErrors, noun: "request", says: "%[1]s failed with a 5xx status",
	least: 20, outOf: apiRequests, restarts: true, effects: []c.Kind{c.StorageFailing, c.APITimeouts, c.WebhookFailing}, implied: true,
}, {
	ID: "apf-rejections", Component: collectors.APIServer, Family: "apiserver_flowcontrol_rejected_requests_total",
	Labels: []string{"priority_level"}, Label: "priority_level", key: c.Level,
	check: "apf-requests-rejected", kind: c.APFRejecting, noun: "request", says: "APF rejected %[1]s (429) at level %[2]s",
	least: 20, restarts: true, effects: []c.Kind{c.APIThrottling}, implied: true,
}, {
	ID: "webhook-errors", Component: collectors.APIServer, Family: apiserver.HookRejections[0], Renamed: apiserver.HookRejections[1],
	Labels: []string{"name", "error_type"}, Match: metrics.Eq("error_type", "calling_webhook_error"), Label: "name", key: c.Webhook,
	check: "webhook-failing-closed", kind: c.WebhookFailing, noun: "request", says: "%[1]s rejected: failed calling webhook %[2]s",
	least: 5, restarts: true, lines: []c.Kind{c.WebhookFailing},
}, {
	ID: "webhook-calls-2.5s", Component: collectors.APIServer, Family: webhookCalls, Above: 2.5,
	Labels: []string{"name"}, Label: "name", key: c.Webhook,
	check: "webhook-slow", kind: c.WebhookSlow, noun: "call", says: "%[1]s to webhook %[2]s took over 2.5s",
	least: 10, effects: []c.Kind{c.APISlow},
}}

// The signals of objects, which show the time of the last occurrence.
var (
	exits = &Signal{
		ID: "exits", check: "static-pod-crashloop", kind: c.ProcessRestarting, key: c.Component, says: "%[2]s restarted %[1]s", least: 1,
	}
	failedProbes = &Signal{
		ID: "failed-probes", check: "static-pod-probe-failing", kind: c.PodFailing, key: c.Component, says: "probe failed %[1]s",
		least: 3, restarts: true, // the kubelet's default failureThreshold
	}
	// One change of holder is what a standby is for.
	leaseChanges = &Signal{
		ID: "lease-transitions", check: "lease-flapping", kind: c.LeaseLost, key: c.Component, says: "changed holder %[1]s",
	}
	nodeRecoveries = &Signal{
		ID: "node-recoveries", check: "node-flapping", kind: c.NodeNotReady, says: "was not Ready, and recovered %[1]s",
		least: 3, summed: true, // once is a reboot
	}
)

var allSignals = slices.Concat(Signals, []*Signal{exits, failedProbes, leaseChanges, nodeRecoveries})

// signal returns nil for the ID of a later release.
func signal(id SignalID) *Signal {
	if i := slices.IndexFunc(allSignals, func(s *Signal) bool { return s.ID == id }); i >= 0 {
		return allSignals[i]
	}
	return nil
}

func serverError(x metrics.Series) bool {
	r := apiserver.Row{Code: x.Get("code"), Operation: apiserver.Operation{
		Verb: x.Get("verb"), Group: x.Get("group"), Resource: x.Get("resource"), Subresource: x.Get("subresource"),
	}}
	return r.Failed() && r.Ordinary()
}

// pause is the time without an occurrence that separates two episodes.
func (s *Signal) pause() time.Duration {
	if s.Above > 0 || s.logged {
		return logs.DelayPause
	}
	return logs.ErrorPause
}
