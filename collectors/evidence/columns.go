package evidence

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/segment"
)

// layouts are the tables whose rows are recognised by their shape, with kubectl's order of columns.
var layouts = []struct {
	resource string
	marks    []string // the columns that identify the table
	columns  []string // NAMESPACE may be missing
	row      func() *regexp.Regexp
}{
	{"pods", []string{"READY", "STATUS"}, []string{"NAMESPACE", "NAME", "READY", "STATUS", "RESTARTS", "AGE"}, podRow},
	{"nodes", []string{"STATUS", "ROLES"}, []string{"NAME", "STATUS", "ROLES", "AGE", "VERSION"}, nodeRow},
}

// readAnyColumns reads a table. One of pods or nodes that yields no row must not pass for healthy.
func (e *Evidence) readAnyColumns(in *input, text string) error {
	text, unread := inUsualColumns(withoutWatchEvents(text))
	before := len(e.messages)
	err := e.readTable(in, text)
	if named := in.doc.Command.Resource; unread != "" && len(e.messages) == before && strings.HasPrefix(unread, named) {
		in.file.note(fmt.Errorf("line %d: no row of this table could be read; for %[2]s, use the unchanged output of kubectl get %[2]s",
			in.doc.Line, unread))
	}
	return err
}

// inUsualColumns rewrites a table of pods or nodes that has other columns than kubectl's, as
// from k9s. If it lacks a column, or no row has the right shape, unread is its resource.
func inUsualColumns(text string) (usual, unread string) {
	first, rest, _ := strings.Cut(text, "\n")
	if first = strings.TrimSpace(first); !segment.IsTableHeader(first) {
		return text, ""
	}
	header := columns(first)
	if i := slices.IndexFunc(header, func(c column) bool { return c.name == "ROLE" }); i >= 0 {
		header[i].name = "ROLES"
	}
	lacks := func(name string) bool {
		return !slices.ContainsFunc(header, func(c column) bool { return c.name == name })
	}
	for _, layout := range layouts {
		if slices.ContainsFunc(layout.marks, lacks) {
			continue
		}
		names := slices.DeleteFunc(slices.Clone(layout.columns), lacks)
		out, read, rows := strings.Split(text, "\n"), 0, 0
		for n, line := range lines(rest) {
			if line = strings.TrimSpace(line); segment.IsTableHeader(line) {
				break
			}
			if layout.row().MatchString(line) {
				return text, ""
			}
			row, values := cells(header, line), []string{}
			for _, name := range names {
				values = append(values, cmp.Or(row[name], "<none>"))
			}
			if line = strings.Join(values, "   "); layout.row().MatchString(line) {
				out[n+1] = line
				read++
			}
			if layout.resource == "nodes" || strings.Contains(row["READY"], "/") { // other kinds have True there
				rows++
			}
		}
		if read > 0 {
			out[0] = strings.Join(names, "   ")
			return strings.Join(out, "\n"), ""
		}
		if rows > 0 {
			return text, layout.resource
		}
	}
	return text, ""
}
