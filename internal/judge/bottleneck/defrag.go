package bottleneck

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// defragmenting returns the members that were defragmented in the window, if the API server waits for one of them.
func (d delay) defragmenting() (causes []int) {
	isAwaited := func(node string) bool { return node == d.slow.Target.Node || d.Etcd.On(d.slow.Target.Node) == nil }
	delaysClients := func(node string) bool { return isAwaited(node) || d.waitsForEtcd(node) }
	for _, i := range d.of(etcdchecks.DefragInflight, delaysClients) {
		f := d.findings[i]
		_, isLogged := d.loggedDefragmentation(nodeOf(f))
		meanWait, isTimed := f.Measured(c.Mean)
		isTooShort := isTimed && !diagnose.IsLongEnough(meanWait, inStorage(d.slow))
		if (f.Status != checks.OK || isLogged) && !isTooShort {
			causes = append(causes, i)
		}
	}
	// The backend is locked, and Raft goes on: even a leader holds up only its own clients.
	if !slices.ContainsFunc(causes, func(i int) bool { return isAwaited(nodeOf(d.findings[i])) }) {
		return nil
	}
	return causes
}

// loggedDefragmentation returns a member's message about one in the window. Older captures have a short one between the
// samples only in the log.
func (w *weighing) loggedDefragmentation(node string) (message checks.Finding, found bool) {
	for _, f := range slices.Backward(w.findings) {
		o := f.Observation
		isInWindow := !w.Start.IsZero() && o.During.To.After(w.Start)
		isMessage := o.Kind == c.Defragmenting && o.Logged
		if isMessage && isInWindow && nodeOf(f) == node {
			return f, true
		}
	}
	return message, false
}

func (w *weighing) describeDefragmentation(causes []int) {
	for _, i := range causes {
		v := w.edit(i)
		if isOver := !v.Status.Bad() && !w.findings[i].Has(c.InGrace); isOver {
			v.WithCause("defragmentation blocked requests during the run").Attach(DefragmentationOver{})
		}
		log, _ := w.loggedDefragmentation(nodeOf(w.findings[i]))
		measured, _ := w.findings[i].Measured(c.Latency)
		if longest, isLogged := log.Measured(c.Latency); isLogged && measured == 0 {
			v.Note(checks.NoteReason, "the longest defragmentation in the member's log took %s", checks.Seconds(longest))
		}
		v.Marks = slices.DeleteFunc(v.Marks, func(mark string) bool { return mark == string(c.InGrace) })
	}
}

// waitsForEtcd reports whether the requests of a node's API server to etcd are slow.
func (w *weighing) waitsForEtcd(node string) bool {
	return slices.ContainsFunc(w.Budgets, func(b budget.Budget) bool { return b.Target.Node == node && inStorage(b) >= slowMean/2 })
}
