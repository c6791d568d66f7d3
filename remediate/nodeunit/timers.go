package nodeunit

import (
	"context"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// These match what systemctl show prints for a timer that elapses more than once an hour, such as
// "OnUnitInactiveUSec=1min 30s ;" and "OnCalendar=*-*-* *:00/5:00 ;".
var (
	shortInterval   = lazyregexp.New(`OnUnit(Active|Inactive)USec=([0-9.]+(min|s|ms) )+;`)
	severalEachHour = lazyregexp.New(`OnCalendar=[^;]* \*:[^:]*[*/,.][^:]*:`)
)

// findTimers notes the timers that would undo a stop within the hour, and returns the service's other triggers.
// A rarer timer keeps running, so that a nightly backup is not turned off and forgotten.
func (a *Action) findTimers(ctx context.Context, service properties) (others []string, _ error) {
	a.timers = nil
	for name := range strings.FieldsSeq(service["TriggeredBy"]) {
		trigger, err := a.show(ctx, name)
		switch {
		case err != nil:
			return nil, err
		case !trigger.runs():
		case shortInterval().MatchString(trigger["TimersMonotonic"]), severalEachHour().MatchString(trigger["TimersCalendar"]):
			a.timers = append(a.timers, name)
		default:
			others = append(others, name)
		}
	}
	return others, nil
}
