package pending

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// changes works out what would get the example of a group running: proved on the
// model where there is one, else by what is known of the cause.
func (g *grouper) changes(x *Group) {
	s := subjectOf(x.pod)
	s.siblings = g.siblingsOf(s.workload())
	x.siblings = s.siblings
	known := slices.Concat(x.displacer.giveBack(), g.claimAdvice(*x, s), autoscalerAdvice(*x, s))
	if x.From == Model && x.Turn == Unschedulable {
		s.pod = g.pods[x.pod.ID()]
		x.Changes = g.proved(x, s)
		known = append(known, g.beforeProved(*x, s)...)
	}
	x.Unproved = len(x.Changes) == 0
	if x.Changes = slices.Concat(known, x.Changes); len(x.Changes) == 0 {
		x.Changes = g.advice(*x, s)
	}
	x.Changes = x.Weigh(unread)
}

func unread(Workload) objects.Object { return nil }

// beforeProved returns the changes that keep more of what the operator meant than the model's do.
func (g *grouper) beforeProved(x Group, s subject) (changes []Change) {
	var first Change
	if len(x.Changes) > 0 {
		first = x.Changes[0]
	}
	if first.restores {
		return nil
	}
	changes = slices.Concat(g.correctTypos(x, s), g.surge(x, s))
	if first.keepsRollout { // it moves a pod
		return changes
	}
	changes = slices.Concat(changes, deviceAdvice(x, s), g.raisePodLimit(x))
	if len(x.Changes) == 0 || first.weak || first.cutsRequest() {
		changes = append(changes, g.missingCapacity(x)...)
	}
	if i := slices.IndexFunc(x.Changes, func(c Change) bool { return !c.addsNode() }); i >= 0 && x.Changes[i].sacrifice && !x.Changes[i].astray {
		changes = append(changes, s.scaleDown()...)
	}
	return changes
}

// autoscalerAdvice is the catalogue's fix for an autoscaler that should have added a node.
func autoscalerAdvice(x Group, s subject) []Change {
	if fix := x.Blocker.fix(); fix != "" && x.Turn == Unschedulable && x.Blocker.result.Entry.Kind == interpret.Cause && !x.Blocker.ofClaim {
		return []Change{decide(fix).after("read the autoscaler's events", s.describe())}
	}
	return nil
}

// deviceAdvice is for an extended resource that no node has.
func deviceAdvice(x Group, s subject) []Change {
	for _, n := range x.near {
		if i := slices.IndexFunc(n.Failures, lacksDevice); i >= 0 && len(x.near) == 1 {
			return []Change{missingDevice(n.Failures[i].Resource.Name, s)}
		}
	}
	return nil
}

// raisePodLimit is for nodes that are full only because their kubelet allows fewer pods than the default. On a cloud instance,
// that limit is usually the number of addresses that it can have.
func (g *grouper) raisePodLimit(x Group) []Change {
	if len(x.near) == 0 || len(x.near[0].Failures) != 1 {
		return nil
	}
	n := x.near[0]
	short := n.Failures[0].Resource
	isInstance := func(node *corev1.Node) bool {
		return slices.Contains(n.Nodes, node.Name) && node.Labels[corev1.LabelInstanceTypeStable] != ""
	}
	if short == nil || short.Name != string(corev1.ResourcePods) || short.Allocatable >= defaultMaxPods || slices.ContainsFunc(g.in.World.Nodes, isInstance) {
		return nil
	}
	summary := fmt.Sprintf("raise maxPods, or remove podsPerCore, in the kubelet's configuration on %s", checks.List(n.Nodes, 3))
	return []Change{decide(summary).unless("the nodes lack the memory or the pod addresses for more pods").
		after("find the kubelet setting that limits the pods, and get the command that restores it", sh("ktriage doctor --ssh"))}
}

