package syntaxfix

import (
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// An entry is a line of YAML that holds a key, a list item or both.
type entry struct {
	line, last int // last is beyond line if a block scalar follows
	indent     int
	dash       int // the width of "- ", or 0
	key, value string
	valueAt    int // the offset of the value behind the indentation
	tabbed     bool
}

func (e *entry) isFlag() bool { return e.key == "" && strings.HasPrefix(e.value, "--") }

var (
	yamlEntry = lazyregexp.New(`^(- +)?(?:([\w/][\w./-]*|"[^"]*"|'[^']*') *:(?:[ \t]+|$))?` +
		`(?:#.*|("(?:[^"\\]|\\.)*"|'(?:[^']|'')*'|.*?)(?:[ \t]+#.*)?)$`)
	// yamlPrefix matches the part of a line in which a space is syntax and not a part of a value.
	yamlPrefix    = lazyregexp.New(`^[\t\p{Zs}]*(?:-[\t\p{Zs}]+)?(?:[\w./-]+:[\t\p{Zs}]+)?`)
	oddSpace      = lazyregexp.New(`[^ \P{Zs}]`)
	dashNoSpace   = lazyregexp.New(`^-(?:--[a-z]|[a-zA-Z]+:(?: |$))`)
	flagNoDash    = lazyregexp.New(`^--[a-z][\w-]*(?:=\S*)?(?: +#.*)?$`)
	colonNoSpace  = lazyregexp.New(`^(?:- +)?([a-zA-Z]+):[^\s:]`)
	quotableFlag  = lazyregexp.New(`^--[\w-]+=[^"'\\]*$`)
	readAsMapping = lazyregexp.New(`:(?:\s|$)`)
	// Only the scalars whose text is certain are listed. For example, 010 and 1e3 are not.
	readAsNonString = lazyregexp.New(`^(?:true|false|0|[1-9]\d*)$`)
)

// correctYAML corrects each line by itself, and then looks for the indentation that the lines must have.
func correctYAML(f Format, text string, done *changes) string {
	lines := strings.SplitAfter(text, "\n")
	s := &search{schema: schemaOf(f, text)}
	entries := s.schema.read(lines, done)
	if len(entries) == 0 {
		return ""
	}
	var readings [][]entry
	for _, untabbed := range TabReadings([]byte(strings.Join(lines, ""))) {
		spaced, reading := strings.Split(string(untabbed), "\n"), slices.Clone(entries)
		for i, e := range reading {
			reading[i].indent = len(leadOf(spaced[e.line]))
		}
		if !slices.ContainsFunc(readings, func(r []entry) bool { return slices.Equal(r, reading) }) {
			readings = append(readings, reading)
		}
	}
	for at := s.only(readings); at != nil; at = at.before {
		if s.schema.isDoubtful(at, len(readings) > 1) || !at.write(lines, done) {
			return ""
		}
	}
	out := strings.Join(lines, "")
	if _, err := yaml.YAMLToJSONStrict([]byte(out)); err != nil || s.best == nil {
		return ""
	}
	return out
}

// isDoubtful reports whether a place is too much of a guess in a file that has no schema to confirm it.
func (s *schema) isDoubtful(at *place, hasTabs bool) bool {
	if s.root != nil {
		return false
	}
	unindentsTab := at.entry.tabbed && at.level.parent == nil && !s.keys[at.entry.key]
	followsEmptyKey := at.before != nil && at.before.opens() && at.level.depth <= at.before.level.depth
	return unindentsTab || followsEmptyKey || hasTabs && at.shift != 0 && !at.entry.tabbed
}

// write gives the entry's line the indentation and the quotes that its place requires.
func (at *place) write(lines []string, done *changes) bool {
	e := at.entry
	line := strings.TrimLeft(lines[e.line], " \t")
	isMapping := e.isFlag() && readAsMapping().MatchString(e.value)
	if e.isFlag() && strings.Contains(e.value, " - -") || isMapping && !quotableFlag().MatchString(e.value) {
		return false
	}
	if isMapping || at.isString && readAsNonString().MatchString(e.value) {
		line = line[:e.valueAt] + `"` + e.value + `"` + line[e.valueAt+len(e.value):]
		if isMapping {
			done.add(quoteFlag, e.line)
		} else {
			done.add(quoteValue, e.line)
		}
	}
	if e.tabbed {
		done.add(replaceTabs, e.line)
	} else if at.shift != 0 {
		done.add(reindent, e.line)
	}
	lines[e.line] = indented(line, e.indent+at.shift)
	for i := e.line + 1; i <= e.last && at.shift != 0; i++ {
		if text := strings.TrimLeft(lines[i], " "); strings.TrimRight(text, "\r\n") != "" {
			lines[i] = strings.Repeat(" ", max(0, len(lines[i])-len(text)+at.shift)) + text
			done.add(reindent, i)
		}
	}
	return true
}

// read corrects the spaces and dashes in the lines, and returns their entries. It returns nil if it does not
// understand a line. For example, the lines of a wrapped value must not be mistaken for entries.
func (s *schema) read(lines []string, done *changes) (entries []entry) {
	for i := 0; i < len(lines); i++ {
		prefix := yamlPrefix().FindString(lines[i])
		if oddSpace().MatchString(prefix) {
			lines[i] = oddSpace().ReplaceAllString(prefix, " ") + lines[i][len(prefix):]
			done.add(replaceSpaces, i)
		}
		if isBlankOrComment(lines[i]) || len(entries) == 0 && strings.TrimSpace(lines[i]) == "---" {
			if isTabbed(lines[i]) {
				lines[i] = strings.ReplaceAll(leadOf(lines[i]), "\t", "  ") + strings.TrimLeft(lines[i], " \t")
				done.add(replaceTabs, i)
			}
			continue
		}
		lead, text := leadOf(lines[i]), strings.Trim(lines[i], " \t\r\n")
		rest := lines[i][len(lead)+len(text):]
		// After an item with several words, such as a shell command, a flag may continue that item.
		mayAddFlag := len(entries) > 0 && !strings.Contains(entries[len(entries)-1].value, " ")
		switch m := colonNoSpace().FindStringSubmatchIndex(text); {
		case strings.HasPrefix(text, "-\t"):
			text = "- " + strings.TrimLeft(text[1:], " \t")
			done.add(replaceTabs, i)
		case dashNoSpace().MatchString(text):
			text = "- " + text[1:]
			done.add(addSpace, i)
		case flagNoDash().MatchString(text) && mayAddFlag:
			text = "- " + text
			done.add(addDash, i)
		case m != nil && s.keys[text[m[2]:m[3]]] && (text[0] != '-' || text[m[2]:m[3]] == "name" || text[m[2]:m[3]] == "mountPath"):
			text = text[:m[3]+1] + " " + text[m[3]+1:]
			done.add(addSpace, i)
		}
		lines[i] = lead + text + rest
		m := yamlEntry().FindStringSubmatchIndex(text)
		if m == nil || m[2] < 0 && m[4] < 0 {
			return nil
		}
		group := func(n int) string { return text[max(m[2*n], 0):max(m[2*n+1], 0)] }
		e := entry{line: i, last: i, dash: len(group(1)), key: strings.Trim(group(2), `"'`), value: group(3), valueAt: m[6], tabbed: isTabbed(lead)}
		if !isComplete(e.value) || e.key == "" && e.value == "" {
			return nil
		}
		if strings.IndexAny(e.value, "|>") == 0 {
			if e.last = endOfBlockScalar(lines, i); e.last == i || e.tabbed {
				return nil
			}
		}
		entries, i = append(entries, e), e.last
	}
	return entries
}

// isComplete reports whether a value ends in its line, and has no anchor, alias or tag.
func isComplete(value string) bool {
	if value == "" {
		return true
	}
	if i := strings.IndexByte(`"'[{`, value[0]); i >= 0 {
		return len(value) > 1 && value[len(value)-1] == `"']}`[i]
	}
	return strings.IndexAny(value, "&*!") != 0 && !strings.HasPrefix(value, "- ")
}

// endOfBlockScalar returns the last line of the text that follows the "|" or ">" in the line header.
func endOfBlockScalar(lines []string, header int) int {
	last, least := header, len(leadOf(lines[header]))+1
	for i := header + 1; i < len(lines); i++ {
		if strings.TrimSpace(lines[i]) == "" {
			continue
		}
		indent := len(lines[i]) - len(strings.TrimLeft(lines[i], " "))
		if indent < least {
			break
		}
		if last == header {
			least = indent
		}
		last = i
	}
	return last
}
