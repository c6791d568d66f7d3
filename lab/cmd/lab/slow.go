package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/slow"
)

func slowCommand(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("slow", flag.ContinueOnError)
	seed := flags.Uint64("seed", 1, "fixes the faults and their order")
	trials := flags.Int("trials", 18, "how many trials the series has, with the controls; those that it has already are skipped")
	during := flags.Duration("for", 0, "start no trial after this long")
	list := flags.String("resources", "", fmt.Sprintf("only these `resources`, separated by commas: %v", slow.Resources()))
	heldBack := flags.Bool("held-back", false, "also use the resources that are kept for a blind run: memory and link-loss")
	results := flags.String("results", "/var/tmp/ktriage-slow", "`directory` of the labels, reports and captures")
	costOf := flags.String("cost", "", "inject no fault, and compare what a run of these `binaries` costs, separated by commas; -trials is the number of rounds")
	if err := flags.Parse(args); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	resources, err := slow.SelectResources(*list, *heldBack)
	if err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	lab, err := kubeadm.Open(kubeadm.DefaultDir())
	if err != nil {
		return err
	}
	if len(lab.Nodes) != 3 || lab.Options.Ktriage == "" {
		return errors.New("slow needs a running lab of three nodes with ktriage: run lab kubeadm up -nodes 3")
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	bench, start := slow.Bench{Dir: filepath.Join(*results, fmt.Sprint("seed-", *seed)), Log: os.Stdout, Pace: slow.TrialPace}, time.Now()
	if *costOf != "" {
		bench.Pace, bench.WritesLeases = slow.CostPace, true
		if err := errors.Join(lab.EnsureLivedIn(ctx), bench.Start(ctx, lab)); err != nil {
			return err
		}
		return bench.CompareCosts(ctx, strings.Split(*costOf, ","), max(*trials, 1))
	}
	if err := bench.Start(ctx, lab); err != nil {
		return err
	}
	var errs []error
	for n := 0; n < *trials && ctx.Err() == nil && (*during == 0 || time.Since(start) < *during); n++ {
		f := slow.Draw(*seed, resources, n)
		name := fmt.Sprintf("%02d-%s", n, f.Resource)
		if _, err := os.Stat(filepath.Join(bench.Dir, name+".json")); err == nil {
			continue
		}
		if err := bench.Try(ctx, name, f); err != nil {
			fmt.Printf("%s: %v\n", name, err)
			errs = append(errs, fmt.Errorf("%s: %w", name, err))
		}
	}
	return errors.Join(errs...)
}
