package advise

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// An offer holds the remedies that one source has for a finding. The finding itself never changes.
type offer struct {
	source   source
	grounds  advice.Grounds
	remedies []checks.Remedy
}

// A source is what an offer rests on. The remedies of a greater source come first. Each belongs to one rule.
type source int

const (
	wholeCheck source = iota // the check's general remedies, which fit any of its findings
	nodeDNS
	comparedSetting
	rejectedPods
	ownFinding
	deadMember
	slowLeader
	slowMember
	failingBackend
	leaseIntruder
	pendingPods
	installedNetwork
	networkToken
	etcdIsBack
	jobQueue
	heldUpdate
	relatedController
	faultyController
	resourceTaker
	isolatedMember
	unfinishedEdit
	loggedEdit        // a service logs an error since its file was edited
	certainLoggedEdit // likewise, and the error is fatal or the confirmed cause
	editedService     // a check of the node has found that service to fail
)

// offers returns the one offer of a source.
func (s source) offers(remedies ...[]checks.Remedy) []offer {
	return []offer{{source: s, remedies: slices.Concat(remedies...)}}
}

// A FindingRule makes offers from what the judge and package annotate have attached to a finding. It sees no other offer.
type FindingRule func(Run, checks.Finding) []offer

// FindingRules give a finding its remedies. Their order does not matter.
var FindingRules = []FindingRule{
	Run.offerAdmission,
	Run.offerBackendRepair,
	Run.offerBottleneckRelief,
	Run.offerControllerRepair,
	Run.offerEndOfEdit,
	Run.offerExemption,
	Run.offerInstalledNetwork,
	Run.offerIntruderStop,
	Run.offerNewNetworkToken,
	Run.offerNodeDNS,
	Run.offerOfCheck,
	Run.offerPodStart,
	Run.offerQueueRepair,
	Run.offerRebuild,
	Run.offerReconnect,
	Run.offerRejoin,
	Run.offerTakerRelief,
	Run.offerUndo,
}

// replacements say which remedies of lesser sources an offer makes needless. They apply before anything is fitted,
// so that a report does not explain why it withholds a step that is beside the point.
var replacements = []struct {
	by       []source
	replaces func(source, checks.Remedy) bool
	reason   string
}{
	{
		by: []source{
			pendingPods, installedNetwork, networkToken, etcdIsBack, jobQueue, heldUpdate, faultyController, isolatedMember, unfinishedEdit,
			editedService,
		},
		replaces: func(source, checks.Remedy) bool { return true },
		reason:   "the diagnosis has found the exact fault, and has the steps for it",
	},
	{
		by:       []source{comparedSetting, rejectedPods, slowMember, leaseIntruder, loggedEdit, certainLoggedEdit},
		replaces: func(s source, _ checks.Remedy) bool { return s == wholeCheck },
		reason:   "it is general advice, and this finding has its own",
	},
	{
		by:       []source{slowLeader, slowMember, failingBackend}, // these include what remains of the finding's remedies
		replaces: func(s source, _ checks.Remedy) bool { return s == ownFinding },
		reason:   "another repair does that more exactly",
	},
	{
		by:       []source{resourceTaker, certainLoggedEdit},
		replaces: func(_ source, r checks.Remedy) bool { return r.Role.Or(r.Risk) == checks.Inspect },
		reason:   "the run has seen what it would show",
	},
}

// settle orders the remedies of some offers, and rejects those that another offer replaces.
func settle(offers []offer) (ps proposals) {
	slices.SortStableFunc(offers, func(a, b offer) int { return cmp.Compare(b.source, a.source) })
	for i, o := range offers {
		for _, p := range advice.Propose(o.grounds, o.remedies...) {
			if reason := whyReplaced(p.Remedy, o.source, offers[:i]); reason == "" {
				ps.kept = append(ps.kept, p)
			} else if !slices.Contains(remediesOf(ps.kept), p.Remedy) {
				ps.reject(p, reason)
			}
		}
	}
	return ps
}

func whyReplaced(r checks.Remedy, of source, better []offer) string {
	for _, o := range better {
		for _, row := range replacements {
			if o.source > of && slices.Contains(row.by, o.source) && row.replaces(of, r) {
				return row.reason
			}
		}
	}
	return ""
}

func (r Run) offersFor(f checks.Finding) (offers []offer) {
	for _, rule := range FindingRules {
		offers = append(offers, rule(r, f)...)
	}
	return offers
}

// RemediesFor returns the remedies for a finding of the run, before they are ranked and fitted to the cluster.
func (r Run) RemediesFor(f checks.Finding) []checks.Remedy {
	return remediesOf(settle(r.offersFor(f)).kept)
}

// specificRemedies is RemediesFor without the general remedies of the check.
func (r Run) specificRemedies(f checks.Finding) []checks.Remedy {
	return remediesOf(settle(slices.DeleteFunc(r.offersFor(f), func(o offer) bool { return o.source == wholeCheck })).kept)
}

// offerOfCheck offers what the check has written for the finding, and for any of its findings.
func (r Run) offerOfCheck(f checks.Finding) []offer {
	offers := ownFinding.offers(f.Remedies)
	if c := r.check(f.Check); c != nil && !f.OwnRemediesOnly {
		offers = append(offers, wholeCheck.offers(c.Remedies)...)
	}
	return offers
}

// offerUndo takes back a setting that was compared across nodes.
func (r Run) offerUndo(f checks.Finding) []offer {
	d, isCompared := checks.Attachment[drift.Drift](f)
	if !isCompared || len(f.Remedies) > 0 {
		return nil
	}
	undo := repair.Undo(entity.Read(r.snapshots()...), d)
	return comparedSetting.offers([]checks.Remedy{repair.WithDecidableIntent(undo, d)})
}

// offerServiceRevert takes back the edit after which a service has failed.
// Package annotate has linked the two, and has given the finding the edited file.
func (r Run) offerServiceRevert(f checks.Finding, problem diagnose.Problem) []offer {
	edited, found := checks.Attachment[setup.EditedFile](f)
	if !found {
		return nil
	}
	programs, node := diagnose.Locate(f)
	i := slices.IndexFunc(r.Drifts, func(d drift.Drift) bool {
		isOfService := d.IsFileEdit() && d.IsOn(node) && slices.Equal(d.Programs, programs)
		return isOfService && d.File == edited.Path
	})
	if i < 0 {
		return nil
	}
	change := r.Drifts[i]
	revert := offer{
		source:   loggedEdit,
		grounds:  advice.Grounds{Basis: advice.EditedService, Evidence: change.String() + ", and its service has failed ever since"},
		remedies: r.specificRemedies(*change.Finding),
	}
	switch {
	case !f.Observation.Logged: // its check would offer the same edit as its own remedy
		revert.source = editedService
	case problem.Confidence == diagnose.Confirmed, f.Has(condition.Fatal):
		revert.source = certainLoggedEdit
	}
	return []offer{revert}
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
