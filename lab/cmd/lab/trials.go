package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/trial"
)

// trialFlags are those that every measurement of the trial runner has.
type trialFlags struct {
	trial.Selection
	results string
}

// add defines the flags. faults describes what -run selects.
func (f *trialFlags) add(flags *flag.FlagSet, faults string) {
	flags.Func("run", "only what this `regexp` matches: "+faults, func(s string) (err error) {
		f.Match, err = regexp.Compile(s)
		return err
	})
	flags.Func("for", "start no trial after this `duration`", func(s string) error {
		during, err := time.ParseDuration(s)
		if during < 0 {
			return errors.New("it cannot be negative")
		}
		if during > 0 {
			f.Until = time.Now().Add(during)
		}
		return err
	})
	flags.StringVar(&f.results, "results", trial.DefaultDir, "`directory` of the results, reports and captures")
}

func (f *trialFlags) addAgain(flags *flag.FlagSet) {
	flags.BoolVar(&f.Again, "again", false, "also try the faults that have a result from this binary")
}

// parseFlags rejects arguments that are not flags.
func parseFlags(flags *flag.FlagSet, args []string) error {
	if err := flags.Parse(args); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	if flags.NArg() > 0 {
		return fmt.Errorf("%w: unexpected argument %q", errUsage, flags.Arg(0))
	}
	return nil
}

// binaries are the values of a repeated -ktriage.
type binaries []string

func (b *binaries) add(flags *flag.FlagSet, usage string) {
	flags.Func("ktriage", usage+", as `[NAME=]FILE`; repeat it for several (default $"+ktriageEnv+")", func(s string) error {
		*b = append(*b, s)
		return nil
	})
}

func (b binaries) read() ([]trial.Build, error) {
	if len(b) == 0 {
		b = binaries{os.Getenv(ktriageEnv)}
	}
	var builds []trial.Build
	for _, arg := range b {
		build, err := readBuild(arg, false)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(builds, func(other trial.Build) bool { return other.ID == build.ID }) {
			return nil, fmt.Errorf("%w: %s is the same binary as an earlier one", errUsage, arg)
		}
		builds = append(builds, build)
	}
	return builds, nil
}

func readBuild(arg string, rehearse bool) (trial.Build, error) {
	switch {
	case rehearse:
		return trial.Rehearsal(), nil
	case arg == "":
		return trial.Build{}, fmt.Errorf("%w: name the binary to grade with -ktriage or %s", errUsage, ktriageEnv)
	}
	return trial.ReadBuild(arg)
}

var errNoFault = errors.New("nothing to try: no fault matches")

// selected returns the faults that -run matches, or an error if there is none.
func selected[F trial.Fault](s trial.Selection, faults []F) ([]F, error) {
	faults = slices.DeleteFunc(slices.Clone(faults), func(f F) bool { return !s.Selects(f.Identity().ID) })
	if len(faults) == 0 {
		return nil, errNoFault
	}
	return faults, nil
}

// writePage writes a page to a file, or prints it if the name is empty.
func writePage(file, page string) error {
	if file == "" {
		_, err := fmt.Print(page)
		return err
	}
	return os.WriteFile(file, []byte(page), 0o644)
}

// sitesFor returns the sites for clusters of a size. Two clusters of several nodes would starve each other.
func sitesFor(isLarge bool, labs int) []*trial.Site {
	sites := trial.Pool(labs)
	if isLarge {
		return sites[:min(1, labs)]
	}
	return sites
}

// suiteName names the results of a directory of faults. Two directories of the same name get different ones.
// A directory below the current one gets the same name in every checkout.
func suiteName(dir string) (string, error) {
	path, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	current, err := os.Getwd()
	if err != nil {
		return "", err
	}
	path = strings.TrimPrefix(path, current+string(filepath.Separator))
	return trial.FileName(filepath.Base(path)) + "-" + trial.Digest([]byte(path))[:6], nil
}
