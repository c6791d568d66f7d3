package vitalsview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/report/vitals"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// labelColumns aligns the first values of most tables.
const labelColumns = 23

// Tables adds the tables of each component to a screen, and explains their marks.
func Tables(s *layout.Screen, all []vitals.Vital) {
	add := func(t layout.Table) {
		s.Gap()
		s.Table(t)
	}
	for _, vs := range groupBy(all, func(v vitals.Vital) string { return string(v.Component) }) {
		title := Title(vs[0].Component)
		switch vs[0].Component {
		case collectors.Etcd:
			elections, members := partition(vs, isOfElections)
			add(byInstance(title, members, etcdLeader(elections)))
			add(electionTable(elections))
		case collectors.APIServer:
			verbs, servers := partition(vs, isOfVerbOrQueue)
			add(byInstance(title, servers))
			add(crossTable("requests/s by verb", verbs, func(v vitals.Vital) (string, string) { return cmp.Or(v.Target.Name, title), v.Of }))
		case collectors.Scheduler, collectors.Controllers:
			queues, leaders := partition(vs, isOfVerbOrQueue)
			add(byInstance(title, leaders, instances(leaders)...)) // a standby has no vitals
			for _, ofLeader := range groupBy(queues, instanceName) {
				add(crossTable("busiest workqueues", ofLeader, func(v vitals.Vital) (string, string) { return v.Of, Label(vitals.Vital{Name: v.Name}) }))
			}
		case collectors.Leases:
			add(leaseTable(vs))
		case collectors.Host:
			node, disks := partition(vs, func(v vitals.Vital) bool { return v.Target.Name == host.Self.Name })
			add(byInstance(title, node))
			add(byInstance("disk", disks))
		default:
			add(byInstance(title, vs))
		}
	}
	s.Gap()
	Legend(s, all)
	if writesOutlastOneFsync(all) {
		s.Text(layout.Faint, "The parts of the mean write latency can exceed the p99 of an fsync or a commit, because one write can wait for several.")
	}
}

func writesOutlastOneFsync(all []vitals.Vital) bool {
	var p99, perWrite float64
	for _, v := range all {
		switch {
		case v.Name == "fsync p99":
			p99 = max(p99, v.Value)
		case budget.Stage(v.Of) == budget.Fsync:
			perWrite = max(perWrite, v.Value)
		}
	}
	return perWrite > p99
}

// Legend explains the marks that the values have.
func Legend(s *layout.Screen, all []vitals.Vital) {
	if slices.ContainsFunc(all, vitals.Vital.IsHigh) {
		s.Text(layout.Faint, "! The value is higher than recommended.")
	}
	if slices.ContainsFunc(all, func(v vitals.Vital) bool { return v.Basis == checks.OverLifetime && !isOfElections(v) }) {
		s.Text(layout.Faint, "* Measured since the process started, because there were no new samples.")
	}
}

func isOfElections(v vitals.Vital) bool { return v.Name == "leader" || v.Name == "leader changes" }

func isOfVerbOrQueue(v vitals.Vital) bool {
	return v.Of != "" && !strings.HasSuffix(v.Name, vitals.BudgetSuffix)
}

func instanceName(v vitals.Vital) string { return v.Target.Name }

// instances returns the sorted names of those that have one.
func instances(vs []vitals.Vital) (names []string) {
	for _, v := range vs {
		if v.Target.Name != "" {
			names = append(names, v.Target.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// byInstance has a column for each instance. A value of the whole component stands in the first.
func byInstance(title string, vs []vitals.Vital, leaders ...string) layout.Table {
	t := layout.Table{Title: term.Pad(title, labelColumns)}
	columns := instances(vs)
	for _, name := range columns {
		if slices.Contains(leaders, name) {
			name += " (leader)"
		}
		t.Headings = append(t.Headings, name)
	}
	if len(columns) == 0 {
		t.Headings = []string{"value"}
	}
	count := len(t.Headings)
	if Recommendation(vs...) != "" {
		t.Headings = append(t.Headings, "recommended")
	}
	for _, named := range groupBy(vs, func(v vitals.Vital) string { return v.Name }) {
		for _, row := range groupBy(named, Label) {
			cells := slices.Repeat(layout.Cells(Absent), count)
			for _, v := range row {
				cells[max(0, slices.Index(columns, v.Target.Name))] = Cell(v)
			}
			t.Rows = append(t.Rows, slices.Concat(layout.Cells(Label(row[0])), cells, layout.Cells(Recommendation(row...))))
		}
	}
	return t
}

// crossTable puts each value in the row and the column that place names.
func crossTable(title string, vs []vitals.Vital, place func(vitals.Vital) (row, column string)) layout.Table {
	t := layout.Table{Title: term.Pad(title, labelColumns)}
	for _, v := range vs {
		if _, column := place(v); !slices.Contains(t.Headings, column) {
			t.Headings = append(t.Headings, column)
		}
	}
	for _, row := range groupBy(vs, func(v vitals.Vital) string { name, _ := place(v); return name }) {
		cells := slices.Repeat(layout.Cells(Absent), 1+len(t.Headings))
		for _, v := range row {
			name, column := place(v)
			cells[0].Text, cells[1+slices.Index(t.Headings, column)] = name, Cell(v)
		}
		t.Rows = append(t.Rows, cells)
	}
	return t
}

// etcdLeader returns "" unless exactly one member claims to lead.
func etcdLeader(vs []vitals.Vital) string {
	for _, v := range vs {
		if v.Name == "leader" && v.Value == 1 {
			return v.Text
		}
	}
	return ""
}

func electionTable(vs []vitals.Vital) layout.Table {
	t := layout.Table{Title: "etcd elections"}
	add := func(label, value string) { t.Add(term.Pad(label, labelColumns-2), value) }
	var changes []string
	for _, v := range vs {
		switch {
		case v.Name == "leader" && v.Value == 0:
			add("leader", "none among the members that responded")
		case v.Name == "leader":
			add("leader", v.String())
		case v.Basis == checks.OverLifetime:
			changes = append(changes, amount(v)+" since etcd started")
		default:
			changes = append(changes, amount(v)+" while sampling")
		}
	}
	if len(changes) > 0 {
		add("leader changes", strings.Join(changes, ", "))
	}
	return t
}

func leaseTable(vs []vitals.Vital) layout.Table {
	t := layout.Table{Title: Title(collectors.Leases), Headings: []string{"holder", "renewed", "recommended"}}
	for _, v := range vs {
		age := amount(v)
		if v.Value < 1 {
			age = "<1s"
		}
		t.Rows = append(t.Rows, []layout.Cell{{Text: LeaseName(v)}, {Text: cmp.Or(v.Text, "nobody")}, marked(age+" ago", v), {Text: Recommendation(v)}})
	}
	return t
}

// LeaseName leaves out the usual namespace.
func LeaseName(v vitals.Vital) string { return strings.TrimPrefix(v.Target.Name, "kube-system/") }

// groupBy keeps the order in which the keys first appear.
func groupBy(vs []vitals.Vital, key func(vitals.Vital) string) (groups [][]vitals.Vital) {
	index := map[string]int{}
	for _, v := range vs {
		i, ok := index[key(v)]
		if !ok {
			i = len(groups)
			index[key(v)], groups = i, append(groups, nil)
		}
		groups[i] = append(groups[i], v)
	}
	return groups
}

func partition(vs []vitals.Vital, matches func(vitals.Vital) bool) (matching, others []vitals.Vital) {
	for _, v := range vs {
		if matches(v) {
			matching = append(matching, v)
		} else {
			others = append(others, v)
		}
	}
	return matching, others
}
