package part

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Missing is data that could not be read, with the reason and what would help.
type Missing struct{ What, Why, Hint string }

// Unknown adds a sentence for each reason why data is missing. It gives each hint once.
func Unknown(s *layout.Screen, all []Missing) {
	var reasons []Missing
	names := map[string][]string{}
	for _, m := range all {
		if names[m.Why] == nil {
			reasons = append(reasons, m)
		}
		names[m.Why] = append(names[m.Why], m.What)
	}
	label, hinted := "Unknown", map[string]bool{}
	for _, m := range reasons {
		const mostNames = 6
		s.Row(label, "There is no data on "+checks.List(names[m.Why], mostNames)+".", layout.Sentence(Reason(m.Why)))
		if !hinted[m.Hint] {
			Hint(s, "", m.Hint)
		}
		label, hinted[m.Hint] = "", true
	}
}
