package judge

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/filecopy"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// listDrifts lists what differs from a good state: settings first, then files and credentials.
// One of several viewpoints lists only its settings, because the others are compared across nodes.
func (j Judge) listDrifts(r Result) Result {
	r.Drifts = DriftsIn(r.Findings)
	if j.OneOfSeveral {
		return r
	}
	r.Drifts = slices.Concat(r.Drifts, r.fileEditsOfViews(), j.fileDrifts(r), r.credentialDrifts())
	return r
}

// DriftsIn returns the drifts that findings report.
func DriftsIn(findings []checks.Finding) drift.List {
	var all drift.List
	for _, f := range findings {
		if f.Change == nil {
			continue
		}
		programs, node := diagnose.Locate(f)
		if d, found := drift.OfFinding(f, programs, node); found {
			all = append(all, d)
		}
	}
	return all
}

// fileEditsOfViews returns the edits of files that only a single view reports.
// The comparison of the nodes drops an edit that was made on all of them, but a service may have failed since.
func (r Result) fileEditsOfViews() drift.List {
	var edits drift.List
	for _, v := range r.Views {
		for _, d := range v.Drifts {
			if !d.IsFileEdit() {
				continue
			}
			if _, isListed := r.Drifts.ReportedBy(*d.Finding); !isListed {
				edits = append(edits, d)
			}
		}
	}
	return edits
}

// fileDrifts returns the configuration files that have a good version which their node would accept.
func (j Judge) fileDrifts(r Result) drift.List {
	recordedText := j.RecordedText
	if recordedText == nil {
		recordedText = func(string) (string, bool) { return "", false }
	}
	nodes := filecopy.Read(r.Viewpoints())
	var all drift.List
	for _, f := range nodes.Restorable(nodes.Changes(r.LastHealthy()), recordedText) {
		all = append(all, drift.OfFile(f))
	}
	return all
}
