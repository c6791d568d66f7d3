package content

import (
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2/unstable"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A tomlEntry is a table's header, or a key with its value.
type tomlEntry struct {
	name     string // the whole dotted key
	isHeader bool
	lines    span // with a trailing comment and the line ending
	value    span
}

// tomlEntries lists the entries of a valid document.
func tomlEntries(src []byte) (all []tomlEntry) {
	var parser unstable.Parser
	text, table := string(src), ""
	for parser.Reset(src); parser.NextExpression(); {
		node := parser.Expression()
		entry, key := tomlEntry{isHeader: node.Kind != unstable.KeyValue}, span{from: len(text)}
		if !entry.isHeader {
			entry.name = table
		}
		for parts := node.Key(); parts.Next(); {
			raw := parts.Node().Raw
			entry.name, key = joinKey(entry.name, string(parts.Node().Data)), span{min(key.from, int(raw.Offset)), int(raw.Offset + raw.Length)}
		}
		end := key.to
		if entry.isHeader {
			table = entry.name
		} else {
			end = int(node.Raw.Offset + node.Raw.Length)
			entry.value = span{end - len(strings.TrimLeft(text[key.to:end], " \t=")), end}
		}
		rest, _, _ := strings.Cut(text[end:], "\n")
		entry.lines = span{strings.LastIndexByte(text[:key.from], '\n') + 1, min(end+len(rest)+1, len(text))}
		all = append(all, entry)
	}
	return all
}

var lastKey = lazyregexp.New(`^(?:(.*)\.)?("[^"]*"|[^."]+)$`)

// SetTOML sets a key of a container runtime's configuration, or removes it if the value is empty. The rest of the text stays.
// A table goes with its last key, because containerd takes an empty table of a runtime handler for one without a type.
func SetTOML(src []byte, key, value string) ([]byte, error) {
	before, err := TOMLKeys(src)
	if err != nil {
		return nil, err
	}
	text, entries, written := string(src), tomlEntries(src), literal(value, before[key])
	without := func(s span) string { return text[:s.from] + text[s.to:] }
	switch i := slices.IndexFunc(entries, func(e tomlEntry) bool { return e.name == key && !e.isHeader }); {
	case i >= 0 && value != "":
		text = text[:entries[i].value.from] + written + text[entries[i].value.to:]
	case i >= 0:
		text = without(entries[i].lines)
		if isLast := i+1 == len(entries) || entries[i+1].isHeader; isLast && i > 0 && entries[i-1].isHeader {
			text = without(entries[i-1].lines)
		}
	case value != "":
		text = addTOML(text, entries, key, written)
	}
	return []byte(text), checkOnly(before, []byte(text), TOMLKeys, key, value)
}

// addTOML writes a new key first in its table. It appends the table if there is none.
func addTOML(text string, entries []tomlEntry, key, written string) string {
	parts := lastKey().FindStringSubmatch(key)
	if parts == nil {
		return text
	}
	newline := "\n"
	if strings.Contains(text, "\r\n") {
		newline = "\r\n"
	}
	table, line := parts[1], parts[2]+" = "+written+newline
	at := len(text)
	switch i := slices.IndexFunc(entries, func(e tomlEntry) bool { return e.name == table && e.isHeader }); {
	case i >= 0:
		next := text[entries[min(i+1, len(entries)-1)].lines.from:]
		at, line = entries[i].lines.to, next[:len(next)-len(strings.TrimLeft(next, " \t"))]+line
	case table != "":
		line = newline + "[" + table + "]" + newline + line
	case len(entries) > 0:
		at = entries[0].lines.from
	}
	if at > 0 && text[at-1] != '\n' {
		line = newline + line
	}
	return text[:at] + line + text[at:]
}
