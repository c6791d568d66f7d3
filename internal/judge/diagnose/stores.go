package diagnose

import (
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/judge/assess"
	"github.com/ktriage/ktriage/internal/model/function"
)

// A Run is what a diagnosis needs beside the findings.
type Run struct {
	// Nodes tell which names in messages are of one machine.
	Nodes entity.Nodes
	// Healthy is the last healthy run, or nil.
	Healthy *healthy.Record
	At      time.Time
}

// Diagnose groups findings into problems. Each etcd of --etcd-servers-overrides is diagnosed by itself: its quorum,
// alarms and latency neither explain nor rule out anything about the main one.
func (r Run) Diagnose(findings []checks.Finding) Diagnosis {
	stores := byStore(findings)
	d := diagnose(stores[0], r.Nodes)
	for _, store := range stores[1:] {
		other := diagnose(store, r.Nodes)
		d.Unknown, d.Rest = append(d.Unknown, other.Unknown...), append(d.Rest, other.Rest...)
		d.Problems, d.Ended = append(d.Problems, other.Problems...), append(d.Ended, other.Ended...)
	}
	r.rank(d.Problems)
	return d
}

// Functions returns the status of each function of the control plane.
func Functions(findings []checks.Finding) []function.Status {
	subjects := make([]function.Subject, 0, len(findings))
	for _, store := range byStore(findings) {
		subjects = newTopology(store).appendSubjects(subjects)
	}
	return assess.Functions(subjects)
}

// Functions is like the function of that name, but leaves out the messages that the diagnosis has overruled.
func (d Diagnosis) Functions(observed []checks.Finding) []function.Status {
	findings := d.Grade(observed)
	for i, f := range findings {
		if f.Status.Bad() { // its severity follows from the functions, and must not feed back into them
			findings[i] = observed[i]
		}
	}
	return Functions(findings)
}

// byStore divides findings by the etcd that they are about. The main one comes first, with all other findings.
func byStore(findings []checks.Finding) (out [][]checks.Finding) {
	stores := map[string][]checks.Finding{"": make([]checks.Finding, 0, len(findings))}
	storeOfPod := map[string]string{} // not every check that reports a member's pod knows its etcd
	for _, f := range findings {
		if store := etcd.MarkedStore(f.Marks); store != "" && f.Target.Component == collectors.Pods {
			storeOfPod[f.Target.Name] = store
		}
	}
	for _, f := range findings {
		store := etcd.MarkedStore(f.Marks)
		if store == "" && storeOfPod[f.Target.Name] != "" {
			store = storeOfPod[f.Target.Name]
			f.Marks = append(slices.Clone(f.Marks), etcd.StoreMark+"="+store)
		}
		stores[store] = append(stores[store], f)
	}
	for _, store := range slices.Sorted(maps.Keys(stores)) {
		out = append(out, stores[store])
	}
	return out
}
