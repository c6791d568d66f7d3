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
	"time"

	"github.com/ktriage/ktriage/lab/generate"
)

// firstRepairs is the part of lab repairs that pastes the first repair for scripted or generated faults.
type firstRepairs struct {
	faultDir, resultDir, kinds string
	generated, nodes           int
	seed                       uint64
	binaries                   []string
	heldBack, keep, list       bool

	// These come from the flags that the rest of lab repairs has too.
	match *regexp.Regexp
	until time.Time
	wait  time.Duration
	again bool
}

func (f *firstRepairs) addFlags(flags *flag.FlagSet) {
	flags.StringVar(&f.faultDir, "faults", "", "paste the first repair for each scripted fault in this `directory`")
	flags.BoolVar(&f.list, "list", false, "with -faults: check the files and list them, without a cluster")
	flags.IntVar(&f.generated, "generated", 0, "paste the first repair for this many breaking changes of lab generate")
	flags.Uint64Var(&f.seed, "seed", 1, "with -generated: fixes the order of the changes, and their values")
	flags.IntVar(&f.nodes, "nodes", 0, "with -generated: the nodes of each cluster, 1 (default) or 3; with -faults: only the faults for that many")
	flags.StringVar(&f.kinds, "kinds", "", "with -generated: only these `kinds`, separated by commas")
	flags.BoolVar(&f.heldBack, "held-back", false, "with -generated: also use the kinds that are kept for a blind run")
	flags.Func("ktriage", "with -faults or -generated: grade this binary, as `[NAME=]FILE`; repeat it for several (default $"+ktriageEnv+")",
		func(s string) error { f.binaries = append(f.binaries, s); return nil })
	flags.StringVar(&f.resultDir, "results", "/var/tmp/ktriage-generated", "with -faults or -generated: `directory` of the results, reports and captures")
	flags.BoolVar(&f.keep, "keep", false, "with -faults or -generated: leave healthy clusters running, for the next run")
}

func (f *firstRepairs) selected() bool { return f.faultDir != "" || f.generated > 0 }

// checkFlags rejects a flag that the selected kind of run would ignore.
func (f *firstRepairs) checkFlags(flags *flag.FlagSet) (err error) {
	allowed, run := []string{"live", "recordings", "captures", "slow", "state"}, "without -faults or -generated"
	switch {
	case f.nodes != 0 && f.nodes != 1 && f.nodes != 3:
		return errors.New("-nodes must be 1 or 3")
	case f.faultDir != "":
		allowed, run = []string{"faults", "list", "nodes", "ktriage", "results", "keep"}, "with -faults"
	case f.generated > 0:
		allowed, run = []string{"generated", "seed", "kinds", "held-back", "nodes", "ktriage", "results", "keep"}, "with -generated"
	case f.generated < 0:
		return errors.New("-generated cannot be negative")
	}
	allowed = append(allowed, "run", "labs", "wait", "for", "again", "o")
	flags.Visit(func(given *flag.Flag) {
		if !slices.Contains(allowed, given.Name) {
			err = fmt.Errorf("-%s cannot be used %s", given.Name, run)
		}
	})
	return err
}

func (f *firstRepairs) run(ctx context.Context, labs int, out string) error {
	faults, series, err := f.plan()
	if err != nil {
		return err
	}
	if f.list {
		for _, fault := range faults {
			if f.selects(fault) {
				fmt.Printf("%s\t%d\t%s\n", fault.ID, fault.Nodes, fault.Title)
			}
		}
		return nil
	}
	kinds, err := generate.SelectKinds(f.kinds, f.heldBack)
	if err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	builds, err := readBuilds(f.binaries)
	if err != nil {
		return err
	}
	dir, err := filepath.Abs(f.resultDir)
	if err != nil {
		return err
	}
	var all []*generate.Results
	var errs []error
	for _, s := range series {
		dirs := labDirs(labs)
		switch {
		case f.nodes != 0 && f.nodes != s.Nodes: // the table still has its results
			dirs = nil
		case s.Nodes > 1: // two such clusters would starve each other
			dirs = dirs[:min(1, labs)]
		}
		run := &generate.Run{
			Series: s, Dir: dir, Builds: builds, Kinds: kinds, Faults: faults, Breaking: f.generated,
			Match: f.match, Until: f.until, Again: f.again && len(dirs) > 0,
		}
		results, err := onBenches(ctx, generate.Bench{Run: run, Wait: f.wait, Keep: f.keep}, dirs)
		all, errs = append(all, results...), append(errs, err)
		for _, r := range results {
			errs = append(errs, r.CheckRepairs())
		}
	}
	table := generate.RepairTable(all, faults)
	switch {
	case !slices.ContainsFunc(all, func(r *generate.Results) bool { return len(r.Trials) > 0 }):
		errs = append(errs, fmt.Errorf("no table: %s has no trials of these faults and binaries", dir))
	case out == "":
		fmt.Print(table)
	default:
		errs = append(errs, os.WriteFile(out, []byte(table), 0o644))
	}
	return errors.Join(errs...)
}

func (f *firstRepairs) selects(fault generate.Fault) bool {
	return f.match.MatchString(fault.ID) && (f.nodes == 0 || f.nodes == fault.Nodes)
}

// plan returns the scripted faults, if there are any, and a series for each size of cluster.
func (f *firstRepairs) plan() ([]generate.Fault, []generate.Series, error) {
	if f.faultDir == "" {
		return nil, []generate.Series{{Seed: generate.Seed(f.seed), Nodes: max(1, f.nodes), Repairs: true}}, nil
	}
	dir, err := filepath.Abs(f.faultDir)
	if err != nil {
		return nil, nil, err
	}
	faults, err := generate.ReadFaults(dir)
	if err != nil {
		return nil, nil, err
	}
	if !slices.ContainsFunc(faults, f.selects) {
		return nil, nil, errors.New("nothing to try: no fault matches")
	}
	// Two directories of the same name must not replace each other's results.
	name := filepath.Base(dir) + "-" + generate.BuildID([]byte(dir))[:6]
	return faults, []generate.Series{{Nodes: 1, Repairs: true, Scripted: name}, {Nodes: 3, Repairs: true, Scripted: name}}, nil
}
