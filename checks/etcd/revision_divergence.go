package etcd

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed revision_divergence.md
var revisionDivergenceDoc string

// RevisionDivergence looks for members that applied the same log and hold
// different data.
var RevisionDivergence = &checks.Check{
	ID:        "etcd-revision-divergence",
	Component: collectors.Etcd,
	Title:     "etcd members that applied the same log are at the same revision",
	Doc:       revisionDivergenceDoc,
	Observes:  condition.DataCorrupt,
	Needs:     []collectors.Any{etcd.Positions, etcd.HistoryMetrics, etcd.ProposalMetrics},
	Remedies: []checks.Remedy{
		{
			Title:   "compare the data hashes at a common revision",
			Command: "{ktriage etcd status --hash}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:  "save a snapshot of member {name} first",
			Action: command.RecipeWith(edit.SaveSnapshot, edit.RecipeOptions{Members: []string{"{name}"}}),
			Risk:   checks.Safe,
			Role:   checks.Inspect,
		},
		previewReplacement,
		replaceOdd, // not by hand: the gauges of a stalling member can be stale, and only the recipe compares the hashes
	},
	Run: revisionDivergence,
}

// revisionSlack is how far a status may be off by itself: it reads revision and
// index one after the other, while writes go on.
const (
	revisionSlack  = 1000
	revisionSource = "etcd: an entry of the log raises the revision by one or not at all"
)

// apart is by how many revisions two members are further apart than their
// places in the log allow: the one that applied more entries has at least the
// revision of the other, and at most one more for each entry.
func apart(a, b etcd.Position) int64 {
	if a.Applied > b.Applied {
		a, b = b, a
	}
	entries, revisions := b.Applied-a.Applied, b.Revision-a.Revision
	return max(0, -revisions, revisions-entries)
}

func revisionDivergence(p *checks.Pass) {
	answers, gap := checks.All(p, etcd.Positions)
	if gap == nil && len(answers) == 1 {
		p.Nothing(answers[0].Target, "there is no other member to compare with")
		return
	}
	for m, s := range checks.Each(p, etcd.Positions) {
		others, against, doubtful := 0, 0, 0
		var worst comparison
		for _, a := range answers {
			if a.Gap != nil || a.Target.Is(m) {
				continue
			}
			others++
			c := compare(p, collectors.Answer[etcd.Position]{Target: m, Value: s}, a)
			if c.excess() > 0 {
				against++
			} else if apart(c.own, c.peer) > leastSlack {
				doubtful++
			}
			if others == 1 || c.excess() >= worst.excess() {
				worst = c
			}
		}
		var v *checks.Verdict
		switch {
		case others == 0:
			p.Nothing(m, "no other member reports its revision and applied index")
			continue
		case 2*against > others || against > 0 && others == 1:
			v = p.Critical(m, "data is inconsistent, since the member has revision %d at applied index %d while %s", worst.own.Revision, worst.own.Applied, where(worst.peer, worst.own))
		case against > 0 && against+doubtful == others && worst.slack < revisionSlack:
			p.Unknown(m, collectors.Gapf(collectors.Absent, "%s, and the other members' samples do not show which is right", where(worst.peer, worst.own)).
				With("ktriage etcd status --hash"))
			continue
		case against > 0:
			v = p.OK(m, "revision %d is consistent with %s", s.Revision, checks.Count(others-against, "other member"))
		default:
			v = p.OK(m, "revision %d is consistent with %s", s.Revision, checks.Count(others, "other member"))
		}
		d := apart(worst.own, worst.peer)
		v.SawAmount(worst.own.By, "revisions apart beyond the log", checks.CountOf(d), checks.CountOf(worst.slack), revisionSource).Number("apart", float64(d))
	}
}

// where tells what another member holds.
func where(of, s etcd.Position) string {
	if of.Applied == s.Applied {
		return fmt.Sprintf("a peer has revision %d at the same index, %d apart", of.Revision, max(of.Revision-s.Revision, s.Revision-of.Revision))
	}
	return fmt.Sprintf("a peer has revision %d at index %d", of.Revision, of.Applied)
}
