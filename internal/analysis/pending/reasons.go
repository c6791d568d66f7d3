package pending

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/kube"
)

// A look is a read-only command that shows what a repair needs.
type look func(subject) line

// listing and inNamespace return a look at the first objects of a list.
func listing(title, args string) look {
	return func(subject) line { return sh("kubectl %s", verbatim(args)).limited().titled(title) }
}

func inNamespace(title, args string) look {
	return func(s subject) line { return s.kubectl("%s", verbatim(args)).limited().titled(title) }
}

// lookHolders takes the place of a list of all pods.
func lookHolders(s subject) line {
	return sh("ktriage pending %s -n %s", s.podName(), or(s.ns, "{ns}")).titled("see which pods are in the way")
}

func lookEvents(s subject) line { return s.describe().titled("read the pod's events") }

func lookNowhere(subject) line { return line{} }

var (
	lookNodes           = listing("list the nodes", "get nodes")
	lookLabels          = listing("list the nodes' labels", "get nodes --show-labels")
	lookTaints          = listing("list the nodes' taints", "get nodes -o 'custom-columns=NODE:.metadata.name,TAINTS:.spec.taints[*].key'")
	lookLabelsAndTaints = listing("list the nodes' taints and labels", "get nodes -o 'custom-columns=NODE:.metadata.name,TAINTS:.spec.taints[*].key,LABELS:.metadata.labels'")
	lookPods            = inNamespace("see where the pods run", "get pods -o wide --show-labels")
	lookClaims          = inNamespace("read the claims' events", "get events --field-selector involvedObject.kind=PersistentVolumeClaim")
	lookUsers           = inNamespace("see which pods use each claim", "get pods -o 'custom-columns=POD:.metadata.name,CLAIMS:.spec.volumes[*].persistentVolumeClaim.claimName'")
	lookVolumes         = inNamespace("compare the claims with the volumes and classes", "get pvc,storageclasses,pv")
	lookVolumeSite      = listing("see where each volume is", "get pv -o 'custom-columns=PV:.metadata.name,CLAIM:.spec.claimRef.name,AT:.spec.nodeAffinity.required.nodeSelectorTerms'")
	lookDevices         = inNamespace("list the resource claims and devices", "get resourceclaims,resourceclaimtemplates,deviceclasses,resourceslices")
)

