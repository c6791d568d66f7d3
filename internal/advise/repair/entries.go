package repair

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/sibling"
)

// restored returns a change whose good value is the one to write. For a list, that keeps the entries which are not at fault.
func restored(x sibling.Change) sibling.Change {
	if x.List.Value != "" {
		x.Good = x.List.Value
		x.Mounts = nil
	}
	return x
}

// restoringEntries says what the repair of a list does, or among which entries the operator has to find the fault.
func restoringEntries(x sibling.Change) string {
	const mostEntries = 4
	var parts []string
	for _, e := range x.List.Undecided {
		parts = append(parts, collectors.OneLine(setup.RedactValue(x.Name, e.String()), 80))
	}
	if len(parts) > 0 {
		return fmt.Sprintf("take back the mistaken change to %s; no error says which one it is: %s", x.Name, checks.List(parts, mostEntries))
	}
	for _, e := range x.List.Edits {
		from := collectors.OneLine(setup.RedactValue(x.Name, e.From), 80)
		to := collectors.OneLine(setup.RedactValue(x.Name, e.To), 80)
		switch {
		case to == "":
			parts = append(parts, fmt.Sprintf("remove %s from %s", from, x.Name))
		case from == "":
			parts = append(parts, fmt.Sprintf("add %s to %s", to, x.Name))
		default:
			parts = append(parts, fmt.Sprintf("correct %s to %s in %s", from, to, x.Name))
		}
	}
	return strings.Join(parts, ", ") + ", and keep its other entries"
}
