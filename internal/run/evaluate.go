// Package run carries out one diagnosis: it collects facts from a source, runs
// the checks, and collects more where the first findings call for it. Package judge decides what the findings mean.
//
// # The window
//
// The window grows only if a finding would change to a warning or critical by 30 seconds, were its samples to continue at
// their rate. It also grows while a warning is uncertain, or is a symptom whose cause may be among the findings with too
// few samples; the trouble of one namespace is not. It grows in steps of 5 seconds, and stops as soon as none of this
// holds or something is critical. An OK that rests on too few samples does not rule out a cause. Writes that pod creations
// and deletions explain, as in a rollout, start no sampling of clients. A resource that always gets a trickle of updates is
// watched inside the window (steady.go), so that it does not add a sampling after it.
//
// The latency budget decides sooner than percentiles do: the window does not grow once it leads to a bottleneck, nor for the
// delays that fast requests make harmless. Nor does it grow if heavy LISTs slow the API server, whose client is sampled next.
// With --ssh, only the workstation's window grows.
//
// A run that may finish early asks first for what the checks of a state need. If its first problem is then critical and a
// state, such as a stopped process or an alarm, it waits only for the checks that could find a cause of it, and takes
// no second sample (shortcut.go). Otherwise it reads the logs of its suspects while the window runs (prefetch.go).
//
// If the first lists time out and the API server answers later in the run, the diagnosis is repeated once. It is also
// repeated over a whole period if etcd's disk stalls at short intervals (stall.go).
//
// The other requests wait for those first ones for at most 1.5 seconds, so that they do not use up the rate limit's burst.
// After an early end, the checks that did not run do not count as passed, and their functions are unknown. Only the default
// text report ends early. An explicit --window, --ssh, --probe, --deep, --wait, --baseline, captures and scheduled runs
// always take both samples.
//
// # Longer runs
//
// Unusual writes to a resource add 5 seconds, in which ktriage watches it to find the object and the client. A resource
// that always gets a few updates a second is watched during the first 10 seconds instead, on clusters of up to 100 nodes.
// That needs the watch permission.
//
// Waiting work gets a line in the report once it has lasted 5 to 30 seconds, depending on its kind. Apart from Pending
// pods, the default report lists three such conditions.
//
// doctor waits up to a minute and looks again if a setting that the waiting work depends on was changed in the last 10
// minutes. It does the same for a pod that has just become unschedulable, has had no scheduling attempt or keeps a Job's
// finalizer, or if a pod has met an error and no other pod has got past that stage since. If etcd's disk stalls about once
// a minute or more often, it samples again for one whole period. An explicit --window skips both. A running scheduler
// without a leader also counts as waiting for 100 seconds after the start of the API server, because it must reconnect.
//
// # Finding nodes without the API server
//
// If the API server does not list the nodes, plain --ssh looks for the control-plane nodes in this order. The report says
// which hosts it tried, and where it found them.
//
//   - The last healthy run: its control-plane and etcd nodes; if it has any, the other sources are not used.
//   - The API server's certificate: its SANs, if the kubeconfig's CA has signed it, even if it has expired.
//   - The kubeconfig: its server, if no node was reached yet, unless it closes connections as a load balancer without
//     backends does.
//   - Etcd: the other members that a reached node knows.
//
// From the certificate and the kubeconfig, ktriage skips localhost, the names of the Service kubernetes, and addresses
// that end in .1 as that Service's does. It discards the capture of a machine that is not a Kubernetes node.
//
// # Known warnings
//
// A warning that has lasted a day is added to the record of the last healthy run. Later reports list it below new problems.
package run

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/advise/upgrade"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// A Spec describes a run.
type Spec struct {
	Source collectors.Source
	Node   bool          // Source reads the local node, not the API
	Replay *capture.Meta // set if Source is a capture or loose evidence
	Loose  bool          // Source is files with no capture among them
	Brief  bool          // see Job
	Past   History       // set if Source can answer for earlier windows

	// Companion is the other view of the same cluster: the local node for a run
	// against the API, the API for a run that fell back to the node. It may be nil.
	Companion collectors.Source

	// Usage has the history of who used the local node before the run. It may be nil.
	Usage collectors.Source

	// EtcdStore opens the separate etcd of a resource. It may be nil.
	EtcdStore func(resource string) (src collectors.Source, done func())

	// Edits are the unfinished edits of the cluster's objects.
	Edits []*journal.Entry

	// Probe is that of a live run with --probe, and else nil.
	Probe *Probe
	// DryRuns answers the requests of package dryrun. It is nil unless the run is live, and may write.
	DryRuns collectors.Source

	NoFollowUp                  bool // read no log that the user did not ask for
	UpgradeTo                   int  // see Job
	AllChanges, UnprovenChanges bool // see judge.Judge

	Started         time.Time
	Window, Timeout time.Duration
	// WindowGrowsFor, if set, selects the checks whose findings can make the window grow.
	WindowGrowsFor func(checks.ID) bool

	LookBack  time.Duration   // how far before Started; 0 for the default, or what a capture says
	Previous  *lookback.State // of an earlier run; may be nil
	Healthy   *healthy.Record // the run to compare with; may be nil
	Forgetful bool            // leave out the one in a capture too

	Checks       []*checks.Check
	Tuning       checks.Tuning
	Suppressions []report.Suppression
	Recorder     collectors.Recorder // may be nil
	More         []collectors.Any    // facts to record although no check reads them
	Observer     Observer            // may be nil

	Reword func(*checks.Finding) // see Env

	Reuse      Reuse // of the facts from the API
	OnlyChecks bool  // see DoctorOptions

	companionResult func() Result        // waits for it
	workstation     *collectors.Snapshot // for a node's capture, that of the run which it is part of; else nil
	oneOfSeveral    bool                 // its result will be combined with those of other viewpoints
	texts           textStore            // has the files of the last healthy run
	shortcut        *shortcut            // nil if the run keeps its window
}

