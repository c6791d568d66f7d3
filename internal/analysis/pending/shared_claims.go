package pending

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// A claimReach says which other claims a change for one claim can serve.
type claimReach int

const (
	oneClaim  claimReach = iota // it is a guess, which is not repeated
	eachClaim                   // it is repeated for each claim of the same workload that needs it
	allClaims                   // it edits a StorageClass, and so serves all claims that need it
)

// coverClaims extends a group's first change to the other claims that need it, and names the workloads that it frees.
func (g *grouper) coverClaims(group Group) Group {
	first := group.firstChange()
	if first.reach == oneClaim || !first.hasOnlyActions() {
		return group
	}
	edited := []Workload{first.target.Workload}
	serves := func(w pods.Waiter, claim string) bool {
		c, found := g.forClaim(w.Namespace, claim)
		switch {
		case !found || c.reach != first.reach || !c.hasOnlyActions():
			return false
		case slices.Contains(edited, c.target.Workload):
			return !c.leavesObstacle
		case c.reach == allClaims || workloadOf(w.Namespace, w.Name, w.Owner) != group.workload() || len(edited) == mostLines:
			return false
		}
		edited, first.further = append(edited, c.target.Workload), append(first.further, c)
		return !c.leavesObstacle
	}
	waiters := slices.DeleteFunc(g.waitersBy(pods.Unschedulable), func(w pods.Waiter) bool { return len(w.Mounts) == 0 })
	var held []Workload
	for _, w := range waiters[:min(len(waiters), maxVictims)] {
		served := slices.DeleteFunc(slices.Clone(w.Mounts), func(claim string) bool { return !serves(w, claim) })
		if workload := workloadOf(w.Namespace, w.Name, w.Owner); len(served) == 0 || !g.fitsWithout(w, served) {
			held = append(held, workload)
		} else if !slices.Contains(first.frees, workload) {
			first.frees = append(first.frees, workload)
		}
	}
	first.frees = slices.DeleteFunc(first.frees, func(w Workload) bool { return slices.Contains(held, w) })
	group.Changes = slices.Concat([]Change{first}, group.Changes[1:])
	return group
}

// fitsWithout reports whether nothing but some claims keeps a pod off the nodes.
func (g *grouper) fitsWithout(w pods.Waiter, claims []string) bool {
	original := g.pods[w.ID()]
	if original == nil {
		return false
	}
	pod := *original
	pod.Spec.Volumes = slices.DeleteFunc(slices.Clone(pod.Spec.Volumes), func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && slices.Contains(claims, v.PersistentVolumeClaim.ClaimName)
	})
	return g.model.Judge(&pod).State == fit.Fits
}
