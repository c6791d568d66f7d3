package webhooks

import (
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/rollout"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

//go:embed apiservice_flapping.md
var aPIServiceFlappingDoc string

// APIServiceFlapping looks for groups of the API whose server answers now and then only.
var APIServiceFlapping = &checks.Check{
	ID:        "apiservice-flapping",
	Component: collectors.Webhooks,
	Title:     "no APIService is flapping",
	Doc:       aPIServiceFlappingDoc,
	Observes:  condition.APIServiceDown,
	Needs:     []collectors.Any{webhooks.Extensions, apiserver.Unavailables, rollout.Deployments},
	Remedies: []checks.Remedy{
		{
			Title:   "show the APIService's Service and conditions",
			Command: "kubectl get {kind} {obj} -o yaml",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "check the backend pods for restarts",
			Command: "kubectl -n {service-ns} get pods -o wide",
			Risk:    checks.ReadOnly,
		},
	},
	Run: aPIServiceFlapping,
}

func aPIServiceFlapping(p *checks.Pass) {
	es, ok := extensions(p)
	if !ok {
		return
	}
	by, gap, elapsed := addTallies(p, apiserver.Unavailables)
	for _, e := range es {
		t := extension(e.Name)
		g := by[e.Name]
		switch {
		case e.Known && !e.Available:
			p.Nothing(t, "%s is unavailable: see apiservice-unavailable", e.GroupVersion())
		case gap != nil:
			p.Unknown(t, gap)
		case elapsed == 0:
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "unavailable %.0f times since the API servers started; the current rate needs a second sample", g.Lifetime))
		case g.Window > 0 && rollingOutIn(p, e.Service.Namespace) != "":
			p.Info(t, "%s was found unavailable %s during the rollout of Deployment %s, and is available again",
				e.GroupVersion(), checks.Times(g.Window), rollingOutIn(p, e.Service.Namespace)).About(apiServiceRef(e.Name)).
				SawAmount(apiserver.Unavailables, e.Name, checks.CountOf(g.Window), checks.NoLimit, "")
		case g.Window > 0:
			// Source of the rule: kubernetes-mixin KubeAggregatedAPIErrors, any in 10 minutes.
			p.Warn(t, "%s was found unavailable %s in %s, and is available again", e.GroupVersion(), checks.Times(g.Window), checks.Span(elapsed)).
				About(apiServiceRef(e.Name)).
				SawAmount(apiserver.Unavailables, e.Name, checks.CountOf(g.Window), checks.CountOf(0), "kubernetes-mixin KubeAggregatedAPIErrors").
				With(condition.Group, e.Group)
		default:
			p.OK(t, "%s was never found unavailable in %s; %.0f times before", e.GroupVersion(), checks.Span(elapsed), g.Lifetime-g.Window).
				SawAmount(apiserver.Unavailables, e.Name, checks.CountOf(0), checks.CountOf(0), "kubernetes-mixin KubeAggregatedAPIErrors")
		}
	}
}

// rolloutLasts is how long a rollout excuses the checks that fail while a pod is replaced (heuristic).
const rolloutLasts = 2 * time.Minute

// rollingOutIn returns a Deployment of a namespace whose rollout has just begun and has no failing pod, or "".
func rollingOutIn(p *checks.Pass, namespace string) string {
	waits, _ := checks.One(p, rollout.Deployments) // without it, nothing is excused
	for _, w := range waits {
		isRecent := !w.Edited.IsZero() && w.At.Sub(w.Edited) < rolloutLasts
		if w.Namespace == namespace && w.Unfinished && isRecent && !w.Pod.Fails() {
			return w.ID()
		}
	}
	return ""
}