// An Observer follows a live run.
type Observer interface {
	Progress(done, all int)
	Extended()                   // the window grows, to MaxWindow at most
	Early(checks.Finding)        // a finding that does not depend on the window
	Functions([]function.Status) // as far as those findings show them
}

// A Result is what a run found.
type Result = judge.Result

// judge returns the judge of the run's findings.
func (s Spec) judge() judge.Judge {
	return judge.Judge{
		Started: s.Started, Timeout: s.Timeout, Loose: s.Loose, OnNode: s.Node, AllChanges: s.AllChanges, UnprovenChanges: s.UnprovenChanges,
		Checks: s.Checks, Tuning: s.Tuning, Suppressions: s.Suppressions, Reword: s.Reword,
		OneOfSeveral: s.oneOfSeveral, RecordedText: s.texts.read,
	}
}

// Evaluate carries out the run. It does not fail: what could not be collected is
// an unknown finding. Cancelling ctx ends collection only.
func Evaluate(ctx context.Context, s Spec) Result {
	if s.Replay != nil {
		s.Started, s.Window = s.Replay.StartedAt, time.Duration(s.Replay.WindowSeconds*float64(time.Second))
		ctx = context.WithoutCancel(ctx) // what was read before an interrupt still counts
		if s.Replay.Companion {
			s.Companion = s.Source
		}
		s.Brief = s.Replay.Brief
	}
	if s.Brief {
		s.Checks = suite.FromNode(s.Checks)
	}
	if s.onlyCollects() {
		s.Source = withoutAPIServerMetrics(s.Source)
	}
	late := ctx
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	if s.Probe == nil {
		late = ctx
	} else { // the passes that explain a failed stage come after the wait for it
		late, cancel = context.WithTimeout(late, s.Timeout+s.Probe.Lifetime)
		defer cancel()
	}

	s.companionResult = sync.OnceValue(func() Result { return s.companion(ctx) })
	go s.companionResult() // it shares the primary window
	if s.onlyCollects() {
		return s.collect(late, s.primary(ctx), slices.DeleteFunc(slices.Clone(passes), func(p pass) bool { return p.needsDiagnosis }))
	}
	return s.run(late, s.primary(ctx))
}

