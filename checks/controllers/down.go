package controllers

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

// Down looks for controller managers that do not work.
var Down = &checks.Check{
	ID:        "kcm-down",
	Component: collectors.Controllers,
	Title:     "every controller manager is healthy",
	Doc:       downDoc,
	Observes:  condition.ProcessDown,
	Needs:     leases.DownNeeds(controllers.Elected, scheduler.Elected),
	Remedies:  leases.DownRemedies(controllers.Elected),
	Run:       func(p *checks.Pass) { leases.Down(p, controllers.Elected, scheduler.Elected) },
}
