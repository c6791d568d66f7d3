package assess

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/order"
)

// maxEvidence bounds the evidence of one function: each node of a large cluster can have a finding.
const maxEvidence = 10

type sign struct {
	*function.Subject
	state function.State
	own   bool // it is a measurement of the function
}

// perInstance lists the functions that a log shows for only one node or member.
var perInstance = []function.Function{function.StartPods, function.Services, function.ReachKubelets, function.Redundancy}

// forCluster returns what the sign means for a function in the whole cluster.
func (s sign) forCluster(f function.Function) function.State {
	localWarning := s.Observation.Logged && s.Status != checks.Critical && !s.Has(c.ClusterWide) && !s.Has(c.Most)
	if s.state == function.Fails && localWarning && slices.Contains(perInstance, f) {
		return function.Impaired
	}
	return s.Overall(s.state)
}

// Functions returns the status of every function, in the order of [function.All].
func Functions(subjects []function.Subject) []function.Status {
	out := make([]function.Status, len(function.All))
	for i, f := range function.All {
		out[i] = fold(f, signsOf(f, subjects))
	}
	for i, x := range out {
		blocks := func(needed function.Status) bool { return needed.State == function.Fails && x.Name.Needs(needed.Name) }
		if j := slices.IndexFunc(out, blocks); j >= 0 && x.State == function.Works && predates(x, out[j].Name, subjects) {
			out[i].State, out[i].Summary = function.Unknown, "no success is known since "+out[j].Name.Label()+", which it needs, began to fail"
		}
	}
	return out
}

// predates reports whether a failure of the needed function is newer than every success of x. A measured failure with no
// known start is as new as the run.
func predates(x function.Status, needed function.Function, subjects []function.Subject) bool {
	workedInRun := slices.ContainsFunc(subjects, func(s function.Subject) bool { return s.Shows(x.Name) == function.Works && !s.Has(function.BeforeRun) })
	return !x.LastSuccess.IsZero() && slices.ContainsFunc(subjects, func(s function.Subject) bool {
		if s.Shows(needed) != function.Fails {
			return false
		}
		if began := s.Observation.During.From; !began.IsZero() {
			return x.LastSuccess.Before(began)
		}
		return !workedInRun && !s.Observation.Logged
	})
}

// signsOf lists the findings that say something about a function, the most decisive first.
func signsOf(f function.Function, subjects []function.Subject) (signs []sign) {
	responds, failure := false, f.Failure()
	for i := range subjects { // by index, since they are large
		o := &subjects[i].Observation
		responds = responds || o.Kind == c.ProcessDown && o.State == c.Absent && slices.Contains(subjects[i].Programs, c.APIServer)
	}
	for i := range subjects {
		own := subjects[i].Observation.Kind == failure
		if !own && !subjects[i].Status.Bad() {
			continue // it shows nothing about f
		}
		if responds && subjects[i].Observation.Kind == c.APIUnreachable {
			continue // it is that client's trouble
		}
		s := sign{&subjects[i], subjects[i].Shows(f), own}
		if s.state == function.Unknown && impact.Blocks(subjects[i], f) {
			s.state = function.Impaired
		}
		if s.own || s.state != function.Unknown {
			signs = append(signs, s)
		}
	}
	signs = weighAgainstSuccesses(signs)
	slices.SortStableFunc(signs, func(a, b sign) int {
		return cmp.Or(b.state.Compare(a.state), order.TrueFirst(a.own, b.own), order.TrueFirst(!a.Observation.Logged, !b.Observation.Logged),
			order.TrueFirst(!a.Partial, !b.Partial), b.Success().Compare(a.Success()))
	})
	return signs
}

// weighAgainstSuccesses discounts the indirect signs of failure that a success contradicts. If the function has worked since
// it began, a message is about one client or some requests, and a failed health check about its port.
func weighAgainstSuccesses(signs []sign) []sign {
	successes := slices.DeleteFunc(slices.Clone(signs), func(s sign) bool { return s.state != function.Works })
	if len(successes) == 0 {
		return signs
	}
	signs = slices.DeleteFunc(signs, func(s sign) bool { return s.Has(function.SinceStartup) })
	for i, s := range signs {
		indirect := !s.own && (s.Observation.Logged || s.Observation.Kind == c.ProcessUnhealthy)
		workedSince := slices.ContainsFunc(successes, func(success sign) bool {
			return !success.Has(function.BeforeRun) || !success.Success().Before(s.Observation.During.From)
		})
		if indirect && s.state == function.Fails && (workedSince || s.Confined()) {
			signs[i].state = function.Impaired
		}
	}
	return signs
}

func fold(f function.Function, signs []sign) function.Status {
	x := function.Status{Name: f, State: function.Unknown, Summary: "no check measured it"}
	if len(signs) == 0 {
		return x
	}
	x.SeparateEtcds = separateEtcds(signs)
	for _, s := range signs {
		if s.Success().After(x.LastSuccess) {
			x.LastSuccess = s.Success().UTC().Truncate(time.Second)
		}
		listed := slices.ContainsFunc(x.Nodes, func(n function.NodeStatus) bool { return n.Node == s.Node })
		if s.Node != "" && s.state != function.Unknown && !listed && etcd.MarkedStore(s.Marks) == "" {
			x.Nodes = append(x.Nodes, function.NodeStatus{Node: s.Node, State: s.state, Summary: s.sentence()})
		}
	}
	if len(x.Nodes) > 0 && !x.Nodes[0].State.Bad() {
		x.Nodes = nil
	}
	slices.SortStableFunc(signs, func(a, b sign) int { return b.forCluster(f).Compare(a.forCluster(f)) })
	x.State, x.Summary = signs[0].forCluster(f), signs[0].sentence()
	for _, s := range signs[:min(len(signs), maxEvidence)] {
		x.Evidence = append(x.Evidence, function.Sign{Check: s.Check, Target: s.Target, State: s.state, Summary: s.sentence()})
	}
	return x
}

func (s sign) sentence() string { return s.Described().Sentence() }

// separateEtcds names the separate etcds in trouble, if every sign of trouble is about one of them or about its resource.
func separateEtcds(signs []sign) (stores []string) {
	var resources []string
	for _, s := range signs {
		switch store := etcd.MarkedStore(s.Marks); {
		case !s.state.Bad():
		case store != "":
			stores = append(stores, store)
		case len(s.Values(c.Resource)) == 0:
			return nil
		default:
			resources = append(resources, s.Values(c.Resource)...)
		}
	}
	if slices.ContainsFunc(resources, func(r string) bool { return !slices.Contains(stores, r) }) {
		return nil
	}
	slices.Sort(stores)
	return slices.Compact(stores)
}

// Loopback reports whether a host:port address is a loopback one, and so names a different server on each node.
func Loopback(address string) bool {
	return strings.HasPrefix(address, "127.") || strings.HasPrefix(address, "[::1]")
}
