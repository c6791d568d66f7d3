package loop

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/run"
)

// A diary notes what a loop does, with the time since its start.
type diary struct {
	began  time.Time
	lines  []string
	broken bool // Open fails once
}

func (d *diary) add(what string) {
	d.lines = append(d.lines, fmt.Sprintf("%s %s", time.Since(d.began), what))
}

// job runs each function as one round, and then stops.
func (d *diary) job(rounds ...func() Step) Job {
	d.began = time.Now()
	return Job{
		Open: func(context.Context) (*run.Origin, error) {
			if d.broken {
				d.broken = false
				return nil, errors.New("no kubeconfig")
			}
			d.add("open")
			return &run.Origin{Close: func() { d.add("close") }}, nil
		},
		Round: func(context.Context, *run.Origin) Step {
			d.add("round")
			if len(rounds) == 0 {
				return Step{Stop: true}
			}
			next := rounds[0]
			rounds = rounds[1:]
			return next()
		},
		Failed: func(err error) { d.add(err.Error()) },
	}
}

func takes(d time.Duration, s Step) func() Step {
	return func() Step {
		<-time.After(d)
		return s
	}
}

func (d *diary) want(t *testing.T, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, d.lines); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestASlowClusterRests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var d diary
		New(time.Now, 5*time.Second).Run(t.Context(), d.job(
			takes(time.Second, Step{}),
			takes(4*time.Second, Step{}),
			takes(30*time.Second, Step{}),
			takes(11*time.Second, Step{Waited: 10 * time.Second}),
			takes(4*time.Second, Step{AtOnce: true}),
		))
		d.want(t, "0s open", "0s round", "5s round", "13s round", "58s round", "1m10s round", "1m14s round", "1m14s close")
	})
}

func TestFailuresAndOldSourcesAreReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := diary{broken: true}
		New(time.Now, 6*time.Minute).Run(t.Context(), d.job(
			func() Step { panic("nil map") }, takes(0, Step{Reopen: true}), takes(0, Step{}), takes(0, Step{}),
		))
		d.want(t, "0s no kubeconfig",
			"6m0s open", "6m0s round", "6m0s bug in ktriage: nil map", "6m0s close",
			"12m0s open", "12m0s round", "12m0s close",
			"18m0s open", "18m0s round", "24m0s round",
			"30m0s close", "30m0s open", "30m0s round", "30m0s close")
	})
}

func TestThePaceChangesWhileItWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var d diary
		l := New(time.Now, time.Minute)
		ctx, cancel := context.WithTimeout(t.Context(), 205*time.Second)
		defer cancel()
		time.AfterFunc(3*time.Second, l.Wake)
		time.AfterFunc(5*time.Second, func() { l.SetInterval(10 * time.Second) })
		time.AfterFunc(15*time.Second, func() { l.SetPaused(true) })
		time.AfterFunc(200*time.Second, func() { l.SetPaused(false) })
		quick := takes(0, Step{})
		l.Run(ctx, d.job(quick, quick, quick, quick, quick))
		d.want(t, "0s open", "0s round", "3s round", "13s round", "3m20s round", "3m25s close")
	})
}
