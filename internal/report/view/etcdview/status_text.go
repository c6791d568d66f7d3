package etcdview

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Draw adds the document to a screen, with a column for each member or, if wide, a line.
func (d *Status) Draw(s *layout.Screen, wide bool) {
	part.Headline(s, d.Status, layout.Capitalize(d.Summary))
	s.Gap()
	if d.Answered() {
		s.Row("Quorum", layout.Sentence(d.Votes))
	}
	s.Row("Alarms", d.alarmSentences()...)
	s.Row("Errors", d.errorSentences()...)
	s.Row("Data", d.hashSentences()...)
	addSource(s, d.Source, d.At)
	addTable(s, d.memberTable(wide), wide)
	addTable(s, d.storeTable(), wide)
	if d.FromMetrics && d.Answered() {
		s.Gap()
		s.Text(layout.Faint, "This is from etcd's metrics. For the values marked ?, add --ssh or --etcd-via exec.")
	}
	addGaps(s, d.Gaps)
}

func (d *Status) memberTable(wide bool) layout.Table {
	t := layout.Table{Title: "etcd member", Headings: []string{"endpoint"}}
	if !d.Answered() { // all else would be unknown
		for _, m := range d.Members {
			t.Add(m.Name, cmp.Or(m.Endpoint, unknown))
		}
		return t
	}
	t.Headings = []string{"ID", "endpoint", "role", "version", "storage version", "database size", "database in use", "fragmented", "quota",
		"raft term", "raft index", "applied index", "entries behind leader", "revision", "alarms", "errors", "hash", "response time"}
	for _, m := range d.Members {
		t.Add(d.cells(m)...)
	}
	if wide {
		return withoutEmptyColumns(t)
	}
	return transposed(t)
}

func (d *Status) cells(m Member) []string {
	num := func(n *int64, fallback string) string {
		if n == nil {
			return fallback
		}
		return fmt.Sprint(*n)
	}
	size := func(n *int64, fallback string) string {
		switch {
		case n == nil:
			return fallback
		case *n < 0:
			return "unlimited"
		}
		return checks.Bytes(*n)
	}
	dash := unknown // of what only the status tells
	metric := unknown
	if m.asked {
		dash, metric = untold, untold
	}
	frag, term, took := metric, dash, dash
	if m.Fragmented != nil {
		frag = checks.Percent(*m.Fragmented)
	}
	if m.Term != nil {
		term = fmt.Sprint(*m.Term)
	}
	if m.Took != nil {
		took = checks.Seconds(*m.Took)
	}
	alarms := strings.Join(m.Alarms, ",")
	switch {
	case alarms != "":
	case d.Alarms == nil, m.By == "":
		alarms = unknown
	default:
		alarms = "none"
	}
	errs := "none"
	if others := slices.DeleteFunc(slices.Clone(m.Errors), isAlarm); len(others) > 0 {
		errs = fmt.Sprintf("%d (see above)", len(others))
	} else if !m.asked {
		errs = unknown
	}
	hash := ""
	switch {
	case d.Hash == nil:
	case m.differs:
		hash = m.Hash + " DIFFERS"
	case m.Hash != "":
		hash = m.Hash
	default:
		hash = unknown
	}
	behind := num(d.lag(m), metric)
	if m.Role == "leader" {
		behind = "-"
	} else if m.asked && m.Behind == nil && d.Leader == "" {
		behind = "no leader"
	}
	out := []string{m.Name, cmp.Or(m.ID, unknown), cmp.Or(m.Endpoint, unknown), cmp.Or(m.Role, unknown), cmp.Or(m.Version, metric), cmp.Or(m.StorageVersion, dash),
		size(m.DBSize, metric), size(m.DBInUse, metric), frag, size(m.Quota, metric), term, num(m.Index, metric), num(m.Applied, metric), behind,
		num(m.Revision, metric), alarms, errs, hash, took}
	if m.Role == "unstarted" {
		for i := 4; i < len(out); i++ {
			if out[i] != "" {
				out[i] = untold
			}
		}
	}
	return out
}

// lag returns how many entries the leader has applied and a member has not, or nil if that is not known.
// Member.Behind also counts those that the leader has only committed.
func (d *Status) lag(m Member) *int64 {
	i := slices.IndexFunc(d.Members, func(leader Member) bool { return leader.Name == d.Leader })
	if i < 0 || m.Behind == nil || d.Members[i].Behind == nil {
		return m.Behind
	}
	return ptr(max(0, *m.Behind-*d.Members[i].Behind))
}

func isAlarm(s string) bool {
	return strings.HasPrefix(s, "memberID:") || strings.HasPrefix(s, "alarm:")
}

func (d *Status) alarmSentences() (out []string) {
	if d.Alarms == nil {
		return nil
	}
	for _, a := range *d.Alarms {
		out = append(out, fmt.Sprintf("%s was raised by %s.", a.Type, cmp.Or(a.Member, "an unidentified member")))
	}
	return out
}

func (d *Status) errorSentences() (out []string) {
	for _, m := range d.Members {
		for _, e := range m.Errors {
			if !isAlarm(e) {
				out = append(out, fmt.Sprintf("%s reports %q.", m.Name, e))
			}
		}
		if d.seesOtherLeader(m) {
			out = append(out, fmt.Sprintf("%s reports %s as the leader, not %s.", m.Name, m.SeesLeader, d.Leader))
		}
	}
	return out
}

func (d *Status) hashSentences() (out []string) {
	if d.Hash == nil {
		return nil
	}
	for _, f := range d.Hash.Findings {
		if f.Status != checks.OK && f.Status != checks.Unknown {
			out = append(out, layout.Sentence(cmp.Or(f.Member, "etcd")+": "+f.Summary))
		}
	}
	if d.Hash.Status == checks.OK && len(d.Hash.Findings) > 0 && len(out) == 0 {
		out = append(out, "All members have the same hash.")
	}
	return out
}

func (d *Status) storeTable() layout.Table {
	t := layout.Table{Title: "API server's view", Headings: []string{"database size", "objects", "etcd p99", "etcd requests", "failed"}}
	for _, s := range d.Store {
		var sizes []string
		for _, n := range slices.Sorted(maps.Keys(s.Size)) {
			sizes = append(sizes, checks.Bytes(s.Size[n]))
		}
		row := []string{s.APIServer, cmp.Or(strings.Join(sizes, ", "), unknown), unknown, unknown, unknown, unknown}
		if s.Objects != nil {
			row[2] = fmt.Sprint(*s.Objects)
		}
		if s.P99 != nil {
			row[3] = checks.Quantile(metrics.Quantile{Value: *s.P99, Below: s.P99Below})
		}
		if s.Calls != nil {
			row[4], row[5] = fmt.Sprintf("%.0f", *s.Calls), fmt.Sprintf("%.0f", *s.Failed)
		}
		t.Add(row...)
	}
	return t
}
