package controllers

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
)

//go:embed podgc_force_deletes.md
var podGCForceDeletesDoc string

// PodGCForceDeletes looks for pods that are deleted without their kubelets.
var PodGCForceDeletes = &checks.Check{
	ID:        "kcm-podgc-force-deletes",
	Component: collectors.Controllers,
	Title:     "pod garbage collection force-deletes no pods",
	Doc:       podGCForceDeletesDoc,
	Observes:  condition.PodsEvicted,
	Needs:     []collectors.Any{controllers.Tallies, controllers.Elected.Leads},
	Remedies: []checks.Remedy{
		{Title: "look for deleted or out-of-service nodes", Command: "kubectl get nodes -o wide", Risk: checks.ReadOnly},
	},
	Run: func(p *checks.Pass) {
		count(p, counter{
			of:    func(t controllers.Tally) controllers.Counted { return t.Forced },
			field: "pods deleted by force, their nodes being gone,",
			what:  "force-deleted orphaned pod", status: checks.Warning, source: "project default",
		})
	},
}
