package edit

import (
	"slices"
	"strings"
)

// Changes that repair an add-on.
const (
	// RollBack gives a Deployment or DaemonSet the pod template of its previous revision.
	RollBack Op = "roll-back"
	// CopyFrom creates a StorageClass as a copy of the class Name.
	CopyFrom Op = "copy-from"
	// ExemptControlPlane adds the match condition exempt-control-plane to the admission webhook Name.
	ExemptControlPlane Op = "exempt-control-plane"
)

// A CABundle makes the API server trust the certificate of a Service, in every object that has the API server call it.
type CABundle struct {
	Namespace, Service string
	// Renew also replaces a certificate that has expired.
	Renew bool
	// Sample is the change of one of those objects, whose owner is looked up. It is not part of the command.
	Sample *Object
}

// Args returns the arguments of the command that makes the edit.
func (b *CABundle) Args() []string {
	args := []string{"fix", "ca-bundle", b.Service, "-n", b.Namespace}
	if b.Renew {
		args = append(args, "--"+string(Renew))
	}
	return args
}

// Finalizers removes some finalizers from the objects of a namespace that are being deleted, and from the namespace itself.
type Finalizers struct {
	Namespace string
	Names     []string
}

// Args returns the arguments of the command that makes the edit.
func (f *Finalizers) Args() []string {
	return slices.Concat([]string{"fix", "finalizers"}, f.Names, []string{"-n", f.Namespace})
}

// IsBuiltInFinalizer reports whether a finalizer is one of Kubernetes' own, which have no domain or a reserved one.
func IsBuiltInFinalizer(finalizer string) bool {
	domain, _, isQualified := strings.Cut(finalizer, "/")
	hasNoDomain := !isQualified && !strings.Contains(domain, ".")
	return hasNoDomain || strings.HasSuffix("."+domain, ".kubernetes.io") || strings.HasSuffix("."+domain, ".k8s.io")
}
