package workloads

import (
	_ "embed"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/finalizer"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/leases"
)

//go:embed terminating_pods.md
var terminatingPodsDoc string

// TerminatingPods looks for pods that were deleted and stay.
var TerminatingPods = &checks.Check{
	ID:        "kcm-terminating-pods",
	Component: collectors.Controllers,
	Title:     "no pod is stuck Terminating",
	Doc:       terminatingPodsDoc,
	Observes:  condition.PodsTerminating,
	Needs:     []collectors.Any{controllers.Deleted, leases.Leases, leases.Where},
	Remedies: []checks.Remedy{
		{Title: "show the pod and its node", Command: "kubectl -n {ns} get pod {obj} -o wide", Risk: checks.ReadOnly},
		{
			Title:   "force-delete the node's pods and detach their volumes",
			Command: "kubectl taint node {dead-node} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
			Risk:    checks.Dangerous,
			If:      "the node is powered off",
			Effect:  effect.Unrelated,
		},
	},
	Run: func(p *checks.Pass) {
		judge(p, controllers.Deleted, words{
			ok:   "is Terminating 5m past its grace period",
			note: blameFinalizer,
		})
	},
}

func blameFinalizer(p *checks.Pass, v *checks.Verdict, h controllers.Held) {
	if h.Finalizer != "" {
		namespace, _, _ := strings.Cut(h.Example, "/")
		v.Observes(condition.FinalizerStuck).With(condition.Finalizer, h.Finalizer).OnlyRemedy(finalizer.Repairs(finalizer.Running(p), namespace, h.Finalizer)...)
	}
}
