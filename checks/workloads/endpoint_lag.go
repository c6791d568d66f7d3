package workloads

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
)

//go:embed endpoint_lag.md
var endpointLagDoc string

// EndpointLag looks for Services whose EndpointSlices are not what their pods are.
var EndpointLag = &checks.Check{
	ID:        "endpoint-lag",
	Component: collectors.Controllers,
	Title:     "EndpointSlices match their Services' pods",
	Doc:       endpointLagDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{controllers.Endpoints},
	Remedies: []checks.Remedy{
		{
			Title:   "check the controller manager's leader lease",
			Command: "kubectl -n kube-system get lease kube-controller-manager -o yaml",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "compare the EndpointSlices with the Services' pods",
			Command: "kubectl get endpointslices -A -o wide",
			Risk:    checks.ReadOnly,
		},
	},
	Run: func(p *checks.Pass) {
		judge(p, controllers.Endpoints, words{
			lag: "left with stale or missing EndpointSlices",
			ok:  "has stale EndpointSlices",
		})
	},
}
