package report

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/advise"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/bottleneck"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/revise"
	"github.com/ktriage/ktriage/internal/model/activity"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// A Run is what a report is made of.
type Run struct {
	Version string // of ktriage
	Source  string // "live", or the recording's name
	// Remembered says that the window is one of Prometheus.
	Remembered bool
	// FromFiles says that the source is logs or other files, and no cluster was asked.
	FromFiles  bool
	Duration   time.Duration
	Cost       collectors.Cost
	Snapshot   *collectors.Snapshot
	Checks     []*checks.Check
	Findings   []checks.Finding   // as observed
	Suppressed []*SuppressedBy    // by index of Findings; may be nil
	Diagnosis  diagnose.Diagnosis // of the findings that are not suppressed
	Vitals     []vitals.Vital
	Budgets    []budget.Budget
	Waiting    []Waiting
	Victims    pending.Victims
	LookBack   *LookBack // may be nil
	Setup      healthy.Setup
	Healthy    *healthy.Record     // the run to compare with; may be nil
	Drifts     drift.List          // what differs from a good state
	Activities []activity.Activity // that may coincide with a problem
	// Origins are keyed by the root finding of their problem.
	Origins map[diagnose.Hop][]origin.Origin
	// Views are the snapshots of a run with several viewpoints, by node, with "" for a workstation. Snapshot is one of them.
	Views map[string]*collectors.Snapshot
	// Collected has all snapshots of each viewpoint, that of its primary pass first.
	Collected map[string][]*collectors.Snapshot
	// Unread, if set, is told each command of a step that would only read. ForSteps is Snapshot with what was read in their place, or nil.
	Unread   func(command.Line)
	ForSteps *collectors.Snapshot
	// Owners, if set, looks up the owners of the object that a repair edits.
	Owners func(*edit.Object) ownerchain.Chain
	// SSHHosts are those that --ssh named.
	SSHHosts []string
	// FoundHosts are those that it found without the API server. NoHosts is set if it found none.
	FoundHosts []FoundHost
	NoHosts    bool
	// UnnamedMembers are the hosts of the other etcd members, if --ssh names hosts and the API server lists no nodes.
	UnnamedMembers []string
	// Logins holds the destination that --ssh used for each node.
	Logins map[string]string
	// Connection holds the flags that suggested commands inherit.
	Connection command.Connection
	// Distribution is the one that the user named.
	Distribution cluster.Distribution
	// Dropped is the trouble that the judge has left out.
	Dropped []checks.Finding
	// Suppressions, Acceptances and Off come from the configuration.
	Suppressions []Suppression
	Acceptances  []Acceptance
	Off          []checks.ID
	Own          map[checks.ID]bool // the checks that the configuration brought along
}

// Facts are those that the report itself reads, for its header.
var Facts = []collectors.Any{cluster.HowReached, cluster.Version, cluster.NodeSummary, cluster.WhatKind, cluster.Instances, healthy.ClusterUID}

