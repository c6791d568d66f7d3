package etcdview

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// Conclude sets the status from what the members report, and from the findings about their speed.
func (d *Status) Conclude(speed []checks.Finding) {
	d.Status, d.Summary = d.conclusion()
	for _, f := range speed {
		if f.Status.Bad() && f.Status.Severity() > d.Status.Severity() {
			d.Status, d.Summary = f.Status, "etcd"+phrase.Prefixed(" on ", f.Target.Name)+": "+f.Summary
		}
	}
}

// conclusion returns the worst that the members report.
func (d *Status) conclusion() (checks.Status, string) {
	var (
		different  = d.namesOf(func(m Member) bool { return m.differs })
		leaderless = d.namesOf(func(m Member) bool { return m.Role == "no leader" })
		unstarted  = d.namesOf(func(m Member) bool { return m.Role == "unstarted" })
		failing    = d.namesOf(func(m Member) bool { return len(m.Errors) > 0 })
		silent     = d.namesOf(func(m Member) bool { return m.By == "" })
	)
	switch {
	case d.SplitBrain != "":
		return checks.Critical, "The etcd members belong to different clusters"
	case different != "":
		return checks.Critical, "etcd's data on " + different + " differs from that of other members"
	case d.Hash != nil && d.Hash.Status.Bad():
		return d.Hash.Status, "The comparison of the members' data found a problem"
	case d.quorum.Voters > 0 && d.quorum.Impossible() && d.quorum.Proof == "" && d.Answered():
		return checks.Critical, "etcd has no quorum and cannot accept writes"
	case d.Alarms != nil && len(*d.Alarms) > 0:
		return checks.Critical, "etcd has raised the alarm " + (*d.Alarms)[0].Type
	case len(d.Members) == 0:
		return checks.Unknown, "No etcd member was found"
	case !d.Answered():
		return checks.Unknown, "No etcd member could be queried"
	case len(d.quorum.Down) > 0 && d.quorum.Spare() == 0 && unstarted == "":
		return checks.Critical, "etcd on " + checks.List(d.quorum.Down, 3) + " does not respond, and one more failure stops all writes"
	case leaderless != "":
		return checks.Warning, "etcd on " + leaderless + " has no leader"
	case len(d.quorum.Down) > 0 && unstarted == "":
		return checks.Warning, "etcd on " + checks.List(d.quorum.Down, 3) + " does not respond"
	case unstarted != "":
		return checks.Warning, "An etcd member was added but never started (" + unstarted + ")"
	case failing != "":
		return checks.Warning, "etcd on " + failing + " reports errors"
	case slices.ContainsFunc(d.Members, d.seesOtherLeader):
		return checks.Warning, "The etcd members disagree about their leader"
	case silent != "":
		return checks.Unknown, "etcd on " + silent + " could not be queried"
	case !d.Whole() || d.Leader == "" || len(d.Members) < d.quorum.Voters:
		return checks.Unknown, "etcd responds, but a part of its status could not be read"
	case len(d.Members) == 1:
		return checks.OK, fmt.Sprintf("The etcd member %s responds, is the leader, and has no alarm", d.Leader)
	}
	return checks.OK, fmt.Sprintf("All %d etcd members respond, %s is the leader, and no alarm is raised", len(d.Members), d.Leader)
}

func (d *Status) namesOf(matches func(Member) bool) string {
	var names []string
	for _, m := range d.Members {
		if matches(m) {
			names = append(names, m.Name)
		}
	}
	return checks.List(names, 3)
}

func (d *Status) seesOtherLeader(m Member) bool {
	return m.SeesLeader != "" && d.Leader != "" && m.SeesLeader != d.Leader
}
