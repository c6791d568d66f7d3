package delivery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
	"github.com/ktriage/ktriage/internal/model/access"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/incident"
	"github.com/ktriage/ktriage/internal/report/publish/deliver"
	"github.com/ktriage/ktriage/internal/run"
)

// maxSearched is how many of a directory's reports are read to find a usable state.
const maxSearched = 20

// A stored is an earlier report, or why it cannot be read.
type stored struct {
	report *report.Report
	err    error
}

// Diagnose runs a job as the successor of the earlier runs: it continues from the newest
// usable state, and its report carries on what they knew. A capture that cannot be written does not keep the report back.
func (d *Delivery) Diagnose(ctx context.Context, o *run.Origin, j run.Job) *report.Report {
	return d.diagnoseInto(ctx, o, j, d.to.Record)
}

// diagnoseInto also saves the run as a capture, unless that file name is empty.
func (d *Delivery) diagnoseInto(ctx context.Context, o *run.Origin, j run.Job, capture string) *report.Report {
	rep, _ := d.diagnose(ctx, o, j, func(j run.Job) (*report.Report, error) {
		if capture != "" {
			rep, err := d.env.Record(ctx, o, j, run.RecordOptions{File: capture, Redact: true})
			if err != nil {
				d.env.Note("%v", err)
			}
			if rep != nil {
				return rep, nil
			}
		}
		rep, _ := d.env.Diagnose(ctx, o, j)
		return rep, nil
	})
	return rep
}

func (d *Delivery) diagnose(ctx context.Context, o *run.Origin, j run.Job, diagnose run.Diagnosis) (*report.Report, error) {
	live, note := o.Meta == nil, ""
	if live { // files have no gap, and a capture has its own state
		reached, _ := cluster.HowReached.One(collectors.Collect(ctx, o.Source, d.env.Now(), 0, collectors.Options{}, cluster.HowReached).Snapshot)
		j.Previous, note = d.previous(redact.Output(reached.Server), d.env.Now())
		j.Stored, j.Healthy = true, d.lastHealthy(redact.Output(reached.Server), d.env.Now())
		if d.to.bestEffort {
			d.deferred = note
		} else if note != "" {
			d.env.Note("%s", note)
		}
	}
	j.Baseline, j.Acceptances = cmp.Or(j.Baseline, d.baseline), d.acceptances()
	rep, err := diagnose(j)
	if err != nil {
		return nil, err
	}
	if live {
		if rep.LookBack == nil {
			rep.LookBack = &report.LookBack{Since: rep.StartedAt}
		}
		rep.LookBack.Note = cmp.Or(note, rep.LookBack.Note)
		d.noteMissingKubeconfig(rep)
	}
	rep.LacksAcceptances = d.to.ConfigMap != "" && d.held == nil && d.unread != nil
	d.succeed(ctx, rep, j.Previous)
	if place := d.locate(rep); !place.IsLate && (rep.Status == checks.OK || rep.Status == checks.Warning) {
		for _, x := range incident.Follow(incident.In(d.before), rep) {
			if x.State == report.IncidentUnseen && x.Recheck.Fate >= report.FateUnread {
				rep.AddUnseen(x.Problem, x.Recheck)
			}
		}
	}
	return rep, nil
}

// noteMissingKubeconfig marks a run as blind that made no request for lack of a kubeconfig.
func (d *Delivery) noteMissingKubeconfig(rep *report.Report) {
	failure := d.env.Access.Failure()
	if failure == nil || failure.Kind != access.NoKubeconfig {
		return
	}
	if d.before != nil {
		rep.Cluster.Name, rep.Cluster.Server = d.before.Cluster.Name, d.before.Cluster.Server
	}
	rep.Sources.NoAccess = redact.Output(collectors.AsGap(failure, collectors.NoPath))
}

