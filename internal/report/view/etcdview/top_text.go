package etcdview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Draw adds the document to a screen.
func (d *Top) Draw(s *layout.Screen, wide bool) {
	status, conclusion := d.conclusion()
	part.Headline(s, status, layout.Capitalize(conclusion))
	if d.isUnread() {
		if len(d.Groups) > 0 {
			s.Gap()
			s.Row("Sizes", "The API servers' metrics have no object counts.")
		}
		addGaps(s, d.Gaps)
		return
	}
	s.Gap()
	if d.Stopped != "" {
		s.Row("Stopped", layout.Sentence(d.Stopped), fmt.Sprintf("Keys after %q are not counted.", d.StoppedAt))
	}
	s.Row("Sizes", d.sizeSentences()...)
	if d.Window != nil {
		s.Row("Writes", d.writeSentence(), `The column "+/- keys" has the keys added or removed in that time.`)
	}
	addSource(s, d.Source, d.At)
	addTable(s, d.resourceTable(wide), wide)
	if len(d.omitted) > 0 {
		s.Text(layout.Faint, fmt.Sprintf("--limit 0 shows %s.", checks.Count(len(d.omitted), "more row")))
	}
	rewritten := slices.DeleteFunc(slices.Clone(d.Revised), func(k keyspace.Key) bool { return k.Version < 2 })
	addTable(s, keyTable("keys written most while sampling", d.Hot, func(k keyspace.Key) string { return checks.Count(k.Writes, "write") }), wide)
	addTable(s, keyTable("keys written most since their creation", rewritten, func(k keyspace.Key) string { return checks.Count(k.Version, "write") }), wide)
	addTable(s, keyTable("largest keys", d.Largest, func(k keyspace.Key) string { return checks.Bytes(k.Bytes) }), wide)
	if d.File != nil {
		drawFile(s, d.File)
	}
	addGaps(s, d.Gaps)
}

// isUnread also holds if the API servers have counted nothing, since no cluster is empty.
func (d *Top) isUnread() bool {
	return len(d.Gaps) > 0 && (len(d.Groups) == 0 || d.From == "apiserver" && d.Keys == 0)
}

// notableDatabase is the size from which etcd's own overhead no longer explains a database that is far larger than its values.
const notableDatabase = 32 << 20

// conclusion says how much etcd holds, and of what. It does not judge that.
func (d *Top) conclusion() (checks.Status, string) {
	switch {
	case d.File != nil && d.File.Damage != "":
		return checks.Critical, "The database file is damaged"
	case d.isUnread():
		return checks.Unknown, "etcd's contents could not be read"
	case d.Stopped != "":
		return checks.Unknown, "The scan of etcd stopped after " + checks.Count(d.Keys, "key")
	}
	text := "etcd holds " + checks.Count(d.Keys, "key")
	if d.From == "apiserver" {
		text = "The API servers count " + checks.Count(d.Keys, "object")
	}
	if d.Prefix != "" {
		text += fmt.Sprintf(" under %q", d.Prefix)
	}
	all := slices.Concat(d.Groups, d.omitted)
	if d.Keys == 0 {
		return checks.Info, text
	}
	if d.Bytes == nil || d.Unsized > 0 {
		return checks.Unknown, text + ", but what takes the space is not known"
	}
	size := checks.Bytes(*d.Bytes)
	if d.Estimated {
		size = "about " + size
	}
	bytes := func(g TopGroup) int64 { return *cmp.Or(g.Bytes, new(int64)) }
	largest := slices.MaxFunc(all, func(a, b TopGroup) int { return cmp.Compare(bytes(a), bytes(b)) })
	if d.DBInUse != nil && *d.DBInUse > max(notableDatabase, 3**d.Bytes) && d.Prefix == "" {
		rest := "old revisions"
		if d.From == "apiserver" { // its size is that of the file
			rest = "old revisions and free pages"
		}
		return checks.Info, fmt.Sprintf("%s (%s), and %s take most of the database's %s", text, size, rest, checks.Bytes(*d.DBInUse))
	}
	return checks.Info, fmt.Sprintf("%s (%s), and %s take the most space", text, size, largest.name())
}

