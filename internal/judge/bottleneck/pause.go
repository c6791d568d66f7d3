package bottleneck

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/revise"
)

// stallingShortages returns what takes the CPU or memory of a node whose etcd or API server pauses, or does not respond in time.
func (w *weighing) stallingShortages() []int {
	causes := slices.DeleteFunc(w.limits(""), func(i int) bool {
		return !w.findings[i].Has(c.Failure) || !w.isUnresponsive(nodeOf(w.findings[i]))
	})
	for _, i := range w.pausedServers("") {
		if node := nodeOf(w.findings[i]); node != "" {
			causes = append(causes, w.ownShortage(node)...)
		}
	}
	slices.Sort(causes)
	return slices.Compact(causes)
}

// shortagesBehindTimeouts returns what takes the CPUs of the only node on which the run's own requests timed out.
func (w *weighing) shortagesBehindTimeouts() []int {
	for _, i := range w.competitors("") {
		if node := nodeOf(w.findings[i]); w.timesOutOnlyOn(node) {
			return w.ownShortage(node)
		}
	}
	return nil
}

// pausedServers returns the findings about API servers that leave requests unread, on a node or on any if that is "".
// Behind a slow link, that is the network's doing.
func (w *weighing) pausedServers(node string) []int {
	return w.matching(func(f checks.Finding) bool {
		isPause := f.Observation.Kind == c.APIStalled && meanOf(f) > 0
		return isPause && isOn(f, node) && !w.isBehindSlowLink(nodeOf(f), meanOf(f))
	})
}

// showPauses makes a short pause a symptom of the limit or the competing process on its node.
func (w *weighing) showPauses() {
	for _, cause := range w.causes {
		if f := w.findings[cause]; isShortage(f) && nodeOf(f) != "" {
			for _, i := range w.pausedServers(nodeOf(f)) {
				w.edit(i).Observation.State = c.Present
				revise.Grade(&w.findings[i], checks.Warning, "the pauses come from a shortage on the same node")
			}
		}
	}
}

func isShortage(f checks.Finding) bool {
	return slices.Contains([]c.Kind{c.CPUThrottled, c.CPUStarved, c.MemoryLow}, f.Observation.Kind)
}

// isBehindSlowLink reports whether the links of a node's etcd member are slow enough to account for a delay.
func (w *weighing) isBehindSlowLink(node string, delay float64) bool {
	m := w.Etcd.On(node)
	if m == nil || w.mayPause(node) || !slices.Contains(w.Etcd.SlowEnds(), m.Name) {
		return false
	}
	return slices.ContainsFunc(w.Etcd.SlowLinks(), func(l budget.Link) bool {
		return l.Has(m.Name) && l.Source != budget.EarlierProbes && l.RTT >= max(notableMean, delay)
	})
}

// longPauses returns the API servers that pause for long, or on whose node other requests of the run timed out.
func (w *weighing) longPauses() []int {
	return slices.DeleteFunc(w.pausedServers(""), func(i int) bool {
		return !w.findings[i].Status.Bad() && !w.timesOut(nodeOf(w.findings[i]))
	})
}

func (w *weighing) hasLongPause() bool { return len(w.longPauses()) > 0 }

// timesOut reports whether a request of the run to any component on a node got no response in time.
func (w *weighing) timesOut(node string) bool {
	return node != "" && slices.ContainsFunc(w.findings, func(f checks.Finding) bool {
		return f.Gap != nil && f.Gap.Kind == collectors.ResponseTimeout && nodeOf(f) == node
	})
}

// timesOutOnlyOn reports whether several components on a node were too slow for the run, and none on another node.
func (w *weighing) timesOutOnlyOn(node string) bool {
	late := map[collectors.Component]bool{}
	for _, f := range w.findings {
		if f.Gap == nil || !slices.Contains(lateResponses, f.Gap.Kind) || nodeOf(f) == "" {
			continue
		}
		if nodeOf(f) == node {
			late[f.Target.Component] = true
		} else if f.Viewpoint != node { // a starved collector times out by itself
			return false
		}
	}
	return len(late) > 1
}

var lateResponses = []collectors.Kind{collectors.ResponseTimeout, collectors.TLSTimeout, collectors.NoReaction}

// pausedMembers returns the members that answer their peers' probes late, and whose API server no longer responds. A probe
// touches no disk, so their slow fsyncs are part of the pauses.
func (w *weighing) pausedMembers() (causes []int) {
	for _, i := range w.of(etcdchecks.MemberStalled, w.isUnresponsive) {
		if f := w.findings[i]; f.Status.Bad() && meanOf(f) >= slowMean && !w.Etcd.HasKernelRTT() {
			causes = append(causes, i)
		}
	}
	return causes
}

func (w *weighing) isUnresponsive(node string) bool {
	return slices.ContainsFunc(w.findings, func(f checks.Finding) bool {
		failsReads := f.Observation.Kind == c.ReadsFail && f.Status.Bad()
		return (failsReads || diagnose.IsUnresponsive(f)) && nodeOf(f) == node
	})
}
