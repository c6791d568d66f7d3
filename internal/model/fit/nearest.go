package fit

import (
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
)

// Nearest finds the volume that comes closest to matching a claim, and says why it
// does not bind. The rules are those of FindMatchingVolume in
// k8s.io/component-helpers/storage/volume, without node affinity.
type Nearest struct {
	Claim *v1.PersistentVolumeClaim

	name     string
	distance int
	why      string
	released *v1.ObjectReference
}

// Add considers a volume. It keeps no reference to it.
func (n *Nearest) Add(v *v1.PersistentVolume) {
	c := n.Claim
	if c.Spec.VolumeName != "" && c.Spec.VolumeName != v.Name {
		return
	}
	why, taken := mismatches(c, v), unavailable(c, v)
	distance := len(why)
	switch {
	case taken != "" && len(why) > 0 && c.Spec.VolumeName == "":
		return // it was never meant for this claim
	case taken != "":
		why, distance = slices.Insert(why, 0, taken), 100 // any free volume is nearer
		if r := v.Spec.ClaimRef; r != nil && r.Namespace == c.Namespace && r.Name == c.Name {
			distance-- // it has the data of the claim's predecessor
		}
	case len(why) == 0 && len(c.Spec.Resources.Requests) == 0:
		why = []string{offer(v)}
	}
	if n.name == "" || distance < n.distance || distance == n.distance && v.Name < n.name {
		n.name, n.distance, n.why = strings.Clone(v.Name), distance, strings.Join(why, ", and ")
		n.released = nil
		if len(why) == 1 && v.Status.Phase == v1.VolumeReleased && v.DeletionTimestamp == nil {
			n.released = v.Spec.ClaimRef.DeepCopy()
		}
	}
}

// String says why the nearest volume does not bind. It is empty if there is none, or if it matches.
func (n *Nearest) String() string {
	if n.why == "" {
		return ""
	}
	return "the best-matching PersistentVolume, " + n.name + ", " + n.why
}

// Released returns the nearest volume and its former claim, if only that stale claimRef keeps it from binding.
func (n *Nearest) Released() (volume string, former *v1.ObjectReference) { return n.name, n.released }

// CanBind reports whether a volume is free for a claim and matches it, apart from node affinity.
func CanBind(c *v1.PersistentVolumeClaim, v *v1.PersistentVolume) bool {
	return unavailable(c, v) == "" && len(mismatches(c, v)) == 0
}

// unavailable says why a volume is not free for a claim, or returns "".
func unavailable(c *v1.PersistentVolumeClaim, v *v1.PersistentVolume) string {
	switch r := v.Spec.ClaimRef; {
	case v.DeletionTimestamp != nil:
		return "is being deleted"
	case r != nil && (v.Status.Phase == v1.VolumeReleased || v.Status.Phase == v1.VolumeFailed):
		return fmt.Sprintf("is %s and still reserved for an earlier, deleted claim named %s/%s", v.Status.Phase, r.Namespace, r.Name)
	case r == nil || promisedTo(v, c):
		return ""
	case v.Status.Phase == v1.VolumeBound:
		return "is already bound to claim " + r.Namespace + "/" + r.Name
	default:
		return "is reserved for claim " + r.Namespace + "/" + r.Name
	}
}

// mismatches lists what a claim requests and a volume does not offer.
func mismatches(c *v1.PersistentVolumeClaim, v *v1.PersistentVolume) (why []string) {
	differs := func(what, has, wants string) {
		why = append(why, fmt.Sprintf("has %s %s where the claim requests %s", what, has, wants))
	}
	if has, wants := volumeClass(v), claimClass(c); has != wants {
		differs("StorageClass", fmt.Sprintf("%q", has), fmt.Sprintf("%q", wants))
	}
	if has, wants := v.Spec.Capacity[v1.ResourceStorage], c.Spec.Resources.Requests[v1.ResourceStorage]; has.Cmp(wants) < 0 {
		differs("capacity", has.String(), wants.String())
	}
	if !accessModes(v, c) {
		differs("access mode", modesText(v.Spec.AccessModes), modesText(c.Spec.AccessModes))
	}
	if has, wants := v.Spec.VolumeMode, c.Spec.VolumeMode; has != nil && wants != nil && *has != *wants {
		differs("volume mode", string(*has), string(*wants))
	}
	if has, wants := ptr.Deref(v.Spec.VolumeAttributesClassName, ""), ptr.Deref(c.Spec.VolumeAttributesClassName, ""); has != wants {
		differs("VolumeAttributesClass", fmt.Sprintf("%q", has), fmt.Sprintf("%q", wants))
	}
	if s := c.Spec.Selector; s != nil && c.Spec.VolumeName == "" && !promisedTo(v, c) {
		if selector, err := metav1.LabelSelectorAsSelector(s); err == nil && !selector.Matches(labels.Set(v.Labels)) {
			why = append(why, "does not match the claim's selector "+metav1.FormatLabelSelector(s))
		}
	}
	return why
}

// offer describes a free volume to compare with a claim whose requests are not known.
func offer(v *v1.PersistentVolume) string {
	size, labelled := v.Spec.Capacity[v1.ResourceStorage], ""
	if len(v.Labels) > 0 {
		labelled = ", " + labels.Set(v.Labels).String()
	}
	return fmt.Sprintf("is free (%s, %s%s), so the claim requests more capacity, another access mode or other labels; only its YAML shows which",
		size.String(), modesText(v.Spec.AccessModes), labelled)
}

func modesText(modes []v1.PersistentVolumeAccessMode) string {
	var names []string
	for _, m := range modes {
		names = append(names, string(m))
	}
	return strings.Join(names, "+")
}
