// Package loadview is the output of ktriage load.
package loadview

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/model/sample"
	"github.com/ktriage/ktriage/internal/parse/audit"
	"github.com/ktriage/ktriage/internal/report"
)

// Load is the document. Each table has its heaviest row first.
type Load struct {
	SchemaVersion string         `json:"schemaVersion"`
	Source        string         `json:"source"`
	Findings      []Finding      `json:"findings"`
	Resources     []Resource     `json:"resources"`
	Writers       []Row          `json:"writers"`
	Objects       []Row          `json:"objects"`
	Readers       []Row          `json:"readers"`
	Owners        []Owner        `json:"owners"`
	Logged        []Logged       `json:"largeLists,omitempty"`
	Database      *load.Database `json:"database,omitempty"`
	Gaps          []load.Gap     `json:"gaps"`
}

// A Finding is a diagnosed pattern.
type Finding struct {
	Check       checks.ID          `json:"check"`
	Target      collectors.Target  `json:"target"`
	Status      checks.Status      `json:"status"`
	Summary     string             `json:"summary"`
	Evidence    []checks.Evidence  `json:"evidence"`
	Remedies    []report.Remedy    `json:"remedies"`
	Description checks.Description `json:"-"`
}

// A Resource is what the metrics say of one.
type Resource struct {
	Resource string `json:"resource"`
	load.Traffic
}

// A Row is the requests of a client or to an object. Without manager and user they are unattributed.
type Row struct {
	Manager   string          `json:"fieldManager,omitempty"`
	User      string          `json:"user,omitempty"`
	Workloads []load.Workload `json:"workloads,omitempty"`
	Verb      string          `json:"verb,omitempty"`
	Resource  string          `json:"resource"`
	Object    string          `json:"object,omitempty"`
	Requests  float64         `json:"requestsPerSecond"`
	Bytes     float64         `json:"bytesPerSecond"`
	Size      float64         `json:"objectBytes,omitempty"` // if it was measured
	Samples   int             `json:"samples,omitempty"`     // of the user's requests
}

// An Owner counts stored objects of one origin.
type Owner struct {
	Resource string `json:"resource"`
	sample.Family
	AtLeast bool `json:"atLeast,omitempty"`
}

// Logged is the slow, large lists of a resource in the logs of one component.
type Logged struct {
	By collectors.Component `json:"loggedBy"`
	logs.Lists
}

// requestCost ranks a request like so many bytes.
const requestCost = 4 << 10

// New makes the document, with at most limit rows per table unless that is 0. An audit
// log, which may be nil, stands in for metrics that are missing.
func New(source string, s *load.Survey, audited *audit.Summary, findings []checks.Finding, limit int, conn command.Connection) *Load {
	d := &Load{SchemaVersion: report.SchemaVersion, Source: source, Findings: []Finding{}, Gaps: []load.Gap{}}
	for _, f := range findings {
		if f.Status.Bad() {
			d.addFinding(f, conn)
		}
	}
	for _, r := range s.Resources {
		t := r.Before
		if s.Rescraped {
			t = r.During
		}
		if t.Writes()+t.Conflicts+t.Gets+t.Lists+t.RejectedLists > 0 || r.Suspicion.Any() {
			d.Resources, d.Database = append(d.Resources, Resource{r.Name, t}), &s.Database
		}
		d.addWrites(s, r, t)
		d.Readers = slices.Concat(d.Readers,
			split(s, lists(s, r, t), "list"),
			split(s, Row{Resource: r.Name, Verb: "get", Requests: t.Gets, Bytes: t.GetBytes}, "get"))
		if opened := t.WatchGrowth + t.WatchesEnded; r.Suspicion.Watches || opened >= 1 {
			row := Row{Resource: r.Name, Verb: "watch", Requests: opened, Bytes: t.WatchBytes}
			d.Readers = append(d.Readers, row.by(s, s.Watcher(r)))
		}
		for _, f := range cmp.Or(r.Stock, &sample.Stock{}).Families {
			d.Owners = append(d.Owners, Owner{r.Name, f, r.Stock.Truncated})
		}
	}
	for _, g := range s.Gaps {
		g.Gap = g.With(conn.Text(g.Remedy))
		d.Gaps = append(d.Gaps, g)
	}
	if audited != nil && len(s.Resources) == 0 {
		d.addAudit(audited)
	}
	for _, rows := range []*[]Row{&d.Writers, &d.Objects, &d.Readers} {
		*rows = top(*rows, limit, func(r Row) float64 { return r.Bytes + requestCost*r.Requests })
	}
	d.Owners = top(d.Owners, limit, func(o Owner) float64 { return float64(o.Count) })
	d.Resources = top(d.Resources, limit, func(r Resource) float64 {
		requests := r.Writes() + r.Conflicts + r.Gets + r.Lists + r.RejectedLists + r.WatchGrowth
		return r.RequestBytes + r.GetBytes + r.ListVolume() + r.WatchBytes + requestCost*requests
	})
	return d
}

