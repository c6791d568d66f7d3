package webhooks

import (
	_ "embed"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed apiservice_unavailable.md
var apiServiceUnavailableDoc string

// APIServiceUnavailable looks for groups of the API whose server is gone.
var APIServiceUnavailable = &checks.Check{
	ID:        "apiservice-unavailable",
	Component: collectors.Webhooks,
	Title:     "every APIService is available",
	Doc:       apiServiceUnavailableDoc,
	Observes:  condition.APIServiceDown,
	Needs:     append([]collectors.Any{webhooks.Extensions, webhooks.Backends, webhooks.Uninstalled, webhooks.StillInstalled, cluster.Clock}, configNeeds...),
	Remedies: []checks.Remedy{
		showExtension,
		restoreExtension,
		removeExtension,
	},
	Run: apiServiceUnavailable,
}

var showExtension = checks.Remedy{
	Title:   "show the APIService's Service and conditions",
	Command: "kubectl get {kind} {obj} -o yaml",
	Risk:    checks.ReadOnly,
}

var findExtensionBackend = checks.Remedy{
	Title:   "find out why the APIService's backend is not running",
	Command: "kubectl -n {service-ns} get deployments,pods",
	Risk:    checks.ReadOnly,
}

var removeExtension = checks.Remedy{
	Title:  "back up and delete the APIService; its API disappears",
	Action: command.RecipeWith(edit.RemoveAPIService, edit.RecipeOptions{Objects: []string{"{name}"}}),
	Risk:   checks.Disruptive,
	If:     "the APIService's backend was uninstalled",
}

var restoreExtension = checks.Remedy{
	Title: "restore the APIService's backend, or the API server's route to that backend",
	If:    "the aggregated API is still in use",
	Risk:  checks.Disruptive,
}

// settles is how long a backend may be away before that is trouble: the API
// server looks every few seconds, and a pod that is replaced takes some. Source
// of the wait as such: kubernetes-mixin KubeAggregatedAPIDown, 15 minutes. A
// Service that does not exist does not come back by waiting.
const settles = 30 * time.Second

// definite are the reasons that no replacement of a pod brings about.
var definite = []string{"ServiceNotFound", "ServicePortError"}

func apiServiceUnavailable(p *checks.Pass) {
	es, ok := extensions(p)
	if !ok {
		return
	}
	for _, e := range es {
		t := extension(e.Name)
		age := clock.Server(p).Sub(e.Since)
		var v *checks.Verdict
		switch {
		case !e.Known:
			p.Unknown(t, collectors.Gapf(collectors.Absent, "it has no Available condition yet"))
			continue
		case e.Available:
			v = p.OK(t, "Service %s serves %s", e.Service.ID(), e.GroupVersion())
		case reason.Logged(condition.APIServer, e.Message).IsCertificate(): // waiting does not resolve it
			why, _ := interpret.Message(interpret.APIServer, e.Message)
			v = p.Warn(t, "%s", why.Diagnosis).Quoting(why.Quote).WithEffect("%s", besides(e.Group)).
				Blames(condition.WebhookCertInvalid).OnlyRemedy(APIServiceCert.Remedies...)
		default:
			cause := e.Reason
			if backends, gap := checks.One(p, webhooks.Backends); gap == nil && backends[e.Service.ID()].Trouble(e.Service) != "" {
				cause += ": " + backends[e.Service.ID()].Trouble(e.Service)
			}
			v = p.Warn(t, "%s has been unavailable for %s (%s)", e.GroupVersion(), checks.Span(age), cause).
				Quote(checks.Quote{Text: e.Message, Paraphrased: cause != e.Reason}).
				WithEffect("discovery is incomplete and namespace deletion is blocked").Note(checks.NoteDetail, "%s", besides(e.Group))
			if isUninstalled(p, e.Service, e.Owner) {
				removeLeftovers(p, v, e.Service, restoreExtension)
			} else if isInstalled(p, e.Service) {
				repairInstalled(v, e)
			} else if e.Reason == "ServiceNotFound" { // a backend that only fails keeps its Service
				v.OnlyRemedy(removeExtension, restoreExtension)
			} else if cause != e.Reason {
				v.Remedy(findExtensionBackend, restoreExtension)
			}
			timeline.Grace{Age: age, Undated: e.Undated, Wait: settles, Futile: slices.Contains(definite, e.Reason)}.Apply(v)
		}
		if interpret.BackendRejectedProxy.In(e.Message) {
			v.With(condition.Code, "401")
		}
		if callTimedOut(e.Message) {
			v.Flag(condition.TimedOut)
		}
		v.About(apiServiceRef(e.Name)).Saw(webhooks.Extensions, "Available", e.Message, "", "").With(condition.Group, e.Group).
			With(condition.GroupVersion, e.GroupVersion()).With(condition.Service, e.Service.ID())
	}
}

// isInstalled reports whether the run saw the backend of a Service: its endpoints, or a workload of its name.
func isInstalled(p *checks.Pass, s webhooks.Service) bool {
	backends, _ := checks.One(p, webhooks.Backends) // without these, the steps keep their conditions
	installed, _ := checks.One(p, webhooks.StillInstalled)
	backend := backends[s.ID()]
	return (backend.Exists && backend.Ready+backend.NotReady > 0) || slices.Contains(installed, s.ID())
}

// repairInstalled gives a finding the remedies for a backend that is still installed. They leave out the APIService's removal.
func repairInstalled(v *checks.Verdict, e webhooks.Extension) {
	restore := restoreExtension
	restore.If = ""
	switch e.Reason {
	case "ServiceNotFound":
		restore.Title = "create Service " + e.Service.ID() + " again, from the manifest or chart of the workload of that name"
		v.OnlyRemedy(restore)
	case "MissingEndpoints":
		v.OnlyRemedy(findExtensionBackend, restore, showExtension)
	default:
		v.OnlyRemedy(showExtension, restore)
	}
}

// besides says what else hangs on a group that everybody has.
func besides(group string) string {
	switch group {
	case "metrics.k8s.io":
		return "HPAs on CPU or memory and kubectl top fail"
	case "custom.metrics.k8s.io", "external.metrics.k8s.io":
		return "HPAs on its metrics fail"
	}
	return ""
}