// succeed makes rep the latest run. The state that it began with may be nil.
func (d *Delivery) succeed(ctx context.Context, rep *report.Report, state *lookback.State) {
	// An API server that was down at the start may be back. Its ConfigMap is about to be replaced.
	if d.to.ConfigMap != "" && d.unread != nil {
		kept, _ := d.readConfigMap(context.WithoutCancel(ctx))
		if kept != nil && kept.StartedAt.Before(rep.StartedAt) && (d.latest == nil || kept.StartedAt.After(d.latest.StartedAt)) {
			d.latest = kept
			if late := keptFor(kept, rep.Cluster.Server, rep.StartedAt); late != nil && rep.Kept() == nil {
				rep.LastHealthy = cmp.Or(rep.LastHealthy, &report.LastHealthy{})
				rep.LastHealthy.Record = late
			}
			if late, err := stateOf(stored{report: kept}, rep.Cluster.Server, rep.StartedAt); err == nil && rep.LookBack != nil && late.At().After(state.At()) {
				if own := rep.LookBack.State; own != nil {
					late = late.Advance(own.Processes...)
				}
				rep.LookBack.State = late
			}
		}
	}
	if state != nil && rep.LookBack.State.At().Before(state.At()) { // the run saw nothing
		rep.LookBack.State = state
	}
}

// lastHealthy returns the newest record in the earlier reports, or nil.
func (d *Delivery) lastHealthy(server string, now time.Time) *healthy.Record {
	last := keptFor(d.latest, server, now)
	for _, s := range d.earlier {
		last = healthy.Newest(last, keptFor(s.report, server, now))
	}
	return last
}

// keptFor returns the record in a report, if a run against that server at that time can use it. The report may be nil.
func keptFor(r *report.Report, server string, now time.Time) *healthy.Record {
	if kept := r.Kept(); kept != nil && (server == "" || r.Cluster.Server == "" || server == r.Cluster.Server) && !kept.At.After(now.Add(time.Minute)) {
		return kept
	}
	return nil
}

// previous returns the newest usable state, and a note if there is none or a newer one was skipped.
func (d *Delivery) previous(server string, now time.Time) (state *lookback.State, note string) {
	all := slices.Clone(d.earlier)
	if d.folder != nil && !d.continued {
		n := 0
		for r, err := range d.folder.Backward() {
			all = append(all, stored{r, err})
			if _, err := stateOf(stored{r, err}, server, now); err == nil || n == maxSearched {
				break
			}
			n++
		}
	}
	var skipped error
	for _, s := range all {
		if x, err := stateOf(s, server, now); err == nil && (state == nil || x.At().After(state.At())) {
			state = x
			if d.latest != nil && d.latest.StartedAt.After(now.Add(deliver.MaxSkew)) {
				d.latest = s.report
			}
		}
	}
	for _, s := range all {
		if _, err := stateOf(s, server, now); err != nil && (s.report == nil || state == nil || s.report.StartedAt.After(state.At())) {
			skipped = err
			break
		}
	}
	const own = "; this run relies on its own look-back"
	switch {
	case state != nil && skipped != nil:
		return state, fmt.Sprintf("continuing from the state of %s; another was skipped: %v", state.At().UTC().Format(time.RFC3339), skipped)
	case state != nil:
		return state, ""
	case skipped != nil:
		return nil, fmt.Sprintf("not continuing from a previous run: %v%s", skipped, own)
	case d.to.Dir == "" && d.to.ConfigMap == "":
		return nil, "not continuing from a previous run: its state is missing, as reports are not stored in a directory or a ConfigMap" + own
	}
	return nil, "not continuing from a previous run: its state is missing, as no report is stored yet" + own
}

// stateOf returns the state in a report, if a run against that server at that time can use it.
func stateOf(s stored, server string, now time.Time) (*lookback.State, error) {
	if s.err != nil {
		return nil, s.err
	}
	r := s.report
	var state *lookback.State
	if r.LookBack != nil {
		state = r.LookBack.State
	}
	err := state.Err(now)
	switch {
	case server != "" && r.Cluster.Server != "" && server != r.Cluster.Server:
		err = fmt.Errorf("it is from another API server, %s", r.Cluster.Server)
	case state == nil:
		err = errors.New("it is missing: the report is from files or from an older release")
	}
	if err != nil {
		return nil, fmt.Errorf("the state in the report of %s cannot be used: %w", r.StartedAt.UTC().Format(time.RFC3339), err)
	}
	return state, nil
}
