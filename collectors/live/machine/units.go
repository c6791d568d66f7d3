package machine

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/journal"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/program"
)

// The places of the journal, and of those who write its lines, or their own, to
// files of text.
var (
	journals = []string{"/var/log/journal", "/run/log/journal"}
	syslogs  = []string{"/var/log/syslog", "/var/log/messages"}
)

const (
	// maxJournals is how many files are looked into: one that was begun only now
	// may hold little.
	maxJournals = 3
	// unitLines is how many of the last lines are read for the last words, and
	// signatureLines for those that tell of trouble.
	unitLines, signatureLines = 200, 10000
)

// unit reads the last lines of a service of the machine: of the journal, or of a
// file where there is none.
func (s *Source) unit(r host.Role, most int) (host.Tail, error) {
	name, tag := string(r), string(r)
	own := []string{"/var/log/" + name + ".log"}
	if x := program.Of(s.node(), r); x.Supervisor == host.AsUnit {
		name = x.Service()
	}
	if app, snap := strings.CutPrefix(name, "snap."); snap {
		tag = app
	}
	t, err := s.journal(r, most, "_SYSTEMD_UNIT="+name+".service", "UNIT="+name+".service")
	if len(t.Lines) > 0 {
		return t, nil
	}
	if n := s.node(); r == host.Kubelet && n.Service != nil {
		if l, _ := host.LayoutOf(n.Service.Role); l.KubeletLog != "" {
			own = append(own, filepath.Join(n.Service.Home, l.KubeletLog))
		}
	}
	for _, path := range slices.Concat(own, syslogs) {
		b, e := s.end(path, logBytes)
		if e != nil {
			if !errors.Is(e, fs.ErrNotExist) {
				err = e
			}
			continue
		}
		if slices.Contains(syslogs, path) {
			b = ofProgram(b, tag)
		}
		t := lastwords.Read(path, b)
		if _, service := host.LayoutOf(r); service {
			t.Lines = asWritten(b, most)
		}
		t.Last = logs.Dated(t.Last, time.Now()) // klog has no year
		if len(t.Lines) > 0 {
			return host.Tail{Role: r, Tail: t}, nil
		}
	}
	if err == nil {
		err = &fs.PathError{Op: "read", Path: journals[0], Err: errors.New("no log lines in the journal or in " + strings.Join(syslogs, " or "))}
	}
	return t, err
}

// asWritten returns the last lines with what a service put around those of others.
func asWritten(b []byte, most int) []string {
	var out []string
	for line := range bytes.Lines(b) {
		out = append(out, lastwords.CutLine(strings.TrimRight(string(line), "\r\n")))
	}
	return redact.Lines(out)[max(0, len(out)-most):]
}

// A journalFile is one of the files of the system's journal.
type journalFile struct {
	path string
	at   time.Time
}

// journalFiles returns the latest of them, the newest first.
func (s *Source) journalFiles() (files []journalFile, failed error) {
	for _, dir := range journals {
		machines, err := os.ReadDir(s.at(dir))
		if err != nil {
			if !errors.Is(err, fs.ErrNotExist) {
				failed = err
			}
			continue
		}
		for _, m := range machines[:min(len(machines), maxEntries)] {
			entries, err := os.ReadDir(s.at(filepath.Join(dir, m.Name())))
			if err != nil {
				continue // a file beside the machines' folders
			}
			for _, e := range entries[:min(len(entries), maxEntries)] {
				if !strings.HasPrefix(e.Name(), "system") || !strings.HasSuffix(e.Name(), ".journal") {
					continue // of users
				}
				if st, err := e.Info(); err == nil && st.Mode().IsRegular() {
					files = append(files, journalFile{filepath.Join(dir, m.Name(), e.Name()), st.ModTime()})
				}
			}
		}
	}
	slices.SortFunc(files, func(a, b journalFile) int { return b.at.Compare(a.at) })
	return first(files, maxJournals), failed
}

func (s *Source) journal(r host.Role, most int, matches ...string) (host.Tail, error) {
	files, failed := s.journalFiles()
	t := host.Tail{Role: r}
	for _, f := range files {
		lines, err := s.lastOf(f.path, most, matches...)
		if err != nil {
			failed = &fs.PathError{Op: "read", Path: s.onNode(f.path), Err: err}
			continue
		}
		if len(lines) == 0 {
			continue
		}
		if t.Path == "" {
			t.Path, t.Last = s.onNode(f.path), lines[len(lines)-1].At
		}
		var older []string
		var times []time.Time
		for _, l := range lines {
			older, times = append(older, lastwords.CutLine(l.Text)), append(times, l.At)
		}
		t.Lines, t.Times = append(redact.Lines(older), t.Lines...), append(times, t.Times...)
		if len(t.Lines) >= most {
			t.Lines, t.Times = t.Lines[len(t.Lines)-most:], t.Times[len(t.Times)-most:]
			break
		}
	}
	return t, failed
}

func (s *Source) lastOf(path string, most int, matches ...string) ([]journal.Entry, error) {
	f, err := os.Open(s.at(path))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	st, err := f.Stat()
	if err != nil {
		return nil, err
	}
	return journal.Last(f, st.Size(), most, matches...)
}

// ofProgram keeps the lines that a program wrote, freed of what syslog puts
// before them: "Jan  2 03:04:05 cp-1 kubelet[1234]: text".
func ofProgram(b []byte, program string) []byte {
	var out []byte
	mark := []byte(" " + program + "[")
	for line := range bytes.Lines(b) {
		head, text, ok := bytes.Cut(line, []byte("]: "))
		if ok && bytes.Contains(head, mark) {
			out = append(out, text...)
		}
	}
	return out
}
