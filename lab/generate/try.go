package generate

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/ktriage/ktriage/lab/trial"
)

// diagnoseAfter is when the plain run starts. With its window, it describes the cluster a minute after the change.
const diagnoseAfter = 50 * time.Second

// Try implements [trial.Grader]. If the cluster does not recover, the results stand and the next trial replaces it.
func (b *Bench) Try(ctx context.Context, j job) error {
	c, err := b.readyFor(ctx, j.Fault.ID)
	if err != nil {
		return err
	}
	fmt.Fprintf(b.Log, "%s: %s\n", c.ID, c.Doc)
	switch {
	case b.Plan.ThroughFix:
		return b.tryEdit(ctx, c, j)
	case c.fault.isSequence():
		return b.trySequence(ctx, c, j)
	case b.Plan.Repairs:
		return b.tryRepairs(ctx, c, j)
	}
	return b.tryDiagnosis(ctx, c, j)
}

// tryDiagnosis grades every build, also one that has a result, so that all are compared on the same trial.
func (b *Bench) tryDiagnosis(ctx context.Context, c Change, j job) error {
	start := time.Now()
	b.healthy = false
	if err := b.apply(ctx, c); err != nil {
		return fmt.Errorf("make the change: %w", err)
	}
	trials, err := b.observe(ctx, c, start)
	if err != nil {
		return err
	}
	b.tell(trials)
	if err := b.undo(ctx, c, trials[0]); err != nil {
		fmt.Fprintf(b.Log, "  the cluster has not recovered: %v\n", err)
	} else {
		b.healthy = true
	}
	for i := range trials {
		trials[i].Seconds = int(time.Since(start).Seconds())
		b.subjects[i].markNew(trials[i].Answers)
		if err := j.Save(b.subjects[i].Build, trials[i]); err != nil {
			return err
		}
	}
	fmt.Fprintf(b.Log, "  done in %d s\n", trials[0].Seconds)
	if last := trials[len(trials)-1]; b.Record != "" && last.Breaking() {
		return last.record(b.Record, b.Plan.Series)
	}
	return nil
}

// observe finds out what the change has broken, and what each build says.
func (b *Bench) observe(ctx context.Context, c Change, start time.Time) ([]Trial, error) {
	trials := make([]Trial, len(b.subjects))
	for i := range trials {
		trials[i] = Trial{Label: c.Label, Answers: map[Mode]Answer{}}
	}
	errs := make([]error, len(trials))
	var mu sync.Mutex
	ask := func(i int, mode Mode) {
		a, err := b.doctor(ctx, b.subjects[i], c, mode, start)
		mu.Lock()
		defer mu.Unlock()
		trials[i].Answers[mode], errs[i] = a, errors.Join(errs[i], err)
	}
	askAll := func(after time.Duration, modes ...Mode) {
		_ = trial.Sleep(ctx, time.Until(start.Add(after))) // an interrupted trial is discarded below
		var wg sync.WaitGroup
		for i := range trials {
			for _, mode := range modes {
				wg.Go(func() { ask(i, mode) })
			}
		}
		wg.Wait()
	}

	found := b.prober.settle(ctx, time.Now(), time.Until(start.Add(diagnoseAfter-attemptLimit)), c.Nodes, c.Restart)
	if found.verdict().Breaking() {
		askAll(max(diagnoseAfter, b.Idle), Plain, Remote)
		for _, t := range trials {
			if !b.Quick {
				t.Answers[Idle] = t.Answers[Plain]
			}
		}
	} else {
		if !b.Quick {
			askAll(b.Idle, Idle)
		}
		if found = b.prober.exercise(ctx); found.verdict().Breaking() {
			askAll(diagnoseAfter, Plain, Remote)
		}
	}
	suspected := found.verdict().Breaking()
	if suspected {
		var wg sync.WaitGroup
		wg.Go(func() { found = found.confirmedBy(b.prober.exercise(ctx)) })
		for i, s := range b.subjects {
			if s.probes && !b.Quick {
				ask(i, Probing)
			}
			if s.recalls && !b.Quick {
				ask(i, Recalling)
			}
		}
		wg.Wait()
	}
	for i := range trials {
		if errs[i] != nil {
			return nil, errs[i]
		}
		trials[i].Verdict = found.verdict()
		trials[i].Transient = suspected && !trials[i].Breaking()
	}
	return trials, ctx.Err()
}

func (b *Bench) tell(trials []Trial) {
	switch t := trials[0]; {
	case t.Transient:
		fmt.Fprintln(b.Log, "  transient")
	case !t.Breaking():
		fmt.Fprintln(b.Log, "  harmless")
	default:
		fmt.Fprintf(b.Log, "  breaks %v\n", t.Broken)
		for step, failure := range t.Failures {
			fmt.Fprintf(b.Log, "    %s: %.200q\n", step, failure)
		}
		for i, t := range trials {
			for _, mode := range []Mode{Plain, Remote, Probing, Recalling} {
				if a, ok := t.Answers[mode]; ok {
					fmt.Fprintf(b.Log, "  %s, %s: %+v: %.200q\n", b.subjects[i].Name, mode, t.Grade(a), a.Headline())
				}
			}
		}
	}
}
