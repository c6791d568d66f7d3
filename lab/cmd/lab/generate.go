package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"

	"github.com/ktriage/ktriage/lab/generate"
	"github.com/ktriage/ktriage/lab/kubeadm"

	"github.com/ktriage/ktriage/lab/trial"
)

func generateCommand(ctx context.Context, args []string) error {
	var plan generate.Plan
	bench := generate.Bench{Plan: &plan}
	flags := flag.NewFlagSet("generate", flag.ContinueOnError)
	var common trialFlags
	common.add(flags, "the IDs of changes")
	var binaries binaries
	binaries.add(flags, "grade this binary")
	flags.Uint64Var((*uint64)(&plan.Seed), "seed", 1, "fixes the order of the changes, and their values")
	flags.IntVar(&plan.Nodes, "nodes", 1, "control-plane nodes of each cluster: 1 or 3")
	flags.Var(&plan.Layout, "layout", layoutUsage)
	flags.BoolVar(&plan.Chronic, "chronic", false, "keep chronic trouble in the cluster: an unschedulable pod, a full quota and a stuck namespace")
	flags.BoolVar(&plan.ThroughFix, "fix", false, "edit a sample of all settings with ktriage fix, and fail if one ends verified and broken or loses a pod")
	flags.IntVar(&plan.Edits, "edits", 30, "with -fix: the size of the sample; 0 takes all")
	flags.IntVar(&plan.Breaking, "breaking", 40, "without -fix: stop once the results have this many breaking changes; 0 tries all")
	labs := flags.Int("labs", 2, "how many clusters to use at once; 0 only writes the table")
	kinds := flags.String("kinds", "", fmt.Sprintf("only these `kinds`, separated by commas: %v", generate.Kinds()))
	heldBack := flags.Bool("held-back", false, "also use the kinds that are kept for a blind run: pod-field and network")
	flags.BoolVar(&plan.SkipHarmless, "skip-harmless", false, "leave out what a run of another binary has found harmless")
	flags.DurationVar(&bench.Idle, "idle", 0, "leave the cluster idle for this long after each change, before the first run of doctor")
	flags.BoolVar(&bench.Quick, "quick", false, "run doctor only after breaking changes, and without --probe or a healthy run")
	doctorFlags := flags.String("doctor", "", "more `flags` for doctor, separated by spaces")
	flags.StringVar(&bench.Record, "record", "", "also save each breaking trial of the last binary as a recording in this `directory`")
	flags.BoolVar(&bench.KeepLab, "keep", false, "leave healthy clusters running, for the next run")
	list := flags.Bool("list", false, "print the changes in their order, and try none")
	out := flags.String("o", "", "write the table to this Markdown `file`")
	if err := parseFlags(flags, args); err != nil {
		return err
	}
	plan.Selection = common.Selection
	plan.Dir = common.results
	switch {
	case *labs < 0 || plan.Breaking < 0 || plan.Edits < 0:
		return fmt.Errorf("%w: -labs, -breaking and -edits cannot be negative", errUsage)
	case bench.Quick && bench.Idle > 0:
		return fmt.Errorf("%w: -quick leaves out the run that -idle waits for", errUsage)
	case plan.ThroughFix && (plan.Nodes != 1 || plan.Layout != kubeadm.Stacked || len(binaries) > 1):
		return fmt.Errorf("%w: -fix takes one stacked node and one binary", errUsage)
	case plan.ThroughFix && (*kinds != "" || plan.SkipHarmless):
		return fmt.Errorf("%w: -fix selects edits with -run, not with -kinds or -skip-harmless", errUsage)
	case plan.ThroughFix && len(plan.Sample()) == 0:
		return fmt.Errorf("%w: -run matches no setting; -fix -list -edits 0 prints them all", errUsage)
	case plan.Nodes != 1 && plan.Nodes != 3:
		return fmt.Errorf("%w: -nodes must be 1 or 3", errUsage)
	}
	var err error
	if plan.Kinds, err = generate.SelectKinds(*kinds, *heldBack); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	bench.DoctorFlags = strings.Fields(*doctorFlags)
	if *list {
		return listChanges(ctx, bench)
	}
	if plan.Builds, err = binaries.read(); err != nil {
		return err
	}

	results, err := onBenches(ctx, bench, trial.Pool(*labs))
	table := generate.Markdown
	if plan.ThroughFix && len(results) > 0 {
		table = func(results []*generate.Results) string { return results[0].EditTable() }
		err = errors.Join(err, results[0].CheckEdits())
	}
	if *out != "" && len(results) > 0 && len(results[0].Trials) > 0 {
		err = errors.Join(err, writePage(*out, table(results)))
	} else if *out != "" && err == nil {
		err = fmt.Errorf("no table: %s has no trials of this seed and binary", plan.Dir)
	}
	return err
}

// onBenches runs the plan of a bench on a copy of it at each site.
func onBenches(ctx context.Context, bench generate.Bench, sites []*trial.Site) ([]*generate.Results, error) {
	var graders []generate.Grader
	for _, site := range sites {
		b := bench
		b.Site = site
		graders = append(graders, &b)
	}
	return bench.Plan.Run(ctx, os.Stdout, graders...)
}

func listChanges(ctx context.Context, b generate.Bench) error {
	if b.Plan.ThroughFix {
		for _, e := range b.Plan.Sample() {
			fmt.Printf("%s\t%s\n", e.ID(), e.Value)
		}
		return nil
	}
	b.Site = &trial.Site{Dir: kubeadm.DefaultDir(), Log: os.Stderr}
	changes, err := b.Ready(ctx)
	for _, c := range b.Plan.Seed.Order(changes, b.Plan.Kinds) {
		if b.Plan.Selects(c.ID) {
			fmt.Printf("%s\t%s\n", c.ID, c.Doc)
		}
	}
	return errors.Join(err, b.Close(ctx))
}
