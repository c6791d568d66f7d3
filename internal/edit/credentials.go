package edit

import "slices"

// Credentials is the kind of an edit of a kubeadm node's certificates, keys and kubeconfigs. It has no Name.
const Credentials Kind = "credentials"

// Renew issues kubeadm's certificates and kubeconfigs again, with the names that they have. It is the only change of
// its edit.
const Renew Op = "renew"

// IsRenewal reports whether the edit is a [Renew].
func (f *File) IsRenewal() bool {
	return f.Kind == Credentials && slices.ContainsFunc(f.Changes, func(c Change) bool { return c.Op == Renew })
}

// The subcommands of ktriage fix that make a [KubeletRenewal] and an [AdminRenewal].
const (
	KubeletCertificate = "kubelet-certificate"
	AdminCertificate   = "admin-certificate"
)

// A KubeletRenewal has the cluster sign a kubelet's expired certificate again.
type KubeletRenewal struct {
	// OnlyRequests is set on the far end of --ssh, which prints the node's certificate request.
	OnlyRequests bool
}

// Args returns the arguments of the command.
func (*KubeletRenewal) Args() []string { return []string{"fix", KubeletCertificate} }

// An AdminRenewal renews the operator's copy of admin.conf with the CA of a node. It changes nothing on that node.
type AdminRenewal struct {
	// ToSign is set on the far end of --ssh, which prints the successor of this certificate.
	ToSign []byte
}

// Args returns the arguments of the command.
func (*AdminRenewal) Args() []string { return []string{"fix", AdminCertificate} }

// InstallCertificate gives the kubelet the client certificate Name, as PEM in base64. It is the only change of its edit.
const InstallCertificate Op = "install"

// Changes to a node's credentials that only ktriage fix revert makes. Name is the file's path, and Value a pki.Request,
// which is no part of the edit's ID.
const (
	Reissue      Op = "reissue"         // a leaf certificate with a new key, or a kubeconfig
	PutBackCA    Op = "put-back-ca"     // the certificate that a CA file had earlier
	PutBackCAKey Op = "put-back-ca-key" // a copy of that CA's key
	TrustKeys    Op = "trust-keys"      // public keys that are added to sa.pub
)
