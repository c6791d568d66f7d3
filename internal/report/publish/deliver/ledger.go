package deliver

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/diff"
	"github.com/ktriage/ktriage/internal/report/incident"
)

const (
	// maxClusters bounds a ledger. A store is meant for one cluster, so the others are mistakes or its predecessors.
	maxClusters = 8
	// MaxSkew is how far a stored time can be ahead of the clock without either being wrong.
	MaxSkew = time.Minute
)

// A Ledger is what a store has announced: the last run of each cluster that was reported to it, the most recent first.
type Ledger []*report.Report

// With adds runs, which may be nil. A run replaces an earlier one of its cluster.
func (l Ledger) With(runs ...*report.Report) (merged Ledger) {
	all := slices.DeleteFunc(slices.Concat(l, runs), func(r *report.Report) bool { return r == nil })
	slices.SortStableFunc(all, func(a, b *report.Report) int {
		return cmp.Or(cmp.Compare(serial(b), serial(a)), b.StartedAt.Compare(a.StartedAt))
	})
	for _, r := range all {
		hasRoom := len(merged) < maxClusters || (merged.Owner() == nil && !r.IsAside())
		if hasRoom && merged.of(r.Stamp().Cluster) == nil {
			merged = append(merged, r)
		}
	}
	return merged
}

// Record makes a tracked run the most recent one. Call it again after the run's tracking has changed.
func (l Ledger) Record(r *report.Report) Ledger {
	last := 0
	if len(l) > 0 {
		last = serial(l[0])
	}
	r.Tracking.Serial = last + 1
	return l.With(r)
}

func serial(r *report.Report) int {
	if r.Tracking == nil {
		return 0
	}
	return r.Tracking.Serial
}

// Owner returns the last run of the store's own cluster, or nil if there is none.
func (l Ledger) Owner() *report.Report {
	return l.first(func(r *report.Report) bool { return !r.IsAside() })
}

func (l Ledger) of(cluster report.ClusterRef) *report.Report {
	return l.first(func(r *report.Report) bool { return !r.Stamp().Cluster.IsOther(cluster) })
}

func (l Ledger) first(is func(*report.Report) bool) *report.Report {
	if i := slices.IndexFunc(l, is); i >= 0 {
		return l[i]
	}
	return nil
}

// A Place is where a run stands among the earlier ones.
type Place struct {
	// Before is the last run of its cluster, or nil.
	Before *report.Report
	// IsLate is set if Before is newer than the run. Such a run changes no incident.
	IsLate bool
	// Owner is the last run of the store's own cluster, if that is another one.
	Owner *report.Report
	// IsGuest is set if the store stays that cluster's. Two runs in a row make it their own, as after a cluster was rebuilt.
	IsGuest bool
}

// Place finds the place of a run that has ended by now.
func (l Ledger) Place(r *report.Report, now time.Time) (p Place) {
	cluster, owner := r.Stamp().Cluster, l.Owner()
	if r.IsBlind() && !cluster.HasUID() { // its kubeconfig may have the wrong CA
		cluster.ID = ""
	}
	if p.Before = l.of(cluster); cluster.IsAnonymous() && owner != nil {
		p.Before = owner
	}
	if owner != nil && p.Before != owner {
		p.Owner, p.IsGuest = owner, p.Before == nil || (p.Before.IsAside() && p.Before != l[0])
	}
	if p.Before == nil || !r.StartedAt.Before(p.Before.StartedAt) {
		return p
	}
	if horizon := now.Add(MaxSkew); p.Before.StartedAt.After(horizon) && !r.StartedAt.After(horizon) {
		p.Before = rewound(p.Before, r.StartedAt.Add(-time.Second))
	} else {
		p.IsLate = true
	}
	return p
}

// rewound moves a run from the future to a time. One of the two clocks was wrong, and the stored run came first.
func rewound(r *report.Report, to time.Time) *report.Report {
	m := memo(r)
	times := []*time.Time{&m.StartedAt}
	for i := range m.Tracking.Incidents {
		x := &m.Tracking.Incidents[i]
		times = append(times, &x.Since, &x.Until, &x.WorstAt, &x.SpreadAt, &x.FailedAt)
	}
	for i := range m.Announced {
		times = append(times, &m.Announced[i].Until)
	}
	for _, t := range times {
		if t.After(to) {
			*t = to
		}
	}
	m.Tracking.Cadence = report.Cadence{}
	return m
}

// memo returns a copy of the parts of a report that the next run's announcements depend on.
func memo(r *report.Report) *report.Report {
	var tracking report.Tracking
	if r.Tracking != nil {
		tracking = *r.Tracking
	}
	tracking.Incidents = incident.In(r)
	m := &report.Report{
		SchemaVersion: r.SchemaVersion, Cluster: r.Cluster, Source: r.Source, StartedAt: r.StartedAt, Status: r.Status, Totals: r.Totals,
		Tracking: &tracking, Announced: slices.Clone(r.Announced),
	}
	if len(m.Announced) == 0 {
		m.Announced = diff.Announced(nil, r)
	}
	for _, f := range r.Findings {
		if f.Status.Bad() || f.Status == checks.Unknown {
			m.Findings = append(m.Findings, report.Finding{Check: f.Check, Target: f.Target, Status: f.Status})
		}
	}
	for _, p := range r.Problems { // advice can head a problem
		m.Findings = append(m.Findings, report.Finding{Check: p.Check, Target: p.Target, Status: p.Status})
	}
	return m
}

// Pack returns the ledger as compressed JSON.
func (l Ledger) Pack() ([]byte, error) {
	var memos []*report.Report
	for _, r := range l {
		memos = append(memos, memo(r))
	}
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	if err := json.NewEncoder(z).Encode(memos); err != nil {
		return nil, err
	}
	err := z.Close()
	return packed.Bytes(), err
}

// Unpack reads what [Ledger.Pack] has written, and ignores what follows it. No data is an empty ledger.
func Unpack(packed []byte) (l Ledger, _ error) {
	if len(packed) == 0 {
		return nil, nil
	}
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, fmt.Errorf("read the announced problems: %w", err)
	}
	z.Multistream(false)
	doc, err := io.ReadAll(io.LimitReader(z, maxReport)) // to the end, which verifies the checksum
	if err == nil {
		err = json.Unmarshal(doc, &l)
	}
	if err != nil {
		return nil, fmt.Errorf("read the announced problems: %w", err)
	}
	return l, nil
}
