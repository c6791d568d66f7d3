package etcdview

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// NewFileTop makes the document of a snapshot or a member's database file.
func NewFileTop(s etcdfile.Summary, prefix string, u *keyspace.Usage) *Top {
	d := NewTop(s.Name, Reader{InUse: s.InUse}, prefix, u)
	d.From, d.File = "file", &s
	if !s.Scanned {
		d.Bytes = nil
	}
	if s.Damage != "" {
		d.Gaps = append(d.Gaps, Gap{s.Name, "all keys", collectors.Malformed, "the database is damaged: " + s.Damage, ""})
	}
	return d
}

// drawFile adds what only a database file shows.
func drawFile(s *layout.Screen, file *etcdfile.Summary) {
	integrity := "Its pages are consistent. It has no checksum to verify."
	if file.Damage != "" {
		integrity = "It is damaged."
	} else if file.Checksum {
		integrity = "Its pages are consistent, and its SHA-256 matches."
	}
	s.Gap()
	s.Row("File", fmt.Sprintf("The file has %s, of which %s are in use.", checks.Bytes(file.Size), checks.Bytes(file.InUse)), integrity)
	for _, alarm := range file.Alarms {
		s.Row("Alarm", alarm.String())
	}
	s.Row("Objects", fmt.Sprintf("It holds %d, with %d encrypted and %d undecodable.", file.Objects, file.Encrypted, file.Undecodable))
	s.Row("History", fmt.Sprintf("Uncompacted history takes %s in %s.", checks.Bytes(file.History.Bytes), checks.Count(file.History.Count, "revision")))

	members := layout.Table{Title: "etcd member", Headings: []string{"ID", "peer URLs"}, Prose: true}
	for _, m := range file.Members {
		name := m.Name
		if m.Learner {
			name += " (learner)"
		}
		members.Add(name, m.ID, strings.Join(m.PeerURLs, ", "))
	}
	undecodable := layout.Table{Title: "undecodable keys"}
	for _, key := range file.UndecodableKeys {
		undecodable.Add(fmt.Sprintf("%q", key))
	}
	history := layout.Table{Title: "most history", Headings: []string{"revisions", "key"}, Prose: true}
	for _, k := range file.HistoryByKey {
		history.Add(checks.Bytes(k.Bytes), fmt.Sprint(k.Count), fmt.Sprintf("%q", k.Name))
	}
	for _, t := range []layout.Table{members, undecodable, history} {
		addTable(s, t, false)
	}
}
