package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/ktriage/ktriage/lab/generate"
	"github.com/ktriage/ktriage/lab/trial"
)

func incidentsCommand(ctx context.Context, args []string) error {
	grader := generate.IncidentGrader{Age: generate.ChangeAge}
	flags := flag.NewFlagSet("incidents", flag.ContinueOnError)
	var common trialFlags
	common.add(flags, "the IDs of faults")
	common.addAgain(flags)
	var binaries binaries
	binaries.add(flags, "grade this binary")
	dir := flags.String("faults", "", "`directory` of the scripted faults")
	flags.Uint64Var((*uint64)(&grader.Seed), "seed", 1, "fixes each fault's conditions")
	flags.IntVar(&grader.Rounds, "rounds", 5, "the most repairs to paste in one trial")
	flags.DurationVar(&grader.Wait, "wait", 2*time.Minute, "how long a cluster has to become healthy after each repair")
	nodes := flags.Int("nodes", 0, "only the faults for which the seed draws this many nodes: 1 or 3")
	var preferred trial.Choices
	flags.Func("kubernetes", "use this `version`, and not the drawn one: 1.34 or 1.38", func(line string) error {
		preferred.Kubernetes = []string{line}
		return preferred.Validate()
	})
	flags.Func("workers", "use this `number` of workers where a fault allows it, and not the drawn one: 0 or 2", func(s string) error {
		workers, err := strconv.Atoi(s)
		preferred.Workers = []int{workers}
		return errors.Join(err, preferred.Validate())
	})
	labs := flags.Int("labs", 2, "how many one-node clusters to use at once; 0 only writes the page")
	quick := flags.Bool("quick", false, "shorten the waits before the fault and after its repair; the results are kept apart, and are no grades")
	manual := flags.Bool("manual", false, "time each fault's undo scripts in the place of ktriage; -ktriage then only selects results for the page")
	list := flags.Bool("list", false, "check the files and list their conditions, without a cluster")
	out := flags.String("o", "", "write the page to this Markdown `file`")
	if err := parseFlags(flags, args); err != nil {
		return err
	}
	switch {
	case *dir == "":
		return fmt.Errorf("%w: incidents needs -faults DIR", errUsage)
	case grader.Rounds < 1:
		return fmt.Errorf("%w: -rounds must be at least 1", errUsage)
	case *quick && *out != "":
		return fmt.Errorf("%w: -quick gives no grades for the page of -o", errUsage)
	case *labs < 0 || grader.Wait < 0:
		return fmt.Errorf("%w: -labs and -wait cannot be negative", errUsage)
	case !slices.Contains([]int{0, 1, 3}, *nodes):
		return fmt.Errorf("%w: -nodes must be 1 or 3", errUsage)
	}
	all, err := generate.ReadFaults(*dir)
	if err != nil {
		return err
	}
	for i, f := range all {
		all[i] = f.Prefer(preferred)
	}
	grader.List = all
	if *nodes != 0 {
		grader.List = withNodes(all, grader.Seed, *nodes)
	}
	if *manual {
		if grader.List = withManualRepairs(grader.List); len(grader.List) == 0 {
			return fmt.Errorf("%w: -manual needs faults with undo scripts", errNoFault)
		}
	}
	if grader.List, err = selected(common.Selection, grader.List); err != nil {
		return err
	}
	if *list {
		for _, f := range grader.List {
			fmt.Printf("%s\t%s\t%s\n", f.ID, f.Draw(grader.Seed), f.Title)
		}
		return nil
	}
	var builds []trial.Build
	if !*manual || len(binaries) > 0 {
		if builds, err = binaries.read(); err != nil {
			return err
		}
	}
	suite, err := suiteName(*dir)
	if err != nil {
		return err
	}
	results := filepath.Join(common.results, "incidents", fmt.Sprintf("%s-seed-%d%s", suite, grader.Seed, variantName(preferred)))
	if *quick {
		grader.Age = trial.DoctorTime
		grader.Hold = 2 * trial.DoctorTime
		results = filepath.Join(common.results, "quick", filepath.Base(results))
	}
	if grader.Store, err = trial.Open[trial.Outcome](results, trial.EachBuild); err != nil {
		return err
	}
	if *manual {
		err = playIncidents(ctx, grader, common.Selection, []trial.Build{trial.Manual()}, *labs)
	} else {
		err = playIncidents(ctx, grader, common.Selection, builds, *labs)
		err = errors.Join(err, wrongGrades(grader, builds))
	}
	return errors.Join(err, writePage(*out, trial.IncidentPage(grader.Store, grader.Seed, builds, all)))
}

// variantName keeps the results under chosen conditions apart from those under drawn ones.
func variantName(preferred trial.Choices) (name string) {
	for _, line := range preferred.Kubernetes {
		name += "-kubernetes-" + line
	}
	for _, workers := range preferred.Workers {
		name += "-workers-" + strconv.Itoa(workers)
	}
	return name
}

// playIncidents plays those on one node first, and then those on several.
func playIncidents(ctx context.Context, grader generate.IncidentGrader, s trial.Selection, builds []trial.Build, labs int) error {
	run := trial.Run[generate.Fault, trial.Outcome]{Selection: s, Store: grader.Store, Builds: builds, Retry: trial.Outcome.LacksResult, Log: os.Stdout}
	var errs []error
	for _, isLarge := range []bool{false, true} {
		var graders []trial.Grader[generate.Fault, trial.Outcome]
		for _, site := range sitesFor(isLarge, labs) {
			g := grader
			g.Site = site
			g.List = slices.DeleteFunc(slices.Clone(grader.List), func(f generate.Fault) bool { return f.Draw(grader.Seed).IsLarge() != isLarge })
			graders = append(graders, &g)
		}
		errs = append(errs, run.All(ctx, graders...))
	}
	return errors.Join(errs...)
}

func withNodes(faults []generate.Fault, seed trial.Seed, nodes int) []generate.Fault {
	return slices.DeleteFunc(slices.Clone(faults), func(f generate.Fault) bool { return f.Draw(seed).Nodes != nodes })
}

// withManualRepairs returns the faults that have one, with identities that cover it.
func withManualRepairs(faults []generate.Fault) []generate.Fault {
	var repairable []generate.Fault
	for _, f := range faults {
		if len(f.Undo) > 0 {
			repairable = append(repairable, f.WithUndo())
		}
	}
	return repairable
}

// wrongGrades returns an error for each selected fault whose repair was wrong.
func wrongGrades(grader generate.IncidentGrader, builds []trial.Build) error {
	var errs []error
	for _, build := range builds {
		for _, f := range grader.List {
			if outcome, _ := grader.Store.Get(f.Identity(), build.ID); outcome.Grade == trial.Wrong {
				errs = append(errs, fmt.Errorf("%s: the repair of %s is wrong: %s", f.ID, build.Name, outcome.Reason))
			}
		}
	}
	return errors.Join(errs...)
}
