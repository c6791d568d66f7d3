package workloads

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
)

//go:embed gc_orphans.md
var gcOrphansDoc string

// GCOrphans looks for objects that outlive their owners.
var GCOrphans = &checks.Check{
	ID:        "gc-orphans",
	Component: collectors.Controllers,
	Title:     "the garbage collector deletes dependents",
	Doc:       gcOrphansDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{controllers.Orphans},
	Remedies: []checks.Remedy{
		{
			Title:   "search the logs for garbage collector errors",
			Command: "{logs kube-controller-manager} | grep -i garbagecollector",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "list the unavailable APIServices",
			Command: "kubectl get apiservices | grep False",
			Risk:    checks.ReadOnly,
		},
	},
	Run: func(p *checks.Pass) {
		judge(p, controllers.Orphans, words{
			lag:   "left behind by deleted Deployments",
			ok:    "is orphaned, beyond the 50 tolerated for deletions in progress",
			least: orphansWarn,
		})
	},
}

// orphansWarn is a heuristic, so it ends at a warning.
const orphansWarn = 50
