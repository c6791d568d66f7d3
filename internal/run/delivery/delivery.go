// Package delivery stores and sends the report of a scheduled run.
//
// A stored state is unusable if it is damaged, of a later version, dated in the future or from another API server
// address; lookBack.note then says so. A run that reaches nothing passes the state on. The state's announced field
// records the episodes that were sent. A new episode is announced again unless its problem was active in both runs.
//
// A run is compared with the last one of its own cluster, which the ledger has. The ledger is stored in a file that a full
// disk does not block, and in the ConfigMap. Each stored report has its own entry too, in case that is lost.
//
// An incident is announced as worse if it becomes critical, makes work fail, or spreads to another node or component. If it only wavers,
// that is not repeated within a day. One that began and ended while nothing could be delivered is sent as one episode.
package delivery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/model/principal"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/incident"
	"github.com/ktriage/ktriage/internal/report/publish/deliver"
	"github.com/ktriage/ktriage/internal/report/publish/runs"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	writer "github.com/ktriage/ktriage/remediate/live"
)

// maxDelivery is how long delivering may take, all in all.
const maxDelivery = 2 * time.Minute

// A Delivery is the open destinations of a series of reports, and the previous report.
type Delivery struct {
	env      *run.Env
	to       *Options
	folder   *runs.Folder // may be nil
	kube     *writer.Kube // may be nil
	held     *corev1.ConfigMap
	kept     *report.Report // in held; may be nil
	unread   error          // why held is not known to be current
	state    runs.StateFile // of the ledger; may be empty
	ledger   deliver.Ledger
	before   *report.Report  // to compare with; may be nil, and may have only what a ledger keeps
	latest   *report.Report  // the last whole report; may be nil
	given    *report.Report  // of --baseline; may be nil
	baseline *healthy.Record // of that report; may be nil
	// earlier are the reports that may have a state, beside those in the directory.
	earlier   []stored
	continued bool // this process has delivered a report
	failed    bool

	// With a best-effort ConfigMap: the note about this run's state, and the one last printed.
	deferred, noted string
}

// Open opens the destinations and reads the previous report. Call it before the run,
// so that an unusable destination costs the cluster no requests.
func Open(ctx context.Context, env *run.Env, kube *run.Kubeconfig, to *Options) (*Delivery, error) {
	d := &Delivery{env: env, to: to}
	if to.Baseline != "" {
		var err error
		if d.given, err = env.ReadRun(ctx, "--baseline", to.Baseline); err != nil {
			return nil, err
		}
		d.latest, d.baseline = d.given, d.given.Baseline()
		d.earlier = append(d.earlier, stored{report: d.given})
	}
	if to.bestEffort {
		d.unread = d.connectForState(kube)
	} else if to.ConfigMap != "" || to.Events || to.OpenReports {
		conf, err := kube.ToRESTConfig()
		if err != nil {
			return nil, usererr.Hint(fmt.Errorf("the cluster to write to: %w", err),
				"a kubeconfig is needed for --to-configmap, --events and --openreports")
		}
		if d.kube, err = writer.NewKube(conf, "ktriage/"+env.Version); err != nil {
			return nil, err
		}
		if to.ConfigMap != "" && to.hook != nil {
			d.state = d.localState(conf)
		}
	}
	if to.ConfigMap != "" {
		kept, err := d.readConfigMap(ctx)
		switch {
		case err != nil && to.bestEffort:
			d.earlier = append(d.earlier, stored{err: err})
		case errors.Is(err, deliver.ErrForeign):
			return nil, usererr.Hint(usererr.Usagef("--to-configmap %s: %w", to.ConfigMap, err),
				"name another, or delete it")
		case err != nil:
			env.Note("%v", err)
			d.earlier = append(d.earlier, stored{err: err})
		case kept != nil:
			d.latest, d.earlier = kept, append(d.earlier, stored{report: kept})
		}
	}
	if to.Dir != "" {
		folder, err := runs.Open(to.Dir)
		if err != nil {
			return nil, fmt.Errorf("--dir: %w", err)
		}
		d.folder, d.state = folder, folder.State()
		latest, skipped, err := folder.Latest()
		if err != nil {
			folder.Close()
			return nil, fmt.Errorf("--dir: %w", err)
		}
		for _, err := range skipped {
			env.Note("an earlier run cannot be read, and is passed over: %v", err)
		}
		if latest != nil {
			d.latest, d.ledger = latest, d.ledger.With(latest)
		}
	}
	_ = d.readState() // another run may be writing it, so only Deliver reports an error
	d.before = cmp.Or(d.ledger.Owner(), d.given)
	return d, nil
}

