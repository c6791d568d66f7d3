package apiserver

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
)

//go:embed object_count_high.md
var objectCountHighDoc string

// ObjectCountHigh looks for resources with more objects than Kubernetes is
// tested for.
var ObjectCountHigh = &checks.Check{
	ID:        "apiserver-object-count-high",
	Component: collectors.APIServer,
	Title:     "no resource has more objects than Kubernetes is tested for",
	Doc:       objectCountHighDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{apiserver.ObjectCounts},
	Remedies: []checks.Remedy{
		{
			Title: "count a sample of 500 objects by namespace and by the client that created them",
			Command: `{sample {resource} 500} | jq -r '.items[].metadata | "\(.namespace) \(.managedFields[0].manager)"' | ` +
				"sort | uniq -c | sort -rn | head",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "stop the controller that creates these objects",
			Command: "kubectl -n {operator-ns} scale deployment {operator} --replicas=0",
			Unless:  "that controller serves a webhook",
			Cost:    effect.Cost{GivesUp: "the controller's other work until you scale it up again"},
			Risk:    checks.Disruptive,
		},
		{
			Title: "delete the objects that are not needed, one namespace or a few hundred at a time; a single request for all of them overloads the API server",
			Then:  true,
			Risk:  checks.Disruptive,
		},
	},
	Run: objectCountHigh,
}

// Source: kubernetes/community, sig-scalability/configs-and-limits/thresholds.md.
const objectsSource = "SIG Scalability thresholds"

// objectLimit is from how many objects of a resource on there is a warning.
// Beyond, a cluster may go on for long, so the check does not go further.
func objectLimit(resource string) int64 {
	switch resource {
	case "events", "events.events.k8s.io":
		return 500_000
	case "pods":
		return 150_000
	case "services", "namespaces":
		return 10_000
	case "nodes":
		return 5_000
	}
	return 100_000
}

func objectCountHigh(p *checks.Pass) {
	t := collectors.Target{Component: collectors.APIServer}
	answers, gap := checks.All(p, apiserver.ObjectCounts)
	counts, uncounted := map[string]int64{}, map[string]bool{}
	asked := false
	for _, a := range answers {
		if a.Gap != nil {
			gap = a.Gap
			continue
		}
		asked = true
		for r, n := range a.Value.Counts { // all count the same store, at different times
			counts[r] = max(counts[r], n)
		}
		for _, r := range a.Value.Uncounted {
			uncounted[r] = true
		}
	}
	if !asked {
		p.Unknown(t, gap)
		return
	}
	type over struct {
		resource string
		n, limit int64
	}
	var total int64
	var top over
	var beyond []over
	for r, n := range counts {
		total += n
		delete(uncounted, r)
		o := over{r, n, objectLimit(r)}
		if n > top.n || n == top.n && r < top.resource {
			top = o
		}
		if n > o.limit {
			beyond = append(beyond, o)
		}
	}
	note := ""
	if len(uncounted) > 0 {
		note = fmt.Sprintf("%s could not be counted", checks.Count(len(uncounted), "resource"))
	}
	if len(beyond) == 0 {
		p.OK(t, "%d objects; most are %s (%d of at most %d)", total, top.resource, top.n, top.limit).
			Note(checks.NoteCaveat, "%s", note).
			Measure(condition.Objects, float64(total))
		return
	}
	slices.SortFunc(beyond, func(a, b over) int {
		ratio := func(o over) float64 { return float64(o.n) / float64(o.limit) }
		return cmp.Or(cmp.Compare(ratio(b), ratio(a)), cmp.Compare(a.resource, b.resource))
	})
	worst := beyond[0]
	v := p.Warn(t, "there are too many objects of one resource (%d %s, while Kubernetes is tested up to %d)", worst.n, worst.resource, worst.limit).
		About(condition.Ref{Kind: condition.RefResource, Name: worst.resource})
	var others []string
	for _, o := range beyond[1:] {
		others = append(others, fmt.Sprintf("%d %s", o.n, o.resource))
	}
	if len(others) > 0 {
		v.Note(checks.NoteReason, "the tested number is also exceeded by %s", checks.List(others, 4))
	}
	v.Note(checks.NoteCaveat, "%s", note)
	for _, o := range beyond[:min(5, len(beyond))] {
		v.SawAmount(apiserver.ObjectCounts, o.resource, checks.CountOf(o.n), checks.CountOf(o.limit), objectsSource).
			With(condition.Resource, o.resource)
	}
	v.Measure(condition.Objects, float64(total))
}
