package judge

import (
	"slices"

	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/internal/analysis/load"
)

// explainSpace adds to the findings about etcd's space what holds it, and the remedies that free the most.
// With several viewpoints it waits for all of them, because only a node may be able to read etcd's keys.
func (j Judge) explainSpace(r Result) Result {
	if j.OnNode || j.OneOfSeveral || !slices.ContainsFunc(r.Findings, etcdchecks.LacksSpace) {
		return r
	}
	r.Findings = etcdchecks.ExplainSpace(r.Findings, r.Snapshot, r.bestContents())
	return r
}

// bestContents prefers a scan of etcd to what the API server tells.
func (r Result) bestContents() load.Contents {
	best := r.Contents
	for _, v := range r.Views {
		isBetter := v.Contents != nil && (best == nil || (v.Contents.Scanned && !best.Scanned))
		if isBetter {
			best = v.Contents
		}
	}
	if best == nil {
		return load.EstimateContents(r.Snapshot)
	}
	contents := *best
	for _, v := range r.Views { // only a view with the API server's metrics shows that the client still writes
		if v.Contents != nil && v.Contents.Source != nil && v.Contents.Source.IsWriting {
			contents.Source = v.Contents.Source
		}
	}
	return contents
}
