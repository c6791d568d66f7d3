package pending

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/fit"
)

const noProvisioner = "kubernetes.io/no-provisioner"

// claimAdvice is what gets an unbound claim of the pod a volume, where its objects or events show that.
// The model's own answer, a new PersistentVolume, is right only for static provisioning.
func (g *grouper) claimAdvice(x Group, s subject) []Change {
	if x.Turn != Unschedulable || !slices.ContainsFunc(x.reasons()[:min(1, len(x.reasons()))], unbound) {
		return nil
	}
	for _, name := range x.pod.Mounts {
		claim, describe := claimNamed(x.pod.Namespace, name).String(), s.kubectl("describe persistentvolumeclaim %s", name)
		if c, ok := g.forClaim(x.pod.Namespace, name); ok {
			return []Change{c}
		}
		switch why := g.in.Unbound[x.pod.Namespace+"/"+name]; {
		case x.Blocker != nil && x.Blocker.Where == "claim "+name && x.Blocker.fix() != "":
			return []Change{decide(x.Blocker.fix()).after("read the claim's events", describe)}
		case why.ClassMissing:
			return []Change{decide("create the StorageClass that "+claim+" names, or recreate the claim with an existing one").
				after("list the StorageClasses", sh("kubectl get storageclasses"))}
		case why.Compared:
			return []Change{decide("create a PersistentVolume that matches "+claim+", or recreate the claim to match the nearest one").
				after("compare the claim with the volumes", s.kubectl("get pvc,pv").limited())}
		case g.provisioner(x.pod.Namespace, name) != "":
			return []Change{decide("get the provisioner "+g.provisioner(x.pod.Namespace, name)+" installed and running, or fix the error in the events of "+claim).
				after("read the claim's events", describe)}
		}
	}
	return nil
}

func unbound(r pods.Reason) bool {
	return r.Text == "pod has unbound immediate PersistentVolumeClaims" || r.Text == "didn't find available persistent volumes to bind"
}

// pendingClaim returns a claim that has no volume, and its class if that exists.
func (g *grouper) pendingClaim(namespace, name string) (claim *corev1.PersistentVolumeClaim, class *storagev1.StorageClass) {
	if g.in.World == nil {
		return nil, nil
	}
	for _, c := range g.in.World.PersistentVolumeClaims {
		if c.Namespace == namespace && c.Name == name && c.Status.Phase == corev1.ClaimPending {
			claim = c
		}
	}
	for _, c := range g.in.World.StorageClasses {
		if claim != nil && claim.Spec.StorageClassName != nil && *claim.Spec.StorageClassName == c.Name {
			class = c
		}
	}
	return claim, class
}

// provisioner returns the one that has to make a claim's volume, or "".
func (g *grouper) provisioner(namespace, name string) string {
	if _, class := g.pendingClaim(namespace, name); class != nil && class.Provisioner != noProvisioner {
		return class.Provisioner
	}
	return ""
}

