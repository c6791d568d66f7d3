// Package captureview describes what a capture contains and what was redacted.
package captureview

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// A portion is what a recording has of one sort.
type portion struct {
	what    string
	records int
	items   int // objects, lines; 0 where they are not counted
	bytes   int
	gaps    int
}

// Show summarizes a capture.
func Show(s *layout.Screen, file string, rec *capture.Capture) {
	m := rec.Meta
	if m.Redacted == nil {
		s.Headline(layout.Warning, "WARNING", "This capture was not searched for tokens, passwords or e-mail addresses")
	} else {
		s.Headline(layout.Good, "REDACTED", "Recognized secrets are removed, but names and addresses remain")
	}
	s.Gap()
	s.Row("Capture", file, fmt.Sprintf("ktriage %s took it at %s, and sampled for %s.", m.Tool, m.StartedAt.UTC().Format(time.RFC3339),
		checks.Span(time.Duration(m.WindowSeconds*float64(time.Second)))))
	var nodes []string
	for _, n := range m.Nodes {
		switch {
		case n.Meta != nil:
			nodes = append(nodes, n.Name)
		case n.Name != "":
			nodes = append(nodes, n.Name+" (not captured)")
		}
	}
	s.Row("Nodes", strings.Join(nodes, ", "))
	portions := map[string]*portion{}
	public, private := map[netip.Addr]bool{}, map[netip.Addr]bool{}
	for r := range rec.All() {
		what, items := sortOf(r)
		p := portions[what]
		if p == nil {
			p = &portion{what: what}
			portions[what] = p
		}
		p.records++
		p.items += items
		p.bytes += len(r.Body)
		if r.Gap != nil {
			p.gaps++
		}
		addressesIn(append([]byte(r.Request.URL+" "), r.Body...), public, private)
	}
	all := make([]*portion, 0, len(portions))
	for _, p := range portions {
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b *portion) int { return cmp.Or(b.bytes-a.bytes, cmp.Compare(a.what, b.what)) })
	showRedactions(s, m.Redacted)
	s.Row("Remains", "It names nodes, namespaces, pods, images and users.", "It has the command lines of the control plane.",
		fmt.Sprintf("It has %d private and %d public IP addresses.", len(private), len(public)))
	if len(public) > 0 {
		s.Row("", "ktriage capture --redact-ips replaces the public ones.")
	}
	s.Gap()
	s.Table(contents(all))
	s.Gap()
	if m.Left > 0 {
		s.Row("Note", phrase.Counted(m.Left, "reply was", "replies were")+" omitted, because the size limit was reached.")
	}
}

func contents(all []*portion) layout.Table {
	t := layout.Table{Title: "Contents", Headings: []string{"size", "items", "failed requests"}, Right: []int{1, 2, 3}}
	for _, p := range all {
		var items, failed string
		if p.items > 0 {
			items = fmt.Sprint(p.items)
		}
		if p.gaps > 0 {
			failed = fmt.Sprintf("%d of %d", p.gaps, p.records)
		}
		t.Add(p.what, checks.Bytes(int64(p.bytes)), items, failed)
	}
	return t
}

func showRedactions(s *layout.Screen, r *capture.Redacted) {
	if r == nil {
		s.Row("Masked", "Only private keys were removed.")
		return
	}
	var replaced []string
	for _, c := range r.Replaced {
		replaced = append(replaced, fmt.Sprintf("%s replaced in %s%s", c.Kind, checks.Count(c.Places, "place"), values(c)))
	}
	if len(replaced) == 0 {
		replaced = []string{"No key, token, password or e-mail address was found."}
	}
	s.Row("Masked", replaced...)
	label := "Left out"
	for _, what := range r.Never {
		s.Hang(s.Label(label)+"- ", layout.Plain, what)
		label = ""
	}
}

func values(c redact.Count) string {
	if c.Values == 0 {
		return ""
	}
	return " (" + checks.Count(c.Values, "distinct value") + ")"
}

// sortOf says in an operator's words what a record is, and how many items it has.
func sortOf(r capture.Record) (string, int) {
	u := r.Request.URL
	_, path, _ := strings.Cut(u, ":")
	path, _, _ = strings.Cut(path, "?")
	switch {
	case r.Request.Verb == collectors.List:
		var v struct{ Items []json.RawMessage }
		_ = json.Unmarshal(r.Body, &v) // what is broken has no items
		return path[strings.LastIndexByte(path, '/')+1:], len(v.Items)
	case r.Request.Verb == collectors.Scrape:
		return "metrics", 0
	case strings.HasSuffix(path, "/log"):
		return "log lines", bytes.Count(r.Body, []byte("\n"))
	case r.Request.Verb == collectors.Call:
		return "etcd responses", 0
	case r.Request.Verb == collectors.Greet:
		return "serving certificates", 0
	case r.Request.Verb == collectors.Review:
		return "access reviews", 0
	case strings.HasPrefix(u, "config:"):
		return "run configuration", 0
	case u == host.TailsURL:
		var v host.Tails
		_ = json.Unmarshal(r.Body, &v) // what is broken has no lines
		n := 0
		for _, l := range v.Logs {
			n += len(l.Lines)
		}
		return "log lines", n
	case strings.HasPrefix(u, "host:"):
		return "node data", 0
	}
	return "health, versions and other responses", 0
}

var address = lazyregexp.New(`(?:\d{1,3}\.){3}\d{1,3}`)

func addressesIn(b []byte, public, private map[netip.Addr]bool) {
	for _, m := range address().FindAllIndex(b, -1) {
		if m[0] > 0 && (b[m[0]-1] == '.' || b[m[0]-1] >= '0' && b[m[0]-1] <= '9') || m[1] < len(b) && b[m[1]] == '.' {
			continue
		}
		a, err := netip.ParseAddr(string(b[m[0]:m[1]]))
		switch {
		case err != nil:
		case redact.Private(a):
			private[a] = true
		default:
			public[a] = true
		}
	}
}
