package diagnose

import (
	"slices"
	"time"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// cause is the most specific condition that an observation reports.
func (o *observation) cause() c.Kind {
	if trait.ClassOf(o.Blames) > trait.ClassOf(o.Kind) {
		return o.Blames
	}
	return o.Kind
}

// class is that of the observation's cause, corrected by how much its message says.
func (o *observation) class() trait.Class {
	switch {
	case !o.Logged || o.Says == 0:
		return trait.ClassOf(o.cause())
	case o.Says < c.Suggests:
		return min(trait.ClassOf(o.cause()), trait.Located)
	}
	return max(trait.ClassOf(o.cause()), trait.Located)
}

// vaguer reports whether both are messages and o says less than the other.
func (o *observation) vaguer(other *observation) bool {
	rank := o.number(c.Rank)
	ofUnknownClient := len(other.programs) == 0 && slices.Contains(o.programs, c.Etcd) && slices.Contains(with(leaseTrouble, c.LeaseRequestsFail), other.Kind)
	if (ofUnknownClient || !o.includes(other.programs...)) && other.Says < c.Suggests {
		return false // a failing server says more than its client's complaint
	}
	if o.Has(c.Fatal) && other.Kind == c.ProcessDown && !other.Has(c.Fatal) {
		return false // the message that a process exits with says more than that it is down
	}
	if o.Says == c.Restates && other.Says == c.Restates && len(o.programs) > 0 && slices.Equal(o.programs, other.programs) {
		return false // neither says why, so the model orders them
	}
	return rank > 0 && rank < other.number(c.Rank) && o.class() <= other.class()
}

// isUnclassified reports whether o is a failure that the catalogue knows only by its log level.
func (o *observation) isUnclassified() bool {
	return o.Kind == c.FatalError && o.Logged && o.Blames == "" && o.Says != 0 && o.Says < c.Suggests
}

// precedesExit reports whether o is a failed connection, which its program logged just before it exited with an unclassified error.
func (o *observation) precedesExit(exit *observation) bool {
	isExit := exit.Kind == c.FatalError && exit.Logged && exit.Says != 0 && exit.Says < c.Suggests && exit.Has(c.Fatal)
	isJustBefore := !o.During.To.IsZero() && exit.During.To.Sub(o.During.To).Abs() < time.Second // a log may round its times
	isOfConnection := o.Logged && o.Status.Bad() && slices.Contains(unreachable, o.Kind)
	return isExit && isOfConnection && isJustBefore && overlap(c.Log, o.Values(c.Log), exit.Values(c.Log))
}

// isCutOffPod reports whether o is the message of a pod outside the control plane that cannot reach the API server.
func (o *observation) isCutOffPod() bool {
	return o.Logged && o.Kind == c.APIUnreachable && o.Target.Component == collectors.Pods && !o.isOfComponent()
}

// keepsAPIServerDown reports whether o is a failure of the API server, or of what it needs to run. None of these needs a pod.
func (o *observation) keepsAPIServerDown() bool {
	isNeeded := func(p c.Program) bool { return slices.Contains(o.programs, p) }
	isOfServer := slices.ContainsFunc([]c.Program{c.APIServer, c.Etcd, c.Kubelet, c.Runtime}, isNeeded)
	isDown := slices.Contains(slices.Concat(notServing, restarts, failedProbes, kinds{c.FatalError}), o.Kind)
	return (isOfServer && isDown) || o.Kind == c.BootstrapFailing || o.Kind == c.KubeletDown || o.Kind == c.RuntimeDown
}

func (o *observation) isOfComponent() bool {
	return len(o.programs) > 0 && !slices.Contains(o.programs, c.Workload)
}

// isExitOfComponent reports whether a known component exits with the message. Whatever it says, that component is gone.
func (o *observation) isExitOfComponent() bool { return o.isOfComponent() && o.Has(c.Fatal) }

// strays reports whether o is an unclassified message, and the effect lies outside the pod that wrote it.
func (o *observation) strays(effect *observation) bool {
	if !o.isUnclassified() || o.isExitOfComponent() {
		return false
	}
	sameLog := overlap(c.Log, o.Values(c.Log), effect.Values(c.Log))
	sameTarget := o.Target.Name != "" && o.Target.Is(effect.Target)
	sameProcess := o.isOfComponent() && len(effect.programs) > 0 && o.includes(effect.programs...) && compatible(o.node, effect.node)
	return !sameLog && !sameTarget && !sameProcess
}
