package integration

import (
	"encoding/json"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/yuin/goldmark/v2/parser"
	goldhtml "github.com/yuin/goldmark/v2/renderer/html"

	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// rowLead matches the label, number and status before the text of a row.
var rowLead = regexp.MustCompile(`^([A-Z][a-z]+ )? +(\d\. )?([A-Z]+  )?`)

// isCommand reports whether a line of text holds one of the answer's commands, and nothing else.
func isCommand(a answer.Answer, text string) bool {
	text = rowLead.ReplaceAllString(text, "")
	for _, lines := range a.Rows {
		if slices.ContainsFunc(lines, func(line answer.Line) bool { return line.Command != "" && term.Clean(line.Command) == text }) {
			return true
		}
	}
	return false
}

func TestReportsStartWithTheAnswerAndFitAScreen(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	const columns, rows = 80, 24
	var heights []int
	for _, name := range recordings(t) {
		var r report.Report
		judgeRecording(t, recordingsDir+name+".tar.gz", &r)
		text, a, status := asText(t, &r, render.Options{}), answer.Of(&r, answer.Brief), r.Status
		if len(r.Problems) > 0 {
			status = r.Problems[0].Status
		}
		opening, _, _ := strings.Cut(text, "\n\n")
		if want := strings.ToUpper(status.String()) + " " + term.Clean(a.Headline); a.Headline == "" || unwrapped(opening) != unwrapped(want) {
			t.Errorf("%s starts with %q, want %q", name, opening, want)
		}
		for line := range strings.SplitSeq(text, "\n") {
			isOneWord := !strings.Contains(rowLead.ReplaceAllString(line, ""), " ")
			if term.Columns(line) > columns && !isOneWord && !isCommand(a, line) {
				t.Errorf("%s has a line of %d columns: %s", name, term.Columns(line), line)
			}
		}
		heights = append(heights, strings.Count(text, "\n"))
	}
	slices.Sort(heights)
	median := heights[len(heights)/2]
	t.Logf("the median of %d reports has %d lines, and the longest %d", len(heights), median, slices.Max(heights))
	if median > rows {
		t.Errorf("want a median of at most %d lines", rows)
	}
}

func TestOtherFormatsHaveEverySentenceOfTheText(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "demo", &r)
	as := func(format string) string {
		var b strings.Builder
		if err := render.Render(&b, format, &r, render.Options{Height: 1 << 20}); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	if size := len(as("markdown")); size >= 6000 {
		t.Errorf("the Markdown has %d bytes, want under 6 KB", size)
	}
	var fromMarkdown strings.Builder
	markdown := []byte(as("markdown"))
	if err := goldhtml.New().Render(&fromMarkdown, markdown, parser.New().Parse(markdown)); err != nil {
		t.Fatal(err)
	}
	var digest struct{ Answer answer.Answer }
	if err := json.Unmarshal([]byte(as("problems")), &digest); err != nil {
		t.Fatal(err)
	}
	visible := func(page string) string {
		return html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(page, ""))
	}
	for format, got := range map[string]string{
		"text": as("text"), "markdown": visible(fromMarkdown.String()), "html": visible(as("html")), "problems": strings.Join(statementsOf(digest.Answer), "\n"),
	} {
		got = unwrapped(got)
		for _, want := range statementsOf(answer.Of(&r, answer.Brief)) {
			if !strings.Contains(got, want) {
				t.Errorf("-o %s lacks %q", format, want)
			}
		}
	}
}

// statementsOf lists the sentences, commands and component states of an answer.
func statementsOf(a answer.Answer) []string {
	all := []string{a.Headline}
	for _, lines := range a.Rows.All() {
		for _, line := range lines {
			all = append(append(all, line.Text, line.Command), line.Details...)
		}
	}
	for _, c := range a.Components {
		all = append(all, c.Name, c.Instances, c.State)
	}
	return all
}