// byReason is what to do about each of the scheduler's reasons, found by a part of its text as
// [pods.Shorten] writes it. The first match counts. In a fix, OWNER is the pod's workload.
var byReason = []struct {
	part  string
	look  look
	fix   string
	loses string // what the edit of the pod's template gives up, if the fix has one
}{
	{"Too many pods", listing("show each node's pod limit", "get nodes -o custom-columns=NODE:.metadata.name,MAX_PODS:.status.allocatable.pods"),
		"add a node, or raise the kubelet's maxPods as far as the node has pod IP addresses; lower requests do not help", ""},
	{"free ports", lookHolders, "add a node, run one replica per node, or remove hostPort from OWNER", "access through the node's port if you remove hostPort"},
	{"existing pods anti-affinity", lookHolders, "add a node, or relax the required podAntiAffinity of the running pods that keep the Pending pod away", ""},
	{"missing required label", lookLabels, "give the nodes the label that the topologyKey of the spread constraint names, or correct that key in OWNER", "the spread over the present topologyKey if you change that key"},
	{"topology spread", lookPods, "add capacity in the domain with the fewest matching pods, or set whenUnsatisfiable: ScheduleAnyway in OWNER",
		"the even spread of the pods if you set ScheduleAnyway"},
	{"anti-affinity", lookPods, "add a node, lower the replicas, or change the podAntiAffinity of OWNER from required to preferred", "the guarantee that the pods run apart if you relax podAntiAffinity"},
	{"pod affinity rules", lookPods, "start the pods that the podAffinity of OWNER selects, on nodes with spare room, or correct the podAffinity", "the guarantee that the pods run together if you change podAffinity"},
	{"PersistentVolume's node affinity", lookVolumeSite, volumeElsewhere, ""},
	{"volume zone", lookVolumeSite, volumeElsewhere, ""},
	{"available persistent volumes", lookVolumes, "create a PersistentVolume of the claim's class, size and access mode on a node that the pod can use, " +
		"or clear the claimRef of a Released one; if the class has a provisioner, widen its allowedTopologies", ""},
	{"max volume count", listing("show each node's volume limit", "get csinodes -o 'custom-columns=NODE:.metadata.name,LIMIT:.spec.drivers[*].allocatable.count'"),
		"add a node, or move pods with volumes off a node that is at its limit of attached volumes", ""},
	{"free storage", listing("show the capacity that the CSI driver reports", "get csistoragecapacities -A -o custom-columns=CLASS:.storageClassName,CAPACITY:.capacity,AT:.nodeTopology.matchLabels"),
		"add storage to the CSI driver's pool, or recreate the unbound claim with a smaller request", ""},
	{"ReadWriteOncePod", lookUsers, "stop the pod that uses the ReadWriteOncePod claim, or give each pod its own claim; a Deployment needs the Recreate strategy", ""},
	{"available disk", lookHolders, "stop the pod that mounts the same disk, or add a node", ""},
	{"non-existent pv", lookVolumes, volumeGone, ""},
	{"bound to non-existent", lookVolumes, volumeGone, ""},
	{"is being deleted", lookUsers, "delete the pods that still use the claim so that its deletion finishes, then create it again", ""},
	{"ephemeral volume controller", inNamespace("read the pod's events", "get events --field-selector reason=FailedBinding"),
		"fix what keeps the controller manager from creating the claim, such as a storage quota; it normally takes seconds", ""},
	{"unbound immediate", lookClaims, "give the claim a StorageClass that exists and whose provisioner runs, or create a matching PersistentVolume", ""},
	{"scheduler-enforced", lookLabels, "label a node to match the addedAffinity of the scheduler's profile, or use another schedulerName", ""},
	{"satisfy plugin", lookNodes, "make the node that the pod or its volume names schedulable; no other node is considered", ""},
	{"required features", listing("list the kubelet versions", "get nodes -o wide"), "upgrade a kubelet, or enable the feature gate that the pod needs", ""},
	{"allocate ", lookDevices, "free or add devices that match the claim, or get the DRA driver to publish its ResourceSlices", ""},
	{"device class", lookDevices, "install the DRA driver that provides the DeviceClass, or correct the claim", ""},
	{"no nodes available", lookNodes, "add a node, or find out from the kubelet's log why none has registered", ""},
}

const (
	volumeElsewhere = "bring back or add a node where the pod's volume is, or allow the pod on the nodes there, since a bound volume cannot move; " +
		"for new claims, use volumeBindingMode: WaitForFirstConsumer"
	volumeGone = "recreate the PersistentVolume that the claim names; if its data is gone, delete the claim and create it again"
)

