package controllers

import (
	"cmp"
	_ "embed"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/subject"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed replicaset_failedcreate.md
var failedCreateDoc string

// FailedCreate looks for ReplicaSets whose pods are refused.
var FailedCreate = &checks.Check{
	ID:        "replicaset-failedcreate",
	Component: collectors.Controllers,
	Title:     "every ReplicaSet can create its pods",
	Doc:       failedCreateDoc,
	Observes:  condition.PodsRejected,
	Needs:     []collectors.Any{controllers.Refused, controllers.Lacking, controllers.QuotaNumbers},
	Remedies: []checks.Remedy{
		{
			Title:   "list the rejected pods by cause, with suggested fixes",
			Command: "ktriage pending",
			Risk:    checks.ReadOnly,
		},
		{
			Title: "read why pod creation fails",
			Command: "kubectl -n {ns} get replicaset {obj} -o " +
				`jsonpath='{.status.conditions[?(@.type=="ReplicaFailure")].message}'`,
			Risk: checks.ReadOnly,
		},
		{
			Title:   "show the namespace's quotas, limits and Pod Security level",
			Command: "kubectl describe namespace {ns}",
			Risk:    checks.ReadOnly,
		},
	},
	Run: failedCreate,
}

// moment is how long a refusal may last that comes by itself to an end: the
// service account of a new namespace is there some moments after its first
// ReplicaSet.
const moment = 10 * time.Second

// passing are the refusers that may be gone a moment later.
var passing = []controllers.Refuser{controllers.ByServiceAccount, controllers.ByOther}

func failedCreate(p *checks.Pass) {
	all := collectors.Target{Component: collectors.Controllers}
	r, gap := checks.One(p, controllers.Refused)
	switch {
	case gap != nil, r.NoReplicaSets != nil:
		p.Unknown(all, cmp.Or(gap, r.NoReplicaSets))
	case len(r.By) == 0:
		p.OK(all, "none of %s reports FailedCreate", checks.Count(r.ReplicaSets, "ReplicaSet")).
			SawAmount(controllers.Refused, "refused", checks.CountOf(0), checks.NoLimit, "")
	default:
		groups := sync.OnceValue(func() []pending.Group { return notCreated(p) })
		for _, x := range r.By {
			t := collectors.Target{Component: collectors.Controllers, Name: x.Example}
			s := checks.Warning
			if x.By == controllers.ByWebhookCall || x.By == controllers.ByPermission {
				s = checks.Critical
			}
			var quota string
			if x.By == controllers.ByQuota {
				quota = groupOf(groups(), x).Cause
			}
			cause, quote := describeRefusal(x.By, x.Name, x.Message, quota)
			v := p.Judge(t, s, "%s because %s", failedCreates(x.Missing, x.Objects, checks.Count(x.Objects, "ReplicaSet"), "ReplicaSet "+x.Example), cause).
				About(subject.Object("ReplicaSet", x.Example)).Quote(quote).
				Saw(controllers.Refused, "ReplicaFailure", x.Message, "", "").
				Measure(condition.Pods, float64(x.Missing)).Measure(condition.Objects, float64(x.Objects)).Mark("by=" + string(x.By))
			if x.Oldest >= time.Second {
				v.Note(checks.NoteTime, "pod creation began to fail %s ago", checks.Span(x.Oldest))
			}
			timeline.Grace{Age: x.Oldest, Undated: x.Undated, Wait: moment, Futile: x.HasChronic || !slices.Contains(passing, x.By)}.Apply(v)
			rejectedBy(v, x.By).With(condition.Queue, "replicaset").With(identity.Reason, string(x.By)+" "+x.Name)
			if namespace, _, _ := strings.Cut(x.Example, "/"); len(x.Owners) == 0 {
				v.With(condition.Namespace, namespace)
			}
			if x.Name != "" && (x.By == controllers.ByWebhookCall || x.By == controllers.ByWebhook) {
				v.With(condition.Webhook, x.Name)
			}
			if x.Name != "" && x.By == controllers.ByPolicy {
				v.With(condition.Policy, x.Name)
			}
			for _, o := range x.Owners {
				v.Mark("deployment="+o).With(condition.Owner, "Deployment "+o)
			}
			markBrokenBackend(v, x.By, x.Message)
		}
	}
}

// failedCreates says how many pods some workloads cannot create. The example is one of the workloads, with its kind.
func failedCreates(pods, owners int, ownersInWords, example string) string {
	switch {
	case owners > 1:
		return fmt.Sprintf("%s, such as %s, cannot create %s", ownersInWords, example, checks.Count(pods, "pod"))
	case pods > 1:
		return example + " cannot create " + checks.Count(pods, "pod")
	}
	return example + " cannot create pods"
}

// describeRefusal returns why pods are rejected, and the API server's error. quota is the cause with the numbers of a
// ResourceQuota, if they are known.
func describeRefusal(by controllers.Refuser, name, message, quota string) (cause string, quote checks.Quote) {
	cause, quote.Text = cmp.Or(by.Refusal(name), "the API server refuses them"), collectors.Quotation(message)
	switch by {
	case controllers.ByQuota:
		cause, quote.Paraphrased = cmp.Or(quota, cause), quota != ""
	case controllers.ByServiceAccount, controllers.ByPriorityClass, controllers.ByRuntimeClass:
		quote.Paraphrased = true
	}
	return cause, quote
}

// notCreated returns what ktriage pending says of the pods that are not created.
func notCreated(p *checks.Pass) []pending.Group {
	short, gap := checks.One(p, controllers.Lacking)
	if gap != nil {
		return nil
	}
	quotas, _ := checks.One(p, controllers.QuotaNumbers) // without them the numbers are those of the message
	return pending.NotCreatedGroups(pending.Input{Shortage: short, Quotas: quotas})
}

// groupOf returns the group of the same pods, or the zero group.
func groupOf(groups []pending.Group, x controllers.Refusal) pending.Group {
	for _, g := range groups {
		isChronic := x.HasChronic && controllers.IsChronicBeside(g.Oldest.Duration(), x.Oldest)
		if g.By == x.By && g.Refuser == x.Name && !isChronic && len(g.Changes) > 0 && path.Dir(g.Example) == path.Dir(x.Example) {
			return g
		}
	}
	return pending.Group{}
}

// rejectedBy records the cause that the API server gave for rejecting a pod.
func rejectedBy(v *checks.Verdict, by controllers.Refuser) *checks.Verdict {
	switch by {
	case controllers.ByWebhookCall:
		v.Blames(condition.WebhookFailing).With(condition.Code, "5xx")
	case controllers.ByWebhook, controllers.ByPolicy, controllers.ByPodSecurity, controllers.ByLimitRange:
		v.Blames(condition.AdmissionDenied)
	case controllers.ByQuota:
		v.Blames(condition.QuotaExceeded)
	case controllers.ByPermission:
		v.Blames(condition.RBACDenied)
	case controllers.ByServiceAccount:
		v.Blames(condition.ObjectMissing)
	case controllers.ByPriorityClass, controllers.ByRuntimeClass:
		v.Blames(condition.ObjectMissing).Remedy(checks.Remedy{
			Title: "create the " + string(by) + ", or name an existing one in the pod template", Risk: checks.Disruptive,
		})
	}
	return v
}
