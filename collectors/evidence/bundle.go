package evidence

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/interpret"
	"github.com/ktriage/ktriage/internal/lazyregexp"
)

// restless is the restart count from which a pod that is Ready may be between two crashes.
const restless = 3

// podLogPath matches where the kubelet and the tools that make bundles put the logs of containers.
var podLogPath = lazyregexp.New(`(^|/)(pods?|containers|kubernetes-logs|pod-logs)/| \[[0-9a-f]{12,}\]$`)

// isBundle reports whether a tool collected the files. Not everything in them was then chosen for what it says.
func (e *Evidence) isBundle() bool {
	return slices.ContainsFunc(e.logs, func(l logs.Log) bool { return podLogPath().MatchString(l.Path()) }) ||
		slices.ContainsFunc(e.held("v1", "Pod"), func(o *object) bool {
			return o.listed && o.GetNamespace() == "kube-system" || strings.HasPrefix(o.GetNamespace(), "openshift-") && strings.Contains(o.file, "/")
		})
}

// placeLogs relates the logs of containers to the pods that were collected with them. Such a log was
// read when the others were, so its silence lasts until then. No other file says anything about it.
func (e *Evidence) placeLogs() {
	byName, byProgram := map[string]objectRef{}, map[interpret.Emitter]bool{}
	ready := func(ref objectRef) bool { return e.health[ref] == healthy && e.restarts[ref] < restless }
	for ref := range e.health {
		if ref.kind != podKind {
			continue
		}
		if other, ok := byName[ref.name]; !ok || ready(other) {
			byName[ref.name] = ref
		}
		if program := interpret.StaticPodOf(ref.namespace, ref.name); program != "" {
			all, seen := byProgram[program]
			byProgram[program] = ready(ref) && (all || !seen)
		}
	}
	var collected []*logs.Log
	until := e.observed
	for i := range e.logs {
		l := &e.logs[i]
		named := false
		for part := range strings.FieldsFuncSeq(l.Path(), func(r rune) bool { return r == '/' || r == '_' }) {
			if ref, ok := byName[part]; ok {
				named, l.Ready = true, ready(ref)
			}
		}
		if !named {
			l.Ready = byProgram[interpret.Emitter(l.Role)]
		}
		if named || podLogPath().MatchString(l.Path()) {
			if collected = append(collected, l); l.Last.After(until) {
				until = l.Last
			}
		}
	}
	roots := map[string]bool{}
	for _, l := range collected {
		if roots[root(l)] = true; !l.Exited && !l.Truncated && !l.Period {
			l.Until = until
		}
	}
	for i := range e.logs {
		l := &e.logs[i]
		l.Excerpt = !roots[root(l)]
		// A journal beside them was read then too. Whole hours may be its time zone.
		if journal := !l.Excerpt && l.Until.IsZero() && !l.Last.IsZero(); journal && !l.Exited && !l.Truncated && !l.Period {
			l.Until = l.Last.Add(max(0, until.Sub(l.Last)) % time.Hour)
		}
	}
}

// root is the directory, archive or file of several logs that a log was collected in.
func root(l *logs.Log) string {
	first, _, _ := strings.Cut(l.Path(), "/")
	return first
}
