package apiserver

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed resource_flood.md
var resourceFloodDoc string

// ResourceFlood looks for an operator that writes without end.
var ResourceFlood = &checks.Check{
	ID:        "apiserver-resource-flood",
	Component: collectors.APIServer,
	Title:     "no operator dominates the writes",
	Doc:       resourceFloodDoc,
	Observes:  condition.WriteFlood,
	Needs:     []collectors.Any{load.Attribution, load.Serving, apiserver.Requests, apiserver.ObjectCounts},
	Remedies: []checks.Remedy{
		{
			Title:   "count a sample of 500 objects by the client that wrote them",
			Command: `{sample {resource} 500} | jq -r '.items[].metadata.managedFields[-1].manager' | sort | uniq -c | sort -rn | head`,
			Risk:    checks.ReadOnly,
		},
		{
			Title: "scale down the responsible operator while you investigate",
			Action: &command.Template{Action: &edit.Object{
				Resource: "deployment", Namespace: "{operator-ns}", Name: "{operator}",
				Changes: []edit.Change{{Op: edit.Set, Name: "spec.replicas", Value: "0"}},
			}},
			Cost: effect.Cost{GivesUp: "the operator's other work until you scale it up again"},
			Risk: checks.Disruptive,
		},
	},
	Thresholds: []*checks.Threshold{floodShareAt, floodRateAt},
	Run:        resourceFlood,
}

const (
	// No public source: the check ends at warning. On a large cluster the
	// kubelets' leases alone are many writes, and what the control plane itself
	// writes grows with it, so that both limits together are out of the usual
	// on any.
	floodShare  = 0.50 // of all writes
	floodRate   = 20.0 // a second
	floodSource = "project default"
)

var (
	floodShareAt = checks.NewThreshold("share", checks.InRatio, floodShare, "of all writes that are of one resource", floodSource)
	floodRateAt  = checks.NewThreshold("rate", checks.InRate, floodRate, "writes of one resource", floodSource)
)

// floods reports whether objects of a resource may be somebody's flood: custom
// resources, and those built-in ones that operators keep their own things in.
// Of the others the control plane writes as many as it has pods and nodes.
func floods(o apiserver.Operation) bool {
	if !o.InSLO() {
		return true
	}
	return slices.Contains([]string{"configmaps", "secrets", "serviceaccounts", "jobs"}, o.Resource)
}

// A flow is what is written of one resource.
type flow struct {
	resource             string
	written, made, taken float64
	share                float64
}

func resourceFlood(p *checks.Pass) {
	t := collectors.Target{Component: collectors.APIServer}
	known, note := watched(p, t)
	if len(known) == 0 {
		return
	}
	flows := map[string]*flow{}
	var writes, elapsed float64
	for _, traffic := range known {
		elapsed = max(elapsed, traffic.Elapsed.Seconds())
		// A review stores nothing, and neither does a refused request.
		for _, r := range traffic.Rows {
			if isAccepted := strings.HasPrefix(r.Code, "2"); !r.Write() || !r.Stored() || !isAccepted {
				continue
			}
			rate := r.Window / traffic.Elapsed.Seconds()
			writes += rate
			if !floods(r.Operation) {
				continue
			}
			name := r.Resource
			if r.Group != "" {
				name += "." + r.Group
			}
			f := flows[name]
			if f == nil {
				f = &flow{resource: name}
				flows[name] = f
			}
			f.written += rate
			switch {
			case r.Subresource != "":
			case r.Verb == "POST":
				f.made += r.Window
			case r.Verb == "DELETE":
				f.taken += r.Window
			}
		}
	}
	if writes == 0 {
		p.Nothing(t, "no write request in the window")
		return
	}
	var top flow
	for _, f := range flows {
		f.share = f.written / writes
		if c := cmp.Compare(f.written, top.written); c > 0 || c == 0 && f.resource < top.resource {
			top = *f
		}
	}
	if top.written == 0 {
		p.OK(t, "%.1f writes per second, none to operator-managed resources", writes).Note(checks.NoteCaveat, "%s", note)
		return
	}
	rate := fmt.Sprintf("objects of resource %s are written %.1f times per second, which is %s of all writes", top.resource, top.written, checks.Percent(top.share))
	if top.written < p.At(floodRateAt) || top.share < p.At(floodShareAt) {
		p.OK(t, "%s", rate).Note(checks.NoteCaveat, "%s", note).Number("rate", top.written)
		return
	}
	v := p.Warn(t, "%s", rate).
		Note(checks.NoteCaveat, "%s", note).
		Note(checks.NoteDetail, "clients created %.0f and deleted %.0f of these objects in %s", top.made, top.taken, checks.Seconds(elapsed)).
		Note(checks.NoteDetail, "%s", stored(p, top.resource)).
		SawAmount(apiserver.Requests, "writes a second", rateAs("%.1f", top.written), rateAs("%.0f", p.At(floodRateAt)), floodSource).
		SawAmount(apiserver.Requests, "share of writes", checks.RatioOf(top.share), checks.RatioOf(p.At(floodShareAt)), floodSource).
		With(condition.Resource, top.resource).Number("rate", top.written).Number("share", top.share)
	culprit.Flood(p, v, top.resource)
}

// stored tells how many objects of a resource there are, as far as was counted.
func stored(p *checks.Pass, resource string) string {
	var n, all int64
	answers, _ := checks.All(p, apiserver.ObjectCounts)
	for _, a := range answers {
		if a.Gap != nil || a.Value.Counts[resource] <= n {
			continue
		}
		n, all = a.Value.Counts[resource], 0
		for _, c := range a.Value.Counts {
			all += c
		}
	}
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("%s make up %d of the %d stored objects", resource, n, all)
}
