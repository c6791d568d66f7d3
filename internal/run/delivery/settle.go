package delivery

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/incident"
	"github.com/ktriage/ktriage/internal/run"
)

const (
	// restartPatience is how long a run waits for the control plane to restart. The chart's Job has five minutes in all.
	restartPatience = 3 * time.Minute
	restartPause    = 10 * time.Second
	// renewing is for how long after a renewal of the certificates restarts are expected.
	renewing = 5 * time.Minute
)

// DiagnoseSettled is [Delivery.Diagnose] for a single run. If that would announce something while the control plane restarts, it
// is repeated until that has passed. Otherwise it could announce a passing state, and then fail to store that it has done so.
// Each repetition takes a new origin from open, which is nil if there can be only one. A capture is that of the first run.
func (d *Delivery) DiagnoseSettled(ctx context.Context, o *run.Origin, j run.Job, open func() (*run.Origin, error)) *report.Report {
	first := d.Diagnose(ctx, o, j)
	if o.Meta != nil || open == nil || !d.hasNews(first) || !isRestarting(ctx, first, open) {
		return first
	}
	d.env.Note("the control plane seems to be restarting; waiting for up to %.0f minutes before announcing anything", restartPatience.Minutes())
	ctx, cancel := context.WithTimeout(ctx, restartPatience-first.FinishedAt().Sub(first.StartedAt))
	defer cancel()
	return repeatWhile(first, d.hasNews, func() *report.Report {
		if run.Sleep(ctx, restartPause) != nil {
			return nil
		}
		again, err := open()
		if err != nil {
			return nil
		}
		defer again.Close()
		if rep := d.diagnoseInto(ctx, again, j, ""); ctx.Err() == nil {
			return rep
		}
		return nil
	})
}

// repeatWhile returns the first report without news or, after restartPatience, the latest. next returns nil if it gives up.
// If the API server stays away, a critical report from before that says more. Episodes are kept, as a restart resets their counters.
func repeatWhile(first *report.Report, hasNews func(*report.Report) bool, next func() *report.Report) *report.Report {
	latest := first
	for hasNews(latest) && latest.FinishedAt().Add(restartPause).Sub(first.StartedAt) < restartPatience {
		rep := next()
		if rep == nil {
			break
		}
		latest = rep
	}
	if !reachedAPI(latest) && reachedAPI(first) && first.Status == checks.Critical {
		return first
	}
	for _, p := range first.Ended {
		if !slices.ContainsFunc(slices.Concat(latest.Problems, latest.Ended), p.Is) {
			latest.Ended = append(latest.Ended, p)
		}
	}
	return latest
}

func reachedAPI(rep *report.Report) bool { return rep.Cluster.Version != "" }

// hasNews includes a status that has become unknown, which is an alert too, and may hide a problem.
func (d *Delivery) hasNews(rep *report.Report) bool {
	if rep.Status == checks.Unknown && (d.before == nil || d.before.Status != checks.Unknown) {
		return true
	}
	return slices.ContainsFunc(incident.Follow(incident.In(d.before), rep), func(x incident.Followed) bool {
		return x.Change != "" && x.Change != report.Gone
	})
}

// isRestarting reports whether the API server has stopped since a run began, has just restarted, or has just got a new certificate.
func isRestarting(ctx context.Context, rep *report.Report, open func() (*run.Origin, error)) bool {
	now := rep.FinishedAt()
	if slices.ContainsFunc(rep.Restarts, func(r report.Restart) bool { return r.IsSettling(now) }) {
		return true
	}
	o, err := open()
	if err != nil {
		return false
	}
	defer o.Close()
	reply, err := o.Source.Fetch(ctx, collectors.Request{Verb: collectors.Greet, URL: "kube:/"})
	if err != nil {
		gap, _ := errors.AsType[*collectors.Gap](err)
		isAway := gap != nil && (gap.Reason == collectors.Unreachable || gap.Reason == collectors.Timeout)
		return isAway && reachedAPI(rep) && !strings.HasPrefix(rep.Cluster.Server, "http://")
	}
	reply.Body.Close()
	access, _ := cluster.HowReached.One(collectors.Collect(ctx, o.Source, now, 0, collectors.Options{}, cluster.HowReached).Snapshot)
	return reply.Cert != nil && wasJustRenewed(*reply.Cert, access.CA, now)
}

// wasJustRenewed is false for the first certificate of a cluster, which is issued together with its CA.
func wasJustRenewed(leaf collectors.Cert, cas []collectors.Cert, now time.Time) bool {
	return slices.ContainsFunc(report.IssueTimes(leaf), func(issued time.Time) bool {
		isOlder := func(ca collectors.Cert) bool { return issued.Sub(report.IssueTimes(ca)[0]) > 30*time.Second }
		return now.Sub(issued).Abs() < renewing && slices.ContainsFunc(cas, isOlder)
	})
}
