package judge

import (
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// documentExtensions are those of files that people write, and that may quote an error as an example.
var documentExtensions = []string{".md", ".markdown", ".rst", ".adoc", ".html", ".htm"}

// weighUndated drops the undated lines in files that the capture beside them does not bear out. Any other
// undated line stands: a client's error often leaves no trace in a capture.
func (j Judge) weighUndated(r Result) Result {
	if j.Loose || !slices.ContainsFunc(r.Findings, isUndatedLine) || !slices.ContainsFunc(r.Findings, showsRunningProcess) {
		return r
	}
	var supported []int
	for _, p := range j.Diagnose(r).Diagnosis.Problems {
		members := p.Findings()
		if slices.ContainsFunc(members, func(f checks.Finding) bool { return f.Status.Bad() && !isUndatedLine(f) }) {
			for _, f := range members {
				supported = append(supported, r.IndexOf(f))
			}
		}
	}
	return r.drop("the line has no date, and the capture shows no sign of it", func(f checks.Finding) bool {
		if !isUndatedLine(f) {
			return false
		}
		isHealthy := isProcessHealthy(f, r.Findings)
		if f.Has(c.Fatal) && isHealthy {
			return true
		}
		isInDocument := slices.Contains(documentExtensions, strings.ToLower(path.Ext(f.Quotes[0].File)))
		isGrave := f.Status == checks.Critical || trait.Has(f.Observation.Kind, trait.Refutable)
		needsSupport := isInDocument || (isGrave && isHealthy)
		return needsSupport && !slices.Contains(supported, r.IndexOf(f))
	})
}

// isUndatedLine reports whether a finding rests on a line without a time, in a file that the user has passed.
func isUndatedLine(f checks.Finding) bool {
	isFromFile := f.Observation.Logged && len(f.Quotes) > 0 && f.Quotes[0].File != ""
	isTrouble := f.Status.Bad() || f.Observation.Ended()
	return isTrouble && isFromFile && f.Observation.Course.Last.IsZero()
}

func showsRunningProcess(f checks.Finding) bool {
	return f.Observation.Kind == c.ProcessDown && f.Observation.State == c.Absent
}

// isProcessHealthy reports whether every process that may have written a message was seen to run without a failure.
func isProcessHealthy(message checks.Finding, all []checks.Finding) (runs bool) {
	failures := []c.Kind{c.ProcessDown, c.ProcessRestarting, c.ProcessUnhealthy}
	for _, m := range all {
		if m.Observation.Logged || !slices.Contains(failures, m.Observation.Kind) || !diagnose.SameEntity(&message, &m) {
			continue
		}
		if m.Status.Bad() || m.Status == checks.Unknown {
			return false
		}
		runs = runs || showsRunningProcess(m)
	}
	return runs
}
