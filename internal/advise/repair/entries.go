package repair

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// restored returns a change whose good value is the one to write. For a list, that keeps the entries which are not at fault.
func restored(x drift.Drift) drift.Drift {
	if x.List.Value != "" {
		x.Good = drift.ValueOf(x.List.Value)
		x.Mounts = nil
	}
	return x
}

// restoringEntries says what the repair of a list does, or among which entries the operator has to find the fault.
func restoringEntries(x drift.Drift) string {
	const mostEntries = 4
	var parts []string
	for _, e := range x.List.Undecided {
		parts = append(parts, collectors.OneLine(setup.RedactValue(x.Setting, e.String()), 80))
	}
	if len(parts) > 0 {
		return fmt.Sprintf("take back the mistaken change to %s; no error says which one it is: %s", x.Setting, checks.List(parts, mostEntries))
	}
	for _, e := range x.List.Edits {
		from := collectors.OneLine(setup.RedactValue(x.Setting, e.From), 80)
		to := collectors.OneLine(setup.RedactValue(x.Setting, e.To), 80)
		switch {
		case to == "":
			parts = append(parts, fmt.Sprintf("remove %s from %s", from, x.Setting))
		case from == "":
			parts = append(parts, fmt.Sprintf("add %s to %s", to, x.Setting))
		default:
			parts = append(parts, fmt.Sprintf("correct %s to %s in %s", from, to, x.Setting))
		}
	}
	return strings.Join(parts, ", ") + keepingOtherEntries
}

const keepingOtherEntries = ", and keep its other entries"
