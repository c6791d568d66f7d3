package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/generate"
	"github.com/ktriage/ktriage/lab/kubeadm"
)

func generateCommand(ctx context.Context, args []string) error {
	var run generate.Run
	bench := generate.Bench{Run: &run}
	var binaries []string
	flags := flag.NewFlagSet("generate", flag.ContinueOnError)
	flags.Func("ktriage", "grade this binary, as `[NAME=]FILE`; repeat it to grade several on the same trials (default $"+ktriageEnv+")",
		func(s string) error { binaries = append(binaries, s); return nil })
	flags.Uint64Var((*uint64)(&run.Seed), "seed", 1, "fixes the order of the changes, and their values")
	flags.IntVar(&run.Nodes, "nodes", 1, "control-plane nodes of each cluster: 1 or 3")
	flags.Var(&run.Layout, "layout", layoutUsage)
	flags.BoolVar(&run.Chronic, "chronic", false, "keep chronic trouble in the cluster: an unschedulable pod, a full quota and a stuck namespace")
	flags.BoolVar(&run.ThroughFix, "fix", false, "edit a sample of all settings with ktriage fix, and fail if one ends verified and broken or loses a pod")
	flags.IntVar(&run.Edits, "edits", 30, "with -fix: the size of the sample; 0 takes all")
	flags.IntVar(&run.Breaking, "breaking", 40, "without -fix: stop once the results have this many breaking changes; 0 tries all")
	during := flags.Duration("for", 0, "start no trial after this long")
	labs := flags.Int("labs", 2, "how many clusters to use at once; 0 only writes the table")
	kinds := flags.String("kinds", "", fmt.Sprintf("only these `kinds`, separated by commas: %v", generate.Kinds()))
	heldBack := flags.Bool("held-back", false, "also use the kinds that are kept for a blind run: pod-field and network")
	flags.Func("run", "only the changes whose ID this `regexp` matches", func(s string) (err error) {
		run.Match, err = regexp.Compile(s)
		return err
	})
	flags.BoolVar(&run.SkipHarmless, "skip-harmless", false, "leave out what a run of another binary has found harmless")
	flags.DurationVar(&bench.Idle, "idle", 0, "leave the cluster idle for this long after each change, before the first run of doctor")
	flags.BoolVar(&bench.Quick, "quick", false, "run doctor only after breaking changes, and without --probe or a healthy run")
	doctorFlags := flags.String("doctor", "", "more `flags` for doctor, separated by spaces")
	flags.StringVar(&run.Dir, "results", "/var/tmp/ktriage-generated", "`directory` of the results, reports and captures")
	flags.StringVar(&bench.Record, "record", "", "also save each breaking trial of the last binary as a recording in this `directory`")
	flags.BoolVar(&bench.Keep, "keep", false, "leave healthy clusters running, for the next run")
	list := flags.Bool("list", false, "print the changes in their order, and try none")
	out := flags.String("o", "", "write the table to this Markdown `file`")
	if err := flags.Parse(args); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	switch {
	case flags.NArg() > 0:
		return fmt.Errorf("%w: unexpected argument %q", errUsage, flags.Arg(0))
	case *labs < 0 || run.Breaking < 0 || run.Edits < 0:
		return fmt.Errorf("%w: -labs, -breaking and -edits cannot be negative", errUsage)
	case bench.Quick && bench.Idle > 0:
		return fmt.Errorf("%w: -quick leaves out the run that -idle waits for", errUsage)
	case run.ThroughFix && (run.Nodes != 1 || run.Layout != kubeadm.Stacked || len(binaries) > 1):
		return fmt.Errorf("%w: -fix takes one stacked node and one binary", errUsage)
	case run.ThroughFix && (*kinds != "" || run.SkipHarmless):
		return fmt.Errorf("%w: -fix selects edits with -run, not with -kinds or -skip-harmless", errUsage)
	case run.ThroughFix && len(run.Sample()) == 0:
		return fmt.Errorf("%w: -run matches no setting; -fix -list -edits 0 prints them all", errUsage)
	case run.Nodes != 1 && run.Nodes != 3:
		return fmt.Errorf("%w: -nodes must be 1 or 3", errUsage)
	}
	var err error
	if run.Kinds, err = generate.SelectKinds(*kinds, *heldBack); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	if run.Dir, err = filepath.Abs(run.Dir); err != nil {
		return err
	}
	if *during > 0 {
		run.Until = time.Now().Add(*during)
	}
	bench.DoctorFlags = strings.Fields(*doctorFlags)
	if *list {
		return listChanges(ctx, bench)
	}
	if run.Builds, err = readBuilds(binaries); err != nil {
		return err
	}

	results, err := onBenches(ctx, bench, labDirs(*labs))
	table := generate.Markdown
	if run.ThroughFix && len(results) > 0 {
		table = func(results []*generate.Results) string { return results[0].EditTable() }
		err = errors.Join(err, results[0].CheckEdits())
	}
	if *out != "" && len(results) > 0 && len(results[0].Trials) > 0 {
		err = errors.Join(err, os.WriteFile(*out, []byte(table(results)), 0o644))
	} else if *out != "" && err == nil {
		err = fmt.Errorf("no table: %s has no trials of this seed and binary", run.Dir)
	}
	return err
}

// labDirs returns the directories of that many kubeadm labs.
func labDirs(labs int) []string {
	if labs == 1 {
		return []string{kubeadm.DefaultDir()}
	}
	var dirs []string
	for i := range labs {
		dirs = append(dirs, fmt.Sprint(kubeadm.DefaultDir(), "-", i+1))
	}
	return dirs
}

// onBenches continues the run of a bench on a copy of it in each directory.
func onBenches(ctx context.Context, bench generate.Bench, dirs []string) ([]*generate.Results, error) {
	var clusters []generate.Cluster
	var benches []*generate.Bench
	for i, dir := range dirs {
		b := bench
		b.Dir, b.Log = dir, labLog(i+1)
		clusters, benches = append(clusters, &b), append(benches, &b)
	}
	results, err := bench.Run.All(ctx, clusters)
	for _, b := range benches {
		err = errors.Join(err, b.Close(ctx))
	}
	return results, err
}

func readBuilds(args []string) ([]generate.Build, error) {
	if len(args) == 0 {
		if args = []string{os.Getenv(ktriageEnv)}; args[0] == "" {
			return nil, fmt.Errorf("%w: name the binary to grade with -ktriage or %s", errUsage, ktriageEnv)
		}
	}
	var builds []generate.Build
	for _, arg := range args {
		b, err := generate.ReadBuild(arg)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(builds, func(other generate.Build) bool { return other.ID == b.ID }) {
			return nil, fmt.Errorf("%w: %s is the same binary as an earlier one", errUsage, arg)
		}
		builds = append(builds, b)
	}
	return builds, nil
}

func listChanges(ctx context.Context, b generate.Bench) error {
	if b.Run.ThroughFix {
		for _, e := range b.Run.Sample() {
			fmt.Printf("%s\t%s\n", e.ID(), e.Value)
		}
		return nil
	}
	b.Dir, b.Log = kubeadm.DefaultDir(), os.Stderr
	changes, err := b.Ready(ctx)
	for _, c := range b.Run.Seed.Order(changes, b.Run.Kinds) {
		if b.Run.Match == nil || b.Run.Match.MatchString(c.ID) {
			fmt.Printf("%s\t%s\n", c.ID, c.Doc)
		}
	}
	return errors.Join(err, b.Close(ctx))
}
