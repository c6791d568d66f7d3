package fixview

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// Output adds what a command has printed, as it is, below a lead.
func Output(s *layout.Screen, lead, text string) {
	for line := range strings.Lines(text) {
		s.Raw(lead + s.Paint(layout.Plain, strings.TrimSuffix(line, "\n")))
	}
}

// Abridged adds what a command has printed, beside a painted lead. Its clauses become sentences. A unified diff keeps every
// changed line, and one unchanged line on each side. Identical passages are counted. A command or an indented line is not wrapped.
func Abridged(s *layout.Screen, lead, text string) {
	for _, line := range abridge(text) {
		item, isItem := strings.CutPrefix(line.text, "- ")
		switch {
		case line.role != prose, strings.HasPrefix(line.text, " "), strings.Contains(line.text, "ktriage fix "):
			s.Raw(lead + s.Paint(layout.Plain, line.text))
		case isItem:
			s.Hang(lead+"- ", layout.Plain, item)
		default:
			s.Hang(lead, layout.Plain, layout.Sentence(line.text))
		}
		lead = term.Pad("", term.Columns(lead))
	}
}

// A role says what a line of a command's output is.
type role int

const (
	prose     role = iota
	heading        // of the diff of one file or object
	changed        // it is removed or added
	unchanged      // also the mark for lines that are left out
)

type outputLine struct {
	text string
	role role
}

// abridge splits a text into lines, and shortens the unified diffs in it.
func abridge(text string) (lines []outputLine) {
	rest := splitLines(text)
	for len(rest) > 0 {
		if !startsDiff(rest) {
			lines = append(lines, outputLine{rest[0], prose})
			rest = rest[1:]
			continue
		}
		end := 3
		for end < len(rest) && continuesDiff(rest[end]) && !startsDiff(rest[end:]) {
			end++
		}
		lines = append(lines, outputLine{diffHeading(rest[0], rest[1]), heading})
		lines = append(lines, joinPassages(nearChanges(rest[3:end]))...)
		rest = rest[end:]
	}
	return lines
}

func splitLines(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
}

func startsDiff(lines []string) bool {
	return len(lines) >= 3 && strings.HasPrefix(lines[0], "--- ") && strings.HasPrefix(lines[1], "+++ ") && strings.HasPrefix(lines[2], "@@ ")
}

func continuesDiff(line string) bool { return strings.ContainsAny(line[:1], " +-@") }

func isChange(line string) bool { return strings.ContainsAny(line[:1], "+-") }

// diffHeading takes the place of the two lines that name the old and the new file.
func diffHeading(oldLine, newLine string) string {
	oldName, newName := oldLine[len("--- "):], newLine[len("+++ "):]
	switch {
	case oldName == "/dev/null":
		return "Creates " + strings.TrimSuffix(newName, " (server-side dry run)") + ":"
	case newName == "/dev/null":
		return "Deletes " + oldName + ":"
	case newName == oldName, strings.HasPrefix(newName, oldName+" "):
		return "In " + oldName + ":"
	}
	return "From " + oldName + " to " + newName + ":"
}

// nearChanges returns the passages of some hunks: the changed lines, with their neighbours.
func nearChanges(hunks []string) (passages [][]outputLine) {
	hasGap := true
	for i, line := range hunks {
		neighbourhood := hunks[max(0, i-1):min(len(hunks), i+2)]
		if strings.HasPrefix(line, "@") || !slices.ContainsFunc(neighbourhood, isChange) {
			hasGap = true
			continue
		}
		if hasGap {
			passages, hasGap = append(passages, nil), false
		}
		role, last := unchanged, len(passages)-1
		if isChange(line) {
			role = changed
		}
		passages[last] = append(passages[last], outputLine{line, role})
	}
	return passages
}

// joinPassages marks each gap between passages. Of identical ones in a row, such as one for each of twenty webhooks, it shows the first.
func joinPassages(passages [][]outputLine) (lines []outputLine) {
	for len(passages) > 0 {
		same := 1
		for same < len(passages) && slices.Equal(passages[same], passages[0]) {
			same++
		}
		if len(lines) > 0 {
			lines = append(lines, outputLine{" …", unchanged})
		}
		lines = append(lines, passages[0]...)
		if same > 1 {
			lines = append(lines, outputLine{" … and the same in " + checks.Count(same-1, "more place"), changed})
		}
		passages = passages[same:]
	}
	return lines
}

// changedLines returns a preview without its unchanged lines, which differ from node to node.
func changedLines(diff string) (text string) {
	for _, line := range abridge(diff) {
		if line.role != unchanged {
			text += line.text + "\n"
		}
	}
	return text
}

// withoutOnlyHeading is changedLines without the name of what is edited, if that is a single file or object.
func withoutOnlyHeading(diff string) string {
	text := changedLines(diff)
	first, rest, _ := strings.Cut(text, "\n")
	isHeading := func(line outputLine) bool { return line.role == heading }
	if lines := abridge(diff); strings.HasPrefix(first, "In ") && isHeading(lines[0]) && !slices.ContainsFunc(lines[1:], isHeading) {
		return rest
	}
	return text
}

// paragraphs splits notes. The lines of a diff, and indented ones, belong to the note before them.
func paragraphs(notes string) (all []string) {
	for _, line := range splitLines(notes) {
		if len(all) > 0 && continuesDiff(line) {
			all[len(all)-1] += "\n" + line
		} else {
			all = append(all, line)
		}
	}
	return all
}
