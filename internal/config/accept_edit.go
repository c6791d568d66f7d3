package config

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/xhit/go-str2duration/v2"
	"go.yaml.in/yaml/v4"

	"github.com/ktriage/ktriage/internal/report"
)

// WithAcceptance returns a file's content with one more accepted problem. That replaces an entry with the same ID and server.
// All other lines stay as they are.
func WithAcceptance(file string, content []byte, a report.Acceptance) ([]byte, error) {
	isReplaced := func(old report.Acceptance) bool { return old.ID == a.ID && old.Server == a.Server }
	return editAccepted(file, content, isReplaced, entryLines(a))
}

// WithoutAcceptance returns a file's content without the accepted problem that has an ID. Several clusters can have that ID,
// and it does not choose between them.
func WithoutAcceptance(file string, content []byte, id string) ([]byte, error) {
	var places []string
	edited, err := editAccepted(file, content, func(old report.Acceptance) bool {
		if old.ID == id {
			places = append(places, old.From+" ("+old.Server+")")
		}
		return old.ID == id
	}, nil)
	switch {
	case err != nil:
		return nil, err
	case len(places) == 0:
		return nil, fmt.Errorf("%s has no accepted problem with the ID %q", file, id)
	case len(places) > 1:
		return nil, fmt.Errorf("%d clusters have accepted %s; delete the right entry by hand: %s", len(places), id, strings.Join(places, ", "))
	}
	return edited, nil
}

func editAccepted(file string, content []byte, isRemoved func(report.Acceptance) bool, entry []string) ([]byte, error) {
	before, err := Parse(file, content)
	if err != nil {
		return nil, err
	}
	lines, kept := slices.Collect(strings.Lines(string(content))), len(before.Accepted)
	key, list, margin := findAccepted(content)
	for i, a := range slices.Backward(before.Accepted) {
		if item := list.Content[i]; isRemoved(a) && lastLine(item) <= len(lines) {
			lines, kept = slices.Delete(lines, item.Line-1, lastLine(item)), kept-1
		}
	}
	if len(entry) > 0 {
		lines, kept = insertEntry(lines, entry, key, list, margin), kept+1
	}
	edited := []byte(strings.Join(lines, ""))
	if after, err := Parse(file, edited); err != nil || len(after.Accepted) != kept || !differOnlyInAccepted(content, edited) {
		return nil, fmt.Errorf("%s has a layout that ktriage cannot edit, such as JSON or a list in brackets; write it as plain block YAML", file)
	}
	return edited, nil
}

// findAccepted returns the key and value of the accepted problems, or nil, and the indentation of the top-level keys.
func findAccepted(content []byte) (key, list *yaml.Node, margin int) {
	var doc yaml.Node
	if yaml.Unmarshal(content, &doc) != nil || len(doc.Content) == 0 || len(doc.Content[0].Content) == 0 {
		return nil, nil, 0
	}
	top := doc.Content[0].Content
	for i := 0; i+1 < len(top); i += 2 {
		if top[i].Value == acceptedKey {
			key, list = top[i], top[i+1]
		}
	}
	return key, list, top[0].Column - 1
}

func lastLine(n *yaml.Node) int {
	last := n.Line
	for _, child := range n.Content {
		last = max(last, lastLine(child))
	}
	return last
}

// insertEntry puts an entry first in the list, where no comment can belong to it.
func insertEntry(lines, entry []string, key, list *yaml.Node, margin int) []string {
	end := "\n"
	if len(lines) > 0 && strings.HasSuffix(lines[0], "\r\n") {
		end = "\r\n"
	}
	if n := len(lines) - 1; n >= 0 && !strings.HasSuffix(lines[n], "\n") {
		lines[n] += end
	}
	at := len(lines) + 1
	switch {
	case key == nil:
		lines = append(lines, strings.Repeat(" ", margin)+acceptedKey+":"+end)
	case key.Line > len(lines):
		return lines
	case len(list.Content) == 0:
		at = key.Line
		lines[at-1] = strings.Replace(lines[at-1], " []", "", 1)
	default:
		at, margin = key.Line, list.Column-1
	}
	var added []string
	for _, line := range entry {
		added = append(added, strings.Repeat(" ", margin)+line+end)
	}
	return slices.Insert(lines, at, added...)
}

func differOnlyInAccepted(a, b []byte) bool {
	rest := func(content []byte) map[string]any {
		var all map[string]any
		_ = yaml.Unmarshal(content, &all) // Parse has read it
		if delete(all, acceptedKey); len(all) == 0 {
			return nil
		}
		return all
	}
	return reflect.DeepEqual(rest(a), rest(b))
}

// entryLines writes each value on one line. Go's quoted strings are valid in YAML.
func entryLines(a report.Acceptance) []string {
	lines := []string{"- id: " + strconv.Quote(a.ID), "  reason: " + strconv.Quote(a.Reason), "  expires: " + formatExpiry(a.Expires)}
	if a.Server != "" {
		lines = append(lines, "  server: "+strconv.Quote(a.Server))
	}
	lines = append(lines, "  at-most: "+a.AtMost.String())
	if a.Impact != "" {
		lines = append(lines, "  impact: "+string(a.Impact))
	}
	if a.Work != "" {
		lines = append(lines, "  work: "+string(a.Work))
	}
	if a.Namespaces > 1 {
		lines = append(lines, "  namespaces: "+strconv.Itoa(a.Namespaces))
	}
	lines = append(lines, "  covers:")
	for _, part := range a.Covers {
		var fields []string
		owner := part.Owner
		for _, f := range [][2]string{
			{"cause", string(part.Cause)}, {"kind", string(owner.Kind)}, {"program", string(owner.Program)},
			{"node", owner.Node}, {"namespace", owner.Namespace}, {"name", owner.Name},
		} {
			if f[1] != "" {
				fields = append(fields, f[0]+": "+strconv.Quote(f[1]))
			}
		}
		lines = append(lines, "  - {"+strings.Join(fields, ", ")+"}")
	}
	return lines
}

func formatExpiry(t time.Time) string {
	switch {
	case t.IsZero():
		return "never"
	case t.Equal(t.Truncate(24 * time.Hour)):
		return t.UTC().Add(-time.Hour).Format(time.DateOnly)
	}
	return t.UTC().Format(time.RFC3339)
}

// ParseUntil reads an expiry as the file has it, or a number of days or a duration from now, such as 30d or 12h.
func ParseUntil(s string, now time.Time) (time.Time, error) {
	const day = 24 * time.Hour
	until, err := parseExpiry(s)
	if d, notDuration := str2duration.ParseDuration(s); notDuration == nil {
		until, err = now.Add(d).Truncate(time.Second), nil
		if strings.HasSuffix(s, "d") && d > 0 {
			until = until.UTC().Truncate(day).Add(day) // the last day counts in full
		}
	}
	switch {
	case err != nil:
		return until, fmt.Errorf("%q is neither a day such as 2027-12-31, nor a duration such as 30d or 12h, nor never", s)
	case !until.IsZero() && !until.After(now):
		return until, fmt.Errorf("%s is in the past", s)
	}
	return until, nil
}
