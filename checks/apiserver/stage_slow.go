package apiserver

import (
	"cmp"
	_ "embed"
	"iter"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/budget"
)

//go:embed stage_slow.md
var stageSlowDoc string

// StageSlow looks for the stage in which requests wait inside the API server, and for its backend.
var StageSlow = &checks.Check{
	ID:        "apiserver-stage-slow",
	Component: collectors.APIServer,
	Title:     "authentication, authorization, audit, admission plugins, KMS and conversion are fast",
	Doc:       stageSlowDoc,
	Observes:  condition.StageSlow,
	Needs:     []collectors.Any{apiserver.RequestStages, apiserver.ServerStages, apiserver.CommandLines, cluster.WhatKind},
	Remedies:  []checks.Remedy{showFilterTimes},
	Run:       stageSlow,
}

// No public source: a delay ends at warning.
const (
	slowBackendCall = 0.5  // seconds
	slowStageMean   = 0.05 // seconds
	fewestSlowCalls = 3
	stageSource     = "heuristic"
)

// timedServers yields the API servers whose requests were timed. Other checks report why the metrics cannot be fetched.
func timedServers(p *checks.Pass) iter.Seq2[collectors.Target, apiserver.Stages] {
	return func(yield func(collectors.Target, apiserver.Stages) bool) {
		servers, _ := checks.All(p, apiserver.RequestStages)
		if len(servers) == 0 {
			p.Nothing(collectors.Target{Component: collectors.APIServer}, "not measured: no API server's metrics were read")
		}
		for _, s := range servers {
			switch {
			case s.Gap != nil && s.Gap.Reason == collectors.Malformed:
				p.Unknown(s.Target, s.Gap)
			case s.Gap != nil:
				p.Nothing(s.Target, "not measured: %s", collectors.Quotation(s.Gap.Detail))
			case !yield(s.Target, s.Value):
				return
			}
		}
	}
}

// A stagedServer is what is known of the stages of one API server.
type stagedServer struct {
	target        collectors.Target
	kind          cluster.Identity
	flags         budget.Flags
	own           apiserver.OwnStages
	waits         []budget.Wait
	writes, reads budget.Budget
}

func stageSlow(p *checks.Pass) {
	kind, _ := checks.One(p, cluster.WhatKind)
	lines, _ := checks.All(p, apiserver.CommandLines)
	for t, requests := range timedServers(p) {
		s := stagedServer{target: t, kind: kind, flags: budget.FlagsOf(lines, t)}
		s.own, _ = checks.Of(p, apiserver.ServerStages, t)
		s.waits = budget.Waits(s.own, requests, s.flags)
		s.writes = budget.OfRequests(t, requests, budget.Write).WithWaits(s.waits, requests)
		s.reads = budget.OfRequests(t, requests, budget.Read).WithWaits(s.waits, requests)
		s.judge(p)
	}
}

func (s stagedServer) judge(p *checks.Pass) {
	if s.reportFailingWebhook(p) {
		return
	}
	slow := slices.DeleteFunc(slices.Clone(s.waits), func(w budget.Wait) bool { return s.statusOf(w) == checks.OK })
	slices.SortStableFunc(slow, func(a, b budget.Wait) int {
		return cmp.Or(cmp.Compare(s.statusOf(b).Severity(), s.statusOf(a).Severity()), cmp.Compare(b.Calls.Sum, a.Calls.Sum))
	})
	switch {
	case len(slow) > 0:
		v := s.reportWait(p, slow[0])
		for _, w := range slow[1:] {
			v.Note(checks.NoteReason, "%s is slow too", subjectOf(w))
		}
	case s.mayWaitForAudit():
		s.reportUntimedAudit(p)
	case len(s.own.Filters) == 0 || len(s.waits) == 0:
		p.Nothing(s.target, "not measured: the window has no samples of apiserver_request_filter_duration_seconds")
	default:
		var names []string
		for _, w := range s.waits {
			names = append(names, w.Stage.Label())
		}
		p.OK(s.target, "requests spend little time in %s", checks.List(names, len(names)))
	}
}

