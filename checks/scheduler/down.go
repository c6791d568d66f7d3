package scheduler

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

//go:embed down.md
var downDoc string

// Down looks for schedulers that do not work.
var Down = &checks.Check{
	ID:        "scheduler-down",
	Component: collectors.Scheduler,
	Title:     "every scheduler is healthy",
	Doc:       downDoc,
	Observes:  condition.ProcessDown,
	Needs:     leases.DownNeeds(scheduler.Elected, controllers.Elected),
	Remedies:  leases.DownRemedies(scheduler.Elected),
	Run:       func(p *checks.Pass) { leases.Down(p, scheduler.Elected, controllers.Elected) },
}
