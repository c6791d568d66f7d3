package filecopy

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/putback"
	"github.com/ktriage/ktriage/internal/analysis/restore"
	"github.com/ktriage/ktriage/internal/model/baseline"
)

// Restorable leaves out the changes whose repair the node would refuse, as far as this run can tell. It keeps those whose copy
// is only outdated, and marks them. stored returns a content of the last healthy run by its digest.
func (all Nodes) Restorable(changes []Change, stored func(digest string) (string, bool)) (kept []Change) {
	textOf := func(digest string) (string, bool) {
		if text, isSent := all.Text(digest); isSent {
			return text, true
		}
		return stored(digest)
	}
	for _, x := range changes {
		forecast, outdated := x.forecast(textOf)
		x.NeedsDrain = forecast.NeedsDrain
		x.Outdated = outdated
		recorded, _ := stored(x.recorded)
		isNew := func(flag string) bool { return !strings.Contains(recorded, flag+"=") }
		if !forecast.IsRefused && !slices.ContainsFunc(strings.Fields(forecast.Unproven), isNew) {
			kept = append(kept, x)
		}
	}
	return kept
}

// forecast plans the repair as the node will.
func (x Change) forecast(textOf func(digest string) (string, bool)) (_ host.Forecast, outdated *host.Trace) {
	if x.Good.Source == baseline.Correction {
		return x.Correction.Forecast, nil
	}
	if x.Type == host.ManifestFile && x.IsFaulty() { // the edit may find the mirror pod in etcd
		return host.Forecast{}, nil
	}
	laterChange := x.Traces.Since(x.Saved())
	if x.IsLost() && laterChange != nil {
		return host.Forecast{}, laterChange
	}
	present, hasPresent := textOf(x.Digest)
	copied, hasCopy := textOf(x.Good.Digest)
	if !hasCopy || (!hasPresent && !x.IsLost()) {
		return host.Forecast{}, nil
	}
	request := restore.Request{
		Type: x.Type, Role: x.Role, Present: []byte(present), Copy: []byte(copied), LaterChange: laterChange, Error: x.Error,
	}
	result, err := restore.Plan(request)
	switch {
	case errors.As(err, new(restore.OutdatedError)):
		return host.Forecast{}, laterChange
	case err != nil:
		return host.Forecast{IsRefused: true}, nil
	}
	return request.Forecast(result.Text), nil
}

// isSuperseded reports whether the recorded content of a lost manifest must not be used. That is so if the node has a copy
// that is at least as new, which the manifest's check offers, or if the node has moved to another minor version.
func (n Node) isSuperseded(v host.Version, recorded *healthy.Part, record *healthy.Record) bool {
	if v.Type != host.ManifestFile || !v.IsFaulty() {
		return false
	}
	for _, c := range n.Node.CopiesOf(v.Role) {
		if !c.Modified.Before(recorded.Changed) && putback.Obstacle(n.Node, c) == "" {
			return true
		}
	}
	m, _ := n.Node.Manifest(v.Role)
	hasLostImage := v.IsLost() || (m.Pod != "" && m.Image == "")
	return hasLostImage && slices.ContainsFunc(record.Setup.Parts, func(p healthy.Part) bool {
		return p.Kind == recorded.Kind && p.Name == recorded.Name && putback.VersionObstacle(n.Node, v.Role, p.Values[healthy.Image]) != ""
	})
}

// lastError returns the error with which a program has exited, or "". One from before its present run is over, unless
// that run has only just begun.
func (n Node) lastError(r host.Role) string {
	p := n.Program(r)
	if p.Runs() && n.at.Sub(p.Processes[0].Started) > time.Minute {
		return ""
	}
	log, _ := p.Log()
	return log.Died()
}
