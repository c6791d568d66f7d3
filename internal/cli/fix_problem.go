package cli

import (
	"cmp"
	"context"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/fix"
	"github.com/ktriage/ktriage/internal/fix/dialogue"
	"github.com/ktriage/ktriage/internal/fix/storedplan"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// isInteractive reports whether a person reads the output and can answer.
func (a *app) isInteractive() bool { return a.in.StdinTTY && a.StdoutTTY }

// fixProblems runs the forms of fix that apply a problem's plan.
func (a *app) fixProblems(cmd *cobra.Command, f *fixFlags) error {
	if err := f.checkDialogue(cmd); err != nil {
		return err
	}
	f.AllowSingleMember = f.recipe.AllowSmall
	f.Verbose = f.Verbose || f.wantsJSON() // the document has the whole previews
	x := a.fixer(cmd, &f.editFlags)
	loop, err := a.newLoop(x, f.limits(cmd.Flags()))
	if err != nil {
		return err
	}
	if loop.Wanted, err = selectForPlans(cmd.Context(), x, f); err != nil {
		return withExitCode(err)
	}
	if loop.View, err = a.diagnosisOptions(f); err != nil {
		return err
	}
	loop.View.LooksOnce = true // only the choice of the first problem waits for work that has just begun to fail
	loop.RunCanary = x.Canary(loop.View.Source.Probe.Options)
	loop.Again = f.again
	loop.JSON = f.wantsJSON()
	loop.Wait = f.wait
	var verdict proof.Verdict
	switch {
	case f.problem != "":
		loop.Stored = a.loadPlans(x)
		verdict, err = loop.Problem(cmd.Context(), f.problem)
	case f.resume != "":
		verdict, err = loop.Resume(cmd.Context(), f.resume)
	default:
		verdict, err = loop.Guide(cmd.Context())
	}
	switch {
	case verdict == "" && (a.failure != nil || loop.ReachedNothing()):
		return coded{cmp.Or(err, run.ErrUnreached), ExitUnknown}
	case err != nil:
		return withExitCode(err)
	case verdict == proof.NotFixed, verdict == proof.Improved:
		return exitCode(ExitStopped)
	case verdict == proof.CannotTell:
		return exitCode(ExitUnknown)
	case loop.HasCriticalProblem() && !f.DryRun:
		return exitCode(ExitCritical)
	}
	return nil
}

// storePlans keeps a live report for fix --problem. If that fails, as on a read-only file system, fix diagnoses again.
func (a *app) storePlans(d run.DoctorOptions, rep *report.Report) {
	x := &fix.Fixer{Env: a.Env, Options: fix.Options{Source: d.Source}}
	if store, err := x.StoredPlans(); err == nil && d.Source.Kube.Rereadable() {
		_ = store.Save(x.SelectedCluster(), storedplan.Diagnosis{Report: rep, Route: d.Route()})
	}
}

func (a *app) loadPlans(x *fix.Fixer) (stored storedplan.Diagnosis) {
	if store, err := x.StoredPlans(); err == nil {
		stored, _ = store.Load(x.SelectedCluster(), a.Now())
	}
	return stored
}

// selectForPlans returns the cluster that the diagnosis must show, if the kubeconfig has not settled that.
func selectForPlans(ctx context.Context, x *fix.Fixer, f *fixFlags) (clusterid.Identity, error) {
	if ofPlan, err := clusterid.Parse(report.ParsePlanID(f.problem).Cluster); err == nil {
		if !x.Wanted.IsZero() && !x.Wanted.Is(ofPlan) {
			return ofPlan, usererr.Usagef("--problem and --%s name different clusters", command.ClusterIDFlag)
		}
		x.Wanted = ofPlan
	}
	if f.node.Only {
		return x.Wanted, nil
	}
	isKnown, err := x.SelectCluster(ctx)
	if isKnown {
		return clusterid.Identity{}, err
	}
	return x.Wanted, err
}

func (a *app) newLoop(x *fix.Fixer, limits fix.Limits) (*dialogue.Loop, error) {
	if !x.Source.Kube.Rereadable() {
		return nil, usererr.Usagef("a plan reads the kubeconfig for each step, so it must be a file and not a pipe")
	}
	store, err := x.PlanStore()
	if err != nil {
		return nil, err
	}
	loop := &dialogue.Loop{
		Console:     &a.Console,
		Connection:  a.Connection,
		Screen:      a.screen,
		Diagnose:    a.diagnoseForPlan(),
		Store:       store,
		Cluster:     x.SelectedCluster,
		Unlock:      x.Gate.Unlock,
		Interactive: a.isInteractive() && !x.Yes,
		Yes:         x.Yes,
		DryRun:      x.DryRun,
		Verbose:     x.Verbose,

		ContinueUnverified: x.ContinueUnverified,
		AllowUnproven:      x.AllowUnproven,
	}
	loop.Engine = x.Engine(limits, a.configuredSource(), &fix.RouteChooser{Env: x.Env, MayAsk: loop.Interactive, Allowed: loop.AllowedRoute})
	return loop, nil
}

// configuredSource returns the source that the configuration file and the environment select.
func (a *app) configuredSource() run.Options {
	var f editFlags
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	f.addReach(fs)
	fs.VisitAll(func(flag *pflag.Flag) {
		if slices.Contains(config.Flags(), flag.Name) {
			_, _ = a.Config.Apply(flag.Name, flag.Value.Set) // loading the configuration has checked the values
		}
	})
	return f.source.options()
}

// diagnoseForPlan returns a function whose first run explains a cluster that cannot be used. Later runs write no notes.
func (a *app) diagnoseForPlan() func(context.Context, run.DoctorOptions) (*report.Report, error) {
	isFirst := true
	return func(ctx context.Context, d run.DoctorOptions) (*report.Report, error) {
		if !isFirst {
			result, err := a.Quiet().Doctor(ctx, d)
			return result.Report, err
		}
		isFirst = false
		result, err := a.Doctor(ctx, d)
		if err != nil {
			return nil, err
		}
		a.PreferDiagnosis(result.Report)
		if a.lacksAccess() {
			return nil, a.failure
		}
		a.Access.Dismiss() // an outage during the plan is for the verdict to report
		return result.Report, nil
	}
}
