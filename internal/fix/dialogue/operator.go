package dialogue

import (
	"context"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// An operator implements [sequence.Operator] on the console.
type operator struct {
	*Loop
	// indent is that of the title of the step that runs.
	indent string
}

func (o *operator) Begin(record *sequence.Record, step int) {
	if !edit.OnlyHastens(record.Steps[step].Fix.Action) {
		o.changeBegan = o.Console.Now()
	}
	title := fixview.Title(record.Steps[step].Remedy)
	if record.Stage == sequence.Undoing {
		title = fixview.UndoTitle(record.Steps[step].Remedy)
	}
	counter := fixview.Counter(step+1, len(record.Steps))
	o.indent = strings.Repeat(" ", len(counter))
	o.print(func(s *layout.Screen) { s.Hang(counter, layout.Plain, title) })
}

func (o *operator) End(_ *sequence.Record, _ int, output string) { o.Show(output) }

func (o *operator) Show(text string) {
	o.print(func(s *layout.Screen) { o.addOutput(s, o.indent, text) })
}

func (o *operator) addOutput(s *layout.Screen, indent, text string) {
	if o.Verbose {
		fixview.Output(s, indent, text)
	} else {
		fixview.Abridged(s, indent, text)
	}
}

// Reconfirm needs no answer under --yes, which confirms the report's plan and not a preview. But --yes does not cover
// a change that somebody else has made in the meantime.
func (o *operator) Reconfirm(ctx context.Context, preview string, d sequence.Difference) bool {
	reason := "This step would do something that the preview did not show:"
	if d == sequence.Overtaken {
		reason = "What this step edits has changed since the preview. It would now do this:"
	}
	o.draw(func(s *layout.Screen) {
		s.Text(layout.Warning, reason)
		o.addOutput(s, "", preview)
	})
	if o.Yes {
		return d != sequence.Overtaken
	}
	agreed := o.Console.Ask(ctx, "Continue?")
	o.changeBegan = o.Console.Now()
	return agreed
}

func (o *operator) Decide(ctx context.Context, question string) bool {
	if !o.Interactive {
		return false
	}
	o.Console.EraseProgress()
	return o.Console.Decide(ctx, question)
}
