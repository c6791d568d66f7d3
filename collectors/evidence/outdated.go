package evidence

import (
	"time"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

const (
	// daysApart is more than two time zones can differ by.
	daysApart = 2 * 24 * time.Hour
	// A log without a year that is this far behind may as well be ahead.
	halfYear = 182 * 24 * time.Hour
)

// endOutdated ends the errors of the logs that stop days before the latest trouble in the input. Their own end would make
// them look current. Without later trouble they stand, since an old log may be all that was saved of the incident.
func (e *Evidence) endOutdated() {
	var latest time.Time
	for i := range e.logs {
		for _, h := range e.logs[i].Hits {
			if entry := interpret.Lookup(h.Entry); entry != nil && entry.Trouble() && h.Last.After(latest) {
				latest = h.Last
			}
		}
	}
	for i := range e.logs {
		l := &e.logs[i]
		for j := range l.Hits {
			h := &l.Hits[j]
			behind := latest.Sub(l.EndOf(*h))
			isOutdated := !h.Last.IsZero() && behind > daysApart && (!l.NoYear || behind < halfYear)
			if isOutdated && h.Repair == "" && !l.Period && !outlastsLog(l, h) {
				h.Repair = "its log ends days before the rest of the input"
			}
		}
	}
}

// outlastsLog reports whether a hit holds although nothing more is logged: damage, or the exit of a process that may have stayed down.
func outlastsLog(l *logs.Log, h *logs.Hit) bool {
	if !h.Fatal {
		return h.Grave()
	}
	isOtherPod := h.Container.Known() || (l.Container.Known() && l.Role == "")
	isReplaceable := isOtherPod || (l.Stopped && l.Role != cluster.RoleEtcd)
	return !isReplaceable
}
