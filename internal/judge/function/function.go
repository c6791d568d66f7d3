// Package function says what a working control plane does.
package function

import c "github.com/ktriage/ktriage/checks/condition"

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

// A State says how well a function works. Its value is its name in reports and metrics.
type State string

// The states.
const (
	Unknown  State = "unknown" // it was not exercised
	Works    State = "works"   // a success was seen, and no failure since
	Impaired State = "impaired"
	Fails    State = "fails"
)