// onlyCollects reports whether this is a node's part of --ssh, whose capture the workstation diagnoses.
func (s Spec) onlyCollects() bool { return s.Brief && s.Replay == nil }

// check runs checks on the facts of a pass.
func (s Spec) check(snap *collectors.Snapshot, cs []*checks.Check) Result {
	return s.judge().Check(snap, cs)
}

func (s Spec) primary(ctx context.Context) Result {
	cs := Applicable(s.Checks, s.Node)
	if s.Brief && !s.Node { // the node reads its own logs from their files, and the workstation those of the pods
		cs = slices.DeleteFunc(cs, readsLogs)
	}
	facts := factsOf(cs, s.Checks, s.Node)
	switch {
	case s.Node:
		facts = append(facts, healthy.Given)
	case s.Brief:
		// See suite.NamesWriter: that is not worth a scrape of every API server from every node.
		facts = slices.DeleteFunc(facts, func(f collectors.Any) bool { return f == apiserver.Requests || f == apiserver.StoreDemand })
		facts = slices.Concat(report.Facts, facts, []collectors.Any{lookback.Etcd, etcd.ApplyLatency})
	case s.OnlyChecks:
		facts = slices.Concat(report.Facts, facts, []collectors.Any{healthy.Given})
	default:
		facts = slices.Concat(report.Facts, facts, vitals.Facts(), lookback.Facts(), []collectors.Any{healthy.Given})
		if s.Recorder != nil {
			facts = append(facts, pending.Facts()...) // for ktriage pending --from
		}
	}
	if s.UpgradeTo != 0 && !s.Node {
		facts = append(facts, upgrade.Facts...)
	}
	if s.Past == nil && slices.Contains(facts, collectors.Any(load.Attribution)) {
		facts = append(facts, load.SteadyWrites)
	}
	facts = append(facts, s.More...)
	opts := collectors.Options{Recorder: s.Recorder, Value: checks.Values(cs), Known: s.Reuse.known(s.Started, cs, facts)}
	if s.Observer != nil {
		tick := time.NewTicker(previewEvery)
		defer tick.Stop()
		opts.Progress, opts.PreviewAt, opts.Preview = s.Observer.Progress, tick.C, early(cs, s.Tuning, s.Observer)
	}
	if s.shortcut != nil {
		opts.Ahead, opts.Sampled, opts.Cut = stateFacts(cs, facts), s.judgeFirstSample(ctx, cs), s.shortcut.cut
	}
	began := time.Now()
	src := s.withSteadyWrites(s.withPauses(s.withHealthy()))
	c := collectors.Collect(ctx, src, s.Started, s.Window, opts, facts...)
	s.Reuse.keep(c)
	check := s.check
	if c.WasCut {
		check = s.checkKnown
	}
	findings := check(c.Snapshot, cs).Findings
	if s.Replay == nil && !s.Brief && !c.WasCut {
		findings = s.extend(ctx, c, cs, findings, began)
	}
	if s.Past != nil {
		findings = lasting(ctx, c, s.Past, cs, s.Tuning, findings)
	}
	r := Result{Snapshot: c.Snapshot, Checks: cs, Findings: findings, Companion: s.Companion != nil, FinishedEarly: c.WasCut}
	return s.confirmTrouble(ctx, src, r, opts.Known)
}

// Applicable returns the checks that can run on the local node, or else those
// that can run against the API.
func Applicable(cs []*checks.Check, node bool) []*checks.Check {
	if node {
		return suite.OnNode(cs)
	}
	return slices.DeleteFunc(suite.OfCluster(cs), func(c *checks.Check) bool {
		return strings.HasPrefix(string(c.ID), config.OwnPrefix) && c.Component == collectors.Host
	})
}
