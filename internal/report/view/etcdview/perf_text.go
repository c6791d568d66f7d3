package etcdview

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/report/view/vitalsview"
	"github.com/ktriage/ktriage/internal/report/vitals"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/remediate"
)

// Draw adds the document to a screen.
func (d *Perf) Draw(s *layout.Screen, _ bool) {
	problems := d.problems()
	status, conclusion := d.conclusion(problems)
	part.Headline(s, status, layout.Capitalize(conclusion))
	s.Gap()
	if status.Bad() {
		s.Row("Next", "Run ktriage doctor for the cause and the fix.", "It also measures the effect on the cluster, so it may rate the problem higher.")
	}
	addSource(s, d.Source, d.At)
	d.drawLoad(s)
	addTable(s, problemTable(problems), false)
	d.drawMembers(s)
	addGaps(s, slices.Concat(d.Gaps, d.uncheckedGaps()))
}

// problems groups the warnings and worse by check, the worst first. The test reads follow what may explain them.
func (d *Perf) problems() (groups [][]PerfFinding) {
	rank := func(f PerfFinding) int {
		if f.Check == readCheck {
			return 0
		}
		return f.Status.Severity()
	}
	bad := slices.DeleteFunc(slices.Clone(d.Findings), func(f PerfFinding) bool { return !f.Status.Bad() })
	slices.SortStableFunc(bad, func(a, b PerfFinding) int { return rank(b) - rank(a) })
	for _, f := range bad {
		if i := slices.IndexFunc(groups, func(g []PerfFinding) bool { return g[0].Check == f.Check }); i >= 0 {
			groups[i] = append(groups[i], f)
		} else {
			groups = append(groups, []PerfFinding{f})
		}
	}
	return groups
}

// diagnoses has the headlines of the checks that say more than that etcd is slow.
var diagnoses = map[checks.ID]string{
	etcdchecks.WALFsyncSlow.ID:      "etcd's WAL fsync is slow",
	etcdchecks.BackendCommitSlow.ID: "etcd's backend commits are slow",
	etcdchecks.PeerRTTHigh.ID:       "etcd's peer RTT is high",
	etcdchecks.HeartbeatFailures.ID: "etcd sends heartbeats late",
	etcdchecks.LeaderFlapping.ID:    "etcd's leader has changed",
	etcdchecks.ProposalsFailed.ID:   "etcd's proposals fail",
	etcdchecks.MemberUnreachable.ID: "etcd is unreachable",
	etcdchecks.NoLeader.ID:          "etcd has no leader",
}

func (d *Perf) conclusion(problems [][]PerfFinding) (checks.Status, string) {
	switch {
	case len(problems) > 0:
		f := problems[0][0]
		diagnosis := cmp.Or(diagnoses[f.Check], "etcd is slow")
		var members []string
		for _, f := range problems[0] {
			if f.Target != "" {
				members = append(members, f.Target)
			}
		}
		if slices.Sort(members); len(members) > 0 {
			diagnosis += " on " + checks.List(slices.Compact(members), 3)
		}
		return f.Status, diagnosis
	case d.Load != nil && d.Load.Stopped != "":
		return d.Status, "The load test ended early"
	case d.Load != nil && !d.Load.Pass:
		return d.Status, "etcd failed the load test"
	case d.Status == checks.OK:
		return checks.OK, "No etcd latency is high enough for a warning"
	case slices.ContainsFunc(d.Members, PerfMember.isMeasured):
		return checks.Unknown, "Only a part of etcd's performance could be measured"
	}
	return checks.Unknown, "etcd's performance could not be measured"
}

func (m PerfMember) isMeasured() bool {
	return cmp.Or(m.Own, m.Agreed, m.Fsync, m.Commit, m.Apply, m.Peer) != nil
}

func problemTable(problems [][]PerfFinding) layout.Table {
	t := layout.Table{Title: "problems", Headings: []string{"member", "measurement"}, Prose: true}
	for _, group := range problems {
		worst := group[0]
		var others []string
		for _, f := range group {
			if f.Target != worst.Target && !slices.Contains(others, f.Target) {
				others = append(others, f.Target)
			}
		}
		text := layout.Sentence(cmp.Or(worst.cause, worst.Summary))
		if len(others) > 0 {
			text += " This also affects " + phrase.And(others) + "."
		}
		t.Rows = append(t.Rows, []layout.Cell{{Text: part.State(worst.Status), Tone: part.Tone(worst.Status)}, {Text: cmp.Or(worst.Target, "all")}, {Text: text}})
	}
	return t
}

// uncheckedGaps gives the reasons for unknown results that no gap explains.
func (d *Perf) uncheckedGaps() (gaps []Gap) {
	for _, f := range d.Findings {
		isExplained := slices.ContainsFunc(d.Gaps, func(g Gap) bool { return g.Of == f.Target || f.Target == "" })
		if f.Status == checks.Unknown && !isExplained {
			gaps = append(gaps, Gap{Of: cmp.Or(f.Target, "etcd"), What: "some measurements", Detail: f.Summary})
		}
	}
	return gaps
}

