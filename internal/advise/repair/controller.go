package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/judge/owner"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/model/operator"
)

// A controller is an examined workload that steps are written for.
type controller owner.Controller

// OfController returns the repairs for the defect of a controller's workload.
func OfController(examined owner.Controller) []checks.Remedy {
	x := controller(examined)
	if x.IsGuess {
		return x.ifItIsTheController(x.repairs())
	}
	return x.repairs()
}

// LooksAtController returns the read-only steps for a controller's workload.
func LooksAtController(examined owner.Controller) []checks.Remedy {
	return controller(examined).looks()
}

func (x controller) repairs() []checks.Remedy {
	switch x.Defect {
	case owner.SelectsNoNode:
		return withoutCommand("correct the DaemonSet's nodeSelector, affinity or tolerations")
	case owner.ScaledToZero:
		return x.scaleUp()
	case owner.PodsRejected:
		return withoutCommand("remove what the quoted error names as the reason for rejecting the pods")
	case owner.CannotStart:
		correct := withoutCommand("correct the image, or create the object that the quoted error names")
		return append(x.rollBack(), correct...)
	case owner.NodeOutOfMemory:
		return withoutCommand("raise the container's memory request, or free memory on its node")
	case owner.AtMemoryLimit:
		return x.raiseMemory()
	case owner.LacksPermission:
		return x.restoreAccess(x.Denial)
	case owner.LacksAPI:
		return withoutCommand("install the CRD that the quoted error names, " +
			"or a release of the controller that supports this Kubernetes version")
	case owner.Exits:
		return x.rollBack()
	case owner.Throttled:
		return x.raiseCPU()
	case owner.Hangs:
		return x.restart()
	}
	return nil
}

// kubectl returns a command in the workload's namespace.
// It is empty if an argument, which comes from the cluster, cannot be used.
func (x controller) kubectl(format string, args ...string) string {
	return fillCommand("kubectl -n %s "+format, append([]string{x.Workload.Namespace}, args...)...)
}

func fillCommand(format string, args ...string) string {
	var quoted []any
	for _, a := range args {
		if !command.Usable(a) || strings.ContainsAny(a, "{}") {
			return ""
		}
		quoted = append(quoted, command.Quote(a))
	}
	return fmt.Sprintf(format, quoted...)
}

func (x controller) kind() string { return strings.ToLower(string(x.Workload.Kind)) }

func withoutCommand(title string) []checks.Remedy {
	return []checks.Remedy{{Title: title, Risk: checks.Disruptive}}
}

// edit completes a change of the workload. A pod without a workload has to be recreated from its own manifest.
func (x controller) edit(r checks.Remedy) []checks.Remedy {
	r.Risk = checks.Disruptive
	if x.Workload.Kind == c.RefPod {
		r.Command = ""
		r.Cost = effect.Cost{}
	}
	if note := x.Workload.Owner.Note(); note != "" && !strings.ContainsAny(note, "{}") {
		r.Title += "; " + note
	}
	return []checks.Remedy{r}
}

func (x controller) scaleUp() []checks.Remedy {
	return x.edit(checks.Remedy{
		Title: "scale " + x.Workload.String() + " up", Unless: "it was stopped on purpose",
		Command: x.kubectl("scale %s %s --replicas=1", x.kind(), x.Workload.Name),
		Cost:    effect.Cost{Confined: true, Undo: "scale it to 0 again"},
	})
}

func (x controller) rollBack() []checks.Remedy {
	if !x.Workload.HasEarlierRevision {
		return nil
	}
	return x.edit(checks.Remedy{
		Title: "roll " + x.Workload.String() + " back",
		If: "the failure began with its last rollout, " +
			"and the earlier release can use the present CRDs and data",
		Command: x.kubectl("rollout undo %s %s", x.kind(), x.Workload.Name),
		Cost:    effect.Cost{Undo: "run the command again", Restarts: "its pods"},
	})
}

func (x controller) raiseMemory() []checks.Remedy {
	const mebibyte = 1 << 20
	now := (x.Pod.Container.MemoryBytes + mebibyte - 1) / mebibyte
	return x.raiseLimit("memory", "memory", fmt.Sprintf("%dMi", now), fmt.Sprintf("%dMi", max(2*now, 128)))
}

func (x controller) raiseCPU() []checks.Remedy {
	now := x.Pod.Container.MilliCPU
	return x.raiseLimit("CPU", "cpu", fmt.Sprintf("%dm", now), fmt.Sprintf("%dm", max(2*now, 500)))
}

