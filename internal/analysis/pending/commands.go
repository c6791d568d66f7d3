package pending

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// change joins the edits of one of the model's changes.
func (g *grouper) change(s subject, c fit.Change) Change {
	var parts []Change
	summary := c.Summary
	if slices.ContainsFunc(c.Edits, func(e fit.Edit) bool { return e.Moves }) { // the model names only the pods that move
		summary += "; this frees pod " + s.ns + "/" + s.name
	}
	switch {
	case c.Left > 0 && c.Edits[len(c.Edits)-1].Kind == fit.AddNode: // the model sizes that node for one pod
		summary += "; you also need room for " + checks.Count(c.Left, "more Pending pod")
	case c.Left > 0:
		summary += stillPending(c.Left)
	}
	if e := c.Edits[0]; len(c.Edits) == 1 && e.Kind == fit.MendNode {
		if others := g.alsoTainted(e.Object.Name, e.Taint.Key); len(others) > 0 {
			summary += "; the same taint is on " + checks.List(others, 5)
		}
	}
	for _, e := range c.Edits {
		if !podedit.Is(e) {
			parts = append(parts, g.inCluster(s, e))
		}
	}
	if len(parts) < len(c.Edits) {
		parts = append(parts, s.inPod(summary, c.Edits))
	}
	out := Change{Summary: summary, Harm: c.Harm, Node: c.Node, Nodes: c.Nodes, Waits: c.Waits, Edits: c.Edits, Left: c.Left, Cost: parts[0].Cost}
	for _, p := range parts {
		out.Summary, out.Unless = cmp.Or(p.Summary, out.Summary), cmp.Or(out.Unless, p.Unless)
		out.If = cmp.Or(out.If, p.If)
		out.look, out.target = cmp.Or(out.look, p.look), cmp.Or(p.target, out.target)
		out.guarded = out.guarded || p.guarded || len(p.repair) == 0
		out.repair, out.Cost = append(out.repair, p.repair...), sum(out.Cost, p.Cost)
	}
	if slices.ContainsFunc(c.Edits, func(e fit.Edit) bool { return len(e.Terms) > 0 }) {
		out.repair = nil // without the other pods' part, the rollout would stall
	}
	out.target.others = out.Cost.Restarts
	out.Cost.Confined = out.Cost.Confined && !out.guarded
	return out
}

// alsoTainted lists the other nodes that have a taint of a node.
func (g *grouper) alsoTainted(node, key string) (names []string) {
	for _, n := range g.in.World.Nodes {
		if n.Name != node && slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == key }) {
			names = append(names, n.Name)
		}
	}
	slices.Sort(names)
	return names
}

func sum(a, b effect.Cost) effect.Cost {
	c := effect.Cost{Confined: a.Confined && b.Confined, Restarts: and(a.Restarts, b.Restarts), GivesUp: and(a.GivesUp, b.GivesUp)}
	if a.Undo != "" && b.Undo != "" {
		c.Undo = effect.Undo(and(string(a.Undo), string(b.Undo)))
	}
	return c
}

// and joins two phrases, unless the first has the second.
func and(a, b string) string {
	if a == "" || strings.Contains(a, b) {
		return cmp.Or(a, b)
	}
	return a + ", and " + b
}

// inPod returns the part of a change that edits the pod's own spec. The model shows that the pod would then fit, and
// not that whoever wrote a constraint had no reason.
func (s subject) inPod(summary string, edits []fit.Edit) Change {
	changes, _ := podedit.Changes(s.pod, edits) // without any, it is left to an editor
	c := s.patch(summary, changes...)
	if s.owner.Kind == "" && !slices.ContainsFunc(edits, func(e fit.Edit) bool { return podedit.Is(e) && e.Kind != fit.Tolerate }) {
		// A pod can gain a toleration, but not lose it.
		c = Workload{Kind: "Pod", Namespace: s.ns, Name: s.name}.edits(summary, effect.Cost{Confined: true}, podedit.Below("spec", changes)...)
	}
	for _, e := range edits {
		if !podedit.Is(e) {
			continue
		}
		c = c.givingUp(podedit.GivesUp(s.pod, e))
		switch {
		case e.Kind == fit.Tolerate:
			c = c.unless(meantToRepel)
		case e.Kind == fit.LowerRequest && e.Resource != string(corev1.ResourceCPU): // a pod that lacks CPU only runs slower
			c = c.unless(needsMore)
		}
	}
	return c
}

const (
	meantToRepel     = "the taint is meant to keep this pod away"
	needsMore        = "the pod needs more than the lowered request"
	underMaintenance = "a drain or other maintenance is under way"
)

