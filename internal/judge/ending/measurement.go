package ending

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/judge/assess"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// measurements indexes the findings about the present state by their condition.
func measurements(findings []checks.Finding) map[c.Kind][]*checks.Finding {
	measured := map[c.Kind][]*checks.Finding{}
	for i := range findings {
		if f := &findings[i]; !f.Observation.Logged && f.Status != checks.OutOfScope && !f.Observation.Ended() {
			measured[f.Observation.Kind] = append(measured[f.Observation.Kind], f)
		}
	}
	return measured
}

func (t trouble) isMessage() bool { return t.Observation.Logged && !t.Has(timeline.Recalled) }

// isEarlierMessage reports whether a message is older than the measurements. So is an undated line that was read from its node.
func (t trouble) isEarlierMessage() bool {
	isDated := !t.course.Last.IsZero() || t.Observation.Entity.Node != ""
	return t.isMessage() && !t.Start.IsZero() && t.silence() >= 0 && isDated
}

// hasStopped is false for a message whose next line may be yet to come.
func (t trouble) hasStopped() bool { return t.isEarlierMessage() && !t.Has(c.Ongoing) }

// hasSettled reports whether a warning that does not recur has been silent for a while.
func (t trouble) hasSettled() bool {
	return t.hasStopped() && !t.recurs() && t.silence() > timeline.Settle && t.Status != checks.Critical
}

// isMeasurable reports whether a measurement of the condition says something about the message.
func (t trouble) isMeasurable() bool {
	return !t.Has(c.Fatal) && !trait.Has(t.kind, trait.Heterogeneous)
}

func isRefutableState(t trouble) bool {
	return t.isEarlierMessage() && trait.Has(t.kind, trait.Refutable)
}

func isAlarm(t trouble) bool { return t.isEarlierMessage() && t.kind == c.NoSpaceAlarm }

func isConversionError(t trouble) bool { return t.hasStopped() && t.kind == c.ConversionFailing }

func isRecurringSign(t trouble) bool { return t.hasStopped() && t.recurs() && t.isMeasurable() }

func isSettledSign(t trouble) bool { return t.hasSettled() && t.isMeasurable() }

func isRefusedConnection(t trouble) bool {
	return t.hasSettled() && t.Has(c.Refused) && !t.Has(c.Fatal)
}

// isDeniedRead matches what a client logs while an API server starts, and denies all requests.
func isDeniedRead(t trouble) bool {
	return t.isEarlierMessage() && t.Has(c.Denied) && t.Has(c.OnRead) && !t.Has(c.Previous)
}

// isMissingCNI also matches in loose files: a node stays NotReady for as long as the plugin is missing.
func isMissingCNI(t trouble) bool {
	isInFiles := t.isMessage() && t.Start.IsZero() && !t.Has(c.Ongoing)
	return t.kind == c.CNINotReady && (t.hasStopped() || isInFiles)
}

// isStoppedRuntime matches what the kubelet logs while the runtime restarts. A runtime that hangs may answer one request and not the next.
func isStoppedRuntime(t trouble) bool {
	isSilent := t.isEarlierMessage() && !t.course.Last.IsZero() && t.silence() > runtimeRetry && !t.recurs()
	return t.kind == c.RuntimeDown && isSilent && !t.Has(c.TimedOut) && !t.Has(c.Fatal)
}

// isOfEarlierProcess matches an error of a process that has exited since. Damage to the data outlasts a restart, so a critical
// error must be the one that the process exited with.
func isOfEarlierProcess(t trouble) bool {
	if !t.isMessage() || t.Has(c.Ongoing) || t.recurs() {
		return false
	}
	isOld := t.silence() > timeline.Settle
	outlastsRestart := t.Has(c.Split) || (t.Status == checks.Critical && !t.Has(c.Fatal))
	isInPreviousLog := t.Has(c.Previous) && !outlastsRestart && (t.Start.IsZero() || isOld)
	isExit := t.Has(c.Fatal) || t.kind == c.ProcessRestarting
	return isInPreviousLog || (isExit && t.isEarlierMessage() && isOld)
}

func isMeasuredAbsent(t trouble) bool { return t.ruledOut(t.kind) }

func isNodeReady(t trouble) bool { return t.ruledOut(c.NodeNotReady) }

func isProcessHealthy(t trouble) bool {
	return t.ruledOut(c.ProcessDown, c.KubeletDown, c.ProcessRestarting, c.ProcessUnhealthy)
}

func wasNotRetried(t trouble) bool {
	return !t.course.Last.IsZero() && t.silence() > watchRetry && t.ruledOut(c.ProcessDown)
}

func passesAlarmCheck(t trouble) bool {
	isRaised := slices.ContainsFunc(t.measured[t.kind], func(m *checks.Finding) bool { return m.Status.Bad() })
	return !isRaised && slices.ContainsFunc(t.measured[c.ProcessUnhealthy], func(m *checks.Finding) bool { return m.Has(c.NoAlarm) })
}

// hasNoConverter looks for a view that listed the CRDs and had none to check. A node's own view may lack that list.
func hasNoConverter(t trouble) bool {
	return len(t.measured[t.kind]) == 0 && slices.ContainsFunc(t.all, func(m checks.Finding) bool {
		hadNone := m.Status == checks.OutOfScope && m.Gap != nil && m.Gap.Kind == "" && m.Gap.URL == ""
		return hadNone && m.Observation.Kind == t.kind && !m.Observation.Logged
	})
}

// addressAnswers looks for a process that responded at an address of the message.
func addressAnswers(t trouble) bool {
	isNamed := func(address string) bool {
		return slices.Contains(t.Values(c.Address), address) && !assess.Loopback(address)
	}
	return slices.ContainsFunc(t.measured[c.ProcessDown], func(m *checks.Finding) bool {
		return m.Observation.State == c.Absent && slices.ContainsFunc(m.Values(c.Address), isNamed)
	})
}

// own returns the measurements of a condition on the entity of the message.
func (t trouble) own(kind c.Kind) []*checks.Finding {
	return slices.DeleteFunc(slices.Clone(t.measured[kind]), func(m *checks.Finding) bool { return !diagnose.SameEntity(t.Finding, m) })
}

// ruledOut reports whether one of the conditions was measured as absent, and none as present or unknown.
func (t trouble) ruledOut(kinds ...c.Kind) (absent bool) {
	mayHang := func(m *checks.Finding) bool { return m.Has(c.InstancesUnseen) }
	if slices.Contains(kinds, c.ProcessDown) && slices.ContainsFunc(t.own(c.NoLeader), mayHang) {
		return false
	}
	for _, kind := range kinds {
		for _, m := range t.own(kind) {
			isAdvice := m.Status == checks.Info && !m.Has(c.InGrace)
			if m.Observation.State != c.Absent && !isAdvice {
				return false
			}
			absent = absent || m.Observation.State == c.Absent
		}
	}
	return absent
}

// isSlight reports whether a message is about delays of under a second in the window, whose metric stays within its limit.
func (t trouble) isSlight() bool {
	seconds, isDelay := t.Measured(c.Latency)
	isShort := isDelay && seconds < 1 && t.Status != checks.Critical
	isInWindow := !t.Start.IsZero() && t.course.Last.After(t.Start) && !t.recurs()
	if !t.isMessage() || !isShort || !isInWindow {
		return false
	}
	metrics := t.own(t.kind)
	return len(metrics) > 0 && !slices.ContainsFunc(metrics, func(m *checks.Finding) bool { return m.Status != checks.OK && m.Status != checks.Info })
}
