package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"github.com/ktriage/ktriage/lab/reports"

	"github.com/ktriage/ktriage/lab/trial"
)

func reportsCommand(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("reports", flag.ContinueOnError)
	var common trialFlags
	common.add(flags, "the IDs of faults")
	common.addAgain(flags)
	dir := flags.String("faults", "", "`directory` of the faults' YAML files")
	ktriage := flags.String("ktriage", os.Getenv(ktriageEnv), "the binary to run, as a `file` (default $"+ktriageEnv+")")
	list := flags.Bool("list", false, "check the files and list them, without a cluster")
	rehearse := flags.Bool("rehearse", false, "inject, check and undo the faults, without ktriage")
	if err := parseFlags(flags, args); err != nil {
		return err
	}
	if *dir == "" {
		return fmt.Errorf("%w: reports needs -faults DIR", errUsage)
	}
	all, err := reports.ReadFaults(*dir)
	if err != nil {
		return err
	}
	faults, err := selected(common.Selection, all)
	if err != nil {
		return err
	}
	if *list {
		for _, f := range faults {
			fmt.Printf("%s\t%s\t%s\t%s\n", f.ID, f.Kind, f.Cluster, f.Title)
		}
		return nil
	}
	build, err := readBuild(*ktriage, *rehearse)
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	results := filepath.Join(common.results, "reports")
	store, err := trial.Open[reports.Result](results, trial.EachBuild)
	if err != nil {
		return err
	}
	grader := &reports.Grader{List: faults, Build: build, Dir: filepath.Join(results, build.ID), Self: self, Site: trial.ReservedSite("reports")}
	run := trial.Run[reports.Fault, reports.Result]{Selection: common.Selection, Store: store, Builds: []trial.Build{build}, Log: os.Stdout}
	err = run.All(ctx, grader)
	table := reports.Table(store, build, all)
	fmt.Printf("\n%s\nThe results are in %s.\n", table, grader.Dir)
	return errors.Join(err, trial.WriteFile(filepath.Join(grader.Dir, "table.md"), []byte(table), 0o644))
}