// inCluster returns the part of a change for an edit of another object than the pod's spec.
func (g *grouper) inCluster(s subject, e fit.Edit) (c Change) {
	name, in := e.Object.Name, subject{ns: e.Object.Namespace}
	switch e.Kind {
	case fit.Uncordon, fit.RemoveTaint:
		return g.nodeEditor().reopen(e, slices.Contains(s.keptClosed, name))
	case fit.DeleteTaintRule:
		c = decide("", sh("kubectl delete devicetaintrule %s", name)).unless("the devices are faulty or under maintenance")
		c.Cost = effect.Cost{Undo: "create the rule again", GivesUp: "the taint on every device that the rule selects"}
		return c.after("show the rule, and keep the output", sh("kubectl get devicetaintrule %s -o yaml", name))
	case fit.AddLabel:
		return g.nodeEditor().label("", e.Labels, name).unless(labelRemoved)
	case fit.FreePort, fit.FreeVolume, fit.EvictPods, fit.FreeDevices:
		return g.free(e)
	case fit.CreateClaim, fit.CreateClass, fit.CreateVolume, fit.ReplaceClaim:
		return s.create(e)
	case fit.RelaxAffinity:
		c = c.after("show the other pod's anti-affinity", in.kubectl("get pod %s -o jsonpath='{.spec.affinity.podAntiAffinity}'", name))
		c.Cost = effect.Cost{Restarts: "the workloads with that anti-affinity", GivesUp: "the anti-affinity of those workloads"}
	case fit.MendNode:
		return c.after("see the node's conditions and events", sh("kubectl describe node %s", name))
	case fit.InstallDriver:
		return c.after("see which CSI drivers the node has", sh("kubectl get csinode %s -o yaml", name))
	case fit.UpgradeNode:
		c = decide("", sh("kubectl drain %s --ignore-daemonsets", name))
		c.guarded, c.Cost.Restarts = true, "the pods on "+name
	case fit.Detach:
		for _, a := range e.Attachments {
			c.repair = append(c.repair, sh("kubectl delete volumeattachment %s", a.Name))
		}
		c.guarded, c.Unless = true, "the node still has one of the volumes mounted"
	case fit.ResetClaim:
		return claimNamed(in.ns, name).edits("", effect.Cost{Confined: true},
			edit.Change{Op: edit.Remove, Name: "metadata.annotations" + podedit.Key("volume.kubernetes.io/selected-node")})
	case fit.RemoveGates:
		return Workload{Kind: "Pod", Namespace: s.ns, Name: s.name}.edits("", effect.Cost{}, edit.Change{Op: edit.Remove, Name: "spec.schedulingGates"})
	}
	return c
}

func claimNamed(namespace, name string) Workload {
	return Workload{Kind: "PersistentVolumeClaim", Namespace: namespace, Name: name}
}

// each writes a command that ends with several words.
func each(format string, words []string, first ...any) line {
	for _, w := range words {
		format, first = format+" %s", append(first, w)
	}
	return sh(format, first...)
}

// free deletes the resource claims that no pod uses. It names no command for pods that cannot move without a loss.
func (g *grouper) free(e fit.Edit) (c Change) {
	switch {
	case e.Moves:
		return g.move(e)
	case len(e.Pods) > 0:
		c.Cost.Restarts = checks.Count(len(e.Pods), "other pod")
		if len(e.Breaks) > 0 {
			c.Cost.GivesUp = "the protection of " + checks.Count(len(e.Breaks), "PodDisruptionBudget")
		}
	case !e.Self: // else the scheduler does it
		for _, claim := range e.Claims {
			c.repair = append(c.repair, subject{ns: claim.Namespace}.kubectl("delete resourceclaim %s", claim.Name))
		}
	}
	return c
}

// create makes what is missing. Only its owner knows a claim's size, and what is behind a volume.
func (s subject) create(e fit.Edit) (c Change) {
	v, name := cmp.Or(e.Volume, &fit.VolumeRef{}), e.Object.Name
	apply := func(apiVersion, kind string, object map[string]any) Change {
		object["apiVersion"], object["kind"] = apiVersion, kind
		return decide("", sh("echo %s | kubectl create -f -", podedit.JSON(object)))
	}
	ephemeral := slices.ContainsFunc(s.pod.Spec.Volumes, func(x corev1.Volume) bool { return x.Name == v.Name && x.Ephemeral != nil })
	switch {
	case e.Kind == fit.ReplaceClaim && ephemeral:
		c = decide("", s.kubectl("delete persistentvolumeclaim %s", name))
		c.guarded, c.Cost.GivesUp = true, "the data of claim "+name
		return c
	case e.Kind == fit.ReplaceClaim:
		return c.after("see what holds the claim", s.kubectl("describe persistentvolumeclaim %s", name))
	case e.Kind == fit.CreateClaim && ephemeral:
		return c.after("see why the controller manager does not create it", s.describe())
	case e.Kind == fit.CreateVolume:
		return c.afterListingVolumes("list the existing volumes")
	case e.Kind == fit.CreateClass && e.Object.Kind == fit.DeviceClasses:
		return c.after("list the existing classes", sh("kubectl get deviceclasses"))
	case e.Kind == fit.CreateClass && v.Driver == "":
		return c.after("list the existing classes", sh("kubectl get storageclasses"))
	case e.Kind == fit.CreateClass:
		return apply("storage.k8s.io/v1", "StorageClass", map[string]any{
			"metadata": map[string]any{"name": name}, "provisioner": v.Driver, "volumeBindingMode": "WaitForFirstConsumer",
		}).unless("the provisioner needs StorageClass parameters")
	}
	spec := map[string]any{"accessModes": []string{"ReadWriteOnce"}, "resources": map[string]any{"requests": map[string]any{"storage": "1Gi"}}}
	if v.Class != "" {
		spec["storageClassName"] = v.Class
	}
	return apply("v1", "PersistentVolumeClaim", map[string]any{"metadata": map[string]any{"name": name, "namespace": e.Object.Namespace}, "spec": spec}).
		unless("it needs existing data or more than 1Gi")
}
