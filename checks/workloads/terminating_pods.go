package workloads

import (
	_ "embed"
	"strings"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/finalizer"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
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
	if h.Finalizer == "" {
		return
	}
	v.Observes(condition.FinalizerStuck).With(condition.Finalizer, h.Finalizer)
	if h.Finalizer == batchv1.JobTrackingFinalizer { // a stopped pod has nothing else to wait for
		timeline.Grace{Age: h.Oldest, Wait: controllers.RoutineHold}.Apply(v)
		v.On(condition.Controllers, "").With(condition.Queue, "job").Flag(condition.Inferred).OnlyRemedy(tryRemoval, allowRemoval)
		return
	}
	namespace, _, _ := strings.Cut(h.Example, "/")
	v.OnlyRemedy(finalizer.Repairs(finalizer.Running(p), namespace, h.Finalizer)...)
}

var (
	tryRemoval = checks.Remedy{
		Title:   "ask the API server whether it lets the Job controller remove the finalizer, without changing the pod",
		Command: `kubectl -n {ns} patch pod {obj} --as=system:serviceaccount:kube-system:job-controller --dry-run=server --type=merge -p '{"metadata":{"finalizers":null}}'`,
		Risk:    checks.Safe,
		Role:    checks.Inspect,
	}
	allowRemoval = checks.Remedy{
		Title: "limit the admission webhook or policy that refuses or changes that update to the operation CREATE",
		If:    "the error names an admission webhook or policy, or says that pod updates may not change a field",
		Cost:  effect.Cost{GivesUp: "what that webhook or policy enforces on updates of pods, such as a change of the image"},
		Risk:  checks.Disruptive,
	}
)
