package delivery

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/publish/deliver"
	"github.com/ktriage/ktriage/internal/report/publish/runs"
	"github.com/ktriage/ktriage/internal/run"
)

const (
	// maxLockWait outlasts the announcements of another run. After it, only their keys prevent a duplicate.
	maxLockWait = 90 * time.Second
	lockPause   = 50 * time.Millisecond
)

// localState returns a file on this machine for the ledger of a ConfigMap, which a locked-out run can neither read nor write.
// It is empty if there is no state directory.
func (d *Delivery) localState(conf *rest.Config) runs.StateFile {
	dir, err := d.env.StateDir("")
	if err != nil {
		return ""
	}
	return runs.StateFile(filepath.Join(dir, "announced", deliver.Key(conf.Host, conf.ServerName, d.to.ConfigMap)))
}

// lock waits until no other run on the same state file is delivering.
func (d *Delivery) lock(ctx context.Context) (release func()) {
	if d.state == "" {
		return func() {}
	}
	ctx, cancel := context.WithTimeout(ctx, maxLockWait)
	defer cancel()
	for {
		if release, isBusy := d.state.TryLock(); !isBusy || run.Sleep(ctx, lockPause) != nil {
			return release
		}
	}
}

// readState adds the state file to the ledger.
func (d *Delivery) readState() error {
	if d.state == "" {
		return nil
	}
	packed, err := d.state.Read()
	if err != nil {
		return err
	}
	stored, err := deliver.Unpack(packed)
	d.ledger = d.ledger.With(stored...)
	return err
}

func (d *Delivery) writeState() error {
	if d.state == "" {
		return nil
	}
	packed, err := d.ledger.Pack()
	if err != nil {
		return err
	}
	return d.state.Write(packed)
}

// catchUp adds to the ledger what other runs have stored while this one was checking the cluster.
func (d *Delivery) catchUp(ctx context.Context) {
	if err := d.readState(); err != nil && d.folder != nil {
		d.env.Note("%s: %v; continuing from the stored reports", d.state, err)
	}
	if d.to.ConfigMap == "" || d.unread != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, maxStateWait)
	defer cancel()
	if _, err := d.readConfigMap(ctx); !errors.Is(err, deliver.ErrForeign) {
		d.unread = nil // a write of an outdated version is refused, and then repeated
	}
}

// locate finds the run that a report follows. That is the one of --baseline if the stores have none of its cluster.
func (d *Delivery) locate(rep *report.Report) deliver.Place {
	place := d.ledger.Place(rep, d.env.Now())
	if place.Before == nil && d.given != nil {
		given := deliver.Ledger{d.given}.Place(rep, d.env.Now())
		place.Before, place.IsLate = given.Before, given.IsLate
	}
	d.before = place.Before
	return place
}

// storeAhead stores what a run is about to send. If the run is killed, the next one repeats the message's key, or announces the end.
// A failure shows when the run is stored again.
func (d *Delivery) storeAhead(ctx context.Context, rep *report.Report) {
	_ = d.writeState()
	if d.to.ConfigMap == "" {
		return
	}
	put, cancel := context.WithTimeout(ctx, maxStateWait)
	defer cancel()
	if d.putConfigMap(put, rep, false) == nil {
		d.catchUp(ctx)
	}
}

// explain says why a run does not simply continue the stored ones.
func (d *Delivery) explain(rep *report.Report, place deliver.Place) {
	cluster := rep.Stamp().Cluster
	switch {
	case place.IsLate:
		d.env.Note("this run is older than that of %s, so it ends no problem", place.Before.StartedAt.UTC().Format(time.RFC3339))
	case place.IsGuest:
		d.env.Note("this run is of %s, so it ends no problem of %s; the latest report stays unless the next run is of this cluster too",
			cluster, place.Owner.Stamp().Cluster)
	case place.Owner != nil:
		d.env.Note("the latest report is now of %s, and no longer of %s", cluster, place.Owner.Stamp().Cluster)
	case place.Before == nil && d.given != nil:
		d.env.Note("--baseline is of another cluster, %s, so all problems are new", d.given.Stamp().Cluster)
	}
}