func (g TopGroup) name() string {
	if g.Namespace == "" {
		return g.Resource
	}
	return g.Resource + " in " + g.Namespace
}

func (d *Top) sizeSentences() (out []string) {
	switch {
	case d.File != nil:
		out = append(out, fmt.Sprintf("Sizes cover the keys and their current values at revision %d.", d.Revision))
	case d.From == "etcd":
		out = append(out, fmt.Sprintf("The current values were read from %s (%s) at revision %d.", d.Member, d.Role, d.Revision))
		if d.DBInUse != nil {
			out = append(out, "With history and overhead, the whole database uses "+checks.Bytes(*d.DBInUse)+".")
		}
	default:
		out = append(out, "The numbers come from API server metrics and can be a minute old.")
		if d.DBInUse != nil {
			out = append(out, "The database has "+checks.Bytes(*d.DBInUse)+".")
		}
	}
	if d.Bytes != nil && d.Unsized > 0 {
		out = append(out, fmt.Sprintf("The size of %s is not known. The others take about %s.", checks.Count(d.Unsized, "resource"), checks.Bytes(*d.Bytes)))
	}
	return out
}

func (d *Top) writeSentence() string {
	w := d.Window
	text := fmt.Sprintf("etcd received %s in %s", checks.Count(w.Writes, "write"), checks.Seconds(w.Seconds))
	if w.Bytes != nil {
		text += ", with " + checks.Bytes(*w.Bytes) + " in total"
	}
	if w.Cut {
		return text + ". Later writes were not read."
	}
	return text + "."
}

func (d *Top) resourceTable(wide bool) layout.Table {
	t := layout.Table{Title: "resource", Headings: []string{"keys", "size", "share", "average", "largest", "writes/key", "writes/s", "+/- keys"}}
	total := int64(0)
	if d.Bytes != nil {
		total = *d.Bytes
	}
	for _, g := range d.Groups {
		name := g.name()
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
			if *g.PerSecond >= 10 {
				rate = fmt.Sprintf("%.0f", *g.PerSecond)
			}
			if g.Growth != nil && *g.Growth != 0 {
				grown = fmt.Sprintf("%+d", *g.Growth)
			}
		}
		if d.Window == nil {
			rate, grown = "", ""
		}
		if d.Bytes == nil || d.Unsized > 0 {
			share = ""
		}
		if !wide {
			name, avg, largest, revs = d.shortName(g), "", "", ""
		}
		t.Add(name, keys, size, share, avg, largest, revs, rate, grown)
	}
	t = withoutEmptyColumns(t)
	for i := range t.Headings {
		t.Right = append(t.Right, i+1)
	}
	return t
}

func keyTable(title string, keys []keyspace.Key, value func(keyspace.Key) string) layout.Table {
	const few = 5
	t := layout.Table{Title: title, Right: []int{0}}
	for _, k := range keys[:min(few, len(keys))] {
		t.Add(value(k), k.Key)
	}
	return t
}

// resourceColumns is what the numbers of a large cluster leave of 80 columns.
const resourceColumns = 32

// shortName leaves the API group out of a name that is too long for the table, unless another row needs it to tell them apart.
func (d *Top) shortName(g TopGroup) string {
	plural, _, _ := strings.Cut(g.Resource, ".")
	isAmbiguous := slices.ContainsFunc(d.Groups, func(other TopGroup) bool {
		return other.Resource != g.Resource && strings.HasPrefix(other.Resource+".", plural+".")
	})
	if len(g.name()) > resourceColumns && !isAmbiguous && !strings.Contains(g.Resource, "/") {
		g.Resource = plural
	}
	return g.name()
}
