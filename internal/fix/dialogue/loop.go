// Package dialogue is the dialogue of ktriage fix. It shows a problem and its plan, asks, applies the plan with package
// sequence, and watches the problem's proof (package proof) until that has passed or cannot pass.
//
// Its entry points return a verdict if they have changed something. An error without a verdict means that nothing was changed.
//
// One command keeps one collection, a [run.Session]. A plan that doctor has stored needs only a look at its problem's checks
// (lookup.go). The proof repeats its own checks (watch.go), and its last look says what is left (remaining.go).
//
// An ID that no problem has any longer is refused, unless a present problem's plan has the very same steps.
package dialogue

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/fix/storedplan"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// A Loop repairs the problems of one cluster.
type Loop struct {
	Console *console.Console
	// Connection has the flags that printed commands inherit.
	Connection command.Connection
	Screen     func() *layout.Screen

	// View says what a diagnosis sees. It gains the routes that the operator allows for that.
	View     run.DoctorOptions
	Diagnose func(context.Context, run.DoctorOptions) (*report.Report, error)
	// Stored is the latest report of doctor on this machine. It may be zero.
	Stored storedplan.Diagnosis
	// RunCanary may be nil. Functions are then only observed.
	RunCanary canary.Runner

	Engine sequence.Engine
	Store  sequence.Store
	// Cluster is [sequence.Runner.Cluster].
	Cluster func() sequence.Cluster

	// Wanted, unless it is zero, is the cluster that the first diagnosis must show.
	Wanted clusterid.Identity
	// Unlock, if set, gives back the cluster's lock, which the first step of a plan has taken.
	Unlock func()

	// Interactive says that a person answers, so that a route can be offered.
	Interactive bool
	// Yes confirms the plan that was named. It answers no other question.
	Yes     bool
	DryRun  bool
	Verbose bool
	// JSON makes a dry run write its plan as a document, and all else to standard error.
	JSON               bool
	Again              bool
	ContinueUnverified bool
	// AllowUnproven lets Yes confirm a plan with an unproven revert.
	AllowUnproven bool
	// Wait is how long the problem may take to be gone after its plan.
	Wait time.Duration

	// allowed are the routes that plans may take, besides those of View.
	allowed command.Route
	// tried has the plans that this run has applied or was refused, with the state of their problem.
	tried map[attempt]bool
	// blocked has the steps of the plans that have failed on a permanent error.
	blocked map[string]bool
	// latest is the newest report, and diagnosedCluster the cluster that was selected when the first diagnosis began.
	latest           *report.Report
	diagnosedCluster sequence.Cluster
	session          run.Session
	success          *success  // the last one
	changeBegan      time.Time // the latest step that changes a setting
	hasPrinted       bool
	hasOfferedNodes  bool
	hasDeclinedHosts bool
}

// draw prints a part of the dialogue, one empty line below the previous one.
func (l *Loop) draw(content func(*layout.Screen)) {
	if l.hasPrinted {
		fmt.Fprintln(l.output())
	}
	l.print(content)
}

func (l *Loop) output() io.Writer {
	if l.JSON {
		return l.Console.Stderr
	}
	return l.Console.Stdout
}

func (l *Loop) print(content func(*layout.Screen)) {
	s := l.Screen()
	content(s)
	l.Console.EraseProgress()
	var onNodes []string
	if l.latest != nil {
		onNodes = l.latest.NodeCommands()
	}
	fmt.Fprint(l.output(), l.Console.Rename(s.String(), onNodes...))
	l.hasPrinted = true
}

// diagnose makes a report the latest.
func (l *Loop) diagnose(ctx context.Context, view run.DoctorOptions) error {
	rep, err := l.see(ctx, view)
	if err == nil {
		l.latest = rep
	}
	return err
}

// see returns a report on the cluster that the dialogue is about.
func (l *Loop) see(ctx context.Context, view run.DoctorOptions) (*report.Report, error) {
	if l.latest == nil {
		l.diagnosedCluster = l.Cluster()
	}
	view.Source.IsLook = view.Source.WindowSet && view.Source.Window <= rateWindow
	view.Reuse.Session = &l.session
	rep, err := l.Diagnose(ctx, view)
	if now := l.Cluster(); now != l.diagnosedCluster {
		return nil, fmt.Errorf("%s is selected now, in place of %s", now, l.diagnosedCluster)
	}
	if ctx.Err() != nil { // the report lacks what was not collected by then
		return nil, errInterrupted
	}
	if err != nil {
		return nil, err
	}
	if shown, _ := clusterid.Parse(rep.Cluster.ID); l.latest == nil && !l.Wanted.IsZero() && !shown.Is(l.Wanted) {
		return nil, fmt.Errorf("the command is for cluster %s, but this run sees %s, so nothing was changed",
			l.Wanted.ID(), cmp.Or(phrase.Prefixed("cluster ", rep.Cluster.ID), "no cluster's ID"))
	}
	return rep, nil
}

// clusterName names the cluster in a question. Without a kubeconfig, it goes by the nodes that were diagnosed.
func (l *Loop) clusterName() string {
	if l.Console.Cluster != "" || l.latest == nil {
		return l.Console.Cluster
	}
	return phrase.Prefixed("that of ", cmp.Or(strings.Join(l.View.Node.SSH.Hosts, ", "), l.latest.Cluster.Name))
}

// fixCommand returns a command line of ktriage fix that sees what this run sees.
func (l *Loop) fixCommand(route command.Route, args ...string) string {
	site := report.Site{Connection: l.Connection, ViewFlags: l.View.ViewFlags()}
	return site.FixCommand(route, args...)
}

func (l *Loop) undoCommand(record *sequence.Record, flags ...string) string {
	return l.Connection.Command(command.Args{"fix", "undo", record.ID}.With(flags...).String())
}

func (l *Loop) resumeCommand(record *sequence.Record) string {
	return l.fixCommand(record.Route(), "--resume", record.ID)
}

func (l *Loop) newRunner() *sequence.Runner {
	return &sequence.Runner{
		Engine: l.Engine, Store: l.Store, Cluster: l.Cluster, Unlock: l.Unlock, Operator: &operator{Loop: l},
		ContinueUnverified: l.ContinueUnverified,
	}
}
