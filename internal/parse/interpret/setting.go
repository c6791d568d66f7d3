package interpret

import (
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
)

// Setting returns what a message rejects of a program's settings, as an attribute of a finding. The value is
// empty if it rejects nothing, or does not say what.
func (m Match) Setting() (condition.Key, string) {
	flag := strings.TrimLeft(m.Entities["flag"], "-")
	switch kind, blames := m.Condition(); {
	case m.Entry.ID == "unknown-flag":
		return condition.UnknownFlag, flag
	case m.Entry.ID == "unknown-feature-gate", m.Entry.ID == "locked-feature-gate":
		return condition.RejectedGate, m.Entities["gate"]
	case m.Entry.ID == "config-version":
		return condition.RejectedAPI, m.Entities["version"]
	case kind == condition.FileMissing, blames == condition.FileMissing:
		return condition.MissingFile, m.Entities["path"]
	}
	return condition.InvalidFlag, flag
}
