package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/lab/generate"

	"github.com/ktriage/ktriage/lab/trial"
)

// firstRepairs is the part of lab repairs that pastes the first repair for scripted or generated faults.
type firstRepairs struct {
	faultDir, kinds      string
	generated, nodes     int
	seed                 uint64
	binaries             binaries
	heldBack, keep, list bool
}

func (f *firstRepairs) addFlags(flags *flag.FlagSet) {
	flags.StringVar(&f.faultDir, "faults", "", "paste the first repair for each scripted fault in this `directory`")
	flags.BoolVar(&f.list, "list", false, "with -faults: check the files and list them, without a cluster")
	flags.IntVar(&f.generated, "generated", 0, "paste the first repair for this many breaking changes of lab generate")
	flags.Uint64Var(&f.seed, "seed", 1, "with -generated: fixes the order of the changes, and their values")
	flags.IntVar(&f.nodes, "nodes", 0, "with -generated: the nodes of each cluster, 1 (default) or 3; with -faults: only the faults for that many")
	flags.StringVar(&f.kinds, "kinds", "", "with -generated: only these `kinds`, separated by commas")
	flags.BoolVar(&f.heldBack, "held-back", false, "with -generated: also use the kinds that are kept for a blind run")
	f.binaries.add(flags, "with -faults or -generated: grade this binary")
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
		allowed, run = []string{"faults", "list", "nodes", "ktriage", "keep"}, "with -faults"
	case f.generated > 0:
		allowed, run = []string{"generated", "seed", "kinds", "held-back", "nodes", "ktriage", "keep"}, "with -generated"
	case f.generated < 0:
		return errors.New("-generated cannot be negative")
	}
	allowed = append(allowed, "run", "labs", "wait", "for", "again", "results", "o")
	flags.Visit(func(given *flag.Flag) {
		if !slices.Contains(allowed, given.Name) {
			err = fmt.Errorf("-%s cannot be used %s", given.Name, run)
		}
	})
	return err
}

func (f *firstRepairs) run(ctx context.Context, common trialFlags, wait time.Duration, labs int, out string) error {
	faults, series, err := f.series(common.Selection)
	if err != nil {
		return err
	}
	if f.list {
		for _, fault := range faults {
			if f.selects(common.Selection, fault) {
				fmt.Printf("%s\t%d\t%s\n", fault.ID, fault.Nodes, fault.Title)
			}
		}
		return nil
	}
	kinds, err := generate.SelectKinds(f.kinds, f.heldBack)
	if err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	builds, err := f.binaries.read()
	if err != nil {
		return err
	}
	var all []*generate.Results
	var errs []error
	for _, s := range series {
		sites := sitesFor(s.Nodes > 1, labs)
		if f.nodes != 0 && f.nodes != s.Nodes { // the table still has its results
			sites = nil
		}
		plan := &generate.Plan{Series: s, Selection: common.Selection, Dir: common.results, Builds: builds, Kinds: kinds, Faults: faults, Breaking: f.generated}
		results, err := onBenches(ctx, generate.Bench{Plan: plan, Wait: wait, KeepLab: f.keep}, sites)
		all = append(all, results...)
		errs = append(errs, err)
		for _, r := range results {
			errs = append(errs, r.CheckRepairs())
		}
	}
	if !slices.ContainsFunc(all, func(r *generate.Results) bool { return len(r.Trials) > 0 }) {
		return errors.Join(append(errs, fmt.Errorf("no table: %s has no trials of these faults and binaries", common.results))...)
	}
	return errors.Join(append(errs, writePage(out, generate.RepairTable(all, faults)))...)
}

func (f *firstRepairs) selects(s trial.Selection, fault generate.Fault) bool {
	return s.Selects(fault.ID) && (f.nodes == 0 || f.nodes == fault.Nodes)
}

// series returns the scripted faults, if there are any, and a series for each size of cluster.
func (f *firstRepairs) series(s trial.Selection) ([]generate.Fault, []generate.Series, error) {
	if f.faultDir == "" {
		return nil, []generate.Series{{Seed: generate.Seed(f.seed), Nodes: max(1, f.nodes), Repairs: true}}, nil
	}
	faults, err := generate.ReadFaults(f.faultDir)
	if err != nil {
		return nil, nil, err
	}
	if !slices.ContainsFunc(faults, func(fault generate.Fault) bool { return f.selects(s, fault) }) {
		return nil, nil, errNoFault
	}
	name, err := suiteName(f.faultDir)
	return faults, []generate.Series{{Nodes: 1, Repairs: true, Scripted: name}, {Nodes: 3, Repairs: true, Scripted: name}}, err
}
