package part

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// barWidth is that of the whole latency.
const barWidth = 20

// Row writes lines beside a label. A command stays on one line, however long, to be copied whole.
func Row(s *layout.Screen, label string, lines ...answer.Line) {
	var stageWidth int
	for _, line := range lines {
		if line.Seconds > 0 {
			stageWidth = max(stageWidth, term.Columns(term.Clean(line.Text)))
		}
	}
	for _, line := range lines {
		lead := s.Label(label)
		label = ""
		if line.Seconds > 0 {
			s.Raw(fmt.Sprintf("%s%s  %5s  %s", lead, term.Pad(term.Clean(line.Text), stageWidth), checks.Seconds(line.Seconds), layout.Bar(line.Share, barWidth)))
			continue
		}
		if line.Number > 0 {
			lead += fmt.Sprintf("%d. ", line.Number)
		}
		if line.Status != nil {
			lead += s.Paint(Tone(*line.Status), State(*line.Status)) + "  "
		}
		for _, text := range slices.Concat([]string{line.Text}, line.Details) {
			if text != "" {
				s.Hang(lead, layout.Plain, text)
				lead = term.Pad("", term.Columns(lead))
			}
		}
		for text := range strings.Lines(line.YAML) {
			s.Raw(lead + "    " + s.Paint(layout.Plain, strings.TrimSuffix(text, "\n")))
		}
		if line.Command != "" {
			s.Raw(lead + "  " + s.Paint(layout.Code, line.Command))
		}
	}
}
