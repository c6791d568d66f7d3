package setup

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/rollout"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/edit"
)

// memoryLimits records each container that is OOM-killed at a lower limit than it is known to need. The repair only raises that
// limit, so it keeps the template's other changes, such as a new image.
func (a *addon) memoryLimits(w graph.Workload) {
	killedAt := a.oomKills(w)
	for _, c := range w.Spec.Containers {
		limit := c.Resources.Limits.Memory()
		if limit.IsZero() || killedAt[c.Name] != limit.Value() { // a pod of another revision says nothing about this limit
			continue
		}
		good, source := a.goodMemoryLimit(w, c.Name)
		isLower := good == nil || limit.Cmp(*good) < 0
		if source == "" || !isLower {
			continue
		}
		path := podSpec + "containers[name=" + c.Name + "].resources.limits.memory"
		d := a.differs(w.Ref, c.Name+"/memory", "is OOM-killed at the %s memory limit of container %s", limit, c.Name)
		if good == nil {
			d.reason = source + " has no limit"
			d.withValues("", limit.String())
			d.repair = d.reverted(source, "remove the memory limit of "+w.Ref.String()+", as in "+source, edit.Change{Op: edit.Remove, Name: path})
			continue
		}
		d.reason = source + " has " + good.String()
		d.withValues(good.String(), limit.String())
		d.repair = d.reverted(source, "raise the memory limit of "+w.Ref.String()+" to "+good.String()+", as in "+source, change(edit.Set, path, good))
	}
}

// oomKills returns [controllers.Crash.OOMKilled] for a workload.
func (a *addon) oomKills(w graph.Workload) map[string]int64 {
	crashes := controllers.DeploymentCrashes
	if w.Ref.Kind == "DaemonSet" {
		crashes = controllers.DaemonSetCrashes
	}
	answers, _ := checks.All(a.p, crashes.Pods) // without them, nothing shows that a limit is reached
	for _, answer := range answers {
		if answer.Target.Name == recordedName(w.Ref) {
			return answer.Value.OOMKilled
		}
	}
	return nil
}

// goodMemoryLimit returns the limit with which a container has worked, or else kubeadm's. It is nil if there was none.
// The source is empty if neither is known.
func (a *addon) goodMemoryLimit(w graph.Workload, container string) (limit *resource.Quantity, source string) {
	setting := podSpec + "containers[" + container + "].resources.limits.memory"
	i := slices.IndexFunc(a.history.Changes, func(c healthy.Change) bool {
		return c.Kind == w.Ref.Kind && c.Name == recordedName(w.Ref) && c.Setting == setting
	})
	isRecorded := a.history.Record != nil && a.history.Record.Setup.Find(w.Ref.Kind, recordedName(w.Ref), "") != nil
	// Another limit than kubeadm's may be the operator's own. A stalled edit has a better source in the previous revision.
	hasNoOtherSign := !isRecorded && !w.Serving && !rollout.IsEditStalled(a.have.Get(w.Ref))
	isKubeadms := hasNoOtherSign && a.kubeadm && w.Ref == defaults.InSystem(a.kind, a.name) && container == a.name
	switch {
	case i >= 0 && a.history.Changes[i].Old == "":
		return nil, healthy.Source
	case i >= 0:
		recorded, err := resource.ParseQuantity(a.history.Changes[i].Old)
		if err != nil {
			return nil, ""
		}
		return &recorded, healthy.Source
	case isKubeadms && a.name == "coredns":
		return defaults.CoreDNSPod().Containers[0].Resources.Limits.Memory(), kubeadmDefault
	case isKubeadms:
		return nil, kubeadmDefault
	}
	return nil, ""
}
