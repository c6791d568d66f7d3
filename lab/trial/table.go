package trial

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// WriteTable adds a Markdown table and its optional caption to a page, unless it has no rows.
func WriteTable(page *strings.Builder, caption string, rows []string, header ...string) {
	if len(rows) == 0 {
		return
	}
	if caption != "" {
		page.WriteString("\n" + caption + "\n")
	}
	page.WriteString("\n" + Header(header...) + strings.Join(rows, ""))
}

// Header is the first two lines of a table.
func Header(titles ...string) string {
	return Row(titles...) + strings.Repeat("|---", len(titles)) + "|\n"
}

// Row is one line of a table.
func Row(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |\n" }

// Cell shortens and escapes a text for a table.
func Cell(text string) string { return Escape(Shorten(text, 200)) }

// Escape keeps a text from being read as Markdown or HTML.
func Escape(text string) string {
	return strings.NewReplacer("\n", " ", `\`, `\\`, "|", `\|`, "<", "&lt;", "*", `\*`, "`", "\\`", "[", `\[`).Replace(text)
}

// Shorten cuts a text that has more characters than the limit, at a space.
func Shorten(text string, limit int) string {
	runes := []rune(text)
	if len(runes) <= limit {
		return text
	}
	text = string(runes[:limit])
	if space := strings.LastIndex(text, " "); space > 0 {
		text = text[:space]
	}
	return text + " …"
}

// A Share counts how many trials had some property.
type Share struct{ Hits, Of int }

// Add counts one trial.
func (s *Share) Add(hit bool) {
	s.Of++
	if hit {
		s.Hits++
	}
}

// String includes Wilson's 95% score interval.
func (s Share) String() string {
	if s.Of == 0 {
		return "none"
	}
	const z = 1.96
	n := float64(s.Of)
	p := float64(s.Hits) / n
	centre := (p + z*z/(2*n)) / (1 + z*z/n)
	half := z * math.Sqrt(p*(1-p)/n+z*z/(4*n*n)) / (1 + z*z/n)
	return fmt.Sprintf("%d of %d (%.0f–%.0f%%)", s.Hits, s.Of, 100*max(0, centre-half), 100*min(1, centre+half))
}

// Median is the middle value of something that each result has. There must be a result.
func Median[R any, V cmp.Ordered](results []R, value func(R) V) V {
	var values []V
	for _, r := range results {
		values = append(values, value(r))
	}
	slices.Sort(values)
	return values[len(values)/2]
}
