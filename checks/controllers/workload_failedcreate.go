package controllers

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/subject"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed workload_failedcreate.md
var workloadFailedCreateDoc string

// WorkloadFailedCreate looks for StatefulSets, DaemonSets and Jobs whose pods are
// refused. No condition says so, as it does of ReplicaSets: it is in events only.
var WorkloadFailedCreate = &checks.Check{
	ID:        "workload-failedcreate",
	Component: collectors.Controllers,
	Title:     "every StatefulSet, DaemonSet and Job can create its pods",
	Doc:       workloadFailedCreateDoc,
	Observes:  condition.PodsRejected,
	Needs:     []collectors.Any{controllers.Lacking, controllers.RefusedPods, controllers.QuotaNumbers},
	Remedies: []checks.Remedy{
		{
			Title:   "list the rejected pods by cause, with suggested fixes",
			Command: "ktriage pending",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "read why pod creation fails",
			Command: "kubectl -n {ns} get events --field-selector reason=FailedCreate --sort-by=.lastTimestamp",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "show the namespace's quotas, limits and Pod Security level",
			Command: "kubectl describe namespace {ns}",
			Risk:    checks.ReadOnly,
		},
	},
	Run: workloadFailedCreate,
}

// maxRefusedMarks bounds how many workloads a finding names for links.
const maxRefusedMarks = 100

func workloadFailedCreate(p *checks.Pass) {
	all := collectors.Target{Component: collectors.Controllers}
	short, gap := checks.One(p, controllers.Lacking)
	if gap != nil {
		p.Unknown(all, gap)
		return
	}
	short.Of = slices.DeleteFunc(slices.Clone(short.Of), func(x controllers.Short) bool { return x.Kind == "ReplicaSet" })
	if len(short.Of) == 0 && short.Unseen != nil {
		p.Unknown(all, short.Unseen)
		return
	}
	if len(short.Of) == 0 {
		p.OK(all, "no StatefulSet, DaemonSet or Job lacks pods").SawAmount(controllers.Lacking, "lack pods", checks.CountOf(0), checks.NoLimit, "")
		return
	}
	said, gap := checks.One(p, controllers.RefusedPods)
	if gap != nil {
		p.Unknown(all, gap)
		return
	}
	quotas, _ := checks.One(p, controllers.QuotaNumbers) // without them the numbers are those of the message
	groups := pending.NotCreatedGroups(pending.Input{Shortage: short, Refused: said, Quotas: quotas})
	if len(groups) == 0 {
		p.OK(all, "none of %s with missing pods has a recent FailedCreate event", checks.Count(len(short.Of), "workload")).
			SawAmount(controllers.RefusedPods, "refused", checks.CountOf(0), checks.NoLimit, "")
		return
	}
	for _, g := range groups {
		s := checks.Warning
		past := !slices.ContainsFunc(g.Workloads, stillRefused(short, said))
		switch {
		case past:
			s = checks.Info
		case g.By == controllers.ByWebhookCall || g.By == controllers.ByPermission:
			s = checks.Critical
		}
		kinds := map[string]int{}
		for _, w := range g.Workloads {
			kinds[w.Kind]++
		}
		var of []string
		for _, k := range slices.Sorted(maps.Keys(kinds)) {
			of = append(of, checks.Count(kinds[k], k))
		}
		if g.More > 0 {
			of = append(of, fmt.Sprintf("%d other workloads", g.More))
		}
		why, quote := describeRefusal(g.By, g.Refuser, g.Said, g.Cause)
		example := g.Example
		i := slices.IndexFunc(g.Workloads, func(w pending.Workload) bool { return w.Namespace+"/"+w.Name == g.Example })
		if i >= 0 {
			example = g.Workloads[i].String()
		}
		what := failedCreates(g.Pods, len(g.Workloads)+g.More, phrase.And(of), example)
		if past {
			what = fmt.Sprintf("%s made progress after a pod was rejected %s ago", phrase.And(of), checks.Span(g.SaidAgo.Duration()))
		}
		v := p.Judge(collectors.Target{Component: collectors.Controllers, Name: g.Example}, s, "%s because %s", what, why).Quote(quote).
			Saw(controllers.RefusedPods, "FailedCreate", g.Said, "", "").
			Measure(condition.Pods, float64(g.Pods)).Measure(condition.Objects, float64(len(g.Workloads)+g.More)).Mark("by=" + string(g.By))
		rejectedBy(v, g.By).With(identity.Reason, string(g.By)+" "+g.Refuser)
		if i >= 0 {
			v.About(subject.Object(g.Workloads[i].Kind, g.Example))
		}
		if g.Refuser != "" && (g.By == controllers.ByWebhookCall || g.By == controllers.ByWebhook) {
			v.With(condition.Webhook, g.Refuser)
		}
		if g.Refuser != "" && g.By == controllers.ByPolicy {
			v.With(condition.Policy, g.Refuser)
		}
		for _, w := range g.Workloads[:min(len(g.Workloads), maxRefusedMarks)] {
			owner := w.Kind + " " + w.Namespace + "/" + w.Name
			v.Mark("refused="+owner).With(condition.Owner, owner).With(condition.Queue, strings.ToLower(w.Kind))
		}
	}
}

// stillRefused tells of a workload whether nothing has happened to it since it was
// refused: one that was written later got on, and what it lacks now it may be
// about to make.
func stillRefused(short controllers.Shortage, said []controllers.RefusedPod) func(pending.Workload) bool {
	last := map[string]time.Time{}
	for _, e := range said {
		last[e.Kind+" "+e.Namespace+"/"+e.Name] = e.Last
	}
	since := map[string]time.Time{}
	for _, x := range short.Of {
		since[x.Kind+" "+x.ID()] = x.Since
	}
	return func(w pending.Workload) bool {
		key := w.Kind + " " + w.Namespace + "/" + w.Name
		return !since[key].After(last[key].Add(moment))
	}
}
