package run

import (
	"context"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/model/workload"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/diff"
	"github.com/ktriage/ktriage/internal/report/incident"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// DoctorOptions describe one ktriage doctor.
type DoctorOptions struct {
	Source   Options
	Node     NodeOptions
	Checks   []*checks.Check
	Named    []string // on-demand checks to run even without Deep
	Deep     bool
	Record   string      // file for a capture; may be empty
	Baseline string      // saved report or capture to compare with; may be empty
	Journal  journal.Dir // of the user's edits of objects; may be empty

	Namespace string       // whose problems come first; may be empty
	Workload  workload.Ref // for which alone the report answers; may be zero

	UpgradeTo  int  // see Job
	Quick      bool // finish early, unless an option needs the window
	LooksOnce  bool // the run is not repeated for work that has just begun to wait
	RecallOnly bool // the run is compared with the last healthy one, and never replaces it
	// AppliesPlans gives each step that takes a change back a [PlannedRevert].
	AppliesPlans bool
	// Reuse is for a command that runs several diagnoses. A run that may finish early takes no earlier facts.
	Reuse Reuse
	// OnlyChecks leaves out the vital signs and the counters of the past, which need every component's metrics.
	OnlyChecks bool

	Wait    time.Duration  // how long to repeat the run until it passes
	Despite []string       // the checks and problem IDs whose warnings do not keep it from passing
	For     report.Awaited // if set, neither do those that are tolerable beside it
	Passes  func(Outcome) bool

	// Continue, if set, runs each diagnosis as the successor of an earlier run.
	Continue func(context.Context, *Origin, Job, Diagnosis) (*report.Report, error)

	listsReverts, seeksRevert bool              // see Job
	awaited                   []report.Incident // the problems that a wait has not seen end
}

// A Diagnosis runs a job.
type Diagnosis func(Job) (*report.Report, error)

// An Outcome is a report and what decides the exit code.
type Outcome struct {
	Report *report.Report
	Status checks.Status // of the report or, with a baseline, of the changes
	NoData bool          // no check could be evaluated on a live cluster, or none for a problem that was awaited

	reverts []Revert // only if the options list them
	// beganInStall says that the first lists timed out, and that the API server has answered since.
	beganInStall bool
}

// Doctor diagnoses one cluster. If input files are unreadable, it returns both an
// error and a report that lists them. It also returns both for a namespace that does not exist.
func (env *Env) Doctor(ctx context.Context, d DoctorOptions) (out Outcome, err error) {
	var baseline *report.Report
	if d.Baseline != "" {
		if baseline, err = env.ReadRun(ctx, "--baseline", d.Baseline); err != nil {
			return out, err
		}
	}
	err = Until(ctx, d.Wait, func() (done bool, err error) {
		out, err = env.doctorDespiteStalls(ctx, d, baseline)
		if err != nil {
			return false, err
		}
		out, done = d.judgeWait(out)
		return done, nil
	}, func() { env.Note("waiting: %s", d.obstacle(out.Report)) })
	if err != nil {
		return out, err
	}
	if pause := d.secondLook(out.Report); pause > 0 {
		env.Note("%s: work has only just begun to wait, so ktriage looks again in %s", term.Clean(out.Report.Undecided().Target.String()), pause)
		if Sleep(ctx, pause) == nil {
			return env.doctorOnce(ctx, d, baseline)
		}
	}
	return out, nil
}

// judgeWait reports whether a wait is over. A problem that it has waited for must have been seen to end.
func (d *DoctorOptions) judgeWait(out Outcome) (_ Outcome, isOver bool) {
	rep := out.Report
	d.For = rep.Recognize(d.For)
	out = out.despite(d.tolerates)
	isOver = d.Passes(out.despite(d.skips)) && !awaitsScheduler(rep)
	if d.Wait == 0 || rep.Upgrade != nil || d.Workload.Name != "" { // their status does not come from the problems
		return out, isOver
	}
	followed := incident.Follow(d.awaited, rep)
	d.awaited = nil
	for _, x := range followed {
		isUnseen := x.State == report.IncidentUnseen
		isObstacle := !d.Passes(Outcome{Report: rep, Status: x.Worst}) && (isUnseen || !d.skips(rep, x.Problem))
		if !isObstacle || (x.State != report.IncidentOpen && !isUnseen) {
			continue
		}
		d.awaited = append(d.awaited, x.Incident)
		stillWaits := x.Recheck.Fate == report.FateWaiting && len(rep.Problems) == 0
		if (isUnseen || stillWaits) && (isOver || out.NoData) {
			rep.AddUnseen(x.Problem, x.Recheck)
			out.Status, out.NoData, isOver = checks.Unknown, true, false
		}
	}
	d.Node.SSH.Revisit = incident.Viewpoints(d.awaited)
	return out, isOver
}

// awaitsScheduler reports whether the scheduler has no leader, but may still reconnect. That is no problem yet, and no success.
func awaitsScheduler(rep *report.Report) bool {
	return slices.ContainsFunc(rep.Young, func(y report.Young) bool { return y.Target.Component == collectors.Scheduler })
}

// stuckAfter is a little more than the grace period of most waiting work.
const stuckAfter = controllers.Patience + 5*time.Second

// dueMargin allows for timestamps that have whole seconds, and for the clock of another machine.
const dueMargin = 3 * time.Second

// secondLook returns how long to wait before a live run is repeated, or 0. Waiting work may be the first victim of a fault.
// A run whose duration the user has chosen is not repeated, nor is one that has found an outage.
func (d DoctorOptions) secondLook(rep *report.Report) time.Duration {
	work := rep.Undecided()
	isLive := len(d.Source.From) == 0 && !rep.Remembered
	hasOwnDuration := d.LooksOnce || d.Source.WindowSet || d.Wait > 0 || d.Continue != nil
	if work == nil || !isLive || hasOwnDuration || rep.Status == checks.Critical {
		return 0
	}
	if work.DueIn > 0 {
		return max(time.Second, work.DueIn+dueMargin-seconds(rep.DurationSeconds)).Round(time.Second)
	}
	return max(0, stuckAfter-seconds(work.Seconds+rep.DurationSeconds)).Round(time.Second)
}

func (env *Env) doctorOnce(ctx context.Context, d DoctorOptions, baseline *report.Report) (Outcome, error) {
	var rep *report.Report
	o, err := env.OpenWithNode(ctx, d.Source, d.Node)
	if err != nil {
		if len(d.Source.From) > 0 && !usererr.IsUsage(err) {
			rep = env.unreadable(d.Source.From, err)
		}
		return Outcome{Report: rep}, err
	}
	defer o.Close()
	narrow, err := env.scope(ctx, o, d)
	if err != nil {
		return Outcome{}, err
	}
	j := Job{Checks: AtDepth(d.Checks, d.Deep || o.Deep, d.Named...), edits: env.unfinishedEdits(ctx, o, d)}
	j.Memory = Keeps
	j.Partial = len(d.Named) > 0
	j.UpgradeTo = d.UpgradeTo
	j.listsReverts = d.listsReverts
	j.seeksRevert = d.seeksRevert
	j.plansReverts = d.AppliesPlans
	j.MayFinishEarly = d.Quick && !d.Source.WindowSet && !d.Deep && d.UpgradeTo == 0 && baseline == nil && d.Continue == nil && d.Wait == 0 &&
		d.Workload.Name == "" // the first critical cause may not be the workload's
	j.viewFlags = d.ViewFlags()
	if j.reuse, j.onlyChecks = d.Reuse, d.OnlyChecks; j.MayFinishEarly {
		j.reuse.For = nil
	}
	if d.RecallOnly {
		j.Memory = Recalls
	}
	var then *report.Report
	if baseline != nil {
		j.Baseline = baseline.Baseline()
	} else if o.Before != nil && d.UpgradeTo == 0 {
		if then, _ = env.Diagnose(ctx, o.Before, j); o.Meta == nil || o.Meta.Episode == nil {
			j.Baseline = then.Baseline()
		}
	}
	var reverts []Revert
	diagnose := func(j Job) (*report.Report, error) {
		if d.Record != "" {
			return env.Record(ctx, o, j, RecordOptions{File: d.Record, Redact: true})
		}
		found := env.diagnose(ctx, o, j)
		reverts = found.reverts
		return found.report, nil
	}
	if d.Continue != nil {
		rep, err = d.Continue(ctx, o, j, diagnose)
	} else {
		rep, err = diagnose(j)
	}
	if err != nil {
		return Outcome{}, err
	}
	if err := narrow(rep); err != nil {
		return Outcome{Report: rep}, err
	}
	out := Outcome{Report: rep, Status: rep.Status, NoData: o.Meta == nil && SawNothing(rep), reverts: reverts}
	out.beganInStall = o.Live != nil && o.Live.Resumed() && lostLists(rep)
	switch {
	case rep.Upgrade != nil: // --fail-on critical must not pass a cluster whose version is unknown
		out.NoData = o.Meta == nil && rep.Upgrade.From == "" && rep.Status == checks.Unknown
	case baseline != nil:
		rep.Changes = diff.Compare(baseline, rep)
		out.Status = rep.Changes.Status
	case then != nil: // the status stays that of the later time
		rep.Changes = diff.Compare(then, rep)
	}
	return out, nil
}

// despite returns the outcome as it would be without some warnings. An unknown or critical status stays.
func (o Outcome) despite(ignore func(*report.Report, report.Problem) bool) Outcome {
	ps := o.Report.Problems
	if o.Status == checks.Warning && len(ps) > 0 && !slices.ContainsFunc(ps, func(p report.Problem) bool { return !ignore(o.Report, p) }) {
		o.Status = checks.OK
	}
	return o
}

// tolerates reports whether a run that waits for a repair accepts a problem. That includes the restarts that an outage has left behind.
func (d DoctorOptions) tolerates(rep *report.Report, p report.Problem) bool {
	unrelated := d.For != (report.Awaited{}) && rep.Tolerable(p, d.For)
	aftermath := d.Wait > 0 && p.Dormant && p.CauseEnded
	return p.Status == checks.Warning && (slices.Contains(d.Despite, string(p.Check)) || slices.Contains(d.Despite, p.ID) || unrelated || aftermath)
}

// skips reports whether there is no point in waiting for a problem. One between two episodes is not happening.
func (d DoctorOptions) skips(rep *report.Report, p report.Problem) bool {
	return p.Dormant || d.tolerates(rep, p)
}

// obstacle names what keeps a report from being healthy.
func (d DoctorOptions) obstacle(rep *report.Report) string {
	i := slices.IndexFunc(rep.Problems, func(p report.Problem) bool { return !d.skips(rep, p) })
	if i < 0 && awaitsScheduler(rep) {
		return "the scheduler has no leader yet"
	}
	if i < 0 && rep.Scope != nil && rep.Scope.Workload != nil {
		return term.Clean(rep.Scope.Workload.Ref.String()) + " is not ready"
	}
	if i < 0 {
		return checks.Count(rep.Totals.Unknown, "finding") + " unknown"
	}
	return term.Clean(rep.Problems[i].Headline())
}
