package function

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/order"
)

// maxEvidence bounds the evidence of one function: each node of a large cluster can have a finding.
const maxEvidence = 10

// A Status is how well one function works.
type Status struct {
	Name Function `json:"name"`
	// State is "works", "impaired", "fails" or "unknown". A function that fails on only some nodes is impaired.
	State State `json:"state"`
	// Summary is that of the deciding finding. For an unknown function it says what could not be exercised.
	Summary string `json:"summary"`
	// LastSuccess is the latest success that was seen, in any state.
	LastSuccess time.Time `json:"lastSuccess,omitzero"`
	// Nodes has the state on each node with evidence of its own, the worst first, if it is bad on any.
	Nodes []NodeStatus `json:"nodes,omitempty"`
	// Evidence lists up to ten findings, the deciding one first.
	Evidence []Sign `json:"evidence,omitempty"`
}

// A NodeStatus is how well a function works on one node, or through the instance on it.
type NodeStatus struct {
	Node    string `json:"node"`
	State   State  `json:"state"`
	Summary string `json:"summary"`
}

// A Sign is a finding that shows the state of a function.
type Sign struct {
	Check   checks.ID         `json:"check"`
	Target  collectors.Target `json:"target"`
	State   State             `json:"state"`
	Summary string            `json:"summary"`
}

type sign struct {
	*Subject
	state State
	own   bool // it is a measurement of the function
}

// Fold returns the status of every function, in the order of All.
func Fold(subjects []Subject) []Status {
	out := make([]Status, len(All))
	for i, f := range All {
		out[i] = fold(f, signsOf(f, subjects))
	}
	for i, x := range out {
		blocks := func(needed Status) bool { return needed.State == Fails && x.Name.Needs(needed.Name) }
		if j := slices.IndexFunc(out, blocks); j >= 0 && x.State == Works && predates(x, out[j].Name, subjects) {
			out[i].State, out[i].Summary = Unknown, "no success is known since "+out[j].Name.Label()+", which it needs, began to fail"
		}
	}
	return out
}

// predates reports whether a failure of the needed function is newer than every success of x. A measured failure with no
// known start is as new as the run.
func predates(x Status, needed Function, subjects []Subject) bool {
	workedInRun := slices.ContainsFunc(subjects, func(s Subject) bool { return s.Shows(x.Name) == Works && !s.Has(BeforeRun) })
	return !x.LastSuccess.IsZero() && slices.ContainsFunc(subjects, func(s Subject) bool {
		if s.Shows(needed) != Fails {
			return false
		}
		if began := s.Observation.During.From; !began.IsZero() {
			return x.LastSuccess.Before(began)
		}
		return !workedInRun && !s.Observation.Logged
	})
}

// signsOf lists the findings that say something about a function, the most decisive first.
func signsOf(f Function, subjects []Subject) (signs []sign) {
	responds := slices.ContainsFunc(subjects, func(s Subject) bool {
		return s.Observation.Kind == c.ProcessDown && s.Observation.State == c.Absent && slices.Contains(s.Programs, c.APIServer)
	})
	for i := range subjects {
		if responds && subjects[i].Observation.Kind == c.APIUnreachable {
			continue // it is that client's trouble
		}
		s := sign{&subjects[i], subjects[i].Shows(f), subjects[i].Observation.Kind == f.Failure()}
		if s.own || s.state != Unknown {
			signs = append(signs, s)
		}
	}
	signs = weighAgainstSuccesses(signs)
	order.Stable(signs, func(a, b sign) int {
		return cmp.Or(b.state.Compare(a.state), first(a.own, b.own), first(!a.Observation.Logged, !b.Observation.Logged),
			first(!a.Partial, !b.Partial), b.Success().Compare(a.Success()))
	})
	return signs
}

// weighAgainstSuccesses discounts the indirect signs of failure that a success contradicts. If the function has worked since
// it began, a message is about one client or some requests, and a failed health check about its port.
func weighAgainstSuccesses(signs []sign) []sign {
	successes := slices.DeleteFunc(slices.Clone(signs), func(s sign) bool { return s.state != Works })
	if len(successes) == 0 {
		return signs
	}
	signs = slices.DeleteFunc(signs, func(s sign) bool { return s.Has(SinceStartup) })
	for i, s := range signs {
		indirect := !s.own && (s.Observation.Logged || s.Observation.Kind == c.ProcessUnhealthy)
		workedSince := slices.ContainsFunc(successes, func(success sign) bool {
			return !success.Has(BeforeRun) || !success.Success().Before(s.Observation.During.From)
		})
		if indirect && s.state == Fails && (workedSince || s.Confined()) {
			signs[i].state = Impaired
		}
	}
	return signs
}

func fold(f Function, signs []sign) Status {
	x := Status{Name: f, State: Unknown, Summary: "no check measured it"}
	if len(signs) == 0 {
		return x
	}
	x.State, x.Summary = signs[0].Overall(signs[0].state), signs[0].Summary
	for _, s := range signs {
		if state := s.Overall(s.state); state.Compare(x.State) > 0 {
			x.State, x.Summary = state, s.Summary
		}
		if s.Success().After(x.LastSuccess) {
			x.LastSuccess = s.Success().UTC().Truncate(time.Second)
		}
		listed := func(n NodeStatus) bool { return n.Node == s.Node }
		if s.Node != "" && s.state != Unknown && !slices.ContainsFunc(x.Nodes, listed) {
			x.Nodes = append(x.Nodes, NodeStatus{s.Node, s.state, s.Summary})
		}
		if len(x.Evidence) < maxEvidence {
			x.Evidence = append(x.Evidence, Sign{s.Check, s.Target, s.state, s.Summary})
		}
	}
	if len(x.Nodes) > 0 && !x.Nodes[0].State.Bad() {
		x.Nodes = nil
	}
	return x
}

// first orders true before false.
func first(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
