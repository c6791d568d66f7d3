package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/ktriage/ktriage/lab/postmortem"

	"github.com/ktriage/ktriage/lab/trial"
)

func postmortemsCommand(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("postmortems", flag.ContinueOnError)
	var common trialFlags
	common.add(flags, "the IDs of incidents, such as 07-NAME; repeats those that have no grade")
	ktriage := flags.String("ktriage", os.Getenv(ktriageEnv), "grade the binary in this `file`; the default is $"+ktriageEnv)
	rehearse := flags.Bool("rehearse", false, "inject, wait for the effect and undo, without ktriage")
	out := flags.String("o", "", "write the table to this Markdown `file`")
	if err := parseFlags(flags, args); err != nil {
		return err
	}
	incidents := postmortem.Incidents()
	if _, err := selected(common.Selection, incidents); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	build, err := readBuild(*ktriage, *rehearse)
	if err != nil {
		return err
	}
	store, err := trial.Open[postmortem.Result](filepath.Join(common.results, "postmortems"), trial.EachBuild)
	if err != nil {
		return err
	}
	site := trial.ReservedSite("postmortems")
	bench := &postmortem.Bench{Site: site, Build: build, Store: store}
	grader := postmortem.Grader{Cluster: bench, Incidents: incidents, Log: site.Log}
	err = postmortem.NewRun(common.Selection, store, build, site.Log).All(ctx, grader)
	hasResult := slices.ContainsFunc(store.Records(), func(r trial.Record[postmortem.Result]) bool { return r.Build == build.ID })
	if *out != "" && hasResult {
		err = errors.Join(err, writePage(*out, postmortem.Markdown(store, build, incidents)))
	}
	return err
}
