package workloads

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/controllers"
)

//go:embed pdb_blocking.md
var pdbBlockingDoc string

// PDBBlocking looks for budgets that nobody looks at or that allow no eviction.
var PDBBlocking = &checks.Check{
	ID:        "pdb-blocking",
	Component: collectors.Controllers,
	Title:     "every PodDisruptionBudget is reconciled and allows an eviction",
	Doc:       pdbBlockingDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{controllers.Budgets, apiserver.Requests},
	Remedies: []checks.Remedy{
		{
			Title:   "list the PodDisruptionBudgets and their allowed disruptions",
			Command: "kubectl get pdb -A",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "show the budget's status and selector",
			Command: "kubectl -n {ns} describe pdb {obj}",
			Risk:    checks.ReadOnly,
		},
	},
	Run: func(p *checks.Pass) {
		judge(p, controllers.Budgets, words{
			lag:     "waiting to be reconciled after a change",
			ok:      "waits for its controller",
			rejects: "429",
			source:  "cluster-kube-controller-manager-operator PodDisruptionBudgetLimit",
		})
	},
}
