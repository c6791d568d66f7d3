package remediate

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
)

// Account tells what the steps that a journal calls done changed, each from what
// to what, in the order in which they were done. What a step only looked at, or
// found done, is not in it.
func Account(p *Plan, rs []Record) []string {
	var out []string
	before, did := map[int]map[string]float64{}, map[int]Outcome{}
	deleted, pruned := 0, false
	for _, r := range rs {
		if r.Step < 1 || r.Step > len(p.Steps) {
			continue
		}
		a := p.Steps[r.Step-1].Action
		if (a.Kind == PruneEvents || a.Kind == DeleteEventKeys) && (r.Event == Done || r.Event == Failed) {
			n, _ := strconv.Atoi(r.Outcome[OutDeleted]) // a step that failed may have deleted some
			deleted, pruned = deleted+n, true
		}
		switch r.Event {
		case Began:
			before[r.Step] = r.Before
		case Acted:
			did[r.Step] = r.Outcome
		}
		if r.Event != Done {
			continue
		}
		switch o := did[r.Step]; a.Kind {
		case Defragment:
			was, is := before[r.Step]["size"], r.After["size"]
			if was > 0 && is > 0 {
				out = append(out, fmt.Sprintf("%s %s → %s in %s", a.Target.Name, checks.Bytes(int64(was)), checks.Bytes(int64(is)), checks.Seconds(r.Seconds)))
			} else {
				out = append(out, a.Target.Name+" defragmented")
			}
		case Compact:
			out = append(out, "no history up to revision "+a.Args[ArgRevision])
		case MoveLeader:
			out = append(out, fmt.Sprintf("leader %s → %s", a.Target.Name, a.Args[ArgTo]))
		case Disarm:
			if o[OutDisarmed] == Yes {
				out = append(out, fmt.Sprintf("%s of %s raised → disarmed", a.Args[ArgAlarm], a.Target.Name))
			}
		case Snapshot:
			out = append(out, "snapshot "+cmp.Or(o[OutFile], a.Args[ArgFile]))
		case DeleteSnapshot:
			out = append(out, "no snapshot left on "+a.Target.Name)
		case StopMember, RemoveMember, DisarmCorrupt, MoveData, AddLearner, StartMember, PromoteLearner:
			out = append(out, describeMembership(a))
		case OpenHook:
			out = append(out, fmt.Sprintf("webhook %s of %s: failurePolicy %s → Ignore", a.Args[ArgHook], a.Target.Name, cmp.Or(o[OutWas], "Fail")))
		case RemoveAPIService:
			out = append(out, a.Target.Name+" present → deleted")
		case HandOver:
			out = append(out, fmt.Sprintf("%s held by %s → %s", a.Target.Name, a.Args[ArgHolder], cmp.Or(r.Outcome[OutNow], "another")))
		}
	}
	if pruned {
		out = append(out, checks.Count(deleted, "Event")+" deleted")
	}
	return out
}

// Result is the headline of a plan that has finished.
func Result(p *Plan, rs []Record) string {
	var before, after float64
	var members int
	for _, r := range rs {
		switch {
		case r.Kind == Defragment && r.Event == Began:
			before = max(before, r.Before["size"])
		case r.Kind == Defragment && r.Event == Done:
			after = max(after, r.After["size"])
			members++
		case r.Kind == Snapshot && r.Event == Acted && p.Recipe == edit.SaveSnapshot && r.Outcome[OutVerified] == Yes:
			size, _ := strconv.ParseInt(r.Outcome["bytes"], 10, 64)
			return fmt.Sprintf("Saved %s (%s) from %s, and verified its hash", r.Outcome[OutFile], checks.Bytes(size), r.Target.Name)
		}
	}
	if p.Recipe == edit.Defragment && before > 0 && after > 0 {
		result := fmt.Sprintf("Defragmented %s, from %s to %s", checks.Count(members, "member"), checks.Bytes(int64(before)), checks.Bytes(int64(after)))
		if p.Options.Compact && p.Steps[0].Action.Kind != Compact {
			result += "; no history was old enough to compact"
		}
		return result
	}
	return fmt.Sprintf("%s has finished its %s", p.Recipe, checks.Count(len(p.Steps), "step"))
}