// AddLogs adds the large lists in component logs, with at most limit rows for each component unless that is 0.
func (d *Load) AddLogs(t logs.Tally, limit int) {
	add := func(by collectors.Component, sums []logs.Lists) {
		for _, s := range sums[:min(len(sums), cmp.Or(limit, len(sums)))] {
			d.Logged = append(d.Logged, Logged{by, s})
		}
	}
	etcd, api := t.LargeLists()
	add(collectors.Etcd, etcd)
	add(collectors.APIServer, api)
	if len(d.Logged) > 0 && len(d.Resources)+len(d.Writers)+len(d.Readers) == 0 {
		d.Gaps = []load.Gap{{What: "writes and other reads", Gap: collectors.Gapf(collectors.OutOfScope, "logs show only slow requests")}}
	}
}

// Complete reports whether nothing is missing but what is never read.
func (d *Load) Complete() bool {
	return !slices.ContainsFunc(d.Gaps, func(g load.Gap) bool { return g.Reason != collectors.OutOfScope })
}

func (d *Load) addFinding(f checks.Finding, conn command.Connection) {
	out := Finding{f.Check, f.Target, f.Status, f.Summary, f.Evidence, []report.Remedy{}, f.Described()}
	var steps []advice.Step
	for _, r := range f.Remedies {
		if s, ok := advice.Build(command.Place{Target: f.Target, Connection: conn, Away: true}, r); ok {
			steps = advice.Add(steps, s)
		}
	}
	for _, s := range steps {
		out.Remedies = append(out.Remedies, report.NewRemedy(s))
	}
	d.Findings = append(d.Findings, out)
}

// addAudit lists each client at its busiest minute. Audit events have no sizes.
func (d *Load) addAudit(s *audit.Summary) {
	row := func(b audit.Burst, verb string) Row {
		resource, object, _ := strings.Cut(b.Subject, " ")
		return Row{User: b.Client.String(), Verb: verb, Resource: resource, Object: object,
			Requests: float64(b.Requests) / 60, Samples: int(b.Requests)}
	}
	for _, b := range s.ResourceWrites {
		d.Writers = append(d.Writers, row(b, "write"))
	}
	for _, b := range s.ObjectWrites {
		d.Objects = append(d.Objects, row(b, ""))
	}
	for _, b := range s.ExpensiveLists {
		d.Readers = append(d.Readers, row(b, "list"))
	}
	if len(d.Writers)+len(d.Readers) > 0 {
		d.Gaps = []load.Gap{{What: "bytes and fast reads", Gap: collectors.Gapf(collectors.OutOfScope,
			"the rates are from an audit log, each in its client's busiest minute")}}
	}
}