// New makes the document of a run.
func New(r Run) *Report {
	observed, d := r.Findings, r.Diagnosis
	instances := rollCall(r.Snapshot, observed, r.views()...) // a suppression does not bring a process back
	r.Findings = d.Grade(observed)
	by := make([]*SuppressedBy, len(observed))
	for i, s := range r.Suppressed {
		if by[i] = s; s != nil {
			revise.Suppress(&r.Findings[i], s.Reason)
		}
	}
	rep := &Report{
		SchemaVersion: SchemaVersion, Tool: Tool{r.Version}, Source: r.Source,
		StartedAt: r.Snapshot.At.UTC(), DurationSeconds: round(r.Duration), WindowSeconds: round(r.Snapshot.Window), Remembered: r.Remembered,
		Vitals: append([]vitals.Vital{}, r.Vitals...), Budgets: r.Budgets, Waiting: r.Waiting, Victims: r.Victims, Cost: r.Cost,
		Problems: []Problem{}, Findings: []Finding{}, Suppressions: r.Suppressions, Off: r.Off, LookBack: r.LookBack,
	}
	rep.Cluster, rep.Timeline = newCluster(r, instances), episodesOf(r)
	rep.Cluster.ID = clusterid.In(append([]*collectors.Snapshot{cmp.Or(r.Views[""], r.Snapshot)}, r.views()...)...).ID()
	rep.Viewpoints, rep.FoundHosts = r.viewpoints(), r.FoundHosts
	rep.NoHosts, rep.UnnamedMembers = r.NoHosts, r.UnnamedMembers
	rep.setWindows(r.Snapshot.Samplings())
	byID := map[checks.ID]*checks.Check{}
	for _, c := range r.Checks {
		byID[c.ID] = c
		if r.Own[c.ID] {
			rep.OwnRules = append(rep.OwnRules, OwnRule{c.ID, c.Title, c.Doc})
		}
	}
	presentIDs, endedIDs := identify(d, &instances.List)
	rep.accept(r, presentIDs, by)
	rep.Status, rep.Functions = status(r.Findings, d), d.Functions(observed) // a suppression repairs no function
	planning := r.forPlanner(observed, rep.Functions)
	explained := map[string]bool{}
	for i, p := range d.Problems {
		if rep.isAccepted(presentIDs[i]) {
			continue
		}
		problem := newProblem(p, byID[p.Root.Check])
		problem.setIdentity(presentIDs[i])
		problem.setState(p.Course(), r)
		problem.KnownSince = p.KnownSince(r.Healthy, rep.StartedAt)
		problem.CauseEnded = p.Root.Observation.Ended()
		problem.setRecurrence(p, r.Activities)
		problem.Budget, problem.Taker = bottleneck.BudgetOf(p.Findings(), r.Budgets), cmp.Or(p.Root.Values(condition.Taker)...)
		problem.Impact, problem.Affected, problem.Work = p.Impact.Level, rep.affectedBy(p), workOf(p)
		problem.Victims = victimsOf(p, r.Victims)
		problem.Origins = r.Origins[diagnose.Hop{Check: p.Root.Check, Target: p.Root.Target}]
		if slices.ContainsFunc(problem.Origins, func(o origin.Origin) bool { return o.Deliberate }) {
			p.Candidates = nil
		}
		problem.assess(p)
		plan := advise.Plan(planning, p)
		problem.setPlan(plan)
		problem.bind(rep.Cluster.ID)
		r.noteUnread(plan)
		problem.doubtHarmless(rep.Functions)
		rep.Problems = append(rep.Problems, problem)
		for _, s := range p.Symptoms {
			explained[string(s.Check)+" "+s.Target.String()] = true
		}
	}
	rep.Ended = slices.DeleteFunc(ended(r, byID, endedIDs), rep.acceptsEpisode)
	rep.Restarts = restartsAround(r.Snapshot, rep.Ended)
	rep.Young = slices.DeleteFunc(youngWork(r, rep.Functions), rep.acceptsYoung)
	rep.addRevisions(r.Findings)
	rep.addRevisions(r.Dropped)
	recalled := map[checks.ID]bool{}
	for i := range r.Findings {
		if f := &r.Findings[i]; f.Has(timeline.Recalled) {
			recalled[f.Check] = true
		}
	}
	read := newLedger(r)
	rep.Sources = read.sources(r)
	if rep.ReachedNothing() {
		rep.Status = checks.Unknown
	}
	rep.Findings = slices.Grow(rep.Findings, len(r.Findings))
	for i, f := range r.Findings {
		if recalled[f.Check] && superseded(f, r.Findings, d) {
			continue
		}
		rep.Findings = append(rep.Findings, Finding{
			Check: f.Check, Component: component(byID[f.Check], f), Target: f.Target, Status: f.Status, Summary: f.Summary, Gap: f.Gap, Evidence: f.Evidence,
			Explained:   explained[string(f.Check)+" "+f.Target.String()] && f.Status != checks.OK && f.Status != checks.Suppressed,
			Notable:     f.Status == checks.Info && f.Has(condition.Notable),
			Description: describe(f), Suppressed: by[i], Periods: periods(f), Viewpoint: f.Viewpoint,
			Origins: r.Origins[diagnose.Hop{Check: f.Check, Target: f.Target}],
		})
		if f.Status.Bad() || f.Status == checks.Info || f.Status == checks.Suppressed { // advice can head a problem
			rep.Findings[len(rep.Findings)-1].ReadFrom = read.readFrom(byID[f.Check], f)
		}
		if f.Status.Bad() {
			rep.Findings[len(rep.Findings)-1].Parts = identity.PartsOf([]checks.Finding{f}, &instances.List)
		}
		instances.attribute(&rep.Findings[len(rep.Findings)-1], f, rep.Problems)
		rep.Totals.add(f.Status)
	}
	rep.Components = summarize(rep.Findings, instances)
	rep.raiseCauses()
	rep.Setup = r.Setup
	rep.observe(r)
	rep.compare(r.Healthy)
	rep = redact.Output(rep) // for what is in no finding: origins, the timeline, vitals
	rep.connect(r.Connection)
	return rep
}

