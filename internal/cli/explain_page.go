package cli

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

var (
	markdownLink = lazyregexp.New(`\[([^\]]+)\]\((http[^)]+)\)`)
	listMarker   = lazyregexp.New(`^(?:- |\d+\. )`)
)

// drawPage draws a check's Markdown page, with what to do first. Without a conclusion, the page's first paragraph is the headline.
func drawPage(s *layout.Screen, page, conclusion string) {
	const heading = "\n## "
	sections := strings.Split(strings.Replace(page, heading+"Facts\n", heading+"Data that it reads (ktriage facts shows it)\n", 1), heading)
	id, lead, _ := strings.Cut(strings.TrimPrefix(sections[0], "# "), "\n")
	if conclusion == "" {
		conclusion, lead, _ = strings.Cut(strings.TrimSpace(lead), "\n\n")
	}
	s.Headline(layout.Code, id, conclusion)
	s.Gap()
	sections[0] = strings.TrimPrefix(strings.TrimSpace(lead), conclusion+".") // a page may start with the same sentence
	if i := slices.IndexFunc(sections, func(text string) bool { return strings.HasPrefix(text, "What to do\n") }); i > 0 {
		action := sections[i]
		sections = slices.Insert(slices.Delete(sections, i, i+1), 1, action)
	}
	drawMarkdown(s, strings.Join(sections, heading))
}

// drawMarkdown wraps paragraphs and lists, and indents them below their headings. Code and tables keep their lines, so
// that commands can be copied.
func drawMarkdown(s *layout.Screen, markdown string) {
	var words []string
	indent, marker, fenced := "", "", false
	flush := func() {
		if len(words) > 0 {
			s.Hang(indent+marker, layout.Plain, markdownLink().ReplaceAllString(strings.Join(words, " "), "$1 <$2>"))
		}
		words, marker = nil, ""
	}
	for line := range strings.SplitSeq(strings.TrimSpace(markdown), "\n") {
		switch item := listMarker().FindString(line); {
		case strings.HasPrefix(line, "```"):
			flush()
			fenced = !fenced
		case fenced:
			s.Raw("    " + s.Paint(layout.Code, line))
		case line == "":
			flush()
			s.Gap()
		case line[0] == '#':
			flush()
			s.Gap()
			s.Text(layout.Strong, strings.TrimLeft(line, "# "))
			indent = "  "
		case line[0] == '|':
			flush()
			s.Raw(indent + s.Paint(layout.Plain, line))
		case strings.HasPrefix(line, "    "):
			flush()
			s.Raw(s.Paint(layout.Code, line))
		case item != "":
			flush()
			marker, words = item, strings.Fields(line[len(item):])
		default:
			words = append(words, strings.Fields(line)...)
		}
	}
	flush()
}
