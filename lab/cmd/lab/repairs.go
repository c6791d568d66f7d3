package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/lab/build"
	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/matrix"
	"github.com/ktriage/ktriage/lab/repair"

	"github.com/ktriage/ktriage/lab/trial"
)

func repairsCommand(ctx context.Context, args []string) error {
	var grader repair.Grader
	flags := flag.NewFlagSet("repairs", flag.ContinueOnError)
	var common trialFlags
	common.add(flags, "the IDs of faults; those of the two labs are LAB/FAULT")
	common.addAgain(flags)
	flags.Func("live", "give the cases that this `regexp` matches a cluster even if their capture has no repair to run", func(s string) (err error) {
		grader.Live, err = regexp.Compile(s)
		return err
	})
	labs := flags.Int("labs", 2, "how many kubeadm clusters to use at once")
	flags.StringVar(&grader.Recordings, "recordings", "../internal/integration/testdata/recordings", "`directory` of the faults' captures")
	flags.StringVar(&grader.Captures, "captures", "", "save a capture of each fault in this `directory`")
	flags.BoolVar(&grader.Slow, "slow", false, "also inject the faults that need many minutes to show")
	wait := flags.Duration("wait", 0, "how long a cluster has to become healthy (default 3m, or 2m with -faults or -generated)")
	state := flags.String("state", "", "`directory` with the results so far (default: repairs in that of -results)")
	out := flags.String("o", "", "write the table to this Markdown `file`")
	var first firstRepairs
	first.addFlags(flags)
	if err := parseFlags(flags, args); err != nil {
		return err
	}
	if err := first.checkFlags(flags); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	if *labs < 0 || *labs == 0 && !first.selected() {
		return fmt.Errorf("%w: -labs must be at least 1", errUsage)
	}
	if first.selected() {
		return first.run(ctx, common, cmp.Or(*wait, 2*time.Minute), *labs, *out)
	}
	grader.Operator.Wait = cmp.Or(*wait, 3*time.Minute)
	store, err := trial.Open[repair.Result](cmp.Or(*state, filepath.Join(common.results, "repairs")), trial.LatestBuild)
	if err != nil {
		return err
	}
	return printedRepairs(ctx, grader, common.Selection, store, *labs, *out)
}

// printedRepairs tries the faults of the kubeadm lab, on that many labs at once, and then those of the process lab.
func printedRepairs(ctx context.Context, grader repair.Grader, s trial.Selection, store *trial.Store[repair.Result], labs int, out string) error {
	binary, err := trial.ReadBuild("ktriage=" + os.Getenv(ktriageEnv))
	if err != nil {
		return fmt.Errorf("%s does not name the ktriage to try: %w", ktriageEnv, err)
	}
	if grader.Ktriage, err = filepath.Abs(os.Getenv(ktriageEnv)); err != nil {
		return err
	}
	processes, err := processLab(ctx, grader.Ktriage)
	if err != nil {
		return err
	}
	all := slices.Concat(new(repair.KubeadmLab).Cases(), processes.Cases())
	cases, err := selected(s, all)
	if err != nil {
		return err
	}
	graderOf := func(lab repair.Lab, log io.Writer) *repair.Grader {
		g := grader
		g.Lab = lab
		g.Operator.Log = log
		return &g
	}
	var onNodes []trial.Grader[repair.Case, repair.Result]
	for _, site := range trial.NumberedSites(labs) {
		onNodes = append(onNodes, graderOf(&repair.KubeadmLab{Site: site, Ktriage: grader.Ktriage}, site.Log))
	}
	run := trial.Run[repair.Case, repair.Result]{Selection: s, Store: store, Builds: []trial.Build{binary}, Log: os.Stdout}
	errs := []error{run.All(ctx, onNodes...), run.All(ctx, graderOf(processes, os.Stdout))}
	for _, c := range cases {
		if result, ok := store.Get(c.Identity(), binary.ID); ok {
			errs = append(errs, result.Err())
		}
	}
	if out != "" {
		errs = append(errs, writePage(out, repair.Markdown(store, all)))
	}
	return errors.Join(errs...)
}

func processLab(ctx context.Context, ktriage string) (*repair.ProcessLab, error) {
	dir, err := matrixDir(ctx)
	if err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find own program: %w", err)
	}
	return &repair.ProcessLab{Config: matrix.Config{
		Ktriage: ktriage,
		Base:    cluster.Options{Dir: dir, Kubernetes: build.Prebuilt.Line()},
		Up: func(ctx context.Context, o cluster.Options) (*cluster.Lab, error) {
			return cluster.Up(ctx, o, []string{self, "supervise"}, os.Stderr)
		},
	}}, nil
}
