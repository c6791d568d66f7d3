package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/trait"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// A LastHealthy compares a run with the last one in which no function failed, or with its baseline.
type LastHealthy struct {
	// At is when that run began. It is absent if there is none.
	At time.Time `json:"at,omitzero"`
	// Note says why there is none, or why this run could not be recorded.
	Note string `json:"note,omitempty"`
	// Changes are those of settings and objects, the newest first, and then the rates and latencies that have risen.
	Changes []healthy.Change `json:"changes,omitempty"`
	// Record lets the next scheduled run continue from this one. Its contents are not a contract.
	Record *healthy.Record `json:"record,omitempty"`
}

// String says in one line what the run was compared with.
func (h *LastHealthy) String() string {
	what := "no change seen"
	settings := slices.DeleteFunc(slices.Clone(h.Changes), func(c healthy.Change) bool { return c.Action == healthy.Shifted })
	if len(settings) > 0 {
		what = checks.Count(len(settings), "change")
	}
	return fmt.Sprintf("%s since the healthy run of %s", what, healthy.Stamp(h.At))
}

// compare sets what has changed since a healthy run, which may be nil.
func (r *Report) compare(last *healthy.Record) {
	if last == nil {
		return
	}
	r.LastHealthy = &LastHealthy{At: last.At, Changes: last.Changes(r.Record())}
}

// observe keeps what the record of a run needs. Loose files are never recorded.
func (r *Report) observe(run Run) {
	if r.Cluster.Server == "" {
		return
	}
	for _, view := range append([]*collectors.Snapshot{run.Snapshot, cmp.Or(run.Views[""], run.Snapshot)}, run.views()...) {
		if all := healthy.LatenciesIn(view); len(all) > len(r.Observed.Latencies) {
			r.Observed.Latencies = all
		}
	}
	r.Observed.OnNodes = slices.ContainsFunc(run.Findings, func(f checks.Finding) bool { return healthy.IsOnNode(f) && f.Status == checks.OK })
	for _, p := range run.Diagnosis.Problems {
		for _, f := range p.Findings() {
			if f.Status.Bad() {
				r.Observed.Problems = append(r.Observed.Problems, healthy.KnownOf(f, r.StartedAt))
			}
		}
	}
}

// Record describes the run, healthy or not. That of an older report has no setup.
func (r *Report) Record() *healthy.Record {
	out := &healthy.Record{Version: healthy.Version, At: r.StartedAt, Setup: r.Setup, Typical: r.Observed.Latencies, Faulty: r.faulty()}
	out.Worked, out.OnNodes = map[function.Function]time.Time{}, r.Observed.OnNodes
	for _, f := range r.Functions {
		if f.State.Bad() {
			out.Impaired = append(out.Impaired, string(f.Name))
		} else if f.State == function.Works {
			out.Worked[f.Name] = cmp.Or(f.LastSuccess, r.StartedAt)
		}
	}
	know := func(check checks.ID, t collectors.Target, s checks.Status) {
		if s.Bad() {
			out.Problems = append(out.Problems, healthy.Known{Check: check, Target: t.String(), Status: s, Since: r.StartedAt})
		}
	}
	for _, p := range r.Problems {
		know(p.Check, p.Target, p.Status)
		for _, a := range p.Also {
			know(a.Check, a.Target, a.Status)
		}
		for _, s := range p.Symptoms {
			know(s.Check, s.Target, s.Status)
		}
	}
	if r.Observed.Problems != nil { // the same, with their details
		out.Problems = r.Observed.Problems
	}
	for _, v := range r.Vitals {
		isBudget := strings.HasSuffix(v.Name, vitals.BudgetSuffix) // the record has the typical means
		if !isBudget && v.Basis == checks.OverWindow && (v.Unit == "s" || v.Unit == "1/s") && (v.Of == "" || v.Component == collectors.APIServer) {
			out.Usual = append(out.Usual, healthy.Rate{Target: v.Target, Name: strings.TrimSpace(v.Name + " " + v.Of), Value: v.Value, Latency: v.Unit == "s"})
		}
	}
	return out
}

// Functioning reports whether reads were seen to work and no function failed.
func (r *Report) Functioning() bool {
	reads := slices.ContainsFunc(r.Functions, func(f function.Status) bool { return f.Name == function.Read && f.State != function.Unknown })
	return reads && !r.Sources.Unreached && !slices.ContainsFunc(r.Functions, func(f function.Status) bool { return f.State == function.Fails })
}

// faulty reports whether a problem is critical, or a setting of the cluster is at fault.
func (r *Report) faulty() bool {
	return slices.ContainsFunc(slices.Concat(r.Problems, r.Accepted), func(p Problem) bool {
		isOfApplication := p.Impact == impact.Limited && p.Affected.Namespace != "" && !impact.AddOn(p.Affected.Namespace)
		return p.Status == checks.Critical || p.Condition == condition.ConfigChanged || (trait.Has(p.Condition, trait.InManifest) && !isOfApplication)
	})
}

// Healthy reports whether the run can be a baseline.
func (r *Report) Healthy() bool { return r.Functioning() && !r.faulty() }

// Baseline returns the record of a run that the user named, or nil if that run was not healthy. An older report has only its problems.
func (r *Report) Baseline() *healthy.Record {
	if !r.Healthy() && (r.Functions != nil || r.Status == checks.Critical) {
		return nil
	}
	out := r.Record()
	out.Server = r.Cluster.Server
	return out
}

// Kept returns the record that a stored report leaves to the next run, or nil.
func (r *Report) Kept() *healthy.Record {
	if r == nil || r.LastHealthy == nil || r.LastHealthy.Record == nil || r.LastHealthy.Record.Err() != nil {
		return nil
	}
	return r.LastHealthy.Record
}
