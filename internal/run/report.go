package run

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/filecopy"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/bottleneck"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/view/pendingview"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// A Job says what to evaluate on an origin.
type Job struct {
	Checks []*checks.Check
	More   []collectors.Any  // facts to record although no check reads them
	Usage  collectors.Source // see Spec; may be nil

	// Brief leaves out what any client of the API gets. A live run then only collects, and has no report.
	Brief bool

	// Previous is the state that an earlier run left in its report. It may be nil.
	Previous *lookback.State

	// Healthy is the record of the last healthy run that the caller has, and Baseline a run to compare with in its place. Either may be nil.
	Healthy, Baseline *healthy.Record
	Memory            Memory
	// Stored is set if the caller keeps the record, which the report then has.
	Stored bool
	// Acceptances hold beside those of the configuration.
	Acceptances []report.Acceptance
	// Partial is set if the user chose among the checks. Such a run does not show that the cluster is healthy.
	Partial bool
	// MayFinishEarly lets a live run end without its window once the answer is certain.
	MayFinishEarly bool
	// UpgradeTo, unless it is 0, makes the report one on the upgrade to that minor version.
	UpgradeTo int

	viewFlags command.Args // see [DoctorOptions.ViewFlags]

	recorder *capture.Recorder
	edits    []*journal.Entry
	// listsReverts makes the diagnosis list every change that can be taken back.
	listsReverts bool
	// seeksRevert adds those that only an error points to, because the run that has printed an ID may have seen it.
	seeksRevert bool
	// plansReverts is [DoctorOptions.AppliesPlans].
	plansReverts bool
	// reuse and onlyChecks are as in [DoctorOptions].
	reuse      Reuse
	onlyChecks bool
}

// Diagnose evaluates the checks and makes the report. It does not fail: what could
// not be collected is in the report. Cancelling ctx ends collection only.
func (env *Env) Diagnose(ctx context.Context, o *Origin, j Job) (*report.Report, capture.Meta) {
	d := env.diagnose(ctx, o, j)
	return d.report, d.meta
}

// diagnosed is what one diagnosis has produced.
type diagnosed struct {
	report  *report.Report // nil if the run only collects
	meta    capture.Meta
	reverts []Revert // only if the job lists them
}

