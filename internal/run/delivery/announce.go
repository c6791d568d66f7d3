package delivery

import (
	"context"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/publish/deliver"
)

// maxAnnouncing leaves time to store the report if a receiver hangs.
const maxAnnouncing = time.Minute

// receivers returns those that are owed the run's changes. A doctor or serve that shares the state of scheduled reports
// announces nothing, and leaves what it finds to their next run.
func (d *Delivery) receivers() (all []report.Receiver) {
	if d.to.Events {
		all = append(all, report.ToEvents)
	}
	if d.to.hook != nil {
		all = append(all, report.ToWebhook)
	}
	if d.to.bestEffort && d.before != nil && d.before.Tracking != nil {
		return d.before.Tracking.Receivers
	}
	return all
}

// announce sends what each receiver is owed, and records in the report what has arrived. It says what it did, after "; ".
func (d *Delivery) announce(ctx context.Context, rep *report.Report, place deliver.Place) (line string) {
	owed := func(to report.Receiver) deliver.Update {
		u := deliver.Owed(rep, d.before, to)
		if d.before == nil {
			u.Owner = place.Owner
		}
		return u
	}
	hasMessage := func(to report.Receiver) bool { return d.before == nil || !owed(to).IsEmpty() }
	if !d.to.bestEffort && slices.ContainsFunc(d.receivers(), hasMessage) {
		d.storeAhead(ctx, rep)
	}
	line, arrived := d.send(ctx, rep, owed)
	for _, to := range arrived {
		deliver.Settle(rep, to)
	}
	return line
}

// announceLate sends what only a run knows that is older than the last one. A failure is not made up for.
func (d *Delivery) announceLate(ctx context.Context, rep *report.Report) (line string) {
	present, u := deliver.Late(rep, d.before)
	if !u.IsEmpty() {
		line, _ = d.send(ctx, present, func(report.Receiver) deliver.Update { return u })
	}
	return line
}

// send returns what it did, and the receivers that have got their update.
func (d *Delivery) send(ctx context.Context, rep *report.Report, owed func(report.Receiver) deliver.Update) (line string, arrived []report.Receiver) {
	if d.to.Events {
		left, err := d.leaveEvents(ctx, rep, owed(report.ToEvents))
		if line += "; " + checks.Count(left, "event"); err != nil {
			d.lost(err)
		} else {
			arrived = append(arrived, report.ToEvents)
		}
	}
	if d.to.hook == nil {
		return line, arrived
	}
	u := owed(report.ToWebhook)
	u.StoredIn = d.to.store()
	p := deliver.ForWebhook(rep, d.before, u)
	if !d.to.Always && !p.Changed() {
		return line + "; nothing to send to the webhook", arrived
	}
	if u.StoredIn == "" && d.given == nil { // each run is the first, so it cannot tell a change from a repetition
		p.Key = deliver.Key(p.Key, rep.StartedAt.UnixNano())
	}
	ctx, cancel := context.WithTimeout(ctx, maxAnnouncing)
	defer cancel()
	if err := d.to.hook.Send(ctx, p.Key, p); err != nil {
		d.lost(err)
		return line, arrived
	}
	return line + "; webhook at " + d.to.hook.Place(), append(arrived, report.ToWebhook)
}

func (d *Delivery) leaveEvents(ctx context.Context, rep *report.Report, u deliver.Update) (left int, _ error) {
	ctx, cancel := context.WithTimeout(ctx, maxAnnouncing/3)
	defer cancel()
	for _, e := range deliver.Events(rep, u, d.env.Now()) {
		if err := d.kube.LeaveEvent(ctx, e); err != nil {
			return left, err // the next would fare no better
		}
		left++
	}
	return left, nil
}
