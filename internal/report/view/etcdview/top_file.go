package etcdview

import (
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// NewFileTop makes the document of a snapshot or a member's database file.
func NewFileTop(s etcdfile.Summary, prefix string, u *keyspace.Usage) *Top {
	d := NewTop(s.Name, Reader{InUse: s.InUse}, prefix, u)
	d.From, d.File = "file", &s
	if !s.Scanned {
		d.Bytes = nil
	}
	if s.Damage != "" {
		d.Gaps = append(d.Gaps, Gap{s.Name, "its contents", collectors.Malformed, "the database is damaged: " + s.Damage, ""})
	}
	return d
}

// fileDetails writes what only a database file shows.
func fileDetails(b *strings.Builder, s *etcdfile.Summary) {
	line := func(format string, a ...any) { said(b, "", "  ", format, a...) }
	integrity := "pages are consistent, no checksum to verify"
	if s.Damage != "" {
		integrity = "DAMAGED"
	} else if s.Checksum {
		integrity = "pages are consistent, SHA-256 matches"
	}
	b.WriteString("\n")
	line("file: %s, %s in use; %s", checks.Bytes(s.Size), checks.Bytes(s.InUse), integrity)
	for _, m := range s.Members {
		role := "member"
		if m.Learner {
			role = "learner"
		}
		line("%s: %s %s %s", role, m.ID, m.Name, strings.Join(m.PeerURLs, ","))
	}
	for _, a := range s.Alarms {
		line("alarm: %s", a)
	}
	line("objects: %d, %d encrypted, %d undecodable", s.Objects, s.Encrypted, s.Undecodable)
	for _, key := range s.UndecodableKeys {
		said(b, "  ", "    ", "%q", key)
	}
	line("uncompacted history: %s in %s", checks.Bytes(s.History.Bytes), checks.Count(s.History.Count, "revision"))
	for _, k := range s.HistoryByKey {
		said(b, "  ", "    ", "%s in %s of %q", checks.Bytes(k.Bytes), checks.Count(k.Count, "revision"), k.Name)
	}
}
