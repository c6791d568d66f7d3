package trial

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
)

// TimeManualRepair makes the fault, and runs repair in the place of ktriage. It measures the time to a working cluster
// as [PasteTimed] does, with the same function works. After an error the outcome has no time.
func (in Incident) TimeManualRepair(ctx context.Context, repair func(context.Context) error, works func(context.Context) bool) (Outcome, error) {
	p := &play{Incident: in, outcome: Outcome{Conditions: in.Conditions}}
	start := time.Now()
	err := p.runManually(ctx, repair, works)
	p.outcome.Seconds = SecondsSince(start)
	if err != nil {
		p.outcome.Reason = Shorten(err.Error(), textLimit)
	}
	return p.outcome, err
}

func (p *play) runManually(ctx context.Context, repair func(context.Context) error, works func(context.Context) bool) error {
	if err := p.prepare(ctx); err != nil {
		return err
	}
	// Back-offs grow with the age of a fault, so the time that doctor would take must pass too.
	skipDoctor := func(ctx context.Context) error { return Sleep(ctx, DoctorTime) }
	if err := p.breakCluster(ctx, skipDoctor); err != nil {
		return err
	}

	fmt.Fprintln(p.Log, "running the manual repair")
	probing, stop := context.WithCancel(ctx)
	defer stop()
	passed := make(chan time.Time)
	start := time.Now()
	go func() { passed <- firstPass(ctx, works, probing.Done()) }()
	if err := repair(ctx); err != nil {
		stop()
		<-passed
		return fmt.Errorf("the manual repair: %w", err)
	}
	fmt.Fprintf(p.Log, "its commands took %d s\n", SecondsSince(start))
	defer time.AfterFunc(p.Wait, stop).Stop()
	worked := <-passed

	if err := p.observe(ctx); err != nil {
		return err
	}
	if !p.final.Works() {
		return fmt.Errorf("after the manual repair, %s", p.final.failures())
	}
	if undone := p.undoneSettings(); len(undone) > 0 {
		return errors.New("the manual repair " + strings.Join(undone, "; "))
	}
	if worked.IsZero() {
		return fmt.Errorf("the cluster did not work within %s of the manual repair", p.Wait)
	}
	p.outcome.ManualSeconds = between(start, worked)
	return nil
}
