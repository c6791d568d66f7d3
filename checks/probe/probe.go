// Package probe turns the stages of --probe into evidence for the functions of the control plane.
package probe

import (
	"embed"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/policy"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/canary"
)

//go:embed *.md
var pages embed.FS

type stages = []canary.Stage

// All lists the checks. They run only with --probe, or on a capture of such a run.
var All = []*checks.Check{
	check("probe-write", "the probe's writes are stored", collectors.APIServer, condition.WritesFail, path{
		stages: stages{canary.Written, canary.Updated, canary.Deployed}, proof: stages{canary.Written}, timed: true,
	}.judge),
	check("probe-authenticate", "a new service account token is accepted", collectors.APIServer, condition.AuthenticateFails, path{
		stages: stages{canary.Issued, canary.Authenticated}, proof: stages{canary.Authenticated},
	}.judge),
	check("probe-admit", "admission decides on ktriage's test objects", collectors.Webhooks, condition.AdmitFails, admit),
	check("probe-schedule", "ktriage's test pod is scheduled", collectors.Scheduler, condition.ScheduleFails, schedule),
	check("probe-reconcile", "the controllers create, count and collect ktriage's test pod", collectors.Controllers, condition.ReconcileFails, path{
		stages: stages{canary.Created, canary.Available, canary.Collected}, proof: stages{canary.Created},
	}.judge),
	check("probe-start-pods", "ktriage's test pod becomes Ready and terminates", collectors.Pods, condition.StartPodsFails, path{
		stages: stages{canary.Ready, canary.Terminated}, proof: stages{canary.Ready}, onNode: true,
	}.judge),
	check("probe-services", "ktriage's test Service gets endpoints and a cluster IP that answers", collectors.Cluster, condition.ServicesFail, path{
		stages: stages{canary.Exposed, canary.Endpoints, canary.Reached}, proof: stages{canary.Endpoints, canary.Reached},
	}.judge),
	check("probe-dns", "ktriage's test Service resolves", collectors.Cluster, condition.ClusterDNSFails, path{
		stages: stages{canary.Resolved}, proof: stages{canary.Resolved},
	}.judge),
}

func check(id checks.ID, title string, of collectors.Component, k condition.Kind, judge func(*checks.Pass, collectors.Target, canary.Result)) *checks.Check {
	page, _ := pages.ReadFile(string(id) + ".md") // a test demands it
	return &checks.Check{
		ID: id, Component: of, Title: title, Doc: string(page), Observes: k, Needs: []collectors.Any{canary.Probe},
		Remedies: []checks.Remedy{
			checks.ReadLogs,
			{Title: "list the recent warning Events", Command: "kubectl get events -A --field-selector type=Warning --sort-by=.lastTimestamp", Risk: checks.ReadOnly},
		},
		Run: func(p *checks.Pass) {
			t := collectors.Target{Component: of}
			if r, gap := checks.One(p, canary.Probe); gap == nil {
				judge(p, t, r)
			} else if gap.Reason == collectors.Malformed {
				p.Nothing(t, "%s", gap.Detail)
			} else {
				p.Nothing(t, "not exercised without --probe")
			}
		},
	}
}

// A path is the stages that exercise one function.
type path struct {
	stages stages // the function fails if one of them does
	proof  stages // it works if these are done as well
	onNode bool   // they show it for the canary's node only
	timed  bool   // each is one request
}

// slowWrite is five times the limit of Kubernetes' API call latency SLO.
const slowWrite = 5 * time.Second

func (x path) judge(p *checks.Pass, t collectors.Target, r canary.Result) {
	var steps []canary.Step
	for _, s := range x.stages {
		steps = append(steps, r.Step(s))
	}
	done := slices.DeleteFunc(slices.Clone(steps), func(s canary.Step) bool { return s.Outcome != canary.Done })
	unproven := slices.IndexFunc(x.proof, func(s canary.Stage) bool { return r.Step(s).Outcome != canary.Done })
	var v *checks.Verdict
	if s, ok := first(steps, canary.Failed); ok {
		v = blame(p.Critical(t, "the %s test of --probe failed", s.Stage).Quoting(s.Detail), s)
	} else if s, ok := first(steps, canary.Flaky); ok {
		v = blame(p.Warn(t, "the %s test of --probe partly failed", s.Stage).Quoting(s.Detail), s)
	} else if unproven >= 0 {
		v = p.Nothing(t, "probe: %s", strings.TrimPrefix(times(done)+"; "+omitted(r.Step(x.proof[unproven])), "; "))
	} else if least := fastest(done); x.timed && len(done) > 1 && least >= slowWrite.Seconds() { // one alone may have met an election
		v = p.Warn(t, "the test writes of --probe are slow (%s; threshold %s)", times(done), slowWrite).Measure(condition.Latency, least)
	} else {
		v = p.OK(t, "probe: %s", times(done)).During(done[0].Start, done[len(done)-1].End())
	}
	if x.onNode && r.Node != "" {
		v.About(condition.Ref{Kind: "Node", Name: r.Node, Node: r.Node}).On(condition.Kubelet, r.Node).
			Saw(canary.Probe, "node", r.Node, "", "").Saw(canary.Probe, "image", r.Image, "", "")
	}
	show(v, steps)
}

