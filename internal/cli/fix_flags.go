package cli

import (
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/fix"
	"github.com/ktriage/ktriage/internal/model/workload"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// fixFlags are the flags of fix itself.
type fixFlags struct {
	editFlags
	recipe          edit.RecipeOptions // see addLimits
	problem, resume string
	workload        workload.Ref
	again           bool
	form            form
	wait            time.Duration

	// These select what the diagnosis sees, as they do for doctor.
	view sourceFlags
	node nodeFlags
	deep bool
}

// defaultWait covers the kubelet's and the controllers' usual delays after a repair.
const defaultWait = 3 * time.Minute

func (f *fixFlags) addDialogue(all *pflag.FlagSet) {
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	fs.StringVar(&f.problem, "problem", "", "repair only the problem with this `ID`, as a report prints it")
	fs.StringVar(&f.resume, "resume", "", "continue the interrupted plan with this `ID`")
	f.form.add(fs, "text", "json")
	fs.BoolVar(&f.again, "again", false, "apply a plan even if it has just failed")
	fs.DurationVar(&f.wait, "wait", defaultWait, "how long the proof of a plan may take to pass")
	fs.BoolVar(&f.ContinueUnverified, "continue-unverified", false, "go on to the next node after a change that could not be verified")
	fs.DurationVar(&f.view.Window, "sampling-window", 10*time.Second, "sampling window of each diagnosis, as --window of doctor")
	fs.BoolVar(&f.view.Logs, "logs", false, "read the control-plane pods' logs; by default, only those that may explain a problem")
	fs.BoolVar(&f.node.Only, "node", false, "check only this node, without the Kubernetes API")
	fs.BoolVar(&f.deep, "deep", false, deepUsage)
	fs.StringVar(&f.Baseline, "baseline", "", "compare with this report or capture `FILE`, in place of the last healthy run")
	f.addRevertConsent(fs)
	f.view.addProbe(fs)
	f.node.addSSH(fs)
	fs.VisitAll(func(flag *pflag.Flag) {
		if flag.Name != "logs" {
			flag.Annotations = map[string][]string{notASetting: {"true"}}
		}
	})
	all.AddFlagSet(fs)
	f.view.flags = all
	f.node.flags = all
}

// wantsJSON reports whether a dry run is to write JSON.
func (f *fixFlags) wantsJSON() bool { return f.form.format == "json" }

func (f *fixFlags) checkFormat() error {
	if f.wantsJSON() && !f.DryRun {
		return usererr.Usagef("-o json needs --dry-run")
	}
	return f.form.check()
}

// checkDialogue rejects the flags that a problem's plan would ignore.
func (f *fixFlags) checkDialogue(cmd *cobra.Command) error {
	namesID := cmd.Flags().Changed("problem") || cmd.Flags().Changed("resume")
	switch name := changedFlag(cmd, isOnlyOfRecipe); {
	case name != "":
		return usererr.Usagef("--%s needs the name of a recipe; a problem's plan does not take it", name)
	case namesID && (f.problem == "") == (f.resume == ""):
		return usererr.Usagef("expected one ID, for either --problem or --resume")
	case namesID && f.workload.Name != "":
		return usererr.Usagef("%s cannot be used with --problem or --resume", f.workload)
	case len(f.source.From) > 0:
		return usererr.Usagef("--problem and --resume need a live cluster, not files")
	case f.wait < 0:
		return usererr.Usagef("--wait %s is negative", f.wait)
	}
	return nil
}

// changedFlag returns the name of a flag on the command line that matches, or "".
func changedFlag(cmd *cobra.Command, matches func(*pflag.Flag) bool) (name string) {
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if matches(flag) {
			name = flag.Name
		}
	})
	return name
}

// limitFlags are the options of recipes that a problem's plan passes to its steps.
var limitFlags = []string{"max-stall", "settle", "settle-timeout", edit.SingleMemberFlag, "allow-down", "quota-backend-bytes"}

func (f *fixFlags) addLimits(fs *pflag.FlagSet) {
	f.recipe = edit.NewRecipe(edit.Defragment).Options
	addRecipeOptions(fs, &f.recipe, limitFlags...)
}

func (f *fixFlags) limits(fs *pflag.FlagSet) fix.Limits {
	limits := fix.Limits{MaxStall: f.recipe.MaxStall, SettleLimit: f.recipe.SettleLimit, Quota: f.recipe.Quota, AllowDown: f.recipe.AllowDown}
	if fs.Changed("settle") {
		limits.Settle = &f.recipe.Settle
	}
	return limits
}

func isOnlyOfRecipe(flag *pflag.Flag) bool { return flag.Annotations[ofRecipe] != nil && flag.Hidden }

// diagnosisOptions returns those of a run of doctor that records nothing.
func (a *app) diagnosisOptions(f *fixFlags) (run.DoctorOptions, error) {
	enabled, err := a.Config.Enabled(nil)
	if err != nil {
		return run.DoctorOptions{}, err
	}
	view := f.view.options()
	source := f.source.options()
	source.Timeout = time.Minute
	source.Window = view.Window
	source.WindowSet = f.view.flags.Changed("sampling-window")
	source.Logs = view.Logs
	source.LogLines, source.LogSince = defaultLogLimits()
	source.NoFollowUp = view.NoFollowUp
	source.Probe = view.Probe
	f.node.Root = f.source.HostRoot
	f.node.SSH.Deep = f.deep
	d := run.DoctorOptions{
		Source:       source,
		Node:         f.node.options(),
		Checks:       enabled,
		Deep:         f.deep,
		Baseline:     f.Baseline,
		RecallOnly:   true,
		AppliesPlans: true,
		Passes:       func(run.Outcome) bool { return true },
	}
	if d.Workload = inNamespace(f.workload, source.Kube.Overrides.Context.Namespace); d.Workload.Name != "" && (d.Node.Only || d.Baseline != "") {
		return d, usererr.Usagef("a workload cannot be used with --baseline or --node")
	}
	if dir, err := fix.ObjectJournal(a.Env, f.StateDirectory); err == nil {
		d.Journal = dir
	}
	return d, nil
}
