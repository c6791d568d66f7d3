package dialogue

import (
	"context"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/workload"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/run"
)

const (
	// stateWindow is the shortest window of a diagnosis, and rateWindow the shortest that shows a rate.
	stateWindow = time.Second
	rateWindow  = 5 * time.Second
	// diagnoseAfter is when a failing proof gets a whole diagnosis, which looks for what makes it fail. Others follow after each settleTime.
	diagnoseAfter = 10 * time.Second
	// sayEvery is how often the wait is mentioned without a terminal.
	sayEvery = 10 * time.Second
	// settleTime is how long an obstacle must stay before ktriage gives up. It outlasts the 15 seconds of a leader's Lease.
	settleTime = 20 * time.Second
	// reconnectTime is how long clients of an API server that was down may take to list again, and then to get their Lease.
	reconnectTime = 100 * time.Second
	// heldTime is how long an edit watches for a late crash. A step that has taken less has not done that.
	heldTime = 10 * time.Second
	// longestPause is the most time between two looks.
	longestPause = 5 * time.Second
)

// A watch follows the proof of one repair.
type watch struct {
	*Loop
	proof    proof.Proof
	view     run.DoctorOptions
	repaired time.Time
	trial    *trial
	// wasHeld says that the last change has been watched for a late crash already.
	wasHeld bool
	// unaffected has the checks for which the look that gives the result needs no new facts.
	unaffected []*checks.Check

	nextDiagnosis time.Time // a whole one
	// obstacle is what has kept the proof from passing in each whole diagnosis since obstacleSince.
	obstacle      obstacle
	obstacleSince time.Time
	// growth is the latest result by which etcd is about to fill again, and grew its time.
	growth proof.Result
	grew   time.Time
}

// An obstacle keeps a proof from passing, and will not end by itself. At most one field is set, and the zero value is no obstacle.
type obstacle struct {
	// verdict is set if the result has stopped short of fixed, although no test fails, or after a stopgap.
	verdict proof.Verdict
	// problemID is that of a problem which needs another repair.
	problemID string
}

// A scope says which checks a look runs.
type scope int

const (
	ofProof scope = iota
	// closing runs all checks, and so says what is left. It is also a second look, which catches a fault that returns at once,
	// such as a webhook that a GitOps controller creates again.
	closing
	// whole takes no fact from an earlier look.
	whole
)

func (l *Loop) newWatch(x proof.Proof, view run.DoctorOptions) *watch {
	now := l.Console.Now()
	return &watch{
		Loop: l, proof: x, view: watchingView(view, x), repaired: now, nextDiagnosis: now.Add(diagnoseAfter),
		unaffected: x.UnaffectedChecks(view.Checks, l.latest),
	}
}

// prove watches the proof until it has passed, cannot pass, or the time is up. It looks at least once.
// FIXED comes from a closing look or a whole one, and any other result from a whole one.
func (w *watch) prove(ctx context.Context, limit time.Duration) proof.Result {
	if limit > 0 {
		w.trial = w.startTrial(ctx, w.proof)
		defer w.trial.stop()
	}
	defer w.Console.EraseProgress()
	w.progress("checking whether the problem is gone")
	var result proof.Result
	said := w.repaired
	for looks := 0; ; looks++ {
		elapsed := w.Console.Now().Sub(w.repaired)
		isLast := elapsed >= limit && (looks > 0 || w.proof.NeedsWindow)
		s := w.scopeAfter(result, isLast)
		seen := w.look(ctx, s)
		result = w.rememberGrowth(seen)
		hasPassed := s != ofProof && result.Verdict == proof.Fixed
		hasGivenUp := s == whole && result.Verdict == seen.Verdict && w.cannotPass(result)
		if isLast || ctx.Err() != nil || hasPassed || hasGivenUp {
			result.Repaired = w.repaired
			result.Took = w.Console.Now().Sub(w.repaired)
			return result
		}
		if result.Verdict == proof.Fixed || elapsed >= limit {
			continue
		}
		if now := w.Console.Now(); now.Sub(said) >= sayEvery || w.Console.ShowsProgress() {
			said = now
			w.progress("waiting for up to %s%s: %s", checks.Span(limit), w.reasonToWait(), result.Evidence[0])
		}
		w.pause(ctx, min(elapsed/10, longestPause))
	}
}

// scopeAfter returns the scope of the look that follows a result. The result before the first look is zero.
func (w *watch) scopeAfter(previous proof.Result, isLast bool) scope {
	mayHavePassed := previous.Verdict == proof.Fixed || (previous.Verdict == "" && w.wasHeld)
	hasJustStoppedShort := hasStoppedShort(previous) && w.obstacle == obstacle{}
	switch {
	case isLast, w.proof.NeedsWindow:
		return whole
	case mayHavePassed:
		return closing
	case hasJustStoppedShort, !w.Console.Now().Before(w.nextDiagnosis):
		return whole
	}
	return ofProof
}

// hasStoppedShort reports whether a result is not FIXED, although no test fails or waits.
func hasStoppedShort(r proof.Result) bool {
	return r.Verdict == proof.Improved || (r.Verdict == proof.CannotTell && r.IsFinal())
}