// status is that of the worst finding. A gap that a problem explains does not
// count: what a dead process cannot be asked is no worse than that it is dead.
func status(fs []checks.Finding, d diagnose.Diagnosis) checks.Status {
	counted := slices.Concat(d.Unknown, d.Rest)
	for _, f := range fs {
		if f.Status.Bad() || f.Status == checks.Suppressed {
			counted = append(counted, f)
		}
	}
	return checks.Worst(counted)
}

func round(d time.Duration) float64 { return d.Round(time.Millisecond).Seconds() }

func component(c *checks.Check, f checks.Finding) collectors.Component {
	if c != nil {
		return c.Component
	}
	return f.Target.Component
}

func (t *Totals) add(s checks.Status) {
	switch s {
	case checks.OK:
		t.OK++
	case checks.Info:
		t.Info++
	case checks.Warning:
		t.Warning++
	case checks.Critical:
		t.Critical++
	case checks.OutOfScope:
		t.OutOfScope++
	case checks.Suppressed:
		t.Suppressed++
	default:
		t.Unknown++
	}
}

func newProblem(p diagnose.Problem, c *checks.Check) Problem {
	f := withoutEnding(p.Root)
	out := Problem{
		Check: f.Check, Component: component(c, f), Target: f.Target, Status: p.Status(), Summary: f.Summary, Description: describe(f),
		Evidence: append([]checks.Evidence{}, f.Evidence...), Symptoms: []Symptom{}, AlsoPossible: []Also{}, Remedies: []Remedy{},
		Rivals: newRivals(p), Behind: p.Behind, FailsOpen: f.Has(condition.Bypassed),
		Doc: "ktriage explain " + string(f.Check), Periods: periods(append([]checks.Finding{f}, p.Siblings...)...),
	}
	for _, s := range p.Siblings {
		out.Also = append(out.Also, also(s))
	}
	for i, s := range p.Symptoms {
		out.Symptoms = append(out.Symptoms, Symptom{
			Check: s.Check, Target: s.Target, Status: s.Status, Summary: s.Summary, Description: describe(s.Finding), Condition: s.Observation.Kind,
			Because: s.Because, Of: s.Of, Restates: s.Restates, Chain: p.Chain(i), Periods: periods(s.Finding),
		})
	}
	for _, a := range p.AlsoPossible {
		out.AlsoPossible = append(out.AlsoPossible, also(a))
	}
	return out
}

func also(f checks.Finding) Also {
	return Also{f.Check, f.Target, f.Status, f.Summary, describe(f), f.Has(impact.Witness)}
}

func newCluster(r Run, instances roster) Cluster {
	s := r.Snapshot
	version, versionGap := cluster.Version.One(s)
	if n, gap := host.Nodes.One(s); gap == nil && versionGap != nil {
		d := situation.Distribution(s, r.Distribution)
		return Cluster{Name: n.Name, Mode: "node", Distribution: string(cmp.Or(d.Distribution, cluster.Other)), Evidence: d.Evidence, Reached: []Reached{}}
	}
	access, _ := cluster.HowReached.One(s)
	nodes, _ := cluster.NodeSummary.One(s)
	kind, kindGap := cluster.WhatKind.One(s)
	c := Cluster{Name: access.Name, Server: access.Server, Version: version.Git, Nodes: nodes.Count, Reached: instances.reached()}
	if kindGap == nil {
		c.Distribution, c.Evidence, c.Means = string(kind.Distribution), kind.Evidence, kind.Means()
	}
	if kind.Unlocated && slices.ContainsFunc(instances.Of(collectors.APIServer), func(i *entity.Instance) bool { return i.Host != nil }) {
		c.Means = "" // the run has found it on a node
	}
	if d := situation.Distribution(s, r.Distribution); d.Distribution != kind.Distribution && !kind.Away { // it changes only the commands
		c.Distribution, c.Evidence = string(d.Distribution), d.Evidence
	}
	etcd := slices.ContainsFunc(c.Reached, func(x Reached) bool { return x.Component == collectors.Etcd && x.Answered > 0 })
	switch {
	case versionGap != nil && etcd:
		c.Mode = "etcd-only"
	case versionGap != nil:
		c.Mode = "nothing"
	case kind.Managed():
		c.Mode = modeManaged
	case etcd:
		c.Mode = "full"
	default:
		c.Mode = "api-only"
	}
	return c
}
