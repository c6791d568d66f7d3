package owner

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/operator"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// A fault is what is wrong with a controller's workload.
type fault struct {
	cause   string // continues the workload's name: "is scaled to 0 replicas"
	quote   checks.Quote
	kind    c.Kind // of the error in its log, if that is RBACDenied or APIRemoved
	certain bool   // it explains the finding by itself
	passing bool   // a rollout has it for a moment
	recurs  bool   // it is an error that the controller keeps logging while its work waits
	defect  Defect
	denial  operator.Denial // of the defect LacksPermission
}

// The shares of CFS periods in which a container is throttled. The lower is that of kubernetes-mixin's CPUThrottlingHigh. It explains
// a delay, but many containers that work exceed it, so a failure needs the higher one (heuristic).
const (
	throttledSlow    = 0.25
	throttledFailing = 0.5
)

// An examined controller is one that a trail has reached.
type examined struct {
	operator.Examination
	duty    duty
	finding checks.Finding
	// isSilent is set for a backend that does not complete a TLS handshake.
	isSilent bool
}

// fault asks in turn whether the controller runs, what it has logged, and whether it is at a limit.
func (x examined) fault() (fault, bool) {
	for _, find := range []func() (fault, bool){x.lacksPods, x.isOOMKilled, x.cannotUseAPI, x.exits, x.isThrottled, x.isStuck} {
		if f, ok := find(); ok {
			return f, true
		}
	}
	return fault{}, false
}

func (x examined) lacksPods() (fault, bool) {
	w, p := x.Workload, x.Pod
	switch {
	case w.Want == 0 && w.Kind == operator.DaemonSet:
		return fault{cause: "selects no node", certain: true, defect: SelectsNoNode}, true
	case w.Want == 0:
		return fault{cause: "is scaled to 0 replicas", certain: true, defect: ScaledToZero}, true
	case p == nil && w.CreateError != "":
		return fault{cause: "cannot create its pods", quote: checks.Quote{Text: w.CreateError}, certain: true,
			defect: PodsRejected}, true
	case p == nil:
		return fault{cause: "has no pods", passing: true}, true
	case p.State == operator.Unschedulable:
		return fault{cause: "has an unschedulable pod", quote: checks.Quote{Text: p.Message}, certain: true, passing: true}, true
	case p.State == operator.CannotStart:
		return fault{cause: fmt.Sprintf("cannot start container %s (%s)", p.Container.Name, p.Reason), quote: checks.Quote{Text: p.Message}, certain: true,
			defect: CannotStart}, true
	case p.State == operator.Starting:
		return fault{cause: "has a pod that has not started yet", passing: true}, true
	}
	return fault{}, false
}

func (x examined) isOOMKilled() (fault, bool) {
	k := x.Pod.Container
	if x.Pod.State != operator.Crashing || !k.Exit.OOMKilled {
		return fault{}, false
	}
	cause := fmt.Sprintf("was OOM-killed %s ago", checks.Span(k.Exit.Ago))
	if k.MemoryBytes == 0 {
		return fault{cause: fmt.Sprintf("%s on node %s, although container %s has no memory limit", cause, x.Pod.Node, k.Name),
			defect: NodeOutOfMemory}, true
	}
	return fault{cause: fmt.Sprintf("%s at the %s memory limit of container %s", cause, checks.Bytes(k.MemoryBytes), k.Name),
		certain: !k.Running || k.Restarts > 1, defect: AtMemoryLimit}, true
}

// An error of a running controller is current if it has recurred for longer than a race at its installation lasts, and
// within client-go's longest back-off, which is 30 seconds plus as much jitter.
const (
	persistsFor  = 10 * time.Second
	recursWithin = time.Minute
)

func persists(e operator.Error) bool {
	return e.Count > 2 && e.Lasted >= persistsFor && e.Ago <= recursWithin
}

// cannotUseAPI finds the errors with which a controller keeps its Lease and reconciles nothing.
func (x examined) cannotUseAPI() (fault, bool) {
	isDown := !x.Pod.IsReady || x.Pod.State == operator.Crashing
	isCurrent := func(e operator.Error) bool {
		if x.duty.holdsLease() { // the log is the only sign of a fault
			return persists(e) && e.StopsWork && e.IsNew
		}
		return persists(e) || x.Pod.State == operator.Crashing
	}
	if x.duty == serving && !isDown { // it answers calls all the same
		return fault{}, false
	}
	if e := x.Log.Find(func(e operator.Error) bool { return e.Denied != nil && isCurrent(e) }); e != nil {
		d := *e.Denied
		isOfLease := d.Resource == "leases"
		return fault{
			cause: fmt.Sprintf("lacks the RBAC permission to %s %s", d.Verb, resourceOf(d)), quote: quoteOf(e), kind: c.RBACDenied,
			certain: isOfLease || (isRead(d) && (isDown || x.duty != renewing)), defect: LacksPermission, denial: d,
		}, true
	}
	if e := x.Log.Find(func(e operator.Error) bool { return e.Kind == c.APIRemoved && isCurrent(e) }); e != nil {
		return fault{
			cause: "needs an API that the cluster does not serve", quote: quoteOf(e), kind: c.APIRemoved, certain: isDown || x.duty != renewing,
			defect: LacksAPI,
		}, true
	}
	return fault{}, false
}

