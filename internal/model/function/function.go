// Package function says what a working control plane does.
package function

import (
	"cmp"
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A Function is one thing that a control plane does. Its value is its name in reports and metrics.
type Function string

// The functions.
const (
	Read          Function = "read"
	Write         Function = "write"
	Authenticate  Function = "authenticate"
	Admit         Function = "admit"
	Schedule      Function = "schedule"
	Reconcile     Function = "reconcile"
	StartPods     Function = "start-pods"
	Services      Function = "services"
	DNS           Function = "dns"
	ReachKubelets Function = "reach-kubelets"
	Redundancy    Function = "redundancy"
)

// All lists the functions in the order of a report.
var All = []Function{Read, Write, Authenticate, Admit, Schedule, Reconcile, StartPods, Services, DNS, ReachKubelets, Redundancy}

var failures = map[Function]c.Kind{
	Read:          c.ReadsFail,
	Write:         c.WritesFail,
	Authenticate:  c.AuthenticateFails,
	Admit:         c.AdmitFails,
	Schedule:      c.ScheduleFails,
	Reconcile:     c.ReconcileFails,
	StartPods:     c.StartPodsFails,
	Services:      c.ServicesFail,
	DNS:           c.ClusterDNSFails,
	ReachKubelets: c.ReachKubeletsFails,
	Redundancy:    c.RedundancyLost,
}

// Failure returns the condition that checks of the function observe.
func (f Function) Failure() c.Kind { return failures[f] }

// Of returns the function whose own condition k is.
func Of(k c.Kind) (Function, bool) {
	for _, f := range All {
		if f.Failure() == k {
			return f, true
		}
	}
	return "", false
}

// Needs reports whether the function depends on another, directly or not.
func (f Function) Needs(other Function) bool { return trait.Needs(f.Failure(), other.Failure()) }

var labels = map[Function]string{StartPods: "start pods", Services: "Services", DNS: "DNS", ReachKubelets: "reach kubelets"}

// Label returns the function's name in a sentence.
func (f Function) Label() string { return cmp.Or(labels[f], string(f)) }

var nouns = map[Function]string{
	Read:          "API reads",
	Write:         "API writes",
	Authenticate:  "authentication",
	Admit:         "admission",
	Schedule:      "scheduling",
	Reconcile:     "controllers",
	StartPods:     "pod startup",
	Services:      "Services",
	DNS:           "DNS",
	ReachKubelets: "pod logs",
	Redundancy:    "redundancy",
}

// Noun returns what an operator calls the work of the function, such as "scheduling".
func (f Function) Noun() string { return cmp.Or(nouns[f], string(f)) }

// A State says how well a function works. Its value is its name in reports and metrics.
type State string

// The states.
const (
	Unknown  State = "unknown" // it was not exercised
	Works    State = "works"   // a success was seen, and no failure since
	Impaired State = "impaired"
	Fails    State = "fails"
)

// States lists the states, each of which outweighs those before it.
var States = []State{Unknown, Works, Impaired, Fails}

// Compare orders states as [States] does.
func (s State) Compare(t State) int { return slices.Index(States, s) - slices.Index(States, t) }

// Bad reports whether the function is impaired or fails.
func (s State) Bad() bool { return s == Impaired || s == Fails }