// Viewpoints returns the nodes on which the open incidents were seen. A run with --ssh must visit them again to end those.
func (d *Delivery) Viewpoints() []string { return incident.Viewpoints(incident.In(d.before)) }

// Close releases the directory.
func (d *Delivery) Close() {
	if d.folder != nil {
		d.folder.Close()
	}
}

func (d *Delivery) readConfigMap(ctx context.Context) (*report.Report, error) {
	if d.kube == nil {
		return nil, d.unread
	}
	if d.to.bestEffort {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, maxStateWait)
		defer cancel()
	}
	held, err := d.kube.ConfigMap(ctx, d.to.Namespace, d.to.Name)
	if d.unread = err; err != nil {
		return nil, err
	}
	d.held = held
	kept, err := deliver.Kept(held)
	if errors.Is(err, deliver.ErrForeign) {
		d.unread = fmt.Errorf("configmap %s: %w", d.to.ConfigMap, err)
		return nil, err
	}
	d.kept, d.ledger = kept, d.ledger.With(deliver.LedgerIn(held)...).With(kept)
	if err != nil {
		return nil, fmt.Errorf("replacing the unreadable report in configmap %s: %w", d.to.ConfigMap, err)
	}
	return kept, nil
}

// lost tells that the report did not get somewhere.
func (d *Delivery) lost(err error) {
	d.failed = true
	d.env.Note("not delivered: %v", err)
	if principal.IsAnonymous(principal.DeniedIn(err.Error())) {
		d.env.Note("hint: %s", d.env.Connection.Text(principal.LoginHint))
	} else if writer.IsForbidden(err) {
		d.env.Note("hint: print the required permissions: %s permissions%s", d.env.Name, d.to.words())
	}
}

// A Receipt says what came of a delivery.
type Receipt struct {
	New       int    // problems
	Episodes  string // ", 1 episode between runs", or empty
	Places    string // each destination that was reached, after "; "
	Delivered bool   // to all destinations
}

// Deliver tries every destination with a report from Diagnose, which then is the
// previous report. It also delivers the report of an interrupted run.
func (d *Delivery) Deliver(ctx context.Context, rep *report.Report) Receipt {
	ctx = context.WithoutCancel(ctx)
	defer d.lock(ctx)()
	ctx, cancel := context.WithTimeout(ctx, maxDelivery)
	defer cancel()
	d.failed = false
	d.catchUp(ctx)
	place := d.locate(rep)
	d.explain(rep, place)
	var receipt Receipt
	var announced string
	if place.IsLate {
		announced = d.announceLate(ctx, rep)
		if len(d.ledger) > 0 { // else it is only older than --baseline
			rep.Tracking = &report.Tracking{Aside: true}
		}
	} else {
		changes := deliver.Track(rep, d.before, d.receivers()...)
		if d.to.ConfigMap != "" && d.folder == nil && d.to.hook != nil && !d.continued {
			deliver.TrackMissedRuns(rep)
		}
		if receipt.New = len(changes.News); len(changes.Episodes) > 0 {
			receipt.Episodes = ", " + deliver.CountEpisodes(changes.Episodes, d.before)
		}
		rep.Tracking.Aside = place.IsGuest
		d.ledger = d.ledger.Record(rep)
		announced = d.announce(ctx, rep, place) // first, so that the stored report says what has not arrived
		d.ledger = d.ledger.Record(rep)
	}
	receipt.Places = d.store(ctx, rep, place.IsLate) + announced
	receipt.Delivered = !d.failed
	if !place.IsLate {
		d.before, d.latest, d.earlier, d.continued = rep, rep, []stored{{report: rep}}, true
	}
	return receipt
}

