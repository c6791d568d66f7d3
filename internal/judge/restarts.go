package judge

import (
	"path"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/revise"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// restartedWithin is how soon after a change of its files a process must have started to be the first that loaded them (heuristic).
const restartedWithin = 30 * time.Second

// credentialExtensions are those of certificates, keys and kubeconfigs.
var credentialExtensions = []string{".crt", ".pem", ".key", ".conf", ".kubeconfig"}

// endRestartsByChange ends the restarts of a process that was started with new credentials, and has been healthy ever since.
// Those credentials are the repair. For example, an API server exits until its certificates are renewed.
func (Judge) endRestartsByChange(r Result) Result {
	r.Findings = slices.Clone(r.Findings)
	for i, f := range r.Findings {
		if !f.Status.Bad() || f.Observation.Kind != c.ProcessRestarting || !f.Has(timeline.Resumed) {
			continue
		}
		if slices.ContainsFunc(r.Findings, func(change checks.Finding) bool { return wasLoadedByLastStart(change, f) }) {
			revise.End(&r.Findings[i], "it was started with new credentials, and has been healthy since")
		}
	}
	return r
}

func wasLoadedByLastStart(change, restarts checks.Finding) bool {
	suspect, isChange := setup.SuspectOf(change)
	isCredential := slices.Contains(credentialExtensions, path.Ext(suspect.File))
	if !isChange || !isCredential || suspect.Edit != setup.Touched || suspect.At.IsZero() || change.Status.Bad() {
		return false
	}
	readers, node := diagnose.Locate(change)
	programs, restartedOn := diagnose.Locate(restarts)
	// A container's start is reported in whole seconds.
	delay := restarts.Observation.Course.Last.Add(time.Second).Sub(suspect.At)
	return node == restartedOn && slices.Equal(readers, programs) && 0 <= delay && delay <= restartedWithin
}