func (env *Env) diagnose(ctx context.Context, o *Origin, j Job) diagnosed {
	memory := env.recollect(ctx, o, j)
	started, wait := env.Now(), o.Window
	spec := Spec{
		Source: o.Source, Node: o.Node, Replay: o.Meta, Companion: o.companion, Usage: j.Usage,
		Started: started, Window: o.Window, Timeout: o.Timeout, Suppressions: env.Config.Suppressions,
		Checks: o.files.applicable(j.Checks), Tuning: env.Config.Tuning, More: j.More, NoFollowUp: o.noFollowUp || env.Config.LogsDisabled(),
	}
	spec.WindowGrowsFor = o.windowGrowsFor
	spec.LookBack, spec.Previous = o.period.before(env.StartOf(o)), j.Previous
	spec.Brief, spec.Edits, spec.Healthy = j.Brief, j.edits, j.Baseline
	if env.Remembers() {
		spec.Healthy = cmp.Or(j.Baseline, memory.last)
	}
	if o.Meta == nil {
		spec.Healthy = env.texts().filter(spec.Healthy)
	}
	spec.Forgetful, spec.UpgradeTo, spec.Reword = !env.Remembers(), j.UpgradeTo, env.Reword
	spec.AllChanges = j.listsReverts
	spec.UnprovenChanges = j.seeksRevert
	spec.texts = env.texts()
	spec.OnlyChecks = j.onlyChecks
	if !o.Node {
		spec.Reuse = j.reuse
	}
	spec.Loose = o.files != nil && !o.files.withCapture
	if o.past != nil {
		spec.Past, wait = o.past, min(wait, shortWindow)
	}
	if o.Live != nil {
		spec.EtcdStore = o.Live.EtcdStore
		if j.plansReverts || o.prober != nil {
			spec.DryRuns = dryRuns(o.Live.RESTConfig)
		}
	}
	if j.recorder != nil {
		spec.Recorder = j.recorder
	}
	p := env.Progress(o, wait)
	if p.on {
		spec.Observer = p
	}
	spec.Probe = env.startProbe(ctx, o, j.Checks, p)
	// An accepted critical problem would end every run early.
	acceptsCritical := slices.ContainsFunc(env.Config.Acceptances(), func(a report.Acceptance) bool { return a.AtMost == checks.Critical })
	if j.MayFinishEarly && !acceptsCritical && o.Meta == nil && o.past == nil && o.ssh == nil && j.recorder == nil && spec.Probe == nil {
		spec.shortcut = newShortcut()
	}
	var visits *tour
	if api, _ := o.Views(); o.ssh != nil {
		visits = o.ssh.start(ctx, api, memory.last)
	}
	spec.oneOfSeveral = visits != nil || len(o.nodes) > 0
	own, nodes := Evaluate(ctx, spec), o.nodes
	result := own
	if visits != nil {
		p.Waiting("waiting for the nodes")
		result, nodes = visits.withWorkers(ctx, env, spec, own)
	} else if spec.oneOfSeveral {
		result = spec.withNodes(ctx, own, nodes)
	}
	result = spec.traceTakers(ctx, result, own.Snapshot)
	p.Done()
	env.noteProbe(spec.Probe)
	m := capture.Meta{
		Tool: env.Version, Source: o.Name, StartedAt: started.UTC(),
		DurationSeconds: env.Now().Sub(started).Round(time.Millisecond).Seconds(),
		WindowSeconds:   own.Snapshot.Window.Seconds(), Cost: o.Cost(), Node: o.Node, Companion: own.Companion, Brief: j.Brief,
	}
	if o.Meta != nil {
		m = *o.Meta
	}
	if spec.onlyCollects() {
		return diagnosed{meta: m}
	}
	cost := m.Cost
	m.Nodes = nil
	for _, n := range nodes {
		if m.Nodes = append(m.Nodes, n.Node); n.Meta != nil {
			cost.Requests, cost.Bytes = cost.Requests+n.Meta.Cost.Requests, cost.Bytes+n.Meta.Cost.Bytes
		}
	}
	doc := env.ReportOf(o, result, seconds(m.DurationSeconds), cost)
	if doc.Acceptances = slices.Concat(doc.Acceptances, j.Acceptances); j.UpgradeTo != 0 { // a known problem can still block an upgrade
		doc.Acceptances = nil
	}
	doc.FoundHosts, doc.NoHosts = foundHosts(nodes)
	if o.ssh != nil {
		doc.UnnamedMembers = visits.unnamedMembers(ctx, own.Snapshot)
		doc.SSHHosts, doc.Logins = o.ssh.hosts, map[string]string{}
		for _, n := range nodes {
			doc.Logins[n.Name] = n.login
		}
	}
	var reverts []Revert
	if j.listsReverts {
		reverts = env.listReverts(result, own, doc.Logins)
	}
	doc.Remembered, doc.Setup, doc.Healthy = o.past != nil, result.Setup(), result.LastHealthy()
	doc.Budgets = bottleneck.Corrected(budget.All(result.Viewpoints()...), result.Findings)
	doc.Vitals = vitals.WithThresholds(vitals.Read(result.Snapshot, doc.Budgets...), result.Checks, spec.Tuning)
	rep := spec.report(ctx, doc)
	rep.FinishedEarly, rep.NotRun = own.FinishedEarly, judge.CountNotRun(result.Findings)
	if o.Meta == nil {
		rep.AddPlans(report.Site{Connection: env.Connection, ViewFlags: j.viewFlags, LocalNode: localNodeOf(own)})
		if j.plansReverts {
			planReverts(rep, func() []Revert { return env.listReverts(result, own, doc.Logins) })
		}
		env.remember(ctx, memory, j, rep, filecopy.Read(result.Viewpoints()))
	}
	if m.Episode != nil {
		rep.Focus(*m.Episode)
	}
	env.describeInput(rep, o.files)
	if j.UpgradeTo != 0 {
		rep = spec.upgradeReport(result, doc, rep)
	}
	if env.OnReport != nil {
		env.OnReport(rep)
	}
	return diagnosed{report: rep, meta: m, reverts: reverts}
}

// ReportOf returns the input of the report on a result.
func (env *Env) ReportOf(o *Origin, r Result, took time.Duration, cost collectors.Cost) report.Run {
	return report.Run{
		Version: env.Version, Source: o.Name, Duration: took, Cost: cost, Connection: env.Connection, FromFiles: o.files != nil && !o.files.withCapture,
		Snapshot: r.Snapshot, Checks: r.Checks, Findings: r.Findings, Dropped: r.Dropped, Diagnosis: r.Diagnosis,
		Suppressed: r.Suppressed, Suppressions: r.Suppressions, Acceptances: env.Config.Acceptances(),
		Off: env.Config.Disabled(r.Checks), Own: env.Config.OwnIDs(),
		Waiting: pendingview.Waiting(r.Pending, youngSubjects(r)), Victims: r.Pending.Victims(),
		Origins: r.Origins, Activities: r.Activities, LookBack: r.LookBack,
		Distribution: cluster.Distribution(o.distribution), Views: r.Snapshots(), Collected: r.Collected(), Drifts: r.Drifts,
	}
}

// youngSubjects names the objects that wait, but are no problem yet.
func youngSubjects(r Result) (names []string) {
	for _, work := range judge.Young(r.Diagnosis, r.Snapshot.At) {
		names = append(names, work.Subject.String())
	}
	return names
}

// AtDepth drops the on-demand checks, unless deep is set or they are named.
func AtDepth(cs []*checks.Check, deep bool, named ...string) []*checks.Check {
	return slices.DeleteFunc(slices.Clone(cs), func(c *checks.Check) bool {
		return c.Deep && !deep && !slices.Contains(named, string(c.ID))
	})
}

// These errors end a command whose output has already said so.
var (
	ErrCritical = errors.New("a problem is critical")
	ErrBlind    = errors.New("the cluster cannot be checked")
)

// SawNothing reports whether no component was reached, or no check could be evaluated.
// Such a run does not pass --fail-on critical.
func SawNothing(rep *report.Report) bool {
	return rep.ReachedNothing() || (rep.Status == checks.Unknown && rep.Totals.OK+rep.Totals.Warning == 0)
}
