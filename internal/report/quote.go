package report

import (
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/logs"
)

// IsQuote reports whether a piece of evidence is a part of what Quote returns.
func IsQuote(e checks.Evidence) bool {
	return e.Fact == logs.Seen.ID && (e.Field == "line" || e.Field == "at")
}

// Quote returns the log line behind a finding as "file:line: text", or "" if there is none.
func Quote(evidence []checks.Evidence) string {
	place, line := "", ""
	for _, e := range evidence {
		switch {
		case !IsQuote(e):
		case e.Field == "at":
			place = e.Value + ": "
		case line == "":
			line = e.Value
		}
	}
	return place + line
}

// Reference is Quote for a reader of the summary: only "file:line" if that quotes the message already.
func Reference(summary string, evidence []checks.Evidence) string {
	if !strings.Contains(summary, `: "`) {
		return Quote(evidence)
	}
	for _, e := range evidence {
		if IsQuote(e) && e.Field == "at" {
			return e.Value
		}
	}
	return ""
}

// IsUsage reports whether the evidence names the users of a node's disks or CPUs. It is shown in every format.
func IsUsage(e checks.Evidence) bool { return e.Fact == host.Histories.ID }
