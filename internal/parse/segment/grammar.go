package segment

import (
	"encoding/json"
	"hash/maphash"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A decision is what a line means for the document before it.
type decision int

const (
	keep  decision = iota
	last           // it is the document's last line
	drop           // it belongs to the document, and is left out
	stray          // it is a log line, after which the document may go on
	end            // the document ended before it
)

// A grammar decides where a document ends. It sees each line that is not blank,
// the first included, without the document's own indentation.
type grammar func(d *Document, line string) decision

func grammarOf(k Kind) grammar {
	switch k {
	case JSON:
		return jsonLine
	case YAML:
		return yamlGrammar()
	case Metrics:
		return metricsGrammar()
	case Describe:
		return describeGrammar()
	case EtcdTable:
		return etcdTableGrammar()
	case Health:
		return healthReportLine
	case EtcdStatus, EtcdFields, EtcdLines:
		return sameKindLine
	case CSV:
		return func(*Document, string) decision { return keep }
	}
	return freeformLine
}

func keepIf(ok bool) decision {
	if ok {
		return keep
	}
	return end
}

// kindOf is recognise for a line that is not trimmed.
func kindOf(line string) Kind {
	if line = strings.TrimSpace(line); line == "" {
		return none
	}
	return recognise(line)
}

func sameKindLine(d *Document, line string) decision {
	if kindOf(line) == d.Kind {
		return keep
	}
	return stray
}

// freeformLine keeps everything up to the next log line or document. Readers of
// these kinds search the lines that they cannot parse.
func freeformLine(d *Document, line string) decision {
	kind := kindOf(line)
	return keepIf(kind == d.Kind || kind == none && !isLog(line))
}

func healthReportLine(_ *Document, line string) decision {
	if strings.Contains(line, "z check ") && !isLog(line) {
		return last
	}
	return keepIf(kindOf(line) == Health || strings.HasPrefix(line, "warn: "))
}

// jsonState follows the nesting of brackets.
type jsonState struct {
	depth             int
	inString, escaped bool
	previous          byte // the last character outside a string that is not a space
}

// closes reads a piece of text and reports whether the value is complete, or can
// no longer be completed because a line ends within a string.
func (j *jsonState) closes(text string, endOfLine bool) bool {
	for i := range len(text) {
		switch c := text[i]; {
		case j.escaped:
			j.escaped = false
		case j.inString:
			j.escaped, j.inString = c == '\\', c != '"'
		case c > ' ':
			j.previous, j.inString = c, c == '"'
			if c == '{' || c == '[' {
				j.depth++
			} else if c == '}' || c == ']' {
				j.depth--
			}
		}
	}
	if endOfLine && j.escaped { // KYAML continues a string after a backslash
		j.escaped = false
		return false
	}
	return endOfLine && (j.depth <= 0 || j.inString)
}

func jsonLine(d *Document, line string) decision {
	switch {
	case line == "" || strings.IndexByte(" \t\"}],", line[0]) >= 0:
		return keep
	case line[0] == '{' || line[0] == '[':
		return keepIf(strings.IndexByte("[,:", d.json.previous) >= 0)
	}
	return keepIf(json.Valid([]byte(strings.TrimSuffix(line, ","))))
}

var yamlKey = lazyregexp.New(`^([a-z][\w./-]*):(?: |$)`)

// yamlGrammar starts a new document at a repeated top-level key, which is what
// "kubectl get -o yaml >> file" produces.
func yamlGrammar() grammar {
	seen := map[string]bool{}
	return func(d *Document, line string) decision {
		switch {
		case d.outdented, strings.HasPrefix(line, "# ") && kindOf(line) == Metrics:
			return end
		case line == "" || indentOf(line) > 0 || line[0] == '#' || line == "-" || line == "'" || strings.HasPrefix(line, "- "):
			return keep
		}
		m := yamlKey().FindStringSubmatch(line[:min(len(line), 100)])
		if m == nil || seen[m[1]] || len(seen) > 1000 || m[1] != "message" && m[1] != "note" && isLog(line) {
			return end
		}
		seen[strings.Clone(m[1])] = true
		return keep
	}
}

// maxSeries bounds the memory for finding duplicates.
const maxSeries = 2 << 20

// metricsGrammar starts a new document where the first line or the first series
// comes again, so that appended scrapes are never summed.
func metricsGrammar() grammar {
	var firstLine, firstSeries string
	seed, seen := maphash.MakeSeed(), map[uint64]struct{}{}
	return func(d *Document, line string) decision {
		line = strings.TrimSpace(line)
		series := seriesOf(line)
		if firstSeries != "" && (line == firstLine || series == firstSeries) {
			d.Repeated = true
			return end
		}
		if firstLine == "" {
			firstLine = line
		}
		if firstSeries == "" {
			firstSeries = series
		}
		if strings.HasPrefix(line, "#") {
			return keep
		}
		if series == "" {
			name, _, _ := strings.Cut(line, "{")
			switch {
			case !strings.Contains(name, "_") || seriesOf(name+" 0") == "":
			case !d.s.lines.ended: // the body was cut off: its parser must reject it
				return keep
			case d.Broken == 0:
				d.Broken = d.s.number
			}
			return stray
		}
		hash := maphash.String(seed, series)
		if _, ok := seen[hash]; ok {
			d.Duplicates++
			return drop
		}
		if len(seen) < maxSeries {
			seen[hash] = struct{}{}
		}
		return keep
	}
}

// describeGrammar starts a new document at the next object.
func describeGrammar() grammar {
	previous, events := 0, false
	return func(d *Document, line string) decision {
		afterBlank := d.s.number > previous+1
		previous = d.s.number
		switch {
		case strings.HasPrefix(line, "Name:"):
			return keepIf(!afterBlank && !events)
		case strings.HasPrefix(line, "Events:"):
			again := events
			events = true
			return keepIf(!again)
		case !events && (indentOf(line) > 0 || !afterBlank && kindOf(line) == none):
			return keep // a termination message is not indented
		}
		return freeformLine(d, line)
	}
}

func etcdTableGrammar() grammar {
	headers := 0
	return func(_ *Document, line string) decision {
		if line = strings.TrimSpace(line); etcdHeader().MatchString(line) {
			headers++
		}
		return keepIf(headers <= 1 && strings.IndexAny(line, "+|│┌├└") == 0)
	}
}
