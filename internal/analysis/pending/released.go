package pending

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// formerVolumes names the Released volumes of earlier claims with the name of a claim.
func (g *grouper) formerVolumes(claim *corev1.PersistentVolumeClaim) []string {
	return g.released()[types.NamespacedName{Namespace: claim.Namespace, Name: claim.Name}]
}

// findReleased returns the sorted names of the Released volumes, by their former claim.
func (g *grouper) findReleased() map[types.NamespacedName][]string {
	byClaim := map[types.NamespacedName][]string{}
	for _, v := range g.in.World.PersistentVolumes {
		if r := v.Spec.ClaimRef; r != nil && v.Status.Phase == corev1.VolumeReleased {
			claim := types.NamespacedName{Namespace: r.Namespace, Name: r.Name}
			byClaim[claim] = append(byClaim[claim], v.Name)
		}
	}
	for _, names := range byClaim {
		slices.Sort(names)
	}
	return byClaim
}

// afterListingVolumes starts a change with a look at the volumes.
func (c Change) afterListingVolumes(title string) Change {
	return c.after(title, sh("kubectl get persistentvolumes").limited())
}

// giveReleased returns the change that binds a claim to the Released volume that matches it best. A binding cannot be undone,
// so it has a command only for the volume that the claim names, or for the only one that a claim of its name has had.
func (g *grouper) giveReleased(claim *corev1.PersistentVolumeClaim) (Change, bool) {
	nearest := fit.Nearest{Claim: claim}
	for _, v := range g.in.World.PersistentVolumes {
		nearest.Add(v)
	}
	volume, former := nearest.Released()
	isNamed := claim.Spec.VolumeName != ""
	if former == nil || (g.provisioner(claim.Namespace, claim.Name) != "" && !isNamed) {
		return Change{}, false
	}
	to, own := claimNamed(claim.Namespace, claim.Name), g.formerVolumes(claim)
	summary := fmt.Sprintf("give the Released volume %s to %s; it still has the data of the deleted claim %s/%s", volume, to, former.Namespace, former.Name)
	// A claim of the same name may have been deleted to be rid of the data, or by the namespace's last tenant.
	const isStale = "the data that is still on the volume is stale or belongs to another workload"
	isOwn := slices.Contains(own, volume)
	switch {
	case isNamed:
	case isOwn && len(own) > 1:
		summary = fmt.Sprintf("give %s the Released volume that has its latest data; earlier claims of that name had %s", to, checks.List(own, 4))
		return decide(summary).unless(isStale).afterListingVolumes("compare the volumes"), true
	case !isOwn && g.isAwaited(former, claim):
		return Change{}, false
	case !isOwn:
		return decide(summary).unless(isStale).afterListingVolumes("compare the volumes"), true
	}
	binding := podedit.Set("spec.claimRef", podedit.JSON(corev1.ObjectReference{Namespace: claim.Namespace, Name: claim.Name}))
	c := Workload{Kind: "PersistentVolume", Name: volume}.edits(summary, effect.Cost{}, binding).unless(isStale)
	c.Harm = fit.NoHarm
	if isOwn {
		c.reach = eachClaim
	}
	c.leavesObstacle = slices.ContainsFunc(g.in.World.PersistentVolumes, func(v *corev1.PersistentVolume) bool {
		return v.Name == volume && v.Spec.NodeAffinity != nil // its node may be gone
	})
	return c, true
}

// isAwaited reports whether a volume's former claim has been created again, or is that of another replica of a claim's StatefulSet.
// The controller creates the next replica's claim only once this one runs.
func (g *grouper) isAwaited(former *corev1.ObjectReference, claim *corev1.PersistentVolumeClaim) bool {
	again, _ := g.pendingClaim(former.Namespace, former.Name)
	withoutOrdinal := func(name string) string { return strings.TrimRight(name, "0123456789") }
	return again != nil || (former.Namespace == claim.Namespace && withoutOrdinal(former.Name) == withoutOrdinal(claim.Name))
}
