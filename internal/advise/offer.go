package advise

import (
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/entity"
)

// An offer holds the remedies for one finding while the producers run. The finding itself never changes.
type offer struct {
	// own are specific to the finding, and come first.
	own []checks.Remedy
	// general are those that its check has for any finding.
	general []checks.Remedy
}

func (o offer) all() []checks.Remedy { return slices.Concat(o.own, o.general) }

// after returns the offer with better remedies ahead of it.
func (o offer) after(better ...[]checks.Remedy) offer {
	return offer{own: append(slices.Concat(better...), o.own...), general: o.general}
}

// only returns an offer without the general remedies of the check.
func only(remedies ...[]checks.Remedy) offer { return offer{own: slices.Concat(remedies...)} }

// A producer returns the offer for a finding, given that of the producers before it.
// It reads what the judge and package annotate have attached to the finding.
type producer func(Run, checks.Finding, offer) offer

// producers run in this order, from the least specific evidence.
var producers = []producer{
	Run.offerAdmission,
	Run.offerControllerScheduling,
	Run.offerIntruderStop,
	Run.offerPodStart,
	Run.offerBottleneckRelief,
	Run.offerInstalledNetwork,
	Run.offerNewNetworkToken,
	Run.offerReconnect,
	Run.offerQueueRepair,
	Run.offerUndo,
	Run.offerNodeDNS,
	Run.offerControllerRepair,
	Run.offerTakerRelief,
	Run.offerRejoin,
	Run.offerEndOfEdit,
}

// RemediesFor returns the remedies for a finding of the run, before they are ranked and fitted to the cluster.
func (r Run) RemediesFor(f checks.Finding) []checks.Remedy { return r.offerFor(f).all() }

func (r Run) offerFor(f checks.Finding) offer {
	o := offer{own: f.Remedies}
	if c := r.check(f.Check); c != nil && !f.OwnRemediesOnly {
		o.general = c.Remedies
	}
	for _, produce := range producers {
		o = produce(r, f, o)
	}
	return o
}

// offerUndo takes back a setting that was compared across nodes.
func (r Run) offerUndo(f checks.Finding, o offer) offer {
	d, isCompared := checks.Attachment[drift.Drift](f)
	if !isCompared || len(o.own) > 0 {
		return o
	}
	undo := repair.Undo(entity.Read(r.snapshots()...), d)
	return only([]checks.Remedy{repair.WithDecidableIntent(undo, d)})
}

// snapshots returns all views of the run, its own first.
func (r Run) snapshots() []*collectors.Snapshot {
	views := []*collectors.Snapshot{r.Snapshot}
	for _, node := range slices.Sorted(maps.Keys(r.Views)) {
		if r.Views[node] != r.Snapshot {
			views = append(views, r.Views[node])
		}
	}
	return views
}
