package apiserver

import (
	"fmt"
	"iter"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
)

// eachFairness yields the instances that limit their requests by priority
// levels, and reports the others as out of scope.
func eachFairness(p *checks.Pass) iter.Seq2[collectors.Target, apiserver.FlowControl] {
	return func(yield func(collectors.Target, apiserver.FlowControl) bool) {
		for t, f := range checks.Each(p, apiserver.Fairness) {
			if len(f.Levels) == 0 {
				p.Nothing(t, "API Priority and Fairness is off")
			} else if !yield(t, f) {
				return
			}
		}
	}
}

// fewHeld is the share of a level's requests below which its largest holder
// does not explain it.
const fewHeld = 0.25

// filler says whose requests fill a level, as a note;
// empty where the dump of requests is not to be had, or has nobody to name. It
// is a look of its own, so it may show another moment than the numbers before
// it.
func filler(p *checks.Pass, t collectors.Target, level string) string {
	holders, gap := checks.Of(p, apiserver.SeatHolders, t)
	if gap != nil {
		return ""
	}
	most, all := holders.Of(level)
	seen := fmt.Sprintf("of the %s that ktriage saw running or queued at this level,", checks.Count(all, "request"))
	switch {
	case all == 0:
		return ""
	case float64(most.Requests) < fewHeld*float64(all):
		return fmt.Sprintf("%s no user sent more than %d", seen, most.Requests)
	case most.User == "":
		return fmt.Sprintf("%s %d matched FlowSchema %s", seen, most.Requests, most.Schema)
	}
	what := ""
	if most.What != "" {
		what = ", mostly " + most.What
	}
	return fmt.Sprintf("%s %d came from user %s (FlowSchema %s%s)", seen, most.Requests, most.User, most.Schema, what)
}

// mainUser returns the user that filler names, or "".
func mainUser(p *checks.Pass, t collectors.Target, level string) string {
	holders, gap := checks.Of(p, apiserver.SeatHolders, t)
	if gap != nil {
		return ""
	}
	if most, all := holders.Of(level); float64(most.Requests) >= fewHeld*float64(all) {
		return most.User
	}
	return ""
}
