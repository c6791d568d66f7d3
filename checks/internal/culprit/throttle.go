package culprit

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// minInFlight is the concurrency from which throttling helps: one share is three
// seats on an API server with the default limits.
const minInFlight = 4

// throttle returns a remedy that confines the client's requests to a small priority level, or why there is none.
func throttle(r *load.Resource, c load.Client, verbs []string) (_ checks.Remedy, whyNot string) {
	plural, _ := r.Split()
	switch {
	case c.Level == "exempt":
		whyNot = "this user is exempt from APF, as all of system:masters is; give the client other credentials"
	case !edit.MayThrottle(c.User) || plural == "leases":
		whyNot = "throttling a system component or leader election can cause an outage"
	case slices.Contains(verbs, "watch"):
		whyNot = "APF does not limit open watches"
	case !slices.Contains([]string{"kube-system-service-accounts", "service-accounts", "global-default"}, c.Schema):
		whyNot = fmt.Sprintf("FlowSchema %s already assigns it to priority level %s", c.Schema, c.Level)
	case c.InFlight < minInFlight:
		whyNot = "APF limits concurrency, not rate, and this client has few requests in flight"
	case !plain().MatchString(c.User) || strings.HasSuffix(c.User, "@redacted.invalid"):
		whyNot = "the user name is redacted or cannot be pasted safely"
	}
	unless := ""
	if edit.SystemUser(c.User) {
		unless = "new pods depend on that add-on for their network or volumes"
	}
	return checks.Remedy{
		Unless: unless,
		Title: fmt.Sprintf("throttle %s requests for %s by %s as a stopgap; this only limits how many run at once",
			phrase.And(verbs), r.Name, c.User),
		Action: &edit.Throttle{User: c.User, Verbs: verbs, Resource: r.Name},
		Risk:   checks.Disruptive, Cost: effect.Cost{Undo: effect.Journal, GivesUp: "that client's speed, because these requests queue or get 429"},
	}, whyNot
}
