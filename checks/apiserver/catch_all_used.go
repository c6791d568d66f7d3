package apiserver

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
)

//go:embed catch_all_used.md
var catchAllUsedDoc string

// CatchAllUsed looks for requests that no flow schema knows.
var CatchAllUsed = threshold.NewShare(checks.Check{
	ID:        "apf-catch-all-used",
	Component: collectors.APIServer,
	Title:     "few requests fall through to the catch-all priority level",
	Doc:       catchAllUsedDoc,
	Observes:  condition.Hazard,
	Remedies: []checks.Remedy{
		{
			Title: "list the requests at the catch-all priority level",
			Command: "kubectl get --raw '/debug/api_priority_and_fairness/dump_requests?includeRequestDetails=1' | " +
				"grep catch-all",
			Risk: checks.ReadOnly,
		},
		{Title: "check for deleted or modified FlowSchemas", Command: "kubectl get flowschemas", Risk: checks.ReadOnly},
	},
}, threshold.Share[apiserver.FlowControl]{
	Input:    threshold.Input[apiserver.FlowControl]{Fact: apiserver.Fairness, Each: eachFairness},
	Field:    "in catch-all",
	Counters: dispatchedByCatchAll,
	// No public source has a number, and what is harmed by it is told by
	// apf-requests-rejected: it is advice. Healthy clusters have up to 2.4% over a
	// life that began an hour ago.
	Limit:  checks.NewThreshold("warn", checks.InRatio, 0.10, "of requests at the catch-all level", "heuristic"),
	Status: checks.Info,
	Idle:   func(period string) string { return "no request was executed " + period },
	Cause: func(f threshold.Fraction) string {
		return fmt.Sprintf("%s fell through to the catch-all priority level %s", shareOf(f.Part, f.Whole, "request"), f.Period)
	},
})

// dispatchedByCatchAll counts the requests of the catch-all priority level, and those of all levels.
func dispatchedByCatchAll(f apiserver.FlowControl) (catchAll, all metrics.Growth, window time.Duration) {
	for _, l := range f.Levels {
		all.Window += l.Dispatched.Window
		all.Lifetime += l.Dispatched.Lifetime
	}
	level, _ := f.Level("catch-all")
	return level.Dispatched, all, f.Elapsed
}
