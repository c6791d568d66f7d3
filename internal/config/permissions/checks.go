package permissions

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/setup"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/rights"
	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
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
	needs := Of(users, namespaces...)
	if slices.ContainsFunc(chosen, func(c *checks.Check) bool { return c.ID == setup.OwnerPaused.ID }) {
		for _, kind := range ownerchain.PausableKinds {
			right := rights.Right{Verb: "list", Group: kind.Group, Resource: ownerchain.ResourceOf(kind)}
			needs = append(needs, Need{Right: right, By: []string{string(setup.OwnerPaused.ID) + " (optional)"}, IsOptional: true})
		}
	}
	return needs
}