// watchingView returns the view of a whole diagnosis after a repair.
func watchingView(view run.DoctorOptions, x proof.Proof) run.DoctorOptions {
	switch {
	case !x.NeedsWindow && !x.WatchesGrowth:
		view.Source.Window = stateWindow
	case !view.Source.WindowSet:
		view.Source.Window = rateWindow
	}
	view.Workload = workload.Ref{} // a repair may be refuted anywhere in the cluster
	view.Source.WindowSet = true
	view.Source.WindowGrowsFor = x.Tests
	view.Source.Logs = view.Source.Logs || (x.ReadsLogs && !view.Source.NoFollowUp)
	view.Node.SSH.Revisit = x.Viewpoints
	needsProbe := slices.Contains(x.Functions, function.Services) || slices.Contains(x.Functions, function.DNS)
	view.Source.Probe.On = view.Source.Probe.On && needsProbe
	return view
}

func (w *watch) look(ctx context.Context, s scope) proof.Result {
	view := w.view
	switch s {
	case ofProof:
		view.Checks, view.OnlyChecks = w.proof.Checks(view.Checks), true
		view.Source.NoFollowUp = view.Source.NoFollowUp || !w.proof.ReadsLogs
		view.Source.Logs = view.Source.Logs && w.proof.ReadsLogs
		view.Node.SSH.On = view.Node.SSH.On && len(w.proof.Viewpoints) > 0
	case closing:
		view.Reuse.For = w.unaffected
	}
	rep, err := w.see(ctx, view)
	if err != nil {
		return proof.Result{Verdict: proof.CannotTell, Evidence: []string{"the diagnosis has no result: " + err.Error()}}
	}
	seen := proof.Observation{Report: rep, Repaired: w.repaired}
	seen.Canaries, seen.AwaitsCanary = w.trial.results()
	result := w.proof.Judge(seen)
	if seen.AwaitsCanary && result.Verdict == proof.CannotTell { // that is quicker than another look
		w.pause(ctx, longestPause)
		seen.Canaries, seen.AwaitsCanary = w.trial.results()
		result = w.proof.Judge(seen)
	}
	if s == whole {
		w.nextDiagnosis = w.Console.Now().Add(settleTime)
	}
	if s == whole || (s == closing && result.Verdict == proof.Fixed) {
		w.latest = rep
	} else {
		result.Remaining = nil // a few checks do not show the cause
	}
	return result
}

// rememberGrowth keeps one quiet window from ending the growth of etcd, because a client may write in batches.
func (w *watch) rememberGrowth(result proof.Result) proof.Result {
	switch now := w.Console.Now(); {
	case !w.proof.WatchesGrowth:
	case result.Verdict == proof.Improved:
		w.growth, w.grew = result, now
	case result.Verdict == proof.Fixed && now.Sub(w.grew) < settleTime:
		return w.growth
	}
	return result
}

// cannotPass takes the result of each whole diagnosis. It reports whether one obstacle has stayed that will not end by itself.
func (w *watch) cannotPass(result proof.Result) bool {
	var found obstacle
	switch p := result.Remaining; {
	case w.proof.IsStopgap && result.Restored != "": // it can do no more
		return true
	case hasStoppedShort(result), w.proof.IsStopgap && result.IsStillSlow():
		found.verdict = result.Verdict
	case p != nil && w.needsRepair(*p) && (len(p.Plans) > 0 || result.IsCauseGone):
		found.problemID = p.ID
	}
	if found != w.obstacle {
		w.obstacle, w.obstacleSince = found, w.Console.Now()
	}
	return found != obstacle{} && w.Console.Now().Sub(w.obstacleSince) >= settleTime
}

// mayReconnect reports whether the clients of an API server that was down may still be in their back-off.
// Only a restart would end a kubelet's, and a restarted kubelet can reject pods that run.
func (w *watch) mayReconnect() bool {
	return slices.Contains(w.proof.Functions, function.Write) && w.Console.Now().Sub(w.repaired) < reconnectTime
}

func (w *watch) reasonToWait() string {
	if w.mayReconnect() && w.proof.Latency == nil {
		return ", as kubelets and controllers need up to a minute to reconnect"
	}
	return ""
}

// needsRepair reports whether a problem will not end by itself. After an outage, a client that only waits looks like a fault.
func (w *watch) needsRepair(p report.Problem) bool {
	switch {
	case p.CauseEnded, p.Dormant:
		return false
	case w.mayReconnect():
		// For example, the backend of a webhook exits without the API server, and its kubelet may not have reported its new start.
		needsKubelet := slices.Contains([]collectors.Component{collectors.Webhooks, collectors.Pods, collectors.Nodes}, p.Component)
		return p.Confidence == diagnose.Confirmed && len(p.Plans) > 0 && !(needsKubelet && w.proof.KubeletsReconnect)
	}
	return p.Confidence == diagnose.Confirmed || p.Confidence == diagnose.Likely
}

// pause ends early when a canary finishes.
func (w *watch) pause(ctx context.Context, d time.Duration) {
	const shortest = 200 * time.Millisecond // for looks that fail at once, as against a closed port
	select {
	case <-ctx.Done():
	case <-w.trial.finished():
	case <-time.After(max(d, shortest)):
	}
}

// progress writes a line that a terminal erases again.
func (l *Loop) progress(format string, args ...any) {
	if l.Console.ShowsProgress() {
		l.Console.ProgressNote(format, args...)
	} else {
		l.Console.Note(format, args...)
	}
}

// verificationView returns the view with what the problem's own verification reads besides.
func (l *Loop) verificationView(p report.Problem) run.DoctorOptions {
	view := l.View
	for _, step := range p.Steps() {
		if d := step.Diagnosis; d != nil && step.Role == checks.Verify {
			view.Deep = view.Deep || d.Deep
			view.Source.Logs = view.Source.Logs || (d.Logs && !view.Source.NoFollowUp)
		}
	}
	return view
}
