package report

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

// A Restart is the latest start of a control-plane process.
type Restart struct {
	Program condition.Program `json:"program"`
	Node    string            `json:"node"`
	At      time.Time         `json:"at"`
	// Planned is set if it was the first start after the certificates of its node were renewed, as in an upgrade.
	Planned bool `json:"planned,omitempty"`
}

// These are heuristics.
const (
	// stopping is how long before its start a process may have been down or shutting down.
	stopping = 2 * time.Minute
	// settling is how long its clients may take to recover. An add-on loses its Lease, exits, and waits for its back-off.
	settling = 3 * time.Minute
	// These are how soon after a renewal the processes are restarted, or their pods replaced.
	renewalToRestart     = 30 * time.Minute
	renewalToReplacement = 10 * time.Minute
)

// Covers reports whether a period began and ended with the restart.
func (r Restart) Covers(p Period) bool {
	return !p.From.Before(r.At.Add(-stopping)) && !p.To.After(r.At.Add(settling))
}

// IsSettling reports whether trouble at some time may be a passing effect of the restart. That needs a planned one, or that of
// an API server: its clients then lose their Leases and their watches.
func (r Restart) IsSettling(at time.Time) bool {
	return (r.Planned || r.Program == condition.APIServer) && r.Covers(Period{From: at, To: at})
}

// restartsAround returns the starts with which one of the problems ended, and those that are still settling.
func restartsAround(s *collectors.Snapshot, ended []Problem) (restarts []Restart) {
	instances, _ := cluster.Instances.One(s)
	for _, i := range instances {
		r := Restart{Program: condition.Program(i.Role), Node: i.Node, At: i.Started.UTC()}
		chain, gap := inventory.Served.Of(s, inventory.Server{Kind: inventory.APIServer, Name: i.Node, Node: i.Node}.Target())
		if gap == nil && len(chain) > 0 {
			r.Planned = slices.ContainsFunc(IssueTimes(chain.Leaf()), func(at time.Time) bool { return isFirstStartAfter(i, at) })
		}
		endsWithIt := func(p Period) bool { return r.Covers(Period{From: p.To, To: p.To}) }
		isSettling := i.Restarts > 0 && r.IsSettling(s.At)
		if isSettling || slices.ContainsFunc(ended, func(p Problem) bool { return slices.ContainsFunc(p.Times(), endsWithIt) }) {
			restarts = append(restarts, r)
		}
	}
	return restarts
}

// IssueTimes returns when kubeadm may have issued a certificate. It backdates notBefore by five minutes. Before 1.31 it copied
// the CA's notBefore, and the certificate expired after 365 days.
// Source: k8s.io/kubernetes, cmd/kubeadm/app/phases/certs/renewal and app/util/pkiutil.
func IssueTimes(c collectors.Cert) []time.Time {
	return []time.Time{c.NotBefore.Add(5 * time.Minute), c.NotAfter.Add(-365 * 24 * time.Hour)}
}

// isFirstStartAfter requires a process that was told to stop. A pod that was replaced does not say how its predecessor ended, or when that began.
func isFirstStartAfter(i cluster.Instance, renewal time.Time) bool {
	delay := i.Started.Sub(renewal)
	if i.LastExit == "" {
		return 0 <= delay && delay <= renewalToReplacement
	}
	wasStopped := timeline.RestartsOf(i, i.Started).Orderly || timeline.WasKilled(i)
	return 0 <= delay && delay <= renewalToRestart && i.LastExited.Add(-i.LastRan).Before(renewal) && wasStopped
}