// A perfRow is one latency of each member.
type perfRow struct {
	label string
	times func(PerfMember) *Times
	// vital names the vital that is the same p99, and so has its recommended value.
	vital     string
	hasMedian bool
}

var perfRows = []perfRow{
	{"WAL fsync", func(m PerfMember) *Times { return m.Fsync }, "fsync p99", true},
	{"backend commit", func(m PerfMember) *Times { return m.Commit }, "commit p99", false},
	{"apply", func(m PerfMember) *Times { return m.Apply }, "", false},
	{"peer RTT", func(m PerfMember) *Times { return m.Peer }, "", false},
	{"serializable read", func(m PerfMember) *Times { return m.Own }, "", true},
	{"linearizable read", func(m PerfMember) *Times { return m.Agreed }, "", true},
}

func (d *Perf) drawMembers(s *layout.Screen) {
	t := layout.Table{Title: "etcd latency"}
	for _, m := range d.Members {
		heading := m.Name
		if m.Role == "leader" || m.Role == "learner" {
			heading += " (" + m.Role + ")"
		}
		t.Headings = append(t.Headings, heading)
	}
	t.Headings = append(t.Headings, "recommended")
	var shown []vitals.Vital
	for _, row := range perfRows {
		if !slices.ContainsFunc(d.Members, func(m PerfMember) bool { return row.times(m) != nil }) {
			continue
		}
		medians, tails := layout.Cells(row.label+" p50"), layout.Cells(row.label+" p99")
		for _, m := range d.Members {
			times := row.times(m)
			if times == nil {
				medians, tails = append(medians, layout.Cell{Text: unknown}), append(tails, layout.Cell{Text: unknown})
				continue
			}
			tail := times.vital(times.P99)
			tail.Name, tail.AtLeast = row.vital, times.AtLeast
			medians, tails = append(medians, vitalsview.Cell(times.vital(times.P50))), append(tails, vitalsview.Cell(tail))
			shown = append(shown, tail)
		}
		if row.hasMedian {
			t.Rows = append(t.Rows, medians)
		}
		t.Rows = append(t.Rows, append(tails, layout.Cell{Text: vitalsview.Recommendation(vitals.Vital{Name: row.vital, Unit: "s"})}))
	}
	addTable(s, t, false)
	vitalsview.Legend(s, shown)
}

// vital returns one of the quantiles in the form that the other screens show.
func (t *Times) vital(seconds float64) vitals.Vital {
	v := vitals.Vital{Value: seconds, Unit: "s", Basis: t.Basis}
	if seconds <= t.Below {
		v.Below = t.Below
	}
	return v
}

// latencyTable shows times that were measured one by one.
func latencyTable(operation string, took *Times) layout.Table {
	t := layout.Table{Title: "latency", Headings: []string{"p50", "p90", "p99", "slowest"}}
	if took != nil {
		t.Add(operation, checks.Seconds(took.P50), checks.Seconds(took.P90), checks.Seconds(took.P99), checks.Seconds(*took.Max))
	}
	return t
}

func (d *Perf) drawLoad(s *layout.Screen) {
	l := d.Load
	if l == nil {
		return
	}
	outcome := "failed"
	switch {
	case l.Pass:
		outcome = "passed"
	case l.Stopped != "":
		outcome = "ended early"
	}
	s.Row("Load", fmt.Sprintf("The test of size %s %s after %s of %d bytes in %s (%s).",
		l.Size, outcome, checks.Count(l.Writes, "write"), remediate.LoadValue, checks.Seconds(l.Seconds), checks.Bytes(l.Wrote)))
	s.Row("Stopped", layout.Sentence(l.Stopped))
	s.Row("Error", l.Error)
	switch {
	case l.KeysLeft == nil:
		s.Row("Cleanup", fmt.Sprintf("Test keys may remain under %s until they expire.", l.Prefix))
	case *l.KeysLeft > 0:
		s.Row("Cleanup", fmt.Sprintf("The test left %s under %s, which will expire.", checks.Count(*l.KeysLeft, "key"), l.Prefix))
	default:
		s.Row("Cleanup", "All test keys were deleted. Nothing was compacted.", "The API server's next compaction frees their pages within 10 minutes.")
	}
	t := layout.Table{Title: "criteria of etcdctl check perf", Headings: []string{"measured", "limit", "result"}}
	for _, v := range l.Verdicts {
		result := layout.Cell{Text: "FAIL", Tone: layout.Warning}
		if v.Pass {
			result = layout.Cell{Text: "pass", Tone: layout.Good}
		}
		t.Rows = append(t.Rows, append(layout.Cells(v.Name, v.Value, v.Limit), result))
	}
	addTable(s, t, false)
	addTable(s, latencyTable("write", l.Took), false)
}
