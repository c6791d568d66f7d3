package main

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/lab/build"
	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
	"github.com/ktriage/ktriage/lab/repair"
)

func repairsCommand(ctx context.Context, args []string) error {
	run := repair.Run{Operator: repair.Operator{Log: os.Stdout}}
	var match regexp.Regexp
	flags := flag.NewFlagSet("repairs", flag.ContinueOnError)
	flags.TextVar(&match, "run", regexp.MustCompile(""), "try only the faults that this `regexp` matches; those of the two labs are named LAB/FAULT")
	flags.Func("live", "give the cases that this `regexp` matches a cluster even if their capture has no repair to run", func(s string) (err error) {
		run.Live, err = regexp.Compile(s)
		return err
	})
	labs := flags.Int("labs", 2, "how many kubeadm clusters to use at once")
	flags.StringVar(&run.Recordings, "recordings", "../internal/integration/testdata/recordings", "`directory` of the faults' captures")
	flags.StringVar(&run.Captures, "captures", "", "save a capture of each fault in this `directory`")
	flags.BoolVar(&run.Slow, "slow", false, "also inject the faults that need many minutes to show")
	wait := flags.Duration("wait", 0, "how long a cluster has to become healthy (default 3m, or 2m with -faults or -generated)")
	during := flags.Duration("for", 0, "start no fault after this long")
	state := flags.String("state", "repairs.json", "`file` with the results so far")
	again := flags.Bool("again", false, "also try the cases that have a result from this binary")
	out := flags.String("o", "", "write the table to this Markdown `file`")
	var first firstRepairs
	first.addFlags(flags)
	if err := flags.Parse(args); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	if flags.NArg() > 0 {
		return fmt.Errorf("%w: unexpected argument %q", errUsage, flags.Arg(0))
	}
	if err := first.checkFlags(flags); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	if *labs < 0 || *labs == 0 && !first.selected() {
		return fmt.Errorf("%w: -labs must be at least 1", errUsage)
	}
	if *during > 0 {
		run.Until = time.Now().Add(*during)
	}
	if first.selected() {
		first.match, first.until, first.again, first.wait = &match, run.Until, *again, cmp.Or(*wait, 2*time.Minute)
		return first.run(ctx, *labs, *out)
	}
	run.Wait = cmp.Or(*wait, 3*time.Minute)
	binary, err := os.ReadFile(os.Getenv(ktriageEnv))
	if err != nil {
		return fmt.Errorf("%s does not name the ktriage to try: %w", ktriageEnv, err)
	}
	id := fmt.Sprintf("%.6x", sha256.Sum256(binary))
	if run.Ktriage, err = filepath.Abs(os.Getenv(ktriageEnv)); err != nil {
		return err
	}
	table, err := repair.Load(*state)
	if err != nil {
		return err
	}
	dir, err := matrixDir(ctx)
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find own program: %w", err)
	}
	nodes := new(repair.KubeadmLab) // only for the names of its cases
	processes := &repair.ProcessLab{Config: matrix.Config{
		Ktriage: run.Ktriage,
		Base:    cluster.Options{Dir: dir, Kubernetes: build.Prebuilt.Line()},
		Up: func(ctx context.Context, o cluster.Options) (*cluster.Lab, error) {
			return cluster.Up(ctx, o, []string{self, "supervise"}, os.Stderr)
		},
	}}
	all := slices.Concat(nodes.Cases(), processes.Cases())
	if !slices.ContainsFunc(all, func(c repair.Case) bool { return match.MatchString(c.Name) }) {
		return errors.New("nothing to try: no fault matches")
	}
	var saving sync.Mutex
	run.Save = func(r repair.Result) error {
		saving.Lock()
		defer saving.Unlock()
		r.Build = id
		table[r.Name] = r
		return table.Save(*state)
	}

	var errs []error
	todo := func(cases []repair.Case) []repair.Case {
		return slices.DeleteFunc(cases, func(c repair.Case) bool {
			if !match.MatchString(c.Name) {
				return true
			}
			done := table[c.Name].Build == id && !*again
			if done {
				errs = append(errs, table[c.Name].Err())
			}
			return done
		})
	}
	onNodes, onProcesses := todo(nodes.Cases()), todo(processes.Cases())
	errs = append(errs, onKubeadm(ctx, run, onNodes, *labs), run.All(ctx, slices.Values(onProcesses)), processes.Down(ctx))
	if *out != "" {
		errs = append(errs, os.WriteFile(*out, []byte(table.Markdown(all)), 0o644))
	}
	return errors.Join(errs...)
}

// onKubeadm shares the cases among several labs. Each takes the next case when it is free.
func onKubeadm(ctx context.Context, run repair.Run, cases []repair.Case, labs int) error {
	queue := make(chan string, len(cases))
	for _, c := range cases {
		queue <- c.Name
	}
	close(queue)
	errs := make([]error, labs)
	var wg sync.WaitGroup
	for i := range labs {
		run := run
		run.Log = labLog(i + 1)
		lab := &repair.KubeadmLab{Dir: fmt.Sprint(kubeadm.DefaultDir(), "-", i+1), Ktriage: run.Ktriage, Progress: run.Log}
		own := lab.Cases()
		wg.Go(func() {
			err := run.All(ctx, func(yield func(repair.Case) bool) {
				for name := range queue {
					if !yield(own[slices.IndexFunc(own, func(c repair.Case) bool { return c.Name == name })]) {
						return
					}
				}
			})
			errs[i] = errors.Join(err, lab.Down(ctx))
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// A labLog begins each line on standard output with the number of its lab and the time.
type labLog int

func (l labLog) Write(b []byte) (int, error) {
	var text strings.Builder
	for line := range strings.Lines(string(b)) {
		fmt.Fprintf(&text, "[%d] %s %s", l, time.Now().Format(time.TimeOnly), line)
	}
	_, err := os.Stdout.WriteString(text.String())
	return len(b), err
}
