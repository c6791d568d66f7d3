package annotate

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/bottleneck"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/link"
	"github.com/ktriage/ktriage/internal/judge/owner"
	"github.com/ktriage/ktriage/internal/model/addon"
)

// withRemedies gives findings the remedies for what the judge has found out about them.
// It removes the marks and the controllers that it has used, so that a result can be annotated again.
func withRemedies(r judge.Result) judge.Result {
	r.Findings = slices.Clone(r.Findings)
	daemonSets, _ := addon.DaemonSets.One(r.Snapshot) // without them, the step's own condition warns
	for i := range r.Findings {
		addBottleneckRemedies(&r.Findings[i])
		keepInstalledNetwork(&r.Findings[i], daemonSets)
		restartNetworkAgent(&r.Findings[i], daemonSets)
		hastenReconnect(&r.Findings[i])
		for _, namespace := range r.Findings[i].Values(owner.InadmissibleIn) {
			setRemedies(&r.Findings[i], repair.OfQueue(namespace))
		}
	}
	r.Drifts = withReverts(r)
	for i := range r.Findings {
		if f := &r.Findings[i]; takeMark(f, string(owner.NeedsClusterDNS)) {
			f.Remedies = append(slices.Clip(f.Remedies), useNodeDNS)
		}
	}
	for _, controller := range r.Controllers {
		if i := r.IndexOf(checks.Finding{Check: controller.Finding.Check, Target: controller.Finding.Target}); i >= 0 {
			addControllerRemedies(&r.Findings[i], controller)
		}
	}
	r.Controllers = nil
	return r
}

// hastenReconnect is for an API server whose etcd is back.
func hastenReconnect(f *checks.Finding) {
	if !f.Has(link.ServerIsBack) {
		return
	}
	_, node := diagnose.Locate(*f)
	setRemedies(f, []checks.Remedy{{
		Title:  "restart kube-apiserver, so that it connects at once",
		Unless: "you can wait about two minutes for its next attempt",
		Action: &edit.File{Kind: edit.RestartComponent, Name: string(condition.APIServer)}, On: node, Risk: checks.Disruptive,
	}})
}

// useNodeDNS breaks the deadlock of an add-on that needs CoreDNS, whose pods wait for the add-on to remove a taint.
var useNodeDNS = checks.Remedy{
	Title: "set dnsPolicy to Default in the add-on's pod template, so that the add-on uses the node's resolver",
	If:    "CoreDNS is among the Pending pods, and the name that does not resolve is outside the cluster",
	Risk:  checks.Disruptive,
}

// withReverts gives the finding of each setting that was compared across nodes the remedy that takes it back.
// It changes r.Findings in place, and returns the drifts with those findings.
func withReverts(r judge.Result) drift.List {
	isCompared := func(d drift.Drift) bool { return d.Comparison != nil && len(d.Finding.Remedies) == 0 }
	if !slices.ContainsFunc(r.Drifts, isCompared) {
		return r.Drifts
	}
	entities := r.Entities()
	drifts := slices.Clone(r.Drifts)
	for n, d := range drifts {
		if !isCompared(d) {
			continue
		}
		lacksRevert := func(f checks.Finding) bool { return d.IsReportedBy(f) && len(f.Remedies) == 0 }
		i := slices.IndexFunc(r.Findings, lacksRevert)
		if i < 0 {
			continue
		}
		undo := repair.Undo(entities, d.Comparison.Change, d.Comparison.All...)
		setRemedies(&r.Findings[i], []checks.Remedy{undo})
		drifts[n].Finding = new(r.Findings[i])
	}
	return drifts
}

func addBottleneckRemedies(f *checks.Finding) {
	if takeMark(f, string(bottleneck.DefragmentationOver)) {
		withoutWait := etcdchecks.DefragInflight.Remedies[1:]
		setRemedies(f, f.Remedies, withoutWait)
	}
	link := repair.SlowLink
	for _, member := range f.Values(bottleneck.NextLeader) {
		link.Then = true
		takeMark(f, bottleneck.NextLeader.Mark(member))
		move := repair.MoveLeader(member)
		if last := len(f.Remedies) - 1; f.Observation.Kind == condition.PacketLoss && last >= 0 { // its last remedy repairs the link by hand
			f.Remedies = slices.Concat([]checks.Remedy{move}, f.Remedies)
			f.Remedies[last+1].Then = true
		} else {
			f.Remedies = append(slices.Clip(f.Remedies), move)
		}
	}
	if takeMark(f, string(bottleneck.SlowLink)) {
		setRemedies(f, f.Remedies, []checks.Remedy{etcdchecks.PeerRTTHigh.Remedies[0], link})
	}
}

// addControllerRemedies puts the steps for a controller's workload first.
func addControllerRemedies(f *checks.Finding, controller owner.Controller) {
	repairs := repair.OfController(controller)
	looks := repair.LooksAtController(controller)
	switch controller.Role {
	case owner.Cause, owner.LogsErrors:
		setRemedies(f, repairs, looks)
	case owner.FailingBackend:
		f.Remedies = withBackendRemedies(*f, repairs, looks)
	case owner.FinalizerOwner:
		f.Remedies = slices.Concat(repairs, looks, f.Remedies)
	case owner.Unexplained:
		if f.Observation.Kind != condition.WebhookBackendMissing {
			f.Remedies = slices.Concat(looks, f.Remedies)
		}
		for _, port := range f.Values(owner.UnreachedPort) {
			f.Remedies = slices.Concat(repair.OfRouteTo(controller, port), f.Remedies)
		}
	}
}

// withBackendRemedies returns the remedies of a webhook with those of its backend.
// The webhook keeps its own, because it may have to be bypassed.
func withBackendRemedies(webhook checks.Finding, repairs, looks []checks.Remedy) []checks.Remedy {
	own := slices.Clone(webhook.Remedies)
	afterNarrowing := slices.IndexFunc(own, func(r checks.Remedy) bool { return r.Then && r.Action == nil })
	if webhook.Has(condition.BlocksOwnBackend) && afterNarrowing >= 0 {
		if len(repairs) > 0 { // the backend gets no new pods until the webhook is narrowed
			own[afterNarrowing] = repairs[0]
			own[afterNarrowing].Then = true
		}
		return slices.Concat(looks, own)
	}
	if len(repairs) > 0 {
		isOnlyAdvice := func(r checks.Remedy) bool { return r.Command == "" && r.Action == nil && !r.Then }
		own = slices.DeleteFunc(own, isOnlyAdvice)
	}
	return slices.Concat(repairs, looks, own)
}

// setRemedies replaces the remedies of a finding and of its check.
func setRemedies(f *checks.Finding, remedies ...[]checks.Remedy) {
	f.Remedies = slices.Concat(remedies...)
	f.OwnRemediesOnly = true
}

// takeMark removes a mark from a finding, and reports whether it was there.
func takeMark(f *checks.Finding, mark string) bool {
	if !f.Marked(mark) {
		return false
	}
	f.Marks = slices.DeleteFunc(slices.Clone(f.Marks), func(m string) bool { return m == mark })
	return true
}
