package controllers

import (
	"cmp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	csitranslation "k8s.io/csi-translation-lib"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/model/chrono"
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
var Claims = abridged(newLoop("volume-claims", "pending PersistentVolumeClaims, by provisioner", "PersistentVolumeClaim", "claims",
	func() looker { return &claims{classes: map[string]storagev1.StorageClass{}} },
	collectors.ListOf("/api/v1/persistentvolumeclaims"), collectors.ListOf("/apis/storage.k8s.io/v1/storageclasses")))

type claims struct {
	pending    []*corev1.PersistentVolumeClaim // at most maxPending
	classes    map[string]storagev1.StorageClass
	allClasses bool // one that is not among them does not exist
}

func (c *claims) cover(rs []collectors.Answered) { c.allClasses = rs[1].Gap == nil && rs[1].Covers("") }

const maxPending = 1000

func (c *claims) look(l *Loop, _ int, o objects.Object, now time.Time) {
	switch o := o.(type) {
	case *storagev1.StorageClass:
		c.classes[strings.Clone(o.Name)] = storagev1.StorageClass{Provisioner: strings.Clone(o.Provisioner), VolumeBindingMode: o.VolumeBindingMode}
	case *corev1.PersistentVolumeClaim:
		l.Objects++
		if o.DeletionTimestamp != nil {
			l.holdDeleted(o, now)
		} else if o.Status.Phase == corev1.ClaimPending && len(c.pending) < maxPending {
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
		case objects.ViewOf(o) == objects.Row && sc.Provisioner != "" && sc.Provisioner != noProvisioner:
			l.Unseen++ // its annotations tell whose turn it is
		case late && o.Annotations[selectedNode] == "" && o.Spec.VolumeName == "":
			// it waits for a pod that uses it
		case c.awaitsHandOff(o):
			// Whom to ask is the controller's to write, at once.
			l.behind(o, now, chrono.Later(changed(o, true), o.CreationTimestamp.Time))
		case c.unbound(o).ClassMissing: // which no wait repairs
			l.hold(o, c.unbound(o).Why, age)
		default:
			l.holdAfter(claimPatience, o, c.unbound(o).Why, age)
		}
	}
}

// An UnboundClaim says why a PersistentVolumeClaim is Pending.
type UnboundClaim struct {
	Why          string
	ClassMissing bool
	Class        string // set if it is missing
	Compared     bool   // Why is about the nearest volume
	// Provisioner is that of the claim's StorageClass, if a provisioner has been asked for the volume.
	// The claim's annotation names one too, but the claim's owner can write that.
	Provisioner string

	static *corev1.PersistentVolumeClaim // set if only an existing volume can bind to it
}

const noDefaultClass = "no default StorageClass was assigned"

func (c *claims) unbound(o *corev1.PersistentVolumeClaim) UnboundClaim {
	class := o.Spec.StorageClassName
	switch asked := cmp.Or(o.Annotations[provisioner], o.Annotations[provisionerBefore]); {
	case asked != "" && asked != noProvisioner:
		return UnboundClaim{Why: "no volume from the provisioner " + asked + " yet", Provisioner: c.provisionerOf(class)}
	case o.Spec.VolumeName != "":
		return UnboundClaim{Why: "its PersistentVolume " + o.Spec.VolumeName + " is missing, taken or does not match", static: o}
	case class == nil:
		return UnboundClaim{Why: "no matching PersistentVolume, and " + noDefaultClass, static: o}
	}
	switch sc, known := c.classes[*class]; {
	case *class == "" || sc.Provisioner == noProvisioner:
		return UnboundClaim{Why: "no matching PersistentVolume", static: o}
	case !known && c.allClasses:
		return UnboundClaim{Why: "the StorageClass " + *class + " does not exist", ClassMissing: true, Class: *class}
	}
	return UnboundClaim{Why: "no volume of StorageClass " + *class + " yet"}
}

// provisionerOf returns the provisioner of a class, or "" if the class is unknown. A CSI driver stands in for an in-tree plugin.
func (c *claims) provisionerOf(class *string) string {
	if class == nil {
		return ""
	}
	name := c.classes[*class].Provisioner
	if driver, err := csitranslation.New().GetCSINameFromInTreeName(name); err == nil {
		return driver
	}
	return name
}

// UnboundClaims are the Pending claims of any age, by "namespace/name", except
// those whose StorageClass has a provisioner that has not been asked yet.
var UnboundClaims = &collectors.Fact[map[string]UnboundClaim]{
	ID: "controllers.unbound-claims", Doc: "why each pending PersistentVolumeClaim has no volume",
	Needs: Claims.Needs, Targets: Claims.Targets, Ask: Claims.Ask, Partial: true, Abridged: collectors.AnyView,
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[map[string]UnboundClaim] {
		c := &claims{classes: map[string]storagev1.StorageClass{}}
		return collectors.Folder[map[string]UnboundClaim]{
			Add: func(i int, o objects.Object) { c.look(&Loop{}, i, o, time.Time{}) },
			Done: func(rs []collectors.Answered) (map[string]UnboundClaim, error) {
				if rs[0].Gap != nil {
					return nil, rs[0].Gap
				}
				c.cover(rs)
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
	if o.Spec.StorageClassName == nil || o.Spec.VolumeName != "" || objects.ViewOf(o) == objects.Row {
		return false
	}
	sc, known := c.classes[*o.Spec.StorageClassName]
	return known && sc.Provisioner != noProvisioner && o.Annotations[provisioner]+o.Annotations[provisionerBefore] == ""
}
