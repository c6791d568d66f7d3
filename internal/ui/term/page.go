package term

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var (
	markdownLink = lazyregexp.New(`\[([^\]]+)\]\((http[^)]+)\)`)
	listMarker   = lazyregexp.New(`^(?:- |\d+\. )`)
)

// Page rewraps the paragraphs and lists of a Markdown page. Code and tables keep their lines, so that commands can
// be copied. With bold, headings are highlighted instead of marked.
func Page(markdown string, width int, bold bool) string {
	var out, words []string
	marker, fenced := "", false
	flush := func() {
		if len(words) > 0 {
			text := markdownLink().ReplaceAllString(strings.Join(words, " "), "$1 <$2>")
			out = append(out, Hang(marker, text, width))
		}
		words, marker = nil, ""
	}
	for line := range strings.SplitSeq(strings.TrimSpace(markdown), "\n") {
		switch m := listMarker().FindString(line); {
		case strings.HasPrefix(line, "```"):
			flush()
			fenced = !fenced
		case fenced:
			out = append(out, "    "+line)
		case bold && strings.HasPrefix(line, "#"):
			flush()
			out = append(out, "\x1b[1m"+strings.TrimLeft(line, "# ")+"\x1b[0m")
		case line == "" || line[0] == '#' || line[0] == '|' || strings.HasPrefix(line, "    "):
			flush()
			out = append(out, line)
		case m != "":
			flush()
			marker, words = m, strings.Fields(line[len(m):])
		default:
			words = append(words, strings.Fields(line)...)
		}
	}
	flush()
	return strings.Join(out, "\n") + "\n"
}

// Hang wraps text after a label, and indents the following lines to match.
func Hang(label, text string, width int) string {
	n := Columns(label)
	return label + strings.Join(Wrap(text, width-n), "\n"+strings.Repeat(" ", n))
}
