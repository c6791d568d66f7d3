package etcd

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed shared_with_others.md
var sharedWithOthersDoc string

// SharedWithOthers looks for members that do not share their timing with the
// others.
var SharedWithOthers = &checks.Check{
	ID:        "etcd-shared-with-others",
	Component: collectors.Etcd,
	Title:     "all etcd members have the same heartbeat and election timeout",
	Doc:       sharedWithOthersDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{etcd.CommandLines},
	Remedies: []checks.Remedy{
		{
			Title:   "compare the members' timing flags; they must be equal",
			Command: "{args etcd --heartbeat-interval --election-timeout}",
			Risk:    checks.ReadOnly,
		},
	},
	Run: sharedWithOthers,
}

const timingSource = "etcd documentation, tuning: the same in all members"

func sharedWithOthers(p *checks.Pass) {
	type timing struct{ heartbeat, election time.Duration }
	by := map[timing][]string{}
	answers, _ := checks.All(p, etcd.CommandLines)
	for _, a := range answers {
		if a.Gap == nil {
			t := timing{a.Value.Heartbeat(), a.Value.Election()}
			by[t] = append(by[t], a.Target.Name)
		}
	}
	most, tie := timing{}, false
	for t, names := range by {
		switch n := len(by[most]); {
		case len(names) > n:
			most, tie = t, false
		case len(names) == n:
			tie = true
		}
	}
	for m, f := range checks.Each(p, etcd.CommandLines) {
		t := timing{f.Heartbeat(), f.Election()}
		words := fmt.Sprintf("heartbeat interval %s and election timeout %s", checks.Seconds(t.heartbeat.Seconds()), checks.Seconds(t.election.Seconds()))
		var v *checks.Verdict
		switch {
		case tie:
			v = p.Warn(m, "the members differ in timing, and this one has %s", words)
		case t != most:
			v = p.Warn(m, "this member has %s, while the other members have %s and %s", words, checks.Seconds(most.heartbeat.Seconds()), checks.Seconds(most.election.Seconds()))
		case len(answers) == 1:
			v = p.OK(m, "%s", words)
		case len(by[t]) == 1:
			p.Nothing(m, "%s; the other members' settings are not visible", words)
			continue
		default:
			v = p.OK(m, "%s, as in %d of %s", words, len(by[t])-1, checks.Count(len(answers)-1, "other member"))
		}
		if v.Status.Bad() {
			v.With(condition.FlagName, "heartbeat-interval", "election-timeout")
		}
		v.Saw(etcd.CommandLines, "--heartbeat-interval, --election-timeout", t.heartbeat.String()+", "+t.election.String(), "the same in all", timingSource)
	}
}
