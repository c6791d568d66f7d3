package inventory

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/host"
)

// Elsewhere returns the certificates that the node's flags name outside the usual places.
func (d OnDisk) Elsewhere(named host.Files) (out []File) {
	for _, f := range slices.Concat(named.Named, named.Kubelet) {
		flag := string(f.Role) + "/" + f.Flag
		certs, _ := certificates.Read([]byte(cmp.Or(f.Certs, f.Client))) // host-cert-refused reports a malformed one
		if len(certs) == 0 || usualFiles[flag] == "" {
			continue
		}
		cert := certificates.Of(certs[0])
		isUsual := func(x File) bool { // Kubespray's flags name the directory that the usual one links to
			return x.Path == f.Path || (x.Cert.Serial == cert.Serial && x.Cert.Subject == cert.Subject && x.Cert.NotAfter.Equal(cert.NotAfter))
		}
		switch i := slices.IndexFunc(out, func(x File) bool { return x.Path == f.Path }); {
		case slices.ContainsFunc(d.Files, isUsual):
		case i < 0:
			out = append(out, File{Path: f.Path, Cert: cert, Flags: []string{flag}})
		default:
			out[i].Flags = append(out[i].Flags, flag)
		}
	}
	return out
}

// usualFiles has kubeadm's file for each flag that names a program's own certificate.
var usualFiles = map[string]string{
	"kube-apiserver/tls-cert-file":              "apiserver.crt",
	"kube-apiserver/etcd-certfile":              "apiserver-etcd-client.crt",
	"kube-apiserver/kubelet-client-certificate": "apiserver-kubelet-client.crt",
	"kube-apiserver/proxy-client-cert-file":     "front-proxy-client.crt",
	"etcd/cert-file":                            "etcd/server.crt",
	"etcd/peer-cert-file":                       "etcd/peer.crt",
	"kube-scheduler/kubeconfig":                 "scheduler.conf",
	"kube-controller-manager/kubeconfig":        "controller-manager.conf",
	"kubelet/tls-cert-file":                     "kubelet.crt",
	"kubelet/tlsCertFile":                       "kubelet.crt",
}

// useByFlags combines the purposes of a file that several flags name.
func useByFlags(flags []string) (u Use) {
	for i, flag := range flags {
		switch other := UseOf(usualFiles[flag]); {
		case i == 0:
			u = other
		case !strings.Contains(u.Breaks, other.Breaks):
			u.Breaks, u.programs = u.Breaks+"; "+other.Breaks, u.programs+" "+other.programs
			if other.WritePath() || !u.Critical() {
				u.importance = other.importance
			}
		}
	}
	return u
}
