// Package termsvg draws a command's coloured output as an SVG picture of a terminal, for the documentation.
// The same output always gives the same bytes, so a test can tell that a picture is stale.
package termsvg

import (
	"fmt"
	"html"
	"regexp"
	"strings"

	"github.com/ktriage/ktriage/internal/ui/term"
)

// The geometry, in pixels. Most monospaced fonts are 0.6 times as wide as their size.
const (
	fontSize   = 15
	cellWidth  = 9
	cellHeight = 21
	margin     = 20
	minColumns = 80
)

const (
	background = "#12161c"
	foreground = "#e4e8ee"
)

// colours maps the SGR parameters that ktriage writes to the dark theme of its HTML report.
var colours = map[string]string{"31": "#ff7a80", "32": "#63d07f", "33": "#f0b849", "35": "#c29bff", "36": "#6fd3e0"}

// phrase matches words that are separated by single spaces. SVG collapses longer gaps, so each phrase is placed on its own.
var phrase = regexp.MustCompile(`\S+( \S+)*`)

// A style is the state that SGR escape sequences set.
type style struct {
	colour      string
	bold, faint bool
}

// Render returns a picture of a prompt with the command, followed by its output.
// It returns an error for an escape sequence that it cannot draw.
func Render(command, output string) ([]byte, error) {
	lines := strings.Split("\x1b[2m$\x1b[0m "+command+"\n"+strings.TrimRight(output, "\n"), "\n")
	var body strings.Builder
	columns := minColumns
	for row, line := range lines {
		if err := drawLine(&body, row, line); err != nil {
			return nil, fmt.Errorf("draw %q: %w", line, err)
		}
		columns = max(columns, term.Columns(line))
	}
	width, height := 2*margin+columns*cellWidth, 2*margin+len(lines)*cellHeight
	return fmt.Appendf(nil, `<svg xmlns="http://www.w3.org/2000/svg" width="%[1]d" height="%[2]d" viewBox="0 0 %[1]d %[2]d" role="img">
<title>%[3]s</title>
<rect width="%[1]d" height="%[2]d" rx="8" fill="%[4]s"/>
<g font-family="ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace" font-size="%[5]d" fill="%[6]s">
%[7]s</g>
</svg>
`, width, height, html.EscapeString(command), background, fontSize, foreground, body.String()), nil
}

// drawLine gives each phrase its position and its length, so that columns line up in any font.
func drawLine(w *strings.Builder, row int, line string) error {
	var s style
	column := 0
	for params, text := range term.Spans(line) {
		if err := s.apply(params); err != nil {
			return err
		}
		for _, at := range phrase.FindAllStringIndex(text, -1) {
			words := text[at[0]:at[1]]
			x := margin + (column+term.Columns(text[:at[0]]))*cellWidth
			y := margin + row*cellHeight + fontSize
			fmt.Fprintf(w, `<text x="%d" y="%d" textLength="%d"%s>%s</text>`+"\n",
				x, y, term.Columns(words)*cellWidth, s.attributes(), html.EscapeString(words))
		}
		column += term.Columns(text)
	}
	return nil
}

func (s *style) apply(params string) error {
	for param := range strings.SplitSeq(params, ";") {
		switch param {
		case "", "0":
			*s = style{}
		case "1":
			s.bold = true
		case "2":
			s.faint = true
		case "22":
			s.bold, s.faint = false, false
		default:
			colour, ok := colours[param]
			if !ok {
				return fmt.Errorf("unknown SGR parameter %q", param)
			}
			s.colour = colour
		}
	}
	return nil
}

func (s style) attributes() string {
	var attributes string
	if s.colour != "" {
		attributes += ` fill="` + s.colour + `"`
	}
	if s.bold {
		attributes += ` font-weight="bold"`
	}
	if s.faint {
		attributes += ` opacity="0.65"`
	}
	return attributes
}
