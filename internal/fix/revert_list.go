package fix

import (
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// A listedChange is one entry of the list.
type listedChange struct {
	Summaries []string // one for each setting
	// Source is where the good state comes from.
	Source string
	// Refusal says why the change is not taken back. If it is empty, Command does that.
	Refusal, Command string
}

// drawChanges draws the changes.
func drawChanges(s *layout.Screen, all []listedChange) *layout.Screen {
	possible := 0
	for _, c := range all {
		if c.Refusal == "" {
			possible++
		}
	}
	if possible == 0 {
		s.Headline(layout.Strong, "CHANGES", "No change was found that ktriage can take back")
	} else {
		s.Headline(layout.Strong, "CHANGES", phrase.Counted(possible, "change", "changes")+" can be taken back")
	}
	for _, c := range all {
		s.Gap()
		var sentences []string
		for _, summary := range c.Summaries {
			sentences = append(sentences, layout.Sentence(summary))
		}
		s.Row("Change", sentences...)
		if c.Refusal != "" {
			s.Row("", layout.Sentence("ktriage does not take it back, because "+c.Refusal))
			continue
		}
		s.Row("", "To restore the values from "+c.Source+", run:")
		s.Command("", c.Command)
	}
	s.Gap()
	if len(all) == 0 {
		s.Text(layout.Plain, "The files of a node are compared only as root on that node, or with --ssh.")
	} else {
		s.Text(layout.Plain, "A change may be deliberate. ktriage doctor says which one causes a problem.")
	}
	return s
}