// markDefault returns the change that makes a StorageClass the default, for a claim that names none. The controller manager
// then assigns it to all such claims, since Kubernetes 1.28.
func (g *grouper) markDefault(claim *corev1.PersistentVolumeClaim) (Change, bool) {
	if claim.Spec.StorageClassName != nil || claim.Spec.VolumeName != "" || claim.Spec.Selector != nil {
		return Change{}, false
	}
	wouldLoseData := func(c *corev1.PersistentVolumeClaim) bool { // it would get an empty volume
		return c.Spec.StorageClassName == nil && c.Status.Phase == corev1.ClaimPending && len(g.formerVolumes(c)) > 0
	}
	mayBeAwaited := func(v *corev1.PersistentVolume) bool { // by a claim that is yet to be created, such as the next replica's
		return v.Spec.StorageClassName == "" && v.Status.Phase == corev1.VolumeReleased
	}
	if slices.ContainsFunc(g.in.World.PersistentVolumeClaims, wouldLoseData) || slices.ContainsFunc(g.in.World.PersistentVolumes, mayBeAwaited) {
		return Change{}, false
	}
	var usable []string
	for _, class := range g.in.World.StorageClasses {
		if class.Annotations[kube.DefaultClassAnnotation] == "true" {
			return Change{}, false
		}
		if g.canServe(class, claim) {
			usable = append(usable, class.Name)
		}
	}
	if len(usable) == 0 {
		return Change{}, false
	}
	slices.SortFunc(usable, func(a, b string) int { return cmp.Or(g.likelihood(b)-g.likelihood(a), cmp.Compare(a, b)) })
	summary := "make StorageClass " + usable[0] + " the default; every claim that names no class then gets it, and keeps it"
	c := Workload{Kind: "StorageClass", Name: usable[0]}.edits(summary, effect.Cost{Undo: effect.Journal},
		podedit.Set("metadata.annotations"+podedit.Key(kube.DefaultClassAnnotation), `"true"`)).thenRetryClaims()
	if len(usable) > 1 { // a guess is no step of a plan
		c = decide(summary, sh("kubectl annotate storageclass %s %s --overwrite", usable[0], kube.DefaultClassAnnotation+"=true")).
			when("it is the right one of " + checks.List(usable, 4))
	}
	isStatic := func(v *corev1.PersistentVolume) bool {
		return v.Spec.StorageClassName == "" && v.Status.Phase != corev1.VolumeBound
	}
	if slices.ContainsFunc(g.in.World.PersistentVolumes, isStatic) {
		c = c.unless("the claim is meant for an existing volume")
	}
	hasFewVolumes := func(class *storagev1.StorageClass) bool {
		return class.Name == usable[0] && class.Provisioner == noProvisioner
	}
	c.Harm, c.reach, c.leavesObstacle = fit.Others, allClaims, slices.ContainsFunc(g.in.World.StorageClasses, hasFewVolumes)
	return c, true
}

// thenRetryClaims completes a change that gives claims a class. The scheduler can miss that, and then waits for minutes.
func (c Change) thenRetryClaims() Change {
	c.repair = append(c.repair, line{title: "make the scheduler retry the pods that wait for a claim", action: new(edit.Retry)})
	return c
}

// likelihood ranks a class as the default. One with bound volumes is known to work, and most in-tree provisioners have been removed.
func (g *grouper) likelihood(class string) int {
	isBound := func(v *corev1.PersistentVolume) bool {
		return v.Spec.StorageClassName == class && v.Status.Phase == corev1.VolumeBound
	}
	isInTree := func(c *storagev1.StorageClass) bool {
		return c.Name == class && strings.HasPrefix(c.Provisioner, "kubernetes.io/")
	}
	switch {
	case slices.ContainsFunc(g.in.World.StorageClasses, isInTree):
		return 0
	case slices.ContainsFunc(g.in.World.PersistentVolumes, isBound):
		return 2
	}
	return 1
}

// copyClass returns the change that creates the class which a claim names, as a copy of the default or the only class.
// There is none if a volume has that class, because the cluster then has such storage, or has had it.
func (g *grouper) copyClass(claim *corev1.PersistentVolumeClaim) (Change, bool) {
	missing := *claim.Spec.StorageClassName
	classes := slices.DeleteFunc(slices.Clone(g.in.World.StorageClasses), func(class *storagev1.StorageClass) bool {
		return len(g.in.World.StorageClasses) > 1 && class.Annotations[kube.DefaultClassAnnotation] != "true"
	})
	_, areVolumesUnread := g.in.World.Unread[fit.PersistentVolumes]
	isOfMissing := func(v *corev1.PersistentVolume) bool { return v.Spec.StorageClassName == missing }
	isSpecial := func(c *corev1.PersistentVolumeClaim) bool {
		return c.Spec.StorageClassName != nil && *c.Spec.StorageClassName == missing && !isOrdinary(c)
	}
	mayWantOtherVolume := areVolumesUnread || slices.ContainsFunc(g.in.World.PersistentVolumes, isOfMissing) ||
		slices.ContainsFunc(g.in.World.PersistentVolumeClaims, isSpecial)
	if len(classes) != 1 || classes[0].Provisioner == noProvisioner || mayWantOtherVolume {
		return Change{}, false
	}
	original := classes[0].Name
	summary := fmt.Sprintf("create StorageClass %s as a copy of %s, because a claim's class cannot be changed", missing, original)
	cost := effect.Cost{Undo: effect.Journal, GivesUp: "what " + missing + " was meant to offer beyond " + original + ", such as replication"}
	c := Workload{Kind: "StorageClass", Name: missing}.edits(summary, cost, edit.Change{Op: edit.CopyFrom, Name: original})
	c.Harm, c.reach = fit.Others, allClaims
	return c.when("the volumes of " + original + " suit the workload"), true
}