// reasonAdvice is what to do about the deciding reason, where no change could be proved.
func reasonAdvice(x Group, s subject, nodes nodeEditor) Change {
	reasons := x.reasons()
	if len(reasons) == 0 {
		return decide("fix what the scheduler's message names").after("read the pod's events", s.describe())
	}
	c, l := s.forReason(reasons[0], x.pod, nodes)
	options := []string{c.Summary} // in the order in which to try them
	var provisos []string
	if x.quota {
		provisos = append(provisos, "if the storage quota rejected the claim, raise the quota first")
		l = inNamespace("compare the claim's manifest with the quota", "get resourcequotas")
	}
	for _, r := range reasons[1:] {
		switch key := r.TaintKey(); {
		case reasons[0].Kind.ClosesNode():
		case r.Kind == pods.NodeDown && r.Nodes > 0:
			options = slices.Insert(options, 0, "bring back the "+checks.Count(r.Nodes, "node")+" that stopped being ready")
			l = lookNodes
		case r.Kind == pods.Cordoned && r.Nodes > 0:
			options = slices.Insert(options, 0, "uncordon the "+checks.Count(r.Nodes, "cordoned node")+" if maintenance is over")
		case r.Kind == pods.Taint && strings.HasSuffix(reasons[0].Text, "topology spread constraints"):
			honor := "set nodeTaintsPolicy: Honor in the spread constraint of " + s.holder() + ", so that tainted nodes do not count as empty domains"
			options = slices.Compact(slices.Insert(options, 0, honor))
		case r.Kind == pods.Taint && key == "" && reasons[0].Kind == pods.Placement && reasons[0].Permanent() && reasons[0].Detail != pods.MatchesNoNode:
			// The scheduler tests taints before selectors, so one of these nodes may match.
			options = slices.Insert(options, 0, "add a toleration to "+s.holder()+" if a tainted node matches its selector")
			l = lookLabelsAndTaints
		case r.Kind == pods.Taint && key != "" && reasons[0].Kind == pods.Placement && reasons[0].Permanent() && !kube.IsManagedTaint(key):
			provisos = append(provisos, "if the pod is meant for the nodes with the taint "+key+", it needs a toleration")
		}
	}
	choice := strings.Join(options, "; otherwise ")
	c.Summary = strings.Join(append([]string{choice}, provisos...), "; ")
	c.look = cmp.Or(l(s), c.look)
	return c
}

// reopen names the nodes where they are known without their pods, and every one is closed.
func (g *grouper) reopen(x Group) (Change, bool) {
	if !areAllClosed(x.reasons()) {
		return Change{}, false
	}
	editor := g.nodeEditor()
	if c, found := g.bestClosure(func(c closure) bool { return c.stopsAllPods && !c.parts[0].isLongBefore(x.Since) }); found {
		return editor.takeBack(c), true
	}
	return editor.await(namesOf(workersAmong(editor.nodes)))
}

// reasons returns the relevant reasons, the deciding one first.
func (g Group) reasons() (out []pods.Reason) {
	if g.Verdict == nil {
		return pods.Relevant(g.said)
	}
	failures := g.Verdict.Blocked
	if len(failures) == 0 && len(g.near) > 0 {
		failures = g.near[0].Failures
	}
	for _, f := range failures {
		out = append(out, pods.Shorten(brief(f)))
	}
	return out
}

func (s subject) forReason(r pods.Reason, w pods.Waiter, nodes nodeEditor) (Change, look) {
	for _, a := range byReason {
		if strings.Contains(r.Text, a.part) && r.Kind != pods.Resources && r.Kind != pods.Taint || r.Text == a.part {
			fix := strings.ReplaceAll(a.fix, "OWNER", s.holder())
			if s.owner.Kind == "Deployment" && (a.part == "free ports" || a.part == "anti-affinity") {
				fix += "; if an old pod blocks a rollout, set maxSurge to 0"
			}
			if a.loses != "" {
				return s.editor(fix).givingUp(a.loses), a.look
			}
			return decide(fix), a.look
		}
	}
	switch r.Kind {
	case pods.Resources:
		return s.forResource(strings.TrimPrefix(r.Text, "insufficient "), r.Detail != "" || w.Said.ExceedsNodes())
	case pods.Taint, pods.NodeDown, pods.Uninitiated:
		return s.forTaint(r, w)
	case pods.Cordoned:
		return nodes.uncordonEach(), listing("list the cordoned nodes", "get nodes --field-selector spec.unschedulable=true")
	case pods.Placement:
		what := "the nodeSelector or required node affinity"
		if named, ok := strings.CutPrefix(r.Text, "didn't match "); ok && !strings.HasPrefix(named, "Pod's") {
			what = "the " + named
		}
		return s.editor(fmt.Sprintf("correct %s of %s, or add or label a node to match it", what, s.holder())).givingUp("the pods' restriction to the selected nodes if you change the selector"), lookLabels
	case pods.Claim:
		return decide("create the ResourceClaim or ResourceClaimTemplate that the pod names, or correct the name in " + s.holder()), lookDevices
	}
	if m := objectNotFound().FindStringSubmatch(r.Text); m != nil && m[1] == "persistentvolumeclaim" {
		return decide("create PersistentVolumeClaim " + m[2] + " in the pod's namespace, or correct the claimName in " + s.holder()),
			inNamespace("list the claims", "get persistentvolumeclaims")
	}
	if r.Kind == pods.Volume {
		return decide("fix the claim or the volume that the scheduler's message names"), lookVolumes
	}
	return decide("fix what the scheduler's message names"), lookEvents
}

