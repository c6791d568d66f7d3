package etcdview

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// Text writes the document for a terminal. Left is how many groups were left
// out.
func (d *Top) Text(wide bool, left int) string {
	var b strings.Builder
	head := checks.Count(d.Keys, "key")
	if d.From == "apiserver" {
		head = checks.Count(d.Keys, "object")
	}
	if len(d.Groups) == 0 && len(d.Gaps) > 0 {
		said(&b, "", "  ", "no data on etcd's contents")
		gaps(&b, d.Gaps)
		return b.String()
	}
	if d.Bytes != nil {
		about := ""
		if d.Estimated {
			about = "about "
		}
		head += ", " + about + checks.Bytes(*d.Bytes)
		if d.Unsized > 0 {
			head += " besides " + checks.Count(d.Unsized, "resource") + " whose size is not known"
		}
	}
	switch {
	case d.File != nil:
		head += fmt.Sprintf(" of keys and current values at revision %d", d.Revision)
		if d.Prefix != "" {
			head += fmt.Sprintf(" · only below %q", d.Prefix)
		}
	case d.From == "etcd":
		head += fmt.Sprintf(" of keys and newest values · read from %s (%s) at revision %d", d.Member, d.Role, d.Revision)
		if d.Prefix != "" {
			head += fmt.Sprintf(" · only below %q", d.Prefix)
		} else if d.DBInUse != nil && d.Stopped == "" {
			head += fmt.Sprintf(" · %s of its database are in use, the rest of that is history and structure", checks.Bytes(*d.DBInUse))
		}
	default:
		head += " · as the API servers count them, up to a minute ago"
		if d.DBInUse != nil {
			head += " · the database has " + checks.Bytes(*d.DBInUse)
		}
	}
	if d.Source != "live" {
		head += " · from " + d.Source + " of " + d.At.Format(time.RFC3339)
	}
	said(&b, "", "  ", "%s", head)
	if w := d.Window; w != nil {
		rate := float64(w.Writes) / max(w.Seconds, 0.001)
		line := fmt.Sprintf("in %s: %s, %.2g a second", checks.Seconds(w.Seconds), checks.Count(w.Writes, "write"), rate)
		if w.Bytes != nil {
			line += ", " + checks.Bytes(*w.Bytes)
		}
		if w.Cut {
			line += "; there were more after that, which were not read"
		}
		said(&b, "", "  ", "%s", line)
	}
	if d.Stopped != "" {
		said(&b, "", "  ", "INCOMPLETE: %s; keys after %q are not in the table", d.Stopped, d.StoppedAt)
	}
	if len(d.Groups) > 0 {
		b.WriteString("\n")
		d.table(&b, wide)
	}
	if left > 0 {
		said(&b, "", "  ", "and %s more: --limit 0 shows all", checks.Count(left, "row"))
	}
	d.topKeys(&b, wide)
	if d.File != nil {
		fileDetails(&b, d.File)
	}
	gaps(&b, d.Gaps)
	return b.String()
}

func (d *Top) table(b *strings.Builder, wide bool) {
	nums := []string{"keys>", "bytes>", "share>", "average>", "largest>", "revs/key>", "writes/s>", "growth>"}
	t := table{titles: append([]string{"resource"}, nums...)}
	if !wide {
		t.titles = []string{"resource", "keys>", "bytes>", "share>", "revs/key>", "writes/s>", "growth>"}
	}
	total := int64(0)
	if d.Bytes != nil {
		total = *d.Bytes
	}
	for _, g := range d.Groups {
		name := g.Resource
		if g.Namespace != "" {
			name += " " + g.Namespace
		}
		if wide && g.Prefix != "" {
			name += "  " + g.Prefix
		}
		keys, size, share, avg, largest, revs, rate, grown := fmt.Sprint(g.Keys), unknown, unknown, unknown, "", unknown, unknown, unknown
		if g.AtLeast {
			keys = "≥" + keys
			if d.From == "apiserver" {
				keys = unknown
			}
		}
		if g.Bytes != nil {
			about := ""
			if g.Estimated {
				about = "~"
			}
			size = about + checks.Bytes(*g.Bytes)
			if total > 0 && d.Unsized == 0 {
				share = checks.Percent(float64(*g.Bytes) / float64(total))
			}
			if g.Keys > 0 {
				avg = about + checks.Bytes(*g.Bytes/g.Keys)
			} else {
				avg = ""
			}
		}
		if g.Max != nil {
			largest = checks.Bytes(*g.Max)
		}
		if g.Revisions != nil {
			revs = fmt.Sprintf("%.1f", *g.Revisions)
		} else if d.From == "apiserver" || g.Keys == 0 {
			revs = ""
		}
		if g.PerSecond != nil {
			rate, grown = fmt.Sprintf("%.2g", *g.PerSecond), "0"
			if *g.PerSecond >= 100 {
				rate = fmt.Sprintf("%.0f", *g.PerSecond)
			}
			if g.Growth != nil && *g.Growth != 0 {
				grown = fmt.Sprintf("%+d", *g.Growth)
			}
		}
		row := []string{name, keys, size, share, avg, largest, revs, rate, grown}
		if !wide {
			row = slices.Delete(row, 4, 6)
		}
		t.add(row...)
	}
	if !wide {
		t.fit(width)
	}
	t.rowwise(b)
}

func (d *Top) topKeys(b *strings.Builder, wide bool) {
	const few = 5
	write := func(title string, keys []keyspace.Key, val func(keyspace.Key) string) {
		var t table
		t.titles = []string{title + ">", "key"}
		for _, k := range keys[:min(few, len(keys))] {
			if v := val(k); v != "" {
				t.add(v, k.Key)
			}
		}
		if len(t.rows) == 0 {
			return
		}
		b.WriteString("\n")
		if !wide {
			t.fit(width)
		}
		t.rowwise(b)
	}
	write("writes", d.Hot, func(k keyspace.Key) string { return fmt.Sprint(k.Writes) })
	write("revisions", d.Revised, func(k keyspace.Key) string {
		if k.Version < 2 {
			return ""
		}
		return fmt.Sprint(k.Version)
	})
	write("bytes", d.Largest, func(k keyspace.Key) string { return checks.Bytes(k.Bytes) })
}

// fit shortens the cells of the column of names, which are the longest, in
// their middle: both ends of a name tell something.
func (t *table) fit(total int) {
	col := slices.IndexFunc(t.titles, func(s string) bool { return !strings.HasSuffix(s, ">") })
	rest := 0
	for i, title := range t.titles {
		if i == col {
			continue
		}
		w := term.Columns(strings.TrimSuffix(title, ">"))
		for _, r := range t.rows {
			w = max(w, term.Columns(term.Clean(r[i])))
		}
		rest += w + 2
	}
	room := max(16, total-rest)
	for _, r := range t.rows {
		s := []rune(term.Clean(r[col]))
		if len(s) > room {
			head := (room - 1) / 2
			r[col] = string(s[:head]) + "…" + string(s[len(s)-(room-1-head):])
		}
	}
}