func (x examined) exits() (fault, bool) {
	k := x.Pod.Container
	if x.Pod.State != operator.Crashing {
		return fault{}, false
	}
	f := fault{cause: fmt.Sprintf("exited with code %d in container %s (%s)", k.Exit.Code, k.Name, checks.Count(k.Restarts, "restart")), defect: Exits}
	if f.passing = k.Restarts < 2; !f.passing {
		f.cause = fmt.Sprintf("keeps exiting with code %d in container %s (%s)", k.Exit.Code, k.Name, checks.Count(k.Restarts, "restart"))
	}
	// A process that is killed, as after a failed liveness probe, does not log why.
	if e := x.Log.Last(); e != nil && k.Exit.Code < 128 {
		f.quote, f.certain = quoteOf(e), !k.Running && e.Diagnosis != "" && e.Fatal
	}
	if throttled, ok := x.isThrottled(); ok && k.Exit.Code >= 128 {
		f.cause += " and " + throttled.cause
		f.defect = throttled.defect
	}
	return f, true
}

func (x examined) isThrottled() (fault, bool) {
	k, share, threshold := x.Pod.Container, x.Usage.ThrottledShare(), throttledFailing
	switch {
	case x.finding.Observation.Kind == c.WebhookSlow:
		threshold = throttledSlow
	case x.duty == serving && x.Pod.State == operator.Ready && !x.finding.Has(c.TimedOut) && x.finding.Observation.Kind != c.APIServiceDown:
		return fault{}, false // the calls fail at once
	}
	if k.MilliCPU == 0 || share < threshold {
		return fault{}, false
	}
	return fault{
		cause:  fmt.Sprintf("has been throttled by the %dm CPU limit of container %s in %s of its CPU periods", k.MilliCPU, k.Name, checks.Percent(share)),
		defect: Throttled, passing: true,
	}, true
}

// isStuck describes a container that runs and does not do its work, by its log. A backend that is Ready is not stuck for all that
// is known, as the calls may never reach it.
func (x examined) isStuck() (fault, bool) {
	p, e := x.Pod, x.Log.Repeated()
	var f fault
	switch {
	case p.State == operator.NotReady:
		f = fault{cause: "runs but is not Ready", passing: true}
	case x.duty == serving && x.isSilent && p.FollowsRestart: // another restart would not help
		return fault{cause: "is Ready but does not answer, even after a restart"}, true
	case x.duty == serving && x.isSilent:
		return fault{cause: "is Ready but does not answer", defect: Hangs}, true
	case x.duty.isOfRole() && e != nil && persists(*e):
		f = fault{cause: "keeps logging an error", recurs: true}
	case x.duty != renewing:
		return f, false
	case p.IsHolder && e == nil:
		f.cause = "is Ready but appears to hang"
		if x.Log == nil {
			f.cause = "is Ready but hangs or cannot write"
		}
	case e == nil:
		return fault{cause: "is Ready but does not acquire its Lease"}, true
	default:
		f.cause = "keeps logging an error"
	}
	if e = cmp.Or(e, x.Log.Last()); e != nil {
		f.quote = quoteOf(e)
		if e.Diagnosis != "" && e.Count > 1 {
			f.cause = phrase.Explain(f.cause, e.Diagnosis)
		}
	}
	if e != nil && e.Count > 1 && rejectsKubelet(*e) {
		f.defect, f.certain, f.passing = RejectsKubelets, true, false
	}
	if p.IsHolder && x.finding.Has(c.OthersRenewed) {
		f.defect = Hangs
	}
	return f, true
}

// rejectsKubelet reports whether metrics-server cannot verify a certificate that a kubelet has signed itself.
func rejectsKubelet(e operator.Error) bool {
	return e.Entry == "kubelet-scrape" && (e.Kind == c.CertNameMismatch || e.Kind == c.CertUntrusted)
}

func quoteOf(e *operator.Error) checks.Quote { return checks.Quote{Text: e.Text, Count: e.Count} }

func isRead(d operator.Denial) bool { return d.Verb == "get" || d.Verb == "list" || d.Verb == "watch" }

// resourceOf names a resource as kubectl does: "deployments.apps/status".
func resourceOf(d operator.Denial) string {
	resource, subresource, _ := strings.Cut(d.Resource, "/")
	return strings.TrimSuffix(strings.TrimSuffix(resource+"."+d.Group, ".")+"/"+subresource, "/")
}
