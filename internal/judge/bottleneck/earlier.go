package bottleneck

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/budget"
	"github.com/ktriage/ktriage/internal/model/timeline"
)

// endEarlier ends the delays and timeouts that logs, Events and counters date before the window, where the window shows
// that requests are fast again. Silence alone would need longer to tell. Trouble that recurs stays, as dormant.
func (w *weighing) endEarlier() {
	if w.Start.IsZero() {
		return
	}
	for i, f := range w.findings {
		x := f.Observation.Course
		isEarlier := !x.Last.IsZero() && x.Last.Before(w.Start) && !f.Has(timeline.Floating)
		if f.Status != checks.Warning || f.Observation.Over() || !isEarlier || !w.isFastNow(f) {
			continue
		}
		if x.Dormant = x.Phase == c.PhaseRecurring; !x.Dormant {
			x.Phase, x.Reason = c.PhaseEnded, "requests have been fast since then"
			if !w.isFast(nodeOf(f), inStorage) && f.Observation.Kind == c.WALFsyncSlow {
				x.Reason = "fsync has been fast since then"
			}
		}
		timeline.SetCourse((*checks.Finding)(w.revise(i)), x)
	}
}

// isFastNow reports whether a finding is about slow or timed-out requests, and those requests are fast in the window.
func (w *weighing) isFastNow(f checks.Finding) bool {
	switch k := f.Observation.Kind; {
	case f.Has(c.Fatal):
		return false
	case k == c.WALFsyncSlow && w.hasFastDisk(nodeOf(f)):
		return true
	case k == c.EtcdSlow, k == c.StorageSlow, k == c.WALFsyncSlow, k == c.BackendCommitSlow, k == c.MemberStalled, diagnose.IsEtcdTimeout(f),
		(k == c.PodFailing || k == c.TLSFailing) && diagnose.IsTimeout(f): // the health checks ask etcd
		return w.isFast(nodeOf(f), inStorage)
	case (k == c.LeaseRequestsFail || k == c.APIUnreachable) && diagnose.IsTimeout(f):
		return w.Start.Sub(f.Observation.Course.Last) >= leaseRetry && w.isFast(w.serverOf(f), sharedByClients)
	case k == c.PeerUnreachable && f.Observation.Logged && f.Has(c.TimedOut): // etcd's prober would have logged it again
		return w.Start.Sub(f.Observation.Course.Last) >= leaseRetry && w.isFast(nodeOf(f), inStorage)
	case (k == c.StorageFailing || k == c.EtcdRequestsFail) && f.Observation.Says < c.GivesReason: // a rejected write may be retried much later
		return w.isFast(nodeOf(f), inStorage) && w.countsNoEtcdErrors(nodeOf(f))
	case k == c.APISlow, k == c.APITimeouts:
		return w.isFast(nodeOf(f), func(b budget.Budget) float64 { return b.Seconds })
	}
	return false
}

// serverOf returns the node of the API server that a client's requests are judged by: its own or, if no
// API server was measured there, "" for all of them.
func (w *weighing) serverOf(client checks.Finding) string {
	node := nodeOf(client)
	if slices.ContainsFunc(w.Budgets, func(b budget.Budget) bool { return isOfRequests(b) && b.Target.Node == node }) {
		return node
	}
	return ""
}

func (w *weighing) hasFastDisk(node string) bool {
	m := w.Etcd.On(node)
	return m != nil && m.Fsync.Window.Count >= fewestNormal && m.Fsync.Window.Mean() < notableMean/2
}

// leaseRetry is the time in which a failing renewal is logged again: the default renew deadline.
const leaseRetry = 10 * time.Second

// sharedByClients is the time that any client's request would take. It leaves out the APF queues, and the API server's own
// time in a write, which includes a client's upload. An API server that is slow itself shows in the reads.
func sharedByClients(b budget.Budget) float64 {
	if b.Work == budget.Write {
		return inStorage(b) + b.Find(budget.Admission).Seconds
	}
	return b.Seconds - b.Find(budget.Queue).Seconds
}

func inStorage(b budget.Budget) float64 { return b.Find(budget.Storage).Seconds }

// isFast reports whether a part of the requests is fast on a node's API server, or on all if the node is "". That takes
// writes, as reads do not wait for a disk.
func (w *weighing) isFast(node string, seconds func(budget.Budget) float64) bool {
	writes := 0.0
	for _, b := range w.Budgets {
		switch {
		case !isOfRequests(b), node != "" && b.Target.Node != node:
		case seconds(b) >= slowMean/2:
			return false
		case b.Work == budget.Write && seconds(b) > 0:
			writes += b.Count
		}
	}
	return writes >= fewestNormal/2
}
