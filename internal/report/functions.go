package report

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/function"
)

// KnownFunctions returns the functions to show. Those are none if no check looked at any, and for
// files only those that the files say something about.
func (r *Report) KnownFunctions() []function.Status {
	if !slices.ContainsFunc(r.Functions, func(f function.Status) bool { return len(f.Evidence) > 0 }) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(r.Functions), func(f function.Status) bool { return r.FromFiles() && f.State == function.Unknown })
}

// FunctionsIn lists the labels of the functions that are in a state.
func FunctionsIn(all []function.Status, s function.State) (labels []string) {
	for _, f := range all {
		if f.State == s {
			labels = append(labels, f.Name.Label())
		}
	}
	return labels
}

// Where says on which nodes a function does not work, such as "fails on cp-2; works on cp-1 and cp-3". It may be empty.
func Where(f function.Status) string {
	if len(f.SeparateEtcds) > 0 {
		return "in the separate etcd for " + checks.List(f.SeparateEtcds, 3)
	}
	hasOneLeader := f.Name == function.Schedule || f.Name == function.Reconcile
	differsByNode := slices.ContainsFunc(f.Nodes, func(n function.NodeStatus) bool { return n.State != function.Fails })
	if f.State == function.Fails && (hasOneLeader || differsByNode) {
		return "" // the failure is the cluster's, whatever one node shows
	}
	var parts []string
	for _, s := range []function.State{function.Fails, function.Impaired, function.Works} {
		var nodes []string
		for _, n := range f.Nodes {
			if n.State == s {
				nodes = append(nodes, n.Node)
			}
		}
		if len(nodes) > 0 {
			slices.Sort(nodes)
			parts = append(parts, string(s)+" on "+checks.List(nodes, 3))
		}
	}
	return strings.Join(parts, "; ")
}

// StatusOfFunction returns the status by which a function's state is marked.
func StatusOfFunction(s function.State) checks.Status {
	return map[function.State]checks.Status{function.Works: checks.OK, function.Impaired: checks.Warning, function.Fails: checks.Critical}[s]
}

// Unproven qualifies a verdict of no problem: it names the functions that were not seen to work, or is empty.
func (r *Report) Unproven() string {
	var labels []string
	all := r.KnownFunctions()
	for _, f := range all {
		if f.State != function.Works {
			labels = append(labels, f.Name.Label())
		}
	}
	switch len(labels) {
	case 0:
		return ""
	case len(function.All):
		return "no function was seen to work"
	}
	return "not seen to work: " + strings.Join(labels, ", ")
}