// schedule also reports a preemption for the canary, which is harm done by the probe and no failure of the scheduler.
func schedule(p *checks.Pass, t collectors.Target, r canary.Result) {
	if r.PreemptedOn == "" {
		path{stages: stages{canary.Scheduled}, proof: stages{canary.Scheduled}}.judge(p, t, r)
		return
	}
	p.Warn(t, "the scheduler preempted pods on node %s for ktriage's test pod", r.PreemptedOn).Observes(condition.Hazard).OnlyRemedy(
		checks.Remedy{Title: "list the preempted pods; one without a controller is not replaced", Command: "kubectl get events -A --field-selector reason=Preempted", Risk: checks.ReadOnly},
		checks.Remedy{Title: "give the next probe a --probe-namespace in which admission does not raise the priority of pods", Risk: checks.Safe},
	)
}

// admit goes by every stage, since any write passes through admission.
func admit(p *checks.Pass, t collectors.Target, r canary.Result) {
	var denied *canary.Step
	for _, s := range r.Steps {
		switch by, _ := controllers.Classify(s.Detail); {
		case s.Outcome == canary.Failed && by == controllers.ByWebhookCall:
			blame(p.Critical(t, "a webhook failed during the %s test of --probe", s.Stage).Quoting(s.Detail), s)
			return
		case denied == nil && (s.Outcome == canary.Refused || s.Outcome == canary.Failed && canary.Refuses(s.Detail)):
			denied = &s
		}
	}
	switch pod := r.Step(canary.Created); {
	case denied != nil:
		p.Nothing(t, "admission denied a write during the %s test of --probe: %s", denied.Stage, denied.Detail)
	case pod.Outcome != canary.Done:
		p.Nothing(t, "probe: %s", omitted(pod))
	default:
		p.OK(t, "probe: the test Deployment, ReplicaSet and pod were admitted").During(pod.Start, pod.End())
	}
}

func first(steps []canary.Step, o canary.Outcome) (canary.Step, bool) {
	if i := slices.IndexFunc(steps, func(s canary.Step) bool { return s.Outcome == o }); i >= 0 {
		return steps[i], true
	}
	return canary.Step{}, false
}

func fastest(steps []canary.Step) (seconds float64) {
	for i, s := range steps {
		if i == 0 || s.Seconds < seconds {
			seconds = s.Seconds
		}
	}
	return seconds
}

func times(steps []canary.Step) string {
	var out []string
	for _, s := range steps {
		out = append(out, string(s.Stage)+" "+checks.Seconds(s.Seconds))
	}
	return strings.Join(out, ", ")
}

func omitted(s canary.Step) string {
	if s.Outcome == canary.Failed {
		return string(s.Stage) + " failed"
	}
	return string(s.Stage) + " not exercised: " + s.Detail
}

func show(v *checks.Verdict, steps []canary.Step) {
	for _, s := range steps {
		switch s.Outcome {
		case canary.Done:
			v.SawAmount(canary.Probe, string(s.Stage), checks.SecondsOf(s.Seconds), checks.NoLimit, "")
		case canary.Failed, canary.Flaky:
			v.SawAmount(canary.Probe, string(s.Stage), checks.SecondsOf(s.Seconds).As("failed after %s", checks.Seconds(s.Seconds)), checks.NoLimit, "")
		default:
			v.Saw(canary.Probe, string(s.Stage), "not exercised: "+s.Detail, "", "")
		}
	}
}

// blame names the cause of a failure if its error does.
func blame(v *checks.Verdict, s canary.Step) *checks.Verdict {
	switch by, name := controllers.Classify(s.Detail); by {
	case controllers.ByWebhookCall:
		v.Blames(condition.WebhookFailing).With(condition.Webhook, name).Remedy(listWebhooks)
	case controllers.ByWebhook:
		v.Blames(condition.AdmissionDenied).With(condition.Webhook, name).Remedy(listWebhooks)
	case controllers.ByPolicy:
		v.Blames(condition.AdmissionDenied).With(condition.Policy, name)
		if apiserver.IsStaticPolicy(name) {
			v.Remedy(policy.FindFiles)
		} else if len(validation.IsDNS1123Subdomain(name)) == 0 {
			v.Remedy(checks.Remedy{Title: "show the policy's rules", Command: "kubectl get validatingadmissionpolicy " + name + " -o yaml", Risk: checks.ReadOnly})
		}
	default:
		if canary.Forbidden(s.Detail) {
			v.Blames(condition.RBACDenied)
		}
	}
	return v.Flag(condition.Failure)
}

var listWebhooks = checks.Remedy{
	Title: "find the webhook's configuration", Command: "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations", Risk: checks.ReadOnly,
}
