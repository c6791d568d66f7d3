package cli

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/maintain/fixloop"
	"github.com/ktriage/ktriage/internal/maintain/sequence"
	"github.com/ktriage/ktriage/internal/model/clusterid"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/outcome"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// isInteractive reports whether a person reads the output and can answer.
func (a *app) isInteractive() bool { return a.in.StdinTTY && a.StdoutTTY && !a.isStep() }

// fixProblems runs the forms of fix that apply a problem's plan.
func (a *app) fixProblems(cmd *cobra.Command, f *fixFlags) error {
	if err := f.checkDialogue(cmd); err != nil {
		return err
	}
	loop, err := a.newLoop(cmd, &f.recipeFlags)
	if err != nil {
		return err
	}
	if loop.Wanted, err = a.selectForPlans(cmd.Context(), f); err != nil {
		return err
	}
	if loop.View, err = a.diagnosisOptions(f); err != nil {
		return err
	}
	loop.Again = f.again
	loop.Wait = f.wait
	loop.ContinueUnverified, _ = cmd.Flags().GetBool("continue-unverified")
	var verdict outcome.Verdict
	switch {
	case f.problem != "":
		verdict, err = loop.Problem(cmd.Context(), f.problem)
	case f.resume != "":
		verdict, err = loop.Resume(cmd.Context(), f.resume)
	default:
		verdict, err = loop.Guide(cmd.Context())
	}
	switch {
	case err != nil:
		return edited(err)
	case verdict == outcome.NotFixed:
		return exitCode(ExitStopped)
	case verdict == outcome.CannotTell:
		return exitCode(ExitUnknown)
	case loop.HasCriticalProblem() && !f.dryRun:
		return exitCode(ExitCritical)
	}
	return nil
}

// selectForPlans returns the cluster that the diagnosis must show, if the kubeconfig has not settled that.
func (a *app) selectForPlans(ctx context.Context, f *fixFlags) (clusterid.Identity, error) {
	if ofPlan, err := clusterid.Parse(report.ParsePlanID(f.problem).Cluster); err == nil {
		if !a.wanted.IsZero() && !a.wanted.Is(ofPlan) {
			return ofPlan, usererr.Usagef("--problem and --%s name different clusters", command.ClusterIDFlag)
		}
		a.wanted = ofPlan
	}
	if f.node.Only {
		return a.wanted, nil
	}
	isKnown, err := a.selectCluster(ctx, &f.source.Kube)
	if isKnown {
		return clusterid.Identity{}, err
	}
	return a.wanted, err
}

func (a *app) newLoop(cmd *cobra.Command, f *recipeFlags) (*fixloop.Loop, error) {
	if !f.source.Kube.Rereadable() {
		return nil, usererr.Usagef("a plan reads the kubeconfig for each step, so it must be a file and not a pipe")
	}
	store, err := a.planStore(f)
	if err != nil {
		return nil, err
	}
	return &fixloop.Loop{
		Console:     &a.Console,
		Connection:  a.Connection,
		Screen:      a.screen,
		Diagnose:    a.diagnoseForPlan(),
		Engine:      a.engine(cmd, f),
		Store:       store,
		Cluster:     func() sequence.Cluster { return a.selectedCluster(&f.source.Kube) },
		Unlock:      a.sharedGate().Unlock,
		Interactive: a.isInteractive() && !f.yes,
		Yes:         f.yes,
		DryRun:      f.dryRun,
	}, nil
}

func (a *app) planStore(f *recipeFlags) (sequence.Store, error) {
	dir, err := a.StateDir(f.stateDir)
	return sequence.StoreIn(dir), err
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

// selectedCluster returns what the flags select now.
func (a *app) selectedCluster(kube *run.Kubeconfig) sequence.Cluster {
	c := sequence.Cluster{Context: kube.Overrides.CurrentContext}
	if raw, err := kube.ToRawKubeConfigLoader().RawConfig(); err == nil && c.Context == "" {
		c.Context = raw.CurrentContext
	}
	if conf, err := kube.ToRESTConfig(); err == nil {
		c.Server = redact.Text(withoutCredentials(conf.Host))
	}
	for _, flag := range slices.Concat(a.Connection.Etcd, a.Connection.Own) {
		if flag.Name == "etcd-endpoints" || flag.Name == "etcd-store" || flag.Name == "host-root" {
			c.Flags += " --" + flag.Name + "=" + flag.Value
		}
	}
	return c
}

// findPlan returns the plan that the arguments of fix undo name, or nil if they name none.
func (a *app) findPlan(f *editFlags, args []string) (*sequence.Record, error) {
	store, err := a.planStore(&f.recipeFlags)
	if len(args) != 1 || f.peer != "" || a.isStep() || err != nil {
		return nil, nil
	}
	record, err := store.Find(args[0])
	if errors.Is(err, fs.ErrPermission) { // the ID may be that of an edit
		return nil, nil
	}
	return record, err
}

func (a *app) undoPlan(cmd *cobra.Command, f *editFlags, record *sequence.Record, keep bool) error {
	if err := f.checkNodes(cmd); err != nil {
		return err
	}
	loop, err := a.newLoop(cmd, &f.recipeFlags)
	if err != nil {
		return err
	}
	if _, err := a.selectCluster(cmd.Context(), &f.source.Kube); err != nil {
		return err
	}
	loop.ContinueUnverified = f.continueUnverified
	if keep {
		return edited(loop.Keep(cmd.Context(), record))
	}
	return edited(loop.Undo(cmd.Context(), record))
}

// listPlans adds the plans that were applied from this machine to the list of edits.
func (a *app) listPlans(f *editFlags) error {
	store, err := a.planStore(&f.recipeFlags)
	if f.peer != "" || err != nil {
		return nil
	}
	records, err := store.Records()
	if err != nil {
		a.Note("%v", err)
	}
	if len(records) == 0 {
		return nil
	}
	table := layout.Table{Title: "Plan", Headings: []string{"time", "state", "problem"}, Prose: true}
	for _, r := range records {
		state := string(r.Stage)
		switch {
		case store.IsRunning(r.ID):
			state = "running"
		case r.Stage == sequence.Applying || r.Stage == sequence.Undoing:
			state = "unfinished"
		}
		table.Add(r.ID, r.Created.Format(time.RFC3339), state, r.Problem.Headline)
	}
	s := a.screen()
	s.Raw("")
	s.Table(table)
	return s.Print(a.Stdout)
}
