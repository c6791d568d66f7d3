package evidence

import (
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var agePart = lazyregexp.New(`(\d+)([ydhms])`)

// parseAge reads an age as kubectl writes it: "5d3h", "73m", "2m3s (x4 over 1h)".
func parseAge(s string) (time.Duration, bool) {
	s, _, _ = strings.Cut(s, " ")
	unit := map[string]time.Duration{"y": 365 * 24 * time.Hour, "d": 24 * time.Hour, "h": time.Hour, "m": time.Minute, "s": time.Second}
	var d time.Duration
	rest := s
	for rest != "" {
		m := agePart().FindStringSubmatchIndex(rest)
		if m == nil || m[0] != 0 {
			return 0, false
		}
		n, err := strconv.Atoi(rest[m[2]:m[3]])
		if err != nil || n > 100_000 {
			return 0, false
		}
		d += time.Duration(n) * unit[rest[m[4]:m[5]]]
		rest = rest[m[1]:]
	}
	return d, s != ""
}

// ageOf is parseAge with a negative result for an age that is not known.
func ageOf(s string) time.Duration {
	if d, ok := parseAge(s); ok {
		return d
	}
	return -1
}

// clocked reports whether At is when the evidence was collected. Otherwise it is only
// when something last changed, which may be long before. Leases are renewed all the
// time, and logs that end together were cut off by the collection.
func (e *Evidence) clocked() bool {
	current := 0
	for _, l := range e.logs {
		if !l.Last.IsZero() && e.At.Sub(l.Last) <= time.Minute && l.Role != "" {
			current++
		}
	}
	return e.given || current > 1 || len(e.held("coordination.k8s.io/v1", "Lease")) > 0
}