// store writes the ledger and the report. It names each place that was reached, after "; ".
func (d *Delivery) store(ctx context.Context, rep *report.Report, isLate bool) (line string) {
	stateErr := d.writeState()
	if d.folder != nil {
		file, err := d.folder.Add(rep, d.to.Keep, d.env.Now())
		if err != nil {
			d.lost(fmt.Errorf("--dir: %w", err))
		} else {
			line += "; " + file
		}
		if stateErr != nil {
			d.env.Note("--dir: %v", stateErr)
		}
	}
	if d.to.bestEffort {
		if d.keepState(ctx, rep, isLate) {
			line += "; configmap " + d.to.ConfigMap
		}
	} else if d.to.ConfigMap != "" {
		if err := d.putConfigMap(ctx, rep, isLate); err != nil {
			d.lost(err)
		} else {
			line += "; configmap " + d.to.ConfigMap
		}
	}
	if d.to.ConfigMap != "" && d.kube != nil {
		d.unread = errors.New("it was not read again")
	}
	if d.to.OpenReports && !rep.IsAside() {
		if where, err := d.putReport(ctx, rep); err != nil {
			d.lost(err)
		} else {
			line += "; " + where
		}
	}
	return line
}

// DeliverFailure delivers a report without findings for a run that could not start, as when its kubeconfig is gone.
// It does nothing before the first report of a series, when the user sees the error.
func (d *Delivery) DeliverFailure(ctx context.Context, cause error) {
	if d.before == nil || d.before.Tracking == nil {
		return
	}
	rep := report.Unreadable(d.env.Version, d.before.Source, d.env.Now(), nil)
	last := cmp.Or(d.latest, d.before)
	rep.Input, rep.LookBack, rep.LastHealthy = nil, last.LookBack, last.LastHealthy
	rep.Cluster.Name, rep.Cluster.Server = d.before.Cluster.Name, d.before.Cluster.Server
	rep.Sources.NoAccess = redact.Output(collectors.AsGap(cause, collectors.NoPath))
	d.Deliver(ctx, rep)
}

// putConfigMap writes the ledger and the report. The report that is there stays if it is newer, or if this run is a guest.
func (d *Delivery) putConfigMap(ctx context.Context, rep *report.Report, isLate bool) error {
	for n := 0; ; n++ {
		if d.unread != nil { // it may hold a state, or be another's
			return d.unread
		}
		m, err := d.held, error(nil)
		isGuest := d.kept != nil && rep.IsAside() && d.kept.Stamp().Cluster.IsOther(rep.Stamp().Cluster)
		if d.kept == nil || (!isLate && !isGuest) {
			if m, err = deliver.ConfigMap(d.held, d.to.Namespace, d.to.Name, rep); err != nil {
				return err
			}
		}
		if m, err = deliver.WithLedger(m, d.ledger); err != nil {
			return err
		}
		if err = d.kube.PutConfigMap(ctx, m); !errors.Is(err, writer.ErrConflict) || n == 2 {
			return err
		}
		if kept, _ := d.readConfigMap(ctx); kept != nil && kept.StartedAt.After(rep.StartedAt) {
			isLate = true // a later run was quicker
		}
	}
}

func (d *Delivery) putReport(ctx context.Context, rep *report.Report) (string, error) {
	for _, api := range deliver.ReportAPIs {
		is, err := d.kube.Serves(ctx, api.Group, api.Version, api.Resource)
		if err != nil {
			return "", err
		}
		if is {
			return api.Resource + "." + api.Group, d.kube.Apply(ctx, api.Group, api.Version, api.Resource, deliver.ReportName, deliver.ForReports(api, rep))
		}
	}
	return "", errors.New("--openreports: the cluster has neither clusterreports of openreports.io/v1alpha1 nor clusterpolicyreports of wgpolicyk8s.io/v1alpha2; install the custom resources of OpenReports, or leave the flag out")
}