// isOrdinary reports whether a claim asks only for what every provisioner has: an empty file system for one node.
func isOrdinary(claim *corev1.PersistentVolumeClaim) bool {
	spec := claim.Spec
	isShared := slices.Contains(spec.AccessModes, corev1.ReadWriteMany) || slices.Contains(spec.AccessModes, corev1.ReadOnlyMany)
	isBlock := spec.VolumeMode != nil && *spec.VolumeMode == corev1.PersistentVolumeBlock
	return !isShared && !isBlock && spec.Selector == nil && spec.DataSource == nil && spec.DataSourceRef == nil
}

// canServe reports whether a class has a provisioner, or a free volume that fits a claim.
func (g *grouper) canServe(class *storagev1.StorageClass, claim *corev1.PersistentVolumeClaim) bool {
	assigned := *claim
	assigned.Spec.StorageClassName = &class.Name
	return class.Provisioner != noProvisioner || slices.ContainsFunc(g.in.World.PersistentVolumes, func(v *corev1.PersistentVolume) bool {
		return fit.CanBind(&assigned, v)
	})
}

func (g *grouper) forClaim(namespace, name string) (Change, bool) {
	claim, class := g.pendingClaim(namespace, name)
	if claim == nil {
		return Change{}, false
	}
	if c, ok := g.giveReleased(claim); ok {
		return c, true
	}
	if c, ok := g.markDefault(claim); ok {
		return c, true
	}
	var dynamic []string
	for _, c := range g.in.World.StorageClasses {
		if c.Provisioner != noProvisioner {
			dynamic = append(dynamic, c.Name)
		}
	}
	if len(dynamic) == 0 || class != nil || claim.Spec.VolumeName != "" {
		return Change{}, false
	}
	switch asked, former := claim.Spec.StorageClassName, g.formerVolumes(claim); {
	case asked == nil && len(former) > 0:
		return decide(fmt.Sprintf("decide whether %s needs its earlier data on the Released volume %s; a StorageClass would give it an empty volume",
			claimNamed(namespace, name), checks.List(former, 3))).afterListingVolumes("compare the volumes"), true
	case asked == nil && len(dynamic) > 1: // a guess is no step of a plan
		return decide(fmt.Sprintf("give %s one of the StorageClasses %s, which cannot be changed later", claimNamed(namespace, name), checks.List(dynamic, 3))).
			after("list the StorageClasses", sh("kubectl get storageclasses")), true
	case asked == nil: // which can still be set, once
		c := claimNamed(namespace, name).edits(fmt.Sprintf("no StorageClass is the default: give %s one (%s), which cannot be changed later", claimNamed(namespace, name), checks.List(dynamic, 3)),
			effect.Cost{Confined: true}, podedit.Set("spec.storageClassName", podedit.JSON(dynamic[0]))).thenRetryClaims()
		c.Harm = fit.NoHarm
		static := func(v *corev1.PersistentVolume) bool {
			return v.Spec.StorageClassName == "" && v.Status.Phase != corev1.VolumeBound
		}
		if claim.Spec.Selector != nil || slices.ContainsFunc(g.in.World.PersistentVolumes, static) {
			c = c.unless("the claim is meant for an existing volume")
		}
		return c, true
	case *asked != "":
		if c, ok := g.copyClass(claim); ok {
			return c, true
		}
		return decide(fmt.Sprintf("create StorageClass %s, or recreate %s with an existing one (%s): a claim's class cannot be changed",
			*asked, claimNamed(namespace, name), checks.List(dynamic, 3))).after("list the StorageClasses", sh("kubectl get storageclasses")), true
	}
	return Change{}, false
}
