package logs

import (
	"encoding/json"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

// given is what the logs among loose evidence say.
var given = &collectors.Fact[Tally]{
	ID:      "logs.given",
	Doc:     "what the logs say that the run was given as files",
	Targets: collectors.Single(cluster.Self),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: "log:/signatures"}}
	},
	Partial: true,
	Read: func(rs []collectors.Answered) (t Tally, err error) {
		if rs[0].Gap != nil {
			return t, collectors.Gapf(collectors.OutOfScope, "no logs were given")
		}
		err = json.Unmarshal(rs[0].Body, &t)
		return t, err
	},
}

// Seen is what the logs say that the run was given, or that it read of the
// control plane's pods because it was told to. A run without has nothing to
// judge by them.
var Seen = &collectors.Fact[Tally]{
	ID:      "logs.seen",
	Doc:     "how often each log has lines that tell of trouble, when, and one of them",
	Needs:   []collectors.Any{given, wants, ofPods, ofEvents, cluster.Instances},
	Targets: collectors.Single(cluster.Self),
	Derive: func(s *collectors.Snapshot, _ collectors.Target) (Tally, error) {
		t, none := given.One(s)
		if _, gap := wants.One(s); gap != nil {
			if none != nil {
				return t, none
			}
			t.join()
			return t, nil
		}
		as, gap := ofPods.Answers(s)
		// Events only add findings: one namespace's are too few for a check to pass on.
		if l, _ := ofEvents.One(s); len(l.Hits) > 0 {
			l.Emitters = nil
			t.Logs, none = append(t.Logs, l), nil
		}
		if gap != nil && none != nil {
			return t, gap
		}
		instances, _ := cluster.Instances.One(s) // ofPods has their gap
		for _, a := range as {
			switch pod, role, _ := logOf(a.Target.Addr); {
			case a.Gap == nil:
				if i := slices.IndexFunc(instances, func(i cluster.Instance) bool { return i.Pod == pod }); i >= 0 {
					a.Value.Of, a.Value.Node = instances[i].ProcessName(), a.Target.Node
				}
				t.Logs = append(t.Logs, a.Value)
			case !isGone(a.Target.Addr, a.Gap):
				t.Missed = append(t.Missed, Missed{a.Target.Name, cluster.Role(role), a.Gap})
			}
		}
		t.join()
		return t, nil
	},
}