// raiseLimit leaves the request alone.
// The new limit is a first guess, since a container at its limit does not show what it needs.
func (x controller) raiseLimit(name, resource, from, to string) []checks.Remedy {
	k := x.Pod.Container
	r := checks.Remedy{
		Title: fmt.Sprintf("raise the %s limit of container %s from %s, for example to %s", name, k.Name, from, to),
		Cost:  effect.Cost{Undo: effect.Undo("set the limit to " + from + " again"), Restarts: "its pods"},
	}
	if !k.IsInit && !x.Workload.IsInjected(k.Name) {
		limit := resource + "=" + to
		r.Command = x.kubectl("set resources %s %s -c %s --limits=%s", x.kind(), x.Workload.Name, k.Name, limit)
	}
	return x.edit(r)
}

func (x controller) restart() []checks.Remedy {
	r := checks.Remedy{Title: "restart the holder, pod " + x.Pod.Name, Risk: checks.Disruptive}
	if x.Workload.Kind != c.RefPod { // nothing would recreate it
		r.Command = x.kubectl("delete pod %s", x.Pod.Name)
		r.Cost = effect.Cost{Confined: true, Undo: effect.Needless, GivesUp: "the pod's log"}
	}
	return []checks.Remedy{r}
}

// restoreAccess never has a command that grants a permission.
// The denial comes from a log, in which a pod can claim to need anything.
// Even reading is not harmless, since ConfigMaps, pods and custom resources can hold credentials.
func (x controller) restoreAccess(d operator.Denial) []checks.Remedy {
	account := x.Pod.Namespace + ":" + x.Pod.ServiceAccount
	steps := []checks.Remedy{{
		Title: "reapply the roles and bindings of service account " + account +
			" from the controller's own chart or manifests",
		If:   "they grant this permission (a pod's log alone is no reason to grant one)",
		Risk: checks.Disruptive,
	}}
	resource, subresource, _ := strings.Cut(d.Resource, "/")
	format := "kubectl auth can-i %s %s --as=%s"
	args := []string{d.Verb, strings.TrimSuffix(resource+"."+d.Group, "."), "system:serviceaccount:" + account}
	if subresource != "" {
		format += " --subresource=%s"
		args = append(args, subresource)
	}
	if d.Namespace == "" {
		format += " --all-namespaces"
	} else {
		format += " -n %s"
		args = append(args, d.Namespace)
	}
	if line := fillCommand(format, args...); line != "" {
		title := "ask the API server whether it still denies the request"
		steps = append(steps, checks.Remedy{Title: title, Command: line, Risk: checks.ReadOnly})
	}
	return steps
}

// ifItIsTheController adds a condition to the repairs of a workload that only a name ties to the finding.
func (x controller) ifItIsTheController(repairs []checks.Remedy) []checks.Remedy {
	repairs = slices.Clone(repairs)
	for i, r := range repairs {
		if r.Risk != checks.ReadOnly {
			conditions := x.Workload.String() + " is the controller in question, and " + r.If
			repairs[i].If = strings.TrimSuffix(conditions, ", and ")
		}
	}
	return repairs
}

// looks returns what to read next: first what the run could not.
func (x controller) looks() (out []checks.Remedy) {
	add := func(title, line string) {
		if line != "" {
			out = append(out, checks.Remedy{Title: title, Command: line, Risk: checks.ReadOnly})
		}
	}
	p := x.Pod
	if p == nil {
		add("show the status and the Events of "+x.Workload.String(),
			x.kubectl("describe %s %s", x.kind(), x.Workload.Name))
		return out
	}
	switch k := p.Container; {
	case p.State == operator.Crashing && k.Running:
		add("read the log of the run that exited",
			x.kubectl("logs %s -c %s --previous --tail=50", p.Name, k.Name))
	case p.State == operator.Crashing, k.Running:
		add("read the log of "+x.Workload.String(), x.kubectl("logs %s -c %s --tail=50", p.Name, k.Name))
	}
	if p.State != operator.Ready {
		add("show the pod's state and Events", x.kubectl("describe pod %s", p.Name))
	} else if x.Usage == nil && p.Container.MilliCPU > 0 {
		k := p.Container
		add(fmt.Sprintf("compare the CPU usage of container %s with its limit of %dm", k.Name, k.MilliCPU),
			x.kubectl("top pod %s --containers", p.Name))
	}
	return out
}
