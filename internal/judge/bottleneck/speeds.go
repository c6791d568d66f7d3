package bottleneck

import (
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/judge/ending"
)

// endEarlier ends the earlier delays and timeouts that the window's requests rule out.
func (w *weighing) endEarlier() {
	w.findings = ending.Evidence{Start: w.Start}.ByLatency(w.findings, w)
}

func (w *weighing) AreRequestsFast(node string) bool {
	return w.isFast(node, func(b budget.Budget) float64 { return b.Seconds })
}

func (w *weighing) IsStorageFast(node string) bool { return w.isFast(node, inStorage) }

// IsFastForClients goes by the API server on a client's node or, if none was measured there, by all of them.
func (w *weighing) IsFastForClients(node string) bool {
	if !slices.ContainsFunc(w.Budgets, func(b budget.Budget) bool { return isOfRequests(b) && b.Target.Node == node }) {
		node = ""
	}
	return w.isFast(node, sharedByClients)
}

func (w *weighing) IsDiskFast(node string) bool {
	m := w.Etcd.On(node)
	return m != nil && m.Fsync.Window.Count >= fewestNormal && meanFsync(m) < notableMean/2
}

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
