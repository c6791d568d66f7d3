package repair

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/operator"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/owner"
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

// OfRouteTo returns the steps for a backend that works, and whose port the API server may not reach.
func OfRouteTo(examined owner.Controller, port string) []checks.Remedy {
	x := controller(examined)
	steps := []checks.Remedy{{
		Title: "allow TCP port " + port + " from the control-plane nodes to the pods of " + x.Workload.String(),
		If:    "a host firewall, a security group or a NetworkPolicy blocks it",
		Risk:  checks.Disruptive,
	}}
	if line := x.kubectl("get networkpolicies"); line != "" {
		steps = append(steps, checks.Remedy{Title: "list the NetworkPolicies of its namespace", Command: line, Risk: checks.ReadOnly})
	}
	return steps
}

func (x controller) repairs() []checks.Remedy {
	switch x.Defect {
	case owner.SelectsNoNode:
		return withoutCommand("correct the DaemonSet's nodeSelector, affinity or tolerations")
	case owner.ScaledToZero:
		return x.scaleUp()
	case owner.PodsRejected:
		if x.IsDeadlocked { // its ReplicaSet may back off for over 15 minutes
			return x.replacePods("restart "+x.Workload.String()+", so that it creates its pods at once", effect.Harmless)
		}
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
	case owner.RejectsKubelets:
		return x.acceptKubelets()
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
func (x controller) edit(r checks.Remedy, changes ...edit.Change) []checks.Remedy {
	r.Risk = checks.Disruptive
	w := x.Workload
	if w.Kind == c.RefPod || len(changes) == 0 {
		r.Cost = effect.Cost{}
		return []checks.Remedy{r}
	}
	r.Action = &edit.Object{Resource: x.kind(), Namespace: w.Namespace, Name: w.Name, Owner: w.Owner, Changes: changes}
	r.Cost.Undo = effect.Journal
	return []checks.Remedy{r}
}

// editContainer is edit for a field of the examined container. It has no command if the pod template lacks that container.
func (x controller) editContainer(r checks.Remedy, op edit.Op, field, value string) []checks.Remedy {
	k := x.Pod.Container
	if k.IsInit || x.Workload.IsInjected(k.Name) || len(validation.IsDNS1123Label(k.Name)) > 0 {
		return x.edit(r)
	}
	r.Cost.Restarts = "its pods"
	return x.edit(r, edit.Change{Op: op, Name: "spec.template.spec.containers[name=" + k.Name + "]." + field, Value: value})
}

func (x controller) scaleUp() []checks.Remedy {
	r := checks.Remedy{
		Title:  "scale " + x.Workload.String() + " up to 1 replica",
		Unless: "it was stopped on purpose",
		Cost:   effect.Cost{Confined: true},
	}
	return x.edit(r, edit.Change{Op: edit.Set, Name: "spec.replicas", Value: "1"})
}

func (x controller) rollBack() []checks.Remedy {
	if !x.Workload.HasEarlierRevision {
		return nil
	}
	r := checks.Remedy{
		Title: "roll " + x.Workload.String() + " back",
		If: "the failure began with its last rollout, " +
			"and the earlier release can use the present CRDs and data",
		Cost: effect.Cost{Restarts: "its pods", GivesUp: "every change of that rollout"},
	}
	return x.edit(r, edit.Change{Op: edit.RollBack})
}

// acceptKubelets repairs metrics-server on a cluster whose kubelets sign their own certificates, as kubeadm's do by default.
// Source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/#kubelet-serving-certs.
func (x controller) acceptKubelets() []checks.Remedy {
	insecure := checks.Remedy{
		Title: "add --kubelet-insecure-tls to " + x.Workload.String(),
		If:    "the network between the nodes is trusted",
		Cost:  effect.Cost{GivesUp: "the verification of kubelets, so whoever can intercept a scrape gets this ServiceAccount's token"},
	}
	signed := checks.Remedy{
		Title: "set serverTLSBootstrap: true for each kubelet, restart it, and approve its CertificateSigningRequest",
		If:    "you can approve those requests again at each renewal",
		Risk:  checks.Disruptive,
	}
	return append(x.editContainer(insecure, edit.Append, "args", "--kubelet-insecure-tls"), signed)
}

func (x controller) raiseMemory() []checks.Remedy {
	const mebibyte = 1 << 20
	now := (x.Pod.Container.MemoryBytes + mebibyte - 1) / mebibyte
	return x.raiseLimit("memory", "memory", fmt.Sprintf("%dMi", now), fmt.Sprintf("%dMi", max(2*now, 256)))
}

func (x controller) raiseCPU() []checks.Remedy {
	now := x.Pod.Container.MilliCPU
	return x.raiseLimit("CPU", "cpu", fmt.Sprintf("%dm", now), fmt.Sprintf("%dm", max(2*now, 500)))
}

// raiseLimit leaves the request alone.
// The new limit is a first guess, since a container at its limit does not show what it needs.
func (x controller) raiseLimit(name, resource, from, to string) []checks.Remedy {
	title := fmt.Sprintf("raise the %s limit of container %s from %s to %s", name, x.Pod.Container.Name, from, to)
	return x.editContainer(checks.Remedy{Title: title}, edit.Set, "resources.limits."+resource, to)
}

func (x controller) restart() []checks.Remedy {
	cost := effect.Cost{Confined: true, Undo: effect.Needless, GivesUp: "the log of pod " + x.Pod.Name}
	if x.Workload.Want > 1 {
		cost.Confined = false
		cost.Restarts = "all its pods"
	}
	return x.replacePods("restart "+x.Workload.String(), cost)
}

// replacePods has no command for a pod without a workload, because nothing would recreate it.
func (x controller) replacePods(title string, cost effect.Cost) []checks.Remedy {
	if x.Workload.Kind == c.RefPod {
		return withoutCommand(title)
	}
	action := &edit.Rollout{Resource: x.kind(), Namespace: x.Workload.Namespace, Name: x.Workload.Name}
	return []checks.Remedy{{Title: title, Action: action, Risk: checks.Disruptive, Cost: cost}}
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
	}, {
		Title: "install the roles from the release of that chart that is made for the image of " + x.Workload.String() + ", or go back to the earlier image",
		If:    "your chart or manifests lack this permission, as when only the image was upgraded",
		Risk:  checks.Disruptive,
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
