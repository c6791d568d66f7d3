package annotate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/topology"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/sibling"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/link"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A suspect is the one instance that a problem is about.
type suspect struct {
	*sibling.Instance
	differences drift.List
	onset       time.Time // zero if unknown
}

// exits are the conditions of a process that has ended.
var exits = []c.Kind{c.ProcessDown, c.ProcessRestarting, c.PodFailing, c.KubeletDown, c.RuntimeDown}

// hasExit reports whether a process's end is part of the problem. A past restart is not, if the cause is confirmed without it.
func hasExit(p diagnose.Problem) bool {
	isSettled := p.Confidence == diagnose.Confirmed && !slices.Contains(exits, p.Condition)
	return slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool {
		return slices.Contains(exits, f.Observation.Kind) && (f.Status.Bad() || !isSettled)
	})
}

func suspectOf(r result, fleet sibling.Fleet, p diagnose.Problem) (suspect, bool) {
	programs, node := diagnose.Locate(p.Root)
	var s suspect
	if len(programs) == 1 {
		s.Instance = fleet.Find(programs[0], node)
	}
	// A process that logs a failure of the node or its runtime, and then exits, may be at fault itself.
	for _, f := range p.Findings() {
		ps, at := diagnose.Locate(f)
		if (s.Instance == nil || s.Program == c.Runtime) && p.Root.Observation.Logged && slices.Contains(exits, f.Observation.Kind) &&
			f.Status.Bad() && !f.Observation.Logged && at == node && len(ps) == 1 {
			s.Instance = cmp.Or(fleet.Find(ps[0], node), s.Instance)
		}
	}
	if s.Instance == nil {
		return s, false
	}
	s.differences, _ = fleet.Differences(s.Instance, func(node string) bool {
		return !slices.ContainsFunc(p.Siblings, func(f checks.Finding) bool { _, at := diagnose.Locate(f); return at == node })
	})
	for _, f := range p.Findings() {
		if from := f.Observation.During.From; f.Status.Bad() && !from.IsZero() && (s.onset.IsZero() || from.Before(s.onset)) {
			s.onset = from
		}
	}
	if own := p.Root.Observation.During.From; !own.IsZero() { // an older symptom can be an earlier fault's
		s.onset = own
	}
	if !s.onset.Before(r.Snapshot.At) {
		s.onset = time.Time{} // it was found in that state
	}
	return s, true
}

// precedes reports whether a change was made at most that long before the failure. A crash loop dates only its last round,
// and an earlier symptom can be an earlier fault's, so a recent change always counts.
func (s suspect) precedes(change, now time.Time, within drift.Window) bool {
	return !change.IsZero() && (within.Includes(change, now) || within.Precedes(change, s.onset))
}

// objectKinds are the subjects that the API server stores.
var objectKinds = []c.RefKind{c.RefNode, c.RefPod, c.RefLease, c.RefWebhook, c.RefResource}

// liesInObject reports whether a problem's cause is known to be in an API object, such as a deleted Node or a broken webhook.
// That an instance's file was written at about that time is then a coincidence.
func liesInObject(p diagnose.Problem) bool {
	isKnown := p.Confidence == diagnose.Confirmed && trait.ClassOf(p.Condition) == trait.Specific
	return isKnown && !trait.OfProgram(p.Condition) && slices.Contains(objectKinds, p.Root.Subject.Kind)
}

// liesInData reports whether a problem's cause is known to be damaged data, which no setting or certificate explains.
func liesInData(p diagnose.Problem) bool {
	return p.Confidence == diagnose.Confirmed && p.Condition == c.DataCorrupt
}

// exitWithin is how long an exit is mentioned: the kubelet's longest back-off, twice.
const exitWithin = 10 * time.Minute

// describeSuspects adds to each problem how its instance differs, what changed last, and who ended its process.
func describeSuspects(r result) result {
	fleet, now := sibling.Read(r.Entities()), r.Snapshot.At
	for _, p := range r.Diagnosis.Problems {
		x, ok := suspectOf(r, fleet, p)
		if !ok {
			continue
		}
		hop := diagnose.Hop{Check: p.Root.Check, Target: p.Root.Target}
		name := fmt.Sprintf("%s on %s", x.Program, x.Node)
		found := slices.DeleteFunc(slices.Clone(r.Origins[hop]), func(o origin.Origin) bool { return o.Instance == name })
		if p.Condition != c.ConfigChanged && !liesInData(p) {
			if len(x.differences) > 0 {
				found = append(found, origin.Origin{Instance: name, Effect: name + " differs from the other replicas: " + topology.ListDifferences(x.differences)}.Dated(x.onset, now))
			}
			file, at := x.LastChange()
			if runtime := fleet.Find(c.Runtime, x.Node); runtime != nil && x.Program == c.Kubelet && link.IsOfRuntime(p.Root.Observation) {
				file, at = runtime.LastChange()
			}
			if file != "" && !liesInObject(p) && x.precedes(at, now, drift.Recently) && !slices.ContainsFunc(found, func(o origin.Origin) bool { return o.Name == file }) {
				onset := x.onset
				if p.Root.Observation.During.From.IsZero() && at.Sub(onset) >= origin.DatingError { // that symptom can be an earlier fault's
					onset = time.Time{}
				}
				found = append(found, origin.Origin{Kind: origin.File, Name: file, Action: origin.Modified, Time: at}.Dated(onset, now))
			}
		}
		who, at := x.Ender()
		ended := hasExit(p)
		// A fault that is known by itself, such as a wrong key, is not explained by how the process was restarted.
		isKnown := trait.ClassOf(p.Condition) == trait.Specific && p.Condition != c.ConfigChanged && !slices.Contains(exits, p.Condition)
		isKnown = isKnown || (x.WasStopped() && p.Confidence == diagnose.Confirmed) // the headline says so
		if who != "" && ended && !isKnown && (now.Sub(at) < exitWithin || cmp.Or(x.onset, now).Sub(at).Abs() < exitWithin) {
			found = append(found, origin.Origin{Instance: name, Effect: name + " " + who, Deliberate: x.WasStopped()}.Dated(x.onset, now))
		}
		r.setOrigins(hop, found)
	}
	return r
}
