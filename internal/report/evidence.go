package report

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/logs"
)

// IsLogLine reports whether the evidence is the log line or message behind a finding.
func IsLogLine(e checks.Evidence) bool { return e.Fact == logs.Seen.ID && e.Field == "line" }

func isLogPosition(e checks.Evidence) bool { return e.Fact == logs.Seen.ID && e.Field == "at" }

// IsUsage reports whether the evidence names the users of a node's disks or CPUs. It is shown in every format.
func IsUsage(e checks.Evidence) bool { return e.Fact == host.Histories.ID }

// OtherEvidence returns the evidence that the problem's rows do not have.
func (p Problem) OtherEvidence() []checks.Evidence {
	return slices.DeleteFunc(slices.Clone(p.Evidence), func(e checks.Evidence) bool {
		quoted := slices.ContainsFunc(p.Quotes, func(q checks.Quote) bool { return q.Text == e.Value || position(q) == e.Value })
		return IsUsage(e) || (quoted && (IsLogLine(e) || isLogPosition(e)))
	})
}

// Crosses reports whether the evidence is that of a measurement on the wrong side of its limit.
func (p Problem) Crosses(e checks.Evidence) bool {
	return slices.ContainsFunc(p.Measurements, func(m checks.Measurement) bool {
		return m.Field == e.Field && m.Value.Text == e.Value && m.Crossed()
	})
}

// Bound returns the limit of a piece of evidence with the word that introduces it, or "".
func Bound(e checks.Evidence) string {
	switch {
	case e.Limit == "":
		return ""
	case strings.HasPrefix(e.Limit, "of "):
		return " " + e.Limit
	case e.Floor:
		return ", minimum " + e.Limit
	case e.Limit[0] < '0' || e.Limit[0] > '9':
		return ", expected " + e.Limit
	}
	return ", limit " + e.Limit
}
