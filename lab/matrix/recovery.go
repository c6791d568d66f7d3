package matrix

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/faults"
)

// ClearWithin is how long after the cluster's recovery ktriage may still report a fault.
const ClearWithin = 60 * time.Second

// Clearance is when one form of doctor stopped reporting a repaired fault.
type Clearance struct {
	// After is the time from the cluster's recovery to the start of the first run without the fault, or of the last run.
	After time.Duration
	// Lingering is what that run still reported.
	Lingering []Finding
	// Report is that run's.
	Report Report
	// Err is why that run proves nothing.
	Err error
	// Previous is the last run before it that completed, if any.
	Previous *Clearance
}

// Cleared reports whether the fault went away in time.
func (c Clearance) Cleared() bool { return c.Err == nil && len(c.Lingering) == 0 }

// reason says why a run did not clear the fault.
func (c Clearance) reason() string {
	if c.Err != nil {
		return c.Err.Error()
	}
	return fmt.Sprint(c.Lingering)
}

// Recovery is what came of repairing a fault.
type Recovery struct {
	// Took is the time from the start of the repair until the cluster was healthy, judged without ktriage.
	Took time.Duration
	// Err is why the cluster did not recover.
	Err         error
	Plain, Logs Clearance
}

// Cleared reports whether both forms of doctor stopped reporting the fault in time.
func (r Recovery) Cleared() bool { return r.Err == nil && r.Plain.Cleared() && r.Logs.Cleared() }

// Recover repairs the fault of r, waits for the cluster, and then runs doctor, with and without --logs, until neither
// reports it. The lab keeps the fault's logs and restarts.
func (c Config) Recover(ctx context.Context, lab *cluster.Lab, r *Result) {
	start := time.Now()
	x := &Recovery{Err: faults.Repair(ctx, lab)}
	recovered := time.Now()
	r.Recovery, x.Took = x, recovered.Sub(start)
	if x.Err != nil {
		r.Wrong = append(r.Wrong, "the cluster did not recover: "+x.Err.Error())
		return
	}
	forms := []struct {
		result        *Clearance
		name, capture string
		flags         []string
	}{
		{&x.Plain, "doctor", "-healed", nil},
		{&x.Logs, "doctor --logs", "-healed-logs", []string{"--logs"}},
	}
	var wg sync.WaitGroup
	for _, form := range forms {
		wg.Go(func() {
			*form.result = awaitClearance(ctx, r.Fault, recovered, func(ctx context.Context) (Report, error) {
				return c.doctor(ctx, lab, r.Fault, append(c.capture(r.Fault, form.capture), form.flags...)...)
			})
		})
	}
	wg.Wait()
	for _, form := range forms {
		if err := form.result.Err; err != nil {
			r.Wrong = append(r.Wrong, fmt.Sprintf("%s after the recovery: %v", form.name, err))
		}
		for _, f := range form.result.Lingering {
			r.Wrong = append(r.Wrong, fmt.Sprintf("%s still reports after %.0f s: %s", form.name, form.result.After.Seconds(), f))
		}
	}
}

// awaitClearance repeats doctor until it reports nothing of f. The last run starts at the limit; one that is still
// under way then is canceled.
func awaitClearance(ctx context.Context, f faults.Fault, recovered time.Time, doctor func(context.Context) (Report, error)) Clearance {
	var previous *Clearance
	attempt := func(ctx context.Context) Clearance {
		x := Clearance{After: time.Since(recovered), Previous: previous}
		r, err := doctor(ctx)
		if x.Report, x.Err = r, err; err == nil {
			x.Lingering, x.Err = lingering(r, f, recovered)
			previous = &x
		}
		return x
	}
	early, cancel := context.WithDeadline(ctx, recovered.Add(ClearWithin))
	defer cancel()
	for early.Err() == nil {
		if x := attempt(early); x.Cleared() {
			return x
		}
		select {
		case <-early.Done():
		case <-time.After(time.Second):
		}
	}
	return attempt(ctx)
}

// lingering lists what a report on a recovered cluster should not contain: everything but chronic trouble and what a
// busy machine has caused since the recovery. A run that could not judge the cluster is an error.
func lingering(r Report, f faults.Fault, recovered time.Time) ([]Finding, error) {
	out := hidden(r.Problems)
	expected := append(causes(f), f.Symptoms...)
	for _, p := range r.withoutChronic() {
		fresh := p.LastSeen.IsZero() || p.LastSeen.After(recovered)
		if !slices.Contains(ofTheMachine, p.Check) || !fresh || slices.ContainsFunc(expected, p.is) {
			out = append(out, p.Finding)
		}
	}
	if len(out) > 0 {
		return out, nil
	}
	if len(r.Findings) == 0 {
		return nil, errors.New("no findings: nothing was looked at")
	}
	if i := slices.IndexFunc(r.Findings, func(f Finding) bool { return f.Status == "unknown" }); i >= 0 && r.Exit == exitUnknown {
		return nil, fmt.Errorf("unknown: %s", r.Findings[i])
	}
	return nil, nil
}
