package controllers

import (
	"cmp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
)

// The annotations of a claim that tell how far it has got: the scheduler has
// chosen a node, the controller has asked a provisioner for a volume.
const (
	selectedNode      = "volume.kubernetes.io/selected-node"
	provisioner       = "volume.kubernetes.io/storage-provisioner"
	provisionerBefore = "volume.beta.kubernetes.io/storage-provisioner" // to 1.22 the only one
	noProvisioner     = "kubernetes.io/no-provisioner"
	claimPatience     = 5 * time.Minute // heuristic
)

// Claims are the PersistentVolumeClaims that wait for a volume.
var Claims = newLoop("volume-claims", "pending PersistentVolumeClaims, by provisioner", "PersistentVolumeClaim", "claims",
	func() looker { return &claims{classes: map[string]storagev1.StorageClass{}} },
	list("/api/v1/persistentvolumeclaims"), list("/apis/storage.k8s.io/v1/storageclasses"))

type claims struct {
	pending []*corev1.PersistentVolumeClaim // at most maxPending
	classes map[string]storagev1.StorageClass
}

const maxPending = 1000

func (c *claims) look(l *Loop, _ int, o objects.Object, _ time.Time) {
	switch o := o.(type) {
	case *storagev1.StorageClass:
		c.classes[strings.Clone(o.Name)] = storagev1.StorageClass{Provisioner: strings.Clone(o.Provisioner), VolumeBindingMode: o.VolumeBindingMode}
	case *corev1.PersistentVolumeClaim:
		l.Objects++
		if o.Status.Phase == corev1.ClaimPending && o.DeletionTimestamp == nil && len(c.pending) < maxPending {
			c.pending = append(c.pending, o.DeepCopy())
		}
	}
}

func (c *claims) close(l *Loop, now time.Time) {
	for _, o := range c.pending {
		class := ""
		if o.Spec.StorageClassName != nil {
			class = *o.Spec.StorageClassName
		}
		sc := c.classes[class]
		late := sc.VolumeBindingMode != nil && *sc.VolumeBindingMode == storagev1.VolumeBindingWaitForFirstConsumer
		age := knownAge(now, o.CreationTimestamp.Time)
		switch {
		case late && o.Annotations[selectedNode] == "" && o.Spec.VolumeName == "":
			// it waits for a pod that uses it
		case c.awaitsHandOff(o):
			// Whom to ask is the controller's to write, at once.
			l.behind(o, now, laterOf(changed(o, true), o.CreationTimestamp.Time))
		case age > claimPatience, c.unbound(o).ClassMissing: // which no wait repairs
			l.hold(o, c.unbound(o).Why, age)
		}
	}
}

// An UnboundClaim says why a PersistentVolumeClaim is Pending.
type UnboundClaim struct {
	Why          string
	ClassMissing bool
}

func (c *claims) unbound(o *corev1.PersistentVolumeClaim) UnboundClaim {
	class := o.Spec.StorageClassName
	switch asked := cmp.Or(o.Annotations[provisioner], o.Annotations[provisionerBefore]); {
	case asked != "" && asked != noProvisioner:
		return UnboundClaim{Why: "no volume from the provisioner " + asked + " yet"}
	case o.Spec.VolumeName != "":
		return UnboundClaim{Why: "its PersistentVolume " + o.Spec.VolumeName + " is missing, taken or does not match"}
	case class == nil:
		return UnboundClaim{Why: "no matching PersistentVolume, and no default StorageClass was assigned"}
	}
	if _, known := c.classes[*class]; *class != "" && !known {
		return UnboundClaim{"the StorageClass " + *class + " does not exist", true}
	}
	return UnboundClaim{Why: "no matching PersistentVolume"}
}

// UnboundClaims are the Pending claims of any age, by "namespace/name", except
// those whose StorageClass has a provisioner that has not been asked yet.
var UnboundClaims = &collectors.Fact[map[string]UnboundClaim]{
	ID: "controllers.unbound-claims", Doc: "why each pending PersistentVolumeClaim has no volume",
	Needs: Claims.Needs, Targets: Claims.Targets, Ask: Claims.Ask,
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[map[string]UnboundClaim] {
		c := &claims{classes: map[string]storagev1.StorageClass{}}
		return collectors.Folder[map[string]UnboundClaim]{
			Add: func(i int, o objects.Object) { c.look(&Loop{}, i, o, time.Time{}) },
			Done: func([]collectors.Answered) (map[string]UnboundClaim, error) {
				out := map[string]UnboundClaim{}
				for _, o := range c.pending {
					if !c.awaitsHandOff(o) {
						out[o.Namespace+"/"+o.Name] = c.unbound(o)
					}
				}
				return out, nil
			},
		}
	},
}

// awaitsHandOff reports whether the controller has yet to pass a claim to its provisioner.
func (c *claims) awaitsHandOff(o *corev1.PersistentVolumeClaim) bool {
	if o.Spec.StorageClassName == nil || o.Spec.VolumeName != "" {
		return false
	}
	sc, known := c.classes[*o.Spec.StorageClassName]
	return known && sc.Provisioner != noProvisioner && o.Annotations[provisioner]+o.Annotations[provisionerBefore] == ""
}

func laterOf(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
