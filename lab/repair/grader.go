package repair

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/matrix"
	"github.com/ktriage/ktriage/lab/trial"
)

// A Lab makes the clusters of its cases, one at a time.
type Lab interface {
	Cases() []Case
	// Close removes the last cluster.
	Close(context.Context) error
}

// A Grader is the [trial.Grader] of a lab.
type Grader struct {
	Lab
	Operator Operator
	Ktriage  string
	// Recordings is the directory of the captures. A case whose capture has no repair to run gets no cluster,
	// unless Live is set and matches its name.
	Recordings string
	Live       *regexp.Regexp
	// Slow allows clusters for slow faults.
	Slow bool
	// Captures, if set, is a directory that gets the capture of each fault.
	Captures string

	// repaired is set if the last cluster may serve again.
	repaired bool
}

// Faults implements [trial.Grader].
func (g *Grader) Faults(context.Context) ([]Case, error) { return g.Cases(), nil }

// Try implements [trial.Grader].
func (g *Grader) Try(ctx context.Context, t trial.Trial[Case, Result]) error {
	c := t.Fault
	log := g.Operator.Log
	fmt.Fprintf(log, "=== %s\n", c.Name)
	start := time.Now()
	result, err := g.replay(ctx, c)
	if err != nil {
		return err
	}
	if !result.Replayed {
		if c.Slow && !g.Slow {
			fmt.Fprintf(log, "--- %s: left for another run\n", c.Name)
			return nil
		}
		result, err = g.live(ctx, c)
		g.repaired = err == nil && result.Outcome == Repaired
		if err != nil {
			return err
		}
	}
	fmt.Fprintf(log, "--- %s: %s (%s; %d s) %s\n", c.Name, result.Outcome, result.Confidence, trial.SecondsSince(start), result.Detail)
	return t.Save(t.Builds[0], result)
}

// replay sets Replayed if the capture settles the case.
func (g *Grader) replay(ctx context.Context, c Case) (Result, error) {
	file := filepath.Join(g.Recordings, c.Recording)
	wantsCluster := g.Live != nil && g.Live.MatchString(c.Name)
	if _, err := os.Stat(file); err != nil || wantsCluster {
		return Result{}, nil
	}
	report, err := matrix.Replay(ctx, g.Ktriage, file)
	if err != nil {
		return Result{}, err
	}
	result, p := c.plan(report)
	result.Replayed = len(p.repairs) == 0
	if result.Replayed {
		g.Operator.show(report)
	}
	return result, nil
}

func (g *Grader) live(ctx context.Context, c Case) (Result, error) {
	lab, err := c.Start(ctx, g.repaired)
	if err != nil {
		return Result{}, err
	}
	capture := ""
	if g.Captures != "" {
		capture = filepath.Join(g.Captures, strings.ReplaceAll(c.Name, "/", "-")+".tar.gz")
		if err := errors.Join(os.MkdirAll(g.Captures, 0o755), os.RemoveAll(capture)); err != nil {
			return Result{}, err
		}
	}
	return g.Operator.Try(ctx, c, lab, capture)
}
