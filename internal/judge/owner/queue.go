package owner

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/operator"
	"github.com/ktriage/ktriage/internal/judge/revise"
)

// gatedCheck reports the pods that have scheduling gates.
const gatedCheck checks.ID = "scheduler-gated-pods"

// queueSettles is how long a Workload may be inadmissible, because its queue can be created just after it (heuristic).
const queueSettles = time.Minute

// Inadmissible is attached to a finding about a job queue that cannot admit the Workloads of a namespace.
type Inadmissible struct{ Namespace string }

// QueuedNamespaces returns the first few namespaces in which a job queue holds pods back.
func QueuedNamespaces(s *collectors.Snapshot) (namespaces []string) {
	census, _ := pods.Pending.One(s)
	for _, g := range census.By(pods.Gated) {
		if strings.Contains(g.Key, operator.QueueGroup+"/") {
			namespaces = append(namespaces, g.Namespaces...)
		}
	}
	slices.Sort(namespaces)
	namespaces = slices.Compact(namespaces)
	return namespaces[:min(len(namespaces), maxLeads)]
}

// ExplainQueue adds the queue's own reason to the advice about gated pods. A wait for quota is intended.
// Work that the queue cannot admit is a warning.
func ExplainQueue(findings []checks.Finding, queued []operator.Queued) []checks.Finding {
	i := slices.IndexFunc(findings, func(f checks.Finding) bool { return f.Check == gatedCheck && f.Status == checks.Info })
	if i < 0 || len(queued) == 0 {
		return findings
	}
	findings = slices.Clone(findings)
	f := &findings[i]
	stuck := slices.DeleteFunc(slices.Clone(queued), func(q operator.Queued) bool { return !q.IsInadmissible || q.Waited < queueSettles })
	if len(stuck) == 0 {
		f.Revise().Quote(checks.Quote{Text: queued[0].Message, Writer: "Kueue"}).Flag(c.Notable)
		return findings
	}
	first := stuck[0]
	revise.Promote(f, "the job queue cannot admit the work")
	f.Revise().WithCause("Kueue cannot admit %s, such as %s/%s", checks.Count(len(stuck), "Workload"), first.Namespace, first.Name).
		Quoting(first.Message).
		WithEffect("their pods and Jobs do not start, however long they wait").
		With(c.Namespace, first.Namespace).Attach(Inadmissible{first.Namespace})
	f.Observation.State = c.Present
	f.Observation.Says = c.NamesCause
	return findings
}