func (s subject) forResource(name string, oversized bool) (Change, look) {
	switch {
	case strings.HasPrefix(name, corev1.ResourceHugePagesPrefix):
		return decide("preallocate " + name + " on a node and restart its kubelet, or lower the request of " + s.holder()), lookHolders
	case strings.Contains(name, "/") && oversized:
		return missingDevice(name, s), lookNowhere
	case strings.Contains(name, "/"):
		return decide("get the device plugin for " + name + " running if no node has any; otherwise stop a pod that holds such a device, or add a node with one"), lookAllocatable(name)
	case oversized:
		return s.editor(fmt.Sprintf("lower the %s request of %s; a larger node would also help, but freeing capacity would not, because the request exceeds every node's capacity", name, s.holder())),
			lookAllocatable(name)
	}
	return s.editor(fmt.Sprintf("lower the %s request of %s or of the pods that hold the capacity, or add a node; the scheduler counts requests, not usage", name, s.holder())), lookHolders
}

func lookAllocatable(resource string) look {
	return func(subject) line {
		columns := "custom-columns=NODE:.metadata.name,ALLOCATABLE:.status.allocatable." + strings.ReplaceAll(resource, ".", `\.`)
		return sh("kubectl get nodes -o %s", columns).limited().titled("show how much " + resource + " each node has")
	}
}

func missingDevice(name string, s subject) Change {
	return decide("get the device plugin for "+name+" running on nodes with that hardware, or add such a node; if "+s.holder()+" needs none, remove the request").
		after("see whether the device plugin's DaemonSet has ready pods", sh("kubectl get daemonsets -A").limited())
}

func (s subject) forTaint(r pods.Reason, w pods.Waiter) (Change, look) {
	key := r.TaintKey()
	onlyTaint := !slices.ContainsFunc(w.Said.Reasons, func(o pods.Reason) bool { return o.Kind != pods.Taint })
	switch {
	case r.Kind == pods.Uninitiated:
		return decide(kube.TaintFix(key, "the nodes") + "; do not remove or tolerate the taint"),
			listing("find the cloud controller manager", "-n kube-system get pods | grep cloud-controller")
	case kube.IsManagedTaint(key):
		return decide(kube.TaintFix(key, "each tainted node") + "; the taint " + key + " then clears by itself"),
			listing("find the tainted nodes", "get nodes -o 'custom-columns=NODE:.metadata.name,TAINTS:.spec.taints[*].key' | grep -v '<none>$'")
	case r.Kind == pods.NodeDown:
		return decide("get the nodes ready again"), lookNodes
	case key == "":
		return decide("fix the node condition behind a node.kubernetes.io/* taint; if an administrator set the taint, remove it, or tolerate it in " + s.holder()), lookTaints
	case key == fargate:
		return decide("add a Fargate profile that selects the pod and recreate it, or add a node group: a Fargate node runs only the pod that it was made for"), lookNowhere
	case kube.IsControlPlaneTaint(key) && onlyTaint:
		return decide("add a worker node; if the control plane is meant to run workloads, remove the taint " + key + " instead"), lookTaints
	}
	toleration := "key " + key
	if _, rest, ok := strings.Cut(r.Text, key+": "); ok {
		value, _, _ := strings.Cut(rest, "}")
		toleration += " and value " + value
	}
	return s.editor(fmt.Sprintf("add a toleration with %s to %s, or remove the taint if it is no longer needed", toleration, s.holder())).
		when("the pod belongs on the tainted nodes").givingUp(podedit.Isolation(key)), lookTaints
}
