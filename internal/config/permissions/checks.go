package permissions

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/judge/trace"
	"github.com/ktriage/ktriage/internal/model/activity"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/view/certs"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// ForChecks returns the permissions that the checks and every report need.
func ForChecks(chosen []*checks.Check, namespaces ...string) []Need {
	var users []User
	for _, c := range chosen {
		users = append(users, User{Name: string(c.ID), Facts: c.Needs})
	}
	users = append(users,
		User{Name: "every report", Facts: report.Facts},
		User{Name: "ktriage vitals", Facts: vitals.Facts()})
	if len(chosen) >= len(suite.All()) { // who chose some wants no more than these
		users = append(users, User{Name: "ktriage certs", Facts: certs.Facts()},
			User{Name: "the origin of a problem (optional)", Facts: trace.Facts()},
			User{Name: "leads for a recurring problem (optional)", Facts: []collectors.Any{activity.CronJobs}},
			User{Name: "ktriage pending", Facts: slices.Concat(pending.Facts(), pending.SchedulerFacts())})
	}
	return Of(users, namespaces...)
}