// retryNow replaces a rejected pod that fits by now. The scheduler can miss the change that makes it fit, such as the class that its claim has
// got, and then waits for minutes.
func retryNow(x Group, s subject) []Change {
	const retried = 30 * time.Second // the scheduler's longest backoff is 10 s
	isReplaced := s.owner.Kind == "Deployment" || s.owner.Kind == "ReplicaSet" || s.owner.Kind == "StatefulSet"
	if !x.fitsNow || !isReplaced || x.Oldest.Duration() < retried {
		return nil
	}
	c := decide("replace the Pending pod, which has never run, so that the scheduler tries it at once",
		evict(&edit.Eviction{Namespace: s.ns, Pods: []string{s.name}, IsOfUnscheduled: true}))
	c.Cost, c.Harm = effect.Cost{Confined: true}, fit.PodOnly
	return []Change{c}
}

// advice is what to do by the cause alone.
func (g *grouper) advice(x Group, s subject) []Change {
	var c Change
	switch x.Turn {
	case NoScheduler:
		if x.pod.Scheduler != defaultScheduler {
			c = s.patch("set the schedulerName of "+s.holder()+" to "+defaultScheduler, podedit.Set("schedulerName", defaultScheduler)).
				unless("the pods need the custom scheduler " + x.pod.Scheduler + ", for example for gang scheduling")
			break
		}
		c = decide("get a kube-scheduler to lead and to schedule").after("show the scheduler's lease", sh("kubectl -n kube-system get lease kube-scheduler -o yaml"))
	case Scheduler:
		return retryNow(x, s)
	case Gate:
		if strings.Contains(x.pod.Key, "kueue.x-k8s.io/") {
			c = decide("wait until the queue has quota, unless the condition QuotaReserved of the pod's Workload gives another reason").
				after("read why Kueue holds the pods back", s.kubectl("describe workloads.kueue.x-k8s.io"))
			break
		}
		c = s.editor("get the controller that owns the gate "+x.pod.Key+" running; if that controller is gone, remove the gate from "+s.holder()+
			", or remove the webhook that adds the gate").after("list the webhooks that can add a gate", sh("kubectl get mutatingwebhookconfigurations"))
	case Volume:
		c = decide(cmp.Or(x.Blocker.fix(), "get the provisioner of claim "+x.claim+" running, or fix the error in the claim's events")).
			after("read the claim's events", s.kubectl("describe persistentvolumeclaim %s", x.claim))
	case Binding:
		c = decide("fix the webhook or policy that rejects pods/binding").
			after("list the webhooks", sh("kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations"))
	case Error:
		c = decide(cmp.Or(x.Blocker.fix(), "fix what the scheduler's error names")).
			after("read the scheduler's log", sh("kubectl -n kube-system logs -l component=kube-scheduler --tail=-1 | grep %s | tail -n 50", s.podName()))
	case NotStarted:
		c = decide("get the kubelet of "+x.pod.Node+" running").after("see the node's conditions", sh("kubectl describe node %s", or(x.pod.Node, "{node}")))
	case Unknown:
		c = decide("read the pod's events").after("read the pod's events", s.describe())
	case Starting:
		c = startAdvice(x, s)
	case Unschedulable:
		switch opened, ok := g.reopen(x); {
		case len(x.victims) > 0:
			c = stuck(x.victims[0])
		case x.pod.Nominated != "":
			c = decide("repair what keeps the preempted pods on "+x.pod.Nominated+" from terminating, either their finalizer's controller or the kubelet").
				after("find the Terminating pods and their finalizers", sh("kubectl get pods -A --field-selector spec.nodeName=%s"+
					" -o custom-columns=NS:.metadata.namespace,POD:.metadata.name,DELETED:.metadata.deletionTimestamp,FINALIZERS:.metadata.finalizers", x.pod.Nominated))
		case ok:
			c = opened
		default:
			c = reasonAdvice(x, s, g.nodeEditor())
		}
	default:
		return nil
	}
	return []Change{c}
}

// stuck is what to do about a preempted pod that does not go.
func stuck(p *corev1.Pod) Change {
	id := p.Namespace + "/" + p.Name
	if len(p.Finalizers) == 0 {
		return decide("get the kubelet of "+p.Spec.NodeName+" to terminate "+id).after("see why the pod does not stop", subject{ns: p.Namespace, name: p.Name}.describe())
	}
	// The check kcm-terminating-pods offers the removal, because it can tell whether that controller is alive.
	return decide("get the controller that owns the finalizer "+p.Finalizers[0]+" to release "+id).
		after("see whether that controller is alive", sh("ktriage doctor --only kcm-terminating-pods"))
}
