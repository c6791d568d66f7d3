package loadview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

const unknownClient = "an unidentified client"

func (d *Load) tables() []layout.Table {
	return []layout.Table{
		d.requestTable("Top writers", d.Writers),
		d.requestTable("Top readers", d.Readers),
		clientTable("Most written objects", "writes/s,size,written by", d.Objects, func(r Row) []string {
			if r.Manager != "" { // the sampled user may be that of another writer of the object
				r.User = ""
			}
			return []string{d.shortName(r.Resource) + phrase.Prefixed(" ", r.Object), rate(r.Requests), size(r.Size), r.client()}
		}),
		clientTable("Stored objects", "count,origin", d.Owners, func(o Owner) []string {
			count := fmt.Sprint(o.Count)
			if o.AtLeast {
				count += "+"
			}
			return []string{d.shortName(o.Resource), count, o.Origin.String() + phrase.Prefixed(", created by ", o.Manager)}
		}),
		clientTable("Large lists", "log,lists,bytes,max items,max time,slowest client", d.Logged, func(l Logged) []string {
			items := "-"
			if l.MostObjects > 0 {
				items = fmt.Sprint(l.MostObjects)
			}
			return []string{
				l.Resource, string(l.By), fmt.Sprint(l.Requests), size(float64(l.Bytes)), items, checks.Seconds(l.MostSeconds), cmp.Or(l.Client, unknownClient),
			}
		}),
		table("Total requests", "writes/s,gets/s,lists/s,lists from cache,open watches", d.Resources, func(r Resource) []string {
			cached := "-"
			if r.Listed > 0 {
				cached = checks.Percent(r.FromCache / r.Listed)
			}
			return []string{
				d.shortName(r.Resource), rate(r.Writes() + r.Conflicts), rate(r.Gets), rate(r.Lists + r.RejectedLists), cached, fmt.Sprintf("%.0f", r.Watches),
			}
		}),
		table("Total bytes/s", "in write requests,in read responses,in watch events", d.Resources, func(r Resource) []string {
			return []string{d.shortName(r.Resource), size(r.RequestBytes), size(r.GetBytes + r.ListBytes), size(r.WatchBytes)}
		}),
	}
}

// actions say what a client does with a resource, by the verb of a row.
var actions = map[string]string{
	"write": "writes", "delete": "deletes", "get": "gets", "list": "lists", "watch": "opens watches on", "no-op": "sends no-op updates of",
}

// requestTable says who does what. The client comes last, because its name can have any length.
func (d *Load) requestTable(title string, rows []Row) layout.Table {
	t := layout.Table{Title: title, Headings: []string{"requests/s", "bytes/s", "client and request"}, Right: []int{1, 2}, Prose: true}
	for i, r := range rows {
		what := r.client() + " " + cmp.Or(actions[r.Verb], r.Verb) + " " + d.shortName(r.Resource) + phrase.Prefixed(", mostly ", r.Object)
		t.Add(fmt.Sprintf("%d.", i+1), rate(r.Requests), size(r.Bytes), what)
	}
	return t
}

// table has a name and then numbers in each row.
func table[T any](title, headings string, rows []T, cells func(T) []string) layout.Table {
	t := layout.Table{Title: title, Headings: strings.Split(headings, ",")}
	for i := range t.Headings {
		t.Right = append(t.Right, i+1)
	}
	for _, r := range rows {
		t.Add(cells(r)...)
	}
	return t
}

// clientTable is a table whose rows end with a client, because its name can have any length.
func clientTable[T any](title, headings string, rows []T, cells func(T) []string) layout.Table {
	t := table(title, headings, rows, cells)
	t.Right, t.Prose = t.Right[:len(t.Right)-1], true
	return t
}

// shortName leaves out one of Kubernetes' own API groups, unless two resources would then have the same name.
func (d *Load) shortName(resource string) string {
	name, group, _ := strings.Cut(resource, ".")
	isAmbiguous := slices.ContainsFunc(d.Resources, func(r Resource) bool {
		return r.Resource != resource && strings.HasPrefix(r.Resource+".", name+".")
	})
	if isAmbiguous || !strings.HasSuffix(group, ".k8s.io") {
		return resource
	}
	return name
}

func (r Row) client() string {
	who := r.User
	if who != "" && r.Manager != "" {
		who = "user " + who
	}
	if account, ok := strings.CutPrefix(r.User, "system:serviceaccount:"); ok {
		who = "ServiceAccount " + strings.Replace(account, ":", "/", 1)
	}
	if len(r.Workloads) == 1 {
		who = r.Workloads[0].String()
	}
	if who != "" && r.Manager != "" && r.User != "system:"+r.Manager {
		return r.Manager + " (" + who + ")"
	}
	return cmp.Or(r.Manager, who, unknownClient)
}

func rate(x float64) string {
	if x > 0 && x < 0.05 {
		return "<0.1"
	}
	return fmt.Sprintf("%.1f", x)
}

func size(n float64) string {
	if n < 1 {
		return "-"
	}
	return checks.Bytes(int64(n))
}
