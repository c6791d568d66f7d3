package workloads

import (
	_ "embed"
	"path"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/controllers"
)

//go:embed quota_full.md
var quotaFullDoc string

var showUsage = checks.Remedy{Title: "show the quota's usage", Command: "kubectl -n {ns} describe quota {obj}", Risk: checks.ReadOnly}

// QuotaFull looks for quotas that nobody keeps up to date or that are full.
var QuotaFull = &checks.Check{
	ID:        "quota-full",
	Component: collectors.Controllers,
	Title:     "every ResourceQuota is kept up to date, and has room",
	Doc:       quotaFullDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{controllers.Quotas, apiserver.Requests},
	Remedies: []checks.Remedy{
		showUsage,
		{
			Title:   "check the controller manager's leader lease",
			Command: "kubectl -n kube-system get lease kube-controller-manager -o yaml",
			Risk:    checks.ReadOnly,
		},
	},
	Run: func(p *checks.Pass) {
		judge(p, controllers.Quotas, words{
			lag:     "waiting to be reconciled",
			ok:      "waits for its controller",
			rejects: "403",
			source:  "kubernetes-mixin KubeQuotaFullyUsed",
			note:    blocksCreation,
		})
	},
}

// blocksCreation lets a full quota explain a missing object of the resource that it
// limits. A rejected create leaves no trace but the client's error.
func blocksCreation(_ *checks.Pass, v *checks.Verdict, h controllers.Held) {
	if h.Blocks != "" && !v.Status.Bad() {
		v.Observes(condition.QuotaExceeded).With(condition.Resource, h.Blocks).With(condition.Namespace, path.Dir(h.Example)).
			Flag(condition.InGrace).Flag(condition.Inferred).OnlyRemedy(showUsage, checks.Remedy{
			Title: "raise the quota or delete what is unused, then create the object again", Risk: checks.Disruptive,
			If: "an object is missing",
		})
	}
}