// lists returns the lists of a resource. For a possible relist storm, it has the same figures as that check.
func lists(s *load.Survey, r *load.Resource, t load.Traffic) Row {
	rate := func(t load.Traffic) float64 { return t.Lists + t.RejectedLists }
	if r.Suspicion.Lists && s.Rescraped && r.Sustained(rate) > 0 {
		return Row{Resource: r.Name, Verb: "list", Requests: r.Sustained(rate), Bytes: r.Sustained(load.Traffic.ListVolume)}
	}
	return Row{Resource: r.Name, Verb: "list", Requests: rate(t), Bytes: t.ListVolume()}
}

// fewestNoOps is how many writes a watch must lack. A few may just have fallen outside its seconds, as periodic renewals do.
const fewestNoOps = 8

func (d *Load) addWrites(s *load.Survey, r *load.Resource, t load.Traffic) {
	d.Writers = append(d.Writers, split(s, Row{Resource: r.Name, Verb: "delete", Requests: t.Deletes}, "delete", "deletecollection")...)
	unseen := Row{Resource: r.Name, Verb: "write", Requests: t.Creates + t.Updates, Bytes: t.RequestBytes}
	if r.Changes != nil {
		unseen.Verb, unseen.Requests = "no-op", r.Futile()
		if unseen.Requests*r.Changes.Seconds < fewestNoOps {
			unseen.Requests = 0
		}
	}
	d.Writers = append(d.Writers, split(s, unseen, load.WriteVerbs...)...)
	if r.Changes == nil {
		return
	}
	for _, m := range slices.Sorted(maps.Keys(r.Changes.Managers)) {
		row := Row{Resource: r.Name, Verb: "write", Requests: r.Rate(r.Changes.Managers[m]), Bytes: r.WriteVolume(m)}
		d.Writers = append(d.Writers, row.by(s, s.Writer(r, m)))
	}
	for _, o := range r.Changes.Objects {
		if o.Writes() < 2 {
			break
		}
		ref, _ := s.Locate(r, o.Ref)
		size, measured := r.Size(o.Ref)
		row := Row{Resource: r.Name, Object: ref.String(), Requests: r.Rate(o.Writes()), Bytes: size * r.Rate(o.Creates+o.Updates)}
		if measured {
			row.Size = size
		}
		c, writes := s.ObjectWriter(r, o)
		if manager, most := sample.Top(o.Managers); most > writes {
			c = load.Client{Manager: manager}
		}
		d.Objects = append(d.Objects, row.by(s, c))
	}
}

func (r Row) by(s *load.Survey, c load.Client) Row {
	r.Manager, r.User, r.Samples, r.Workloads = c.Manager, c.User, c.Seen, s.Workloads[c.User]
	return r
}

// split divides a total among users by their share of the sampled requests.
func split(s *load.Survey, total Row, verbs ...string) (rows []Row) {
	if total.Requests <= 0 {
		return nil
	}
	match := load.Match(total.Resource, verbs...)
	for _, c := range s.Users(match) {
		row, share := total.by(s, c), float64(c.Seen)/float64(c.Of)
		row.Requests, row.Bytes = share*row.Requests, share*row.Bytes
		objects := map[string]int{}
		for _, x := range s.Sightings {
			if match(x.Flow) && x.User == c.User && x.Name != "" {
				objects[x.Ref.String()] += x.Requests
			}
		}
		if name, n := sample.Top(objects); n > 1 && 2*n > c.Seen {
			row.Object = name
		}
		rows = append(rows, row)
	}
	if len(rows) == 0 && total.Requests >= 0.5 { // less may be ktriage's own requests
		return []Row{total}
	}
	return rows
}

func top[T any](rows []T, limit int, weight func(T) float64) []T {
	slices.SortStableFunc(rows, func(a, b T) int { return cmp.Compare(weight(b), weight(a)) })
	return append([]T{}, rows[:min(len(rows), cmp.Or(limit, len(rows)))]...)
}
