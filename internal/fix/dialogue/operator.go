package dialogue

import (
	"context"
	"strings"

	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// An operator implements [sequence.Operator] on the console.
type operator struct{ *Loop }

func (o operator) Begin(record *sequence.Record, step int) {
	title := fixview.Title(record.Steps[step].Remedy)
	if record.Stage == sequence.Undoing {
		title = "Undo: " + title
	}
	o.print(func(s *layout.Screen) { s.Hang(fixview.Counter(step+1, len(record.Steps)), layout.Plain, title) })
}

func (o operator) End(record *sequence.Record, step int, output string) {
	indent := strings.Repeat(" ", len(fixview.Counter(step+1, len(record.Steps))))
	o.print(func(s *layout.Screen) {
		for line := range strings.Lines(output) {
			switch line = strings.TrimSuffix(line, "\n"); {
			case strings.HasPrefix(line, " "), strings.Contains(line, "ktriage fix "): // a list or a command
				fixview.Output(s, indent, line)
			default:
				s.Hang(indent, layout.Plain, line)
			}
		}
	})
}

func (o operator) Show(preview string) {
	o.print(func(s *layout.Screen) { fixview.Output(s, "", preview) })
}

// Reconfirm needs no answer under --yes, which confirms the report's plan and not a preview. But --yes does not cover
// a change that somebody else has made in the meantime.
func (o operator) Reconfirm(ctx context.Context, preview string, d sequence.Difference) bool {
	reason := "This step would do something that the preview did not show:"
	if d == sequence.Overtaken {
		reason = "What this step edits has changed since the preview. It would now do this:"
	}
	o.draw(func(s *layout.Screen) {
		s.Text(layout.Warning, reason)
		fixview.Output(s, "", preview)
	})
	if o.Yes {
		return d != sequence.Overtaken
	}
	return o.Console.Ask(ctx, "Continue?")
}

func (o operator) Decide(ctx context.Context, question string) bool {
	if !o.Interactive {
		return false
	}
	o.Console.EraseProgress()
	return o.Console.Ask(ctx, layout.Capitalize(question))
}
