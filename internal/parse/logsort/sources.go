package logsort

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

// maxSources bounds the sources that are told apart. Further ones count as the first.
const maxSources = 1000

// A source numbers a sourceName.
type source int32

// A sourceName is what a line says about the log that it is from: a host's journal, or a program's own output.
type sourceName struct {
	instance, emitter string
	format            logline.Format
}

// sources tells the pieces of one log from the logs of different programs, which a file may also join. Those are not
// interleaved: the lines of one would make it seem that another went on without its error.
type sources struct {
	byName map[sourceName]source
	last   source
	names  []sourceName
	logs   []int64 // the log in the keys of each source, or undated
}

func (s *sources) of(l *logline.Line) source {
	if l.At.IsZero() {
		return 0
	}
	name := sourceName{instance: l.Instance}
	if !l.Syslog {
		name.emitter, name.format = l.Emitter, l.Format
	}
	if s.byName == nil {
		s.byName = map[sourceName]source{}
	} else if name == s.names[s.last] {
		return s.last
	}
	var known bool
	if s.last, known = s.byName[name]; !known && len(s.names) < maxSources {
		name.instance, name.emitter = strings.Clone(name.instance), strings.Clone(name.emitter)
		s.last = source(len(s.names))
		s.byName[name], s.names, s.logs = s.last, append(s.names, name), append(s.logs, undated)
	}
	return s.last
}

// assignLogs sets the log in the keys of a batch, which follows the line with a given key. A piece ends where time
// steps back further than writers overtake each other, and pieces that share a source are of one log.
func (s *sources) assignLogs(entries []entry, previous key) {
	start, log, last := 0, previous.log, previous.at
	for i := range entries {
		at := entries[i].at
		if at == undated {
			continue
		}
		if last != undated && last-at > minute {
			s.assignPiece(entries[start:i], log)
			start, log = i, undated
		}
		last = at
	}
	s.assignPiece(entries[start:], log)
	for i := range entries {
		if e := &entries[i]; e.at != undated {
			e.log = s.logs[e.source]
		}
	}
}

// assignPiece puts all sources of a piece in one log: the one that it continues, that of its first known source, or a new one.
// Short pieces of one log may have no source in common until a later piece has both.
func (s *sources) assignPiece(piece []entry, log int64) {
	for i := 0; i < len(piece) && log == undated; i++ {
		if piece[i].at != undated {
			log = s.logs[piece[i].source]
		}
	}
	for i := range piece {
		if e := &piece[i]; e.at != undated {
			if log == undated {
				log = e.at
			}
			s.logs[e.source] = log
		}
	}
}