// statusOf warns only of a backend. A stage without one also slows down when the API server lacks CPU, so it is advice
// until the diagnosis finds that slow requests spend their time there.
func (s stagedServer) statusOf(w budget.Wait) checks.Status {
	slow, _ := w.Calls.Above(slowBackendCall)
	switch {
	case w.HasBackend() && slow >= max(fewestSlowCalls, w.Calls.Count/10):
		return checks.Warning
	case len(s.delayedBy(w.Stage)) > 0:
		return checks.Info
	}
	return checks.OK
}

// delayedBy returns the writes and the reads, if they spend most of their time inside the API server in a stage.
func (s stagedServer) delayedBy(stage budget.Stage) []budget.Budget {
	return slices.DeleteFunc([]budget.Budget{s.writes, s.reads}, func(b budget.Budget) bool {
		return !b.IsMostOfServer(stage) || b.Find(stage).Seconds < slowStageMean
	})
}

func (s stagedServer) reportWait(p *checks.Pass, w budget.Wait) *checks.Verdict {
	took := checks.Count(w.Calls.Count, "call") + " took " + checks.Seconds(w.Calls.Mean()) + " on average"
	if slow, edge := w.Calls.Above(slowBackendCall); slow > 0 && w.Calls.Mean() < edge {
		took += ", and " + checks.CountOf(slow).Text + " of them over " + checks.BucketName(edge)
	}
	p99, _ := w.Calls.Quantile(0.99)
	v := p.Judge(s.target, s.statusOf(w), "%s is slow: %s", subjectOf(w), took).
		SawAmount(apiserver.ServerStages, "p99", checks.SecondsOf(p99.Value), checks.SecondsOf(slowBackendCall), stageSource).
		Measure(condition.Latency, p99.Value).With(budget.InStage, string(w.Stage))
	for _, b := range s.delayedBy(w.Stage) {
		v.With(condition.Verb, b.Work.Verb())
	}
	if w.HasBackend() {
		v.Flag(budget.AtBackend).Observes(cmp.Or(stageTexts[w.Stage].slow, condition.StageSlow))
		s.nameFlag(v, w.ServerStage)
	}
	return v.OnlyRemedy(s.remediesFor(w)...)
}

// mayWaitForAudit is for metrics without the filters, such as those that Prometheus or an older capture kept. Audit policies
// often leave out reads, so a blocking webhook is the first suspect if only writes wait in the API server.
func (s stagedServer) mayWaitForAudit() bool {
	isBlocking := auditStage().Flag(s.flags) != ""
	areWritesSlow := s.writes.Count >= fewestCompared && s.writes.Largest().Stage == budget.Server && s.writes.Largest().Seconds >= writeSLO/4
	return len(s.own.Filters) == 0 && isBlocking && areWritesSlow && budget.OnlyWritesWait(s.writes, s.reads)
}

func auditStage() budget.ServerStage {
	return budget.ServerStages[slices.IndexFunc(budget.ServerStages, func(s budget.ServerStage) bool { return s.Stage == budget.Audit })]
}

func (s stagedServer) reportUntimedAudit(p *checks.Pass) {
	inWrites, inReads := s.writes.Find(budget.Server).Seconds, s.reads.Seconds
	v := p.Warn(s.target, "the blocking audit webhook is probably slow: writes spend %s inside the API server, and reads take only %s", checks.Seconds(inWrites), checks.Seconds(inReads)).
		With(budget.InStage, string(budget.Audit)).With(condition.Verb, budget.Write.Verb()).Flag(budget.AtBackend).Flag(condition.Inferred).
		Note(checks.NoteCaveat, "the metrics that time the audit webhook were not available")
	s.nameFlag(v, auditStage())
	v.OnlyRemedy(append([]checks.Remedy{showFilterTimes}, stageTexts[budget.Audit].repairs...)...)
}

// nameFlag says where a stage's backend is configured, if the flags are visible.
func (s stagedServer) nameFlag(v *checks.Verdict, stage budget.ServerStage) {
	flag := stage.Flag(s.flags)
	if flag == "" {
		return
	}
	v.With(condition.FlagName, flag).Note(checks.NoteReason, "it is configured in --%s=%s", flag, s.flags[flag])
	if stage.Stage == budget.Audit {
		v.With(condition.FlagName, "audit-webhook-mode").WithEffect("with --audit-webhook-mode=%s, every audited request waits for it", s.flags["audit-webhook-mode"])
	}
}
