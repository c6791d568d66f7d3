package judge

import (
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
)

// A Suppression records an accepted problem, with a reason
// and an expiry. The findings that it matches are listed,
// and neither count as ok nor raise the exit code.
type Suppression struct {
	Check  string `json:"check"`            // an ID, with * for any part
	Target string `json:"target,omitempty"` // as reports spell it, with * for any part; empty for all
	Reason string `json:"reason"`
	// Expires is when it ends; zero if it never expires.
	Expires time.Time `json:"expires,omitzero"`
	// AtMost is the worst status that it covers: a warning that becomes
	// critical is reported again. If empty, it covers every status but ok.
	AtMost string `json:"atMost,omitempty"`
	From   string `json:"from"` // where it is written: "/etc/ktriage/ktriage.yaml:12"
	// Expired is set for one that had ended when the run began.
	Expired bool `json:"expired,omitempty"`
	Met     int  `json:"met"` // findings that it suppresses, or would if it had not expired
}

// SuppressedBy gives a finding's original status, and why it is suppressed.
type SuppressedBy struct {
	Status  checks.Status `json:"status"` // the status without the suppression
	Reason  string        `json:"reason"`
	Expires time.Time     `json:"expires,omitzero"`
	From    string        `json:"from,omitempty"`
	// Problem is the ID of the accepted problem that the finding belongs to. It is empty for a suppression.
	Problem string `json:"problem,omitempty"`
}

// Told is the suppression in one line: "warning, suppressed until 2026-12-31:
// the disk is being replaced (ktriage.yaml:12)".
func (s *SuppressedBy) Told() string {
	out := fmt.Sprintf("%s, suppressed %s: %s", s.Status, until(s.Expires), s.Reason)
	if s.From != "" {
		out += " (" + s.From + ")"
	}
	return out
}

func until(t time.Time) string {
	switch {
	case t.IsZero():
		return "for ever"
	case t.Equal(t.Truncate(24 * time.Hour)):
		return "until the end of " + t.UTC().Add(-time.Hour).Format(time.DateOnly)
	}
	return "until " + t.UTC().Format(time.RFC3339)
}

// Ends tells until when the suppression holds.
func (s Suppression) Ends() string { return until(s.Expires) }

// onlyStar escapes a pattern for path.Match, so that only * is special. It hides slashes, which * would not match.
var onlyStar = strings.NewReplacer(`\`, `\\`, "?", `\?`, "[", `\[`, "/", "\x00")

// Glob reports whether a pattern, in which * stands for any text, is all of s.
func Glob(pattern, s string) bool {
	matches, _ := path.Match(onlyStar.Replace(pattern), strings.ReplaceAll(s, "/", "\x00")) // an escaped pattern is valid
	return matches
}
