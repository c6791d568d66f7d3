package repair

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/matrix"
)

// A Run tries cases one after another.
type Run struct {
	Operator
	Ktriage string
	// Recordings is the directory of the captures. A case whose capture has no repair to run gets no cluster,
	// unless Live is set and matches its name.
	Recordings string
	Live       *regexp.Regexp
	// Slow allows clusters for slow faults.
	Slow bool
	// Until, if set, is when the last cluster may be started.
	Until time.Time
	// Captures, if set, is a directory that gets the capture of each fault.
	Captures string
	// Save gets each result.
	Save func(Result) error
}

// All returns the errors of the lab, and those of the results.
func (r Run) All(ctx context.Context, cases iter.Seq[Case]) error {
	var errs []error
	reuse := false
	for c := range cases {
		if ctx.Err() != nil {
			return errors.Join(append(errs, ctx.Err())...)
		}
		fmt.Fprintf(r.Log, "=== %s\n", c.Name)
		start := time.Now()
		result, err := r.replay(ctx, c)
		if err == nil && !result.Replayed {
			if c.Slow && !r.Slow || !r.Until.IsZero() && start.After(r.Until) {
				fmt.Fprintf(r.Log, "--- %s: left for another run\n", c.Name)
				continue
			}
			result, err = r.live(ctx, c, reuse)
			reuse = err == nil && result.Outcome == Repaired
		}
		if err != nil {
			fmt.Fprintf(r.Log, "--- %s: not tried: %v\n", c.Name, err)
			errs = append(errs, fmt.Errorf("%s: not tried: %w", c.Name, err))
			continue
		}
		fmt.Fprintf(r.Log, "--- %s: %s (%s; %.0f s) %s\n", c.Name, result.Outcome, result.Confidence, time.Since(start).Seconds(), result.Detail)
		errs = append(errs, result.Err(), r.Save(result))
	}
	return errors.Join(errs...)
}

// replay sets Replayed if the capture settles the case.
func (r Run) replay(ctx context.Context, c Case) (Result, error) {
	file := filepath.Join(r.Recordings, c.Recording)
	if _, err := os.Stat(file); err != nil || r.Live != nil && r.Live.MatchString(c.Name) {
		return Result{}, nil
	}
	report, err := matrix.Replay(ctx, r.Ktriage, file)
	if err != nil {
		return Result{}, err
	}
	result, p := c.plan(report)
	if result.Replayed = len(p.repairs) == 0; result.Replayed {
		r.show(report)
	}
	return result, nil
}

func (r Run) live(ctx context.Context, c Case, reuse bool) (Result, error) {
	lab, err := c.Start(ctx, reuse)
	if err != nil {
		return Result{}, err
	}
	capture := ""
	if r.Captures != "" {
		capture = filepath.Join(r.Captures, strings.ReplaceAll(c.Name, "/", "-")+".tar.gz")
		if err := errors.Join(os.MkdirAll(r.Captures, 0o755), os.RemoveAll(capture)); err != nil {
			return Result{}, err
		}
	}
	return r.Try(ctx, c, lab, capture)
}
