// Package pki compares the certificates, keys and kubeconfigs of a kubeadm node with what its components need, and plans
// their repair. It sees certificates and the digests of public keys, and never keeps a private key.
//
// A leaf certificate is repaired by issuing it again. A CA is never created: if its file was replaced or lost, the repair
// puts the earlier certificate back, unless a rotation has retired it or has begun to.
// The ServiceAccount key is never replaced: the repair adds public keys to sa.pub.
//
// A file counts only if the component's flag names kubeadm's path for it, and the other end trusts kubeadm's CA file.
// For example, a node with --tls-cert-file=/etc/ssl/api.crt has no serving certificate that this package would replace.
//
// # What is issued
//
// A serving certificate gets the names that kubeadm would give it. The API server's also gets those of the present
// certificate, the replicas and the clients that reject it. It gets those of the last healthy run only if the present
// certificate is lost or lacks a needed name.
//
// ktriage never creates a CA or a ServiceAccount key. If a CA file was replaced, it puts the earlier CA back from a
// kubeconfig, a copy on the node or a replica. That CA must have signed most of the certificates of this node or of a
// replica. Otherwise it counts as retired, and ktriage finishes the rotation by issuing the remaining certificates. A new
// front-proxy CA with its key is kept too, unless the replicas have another. A CA that was renewed with the same key is
// the same CA.
//
// A newer CA that has signed any certificate in use is never replaced. If only a few certificates have followed it, the
// report tells you to finish or abandon the rotation. ktriage finishes it only for etcd's CA, and only if the last
// healthy run saw one control-plane node.
//
// A new certificate keeps the key algorithm and validity period of the one that it replaces, or else of the node's other
// certificates.
//
// The repair of sa.pub adds the key with which each API server signs. It also adds a key from a copy of sa.pub that has
// signed a pod's token, unless more pods have tokens of the current key. No private key leaves its node.
package pki

import (
	"crypto/x509"
	"path"
	"slices"

	"github.com/ktriage/ktriage/collectors/host"
)

// A Name identifies a credential, as kubeadm certs renew does.
type Name string

// The credentials. kubeadm has no name for the kubelet's client certificate.
const (
	APIServer        Name = "apiserver"
	KubeletClient    Name = "apiserver-kubelet-client"
	EtcdClient       Name = "apiserver-etcd-client"
	FrontProxyClient Name = "front-proxy-client"
	EtcdServer       Name = "etcd-server"
	EtcdPeer         Name = "etcd-peer"
	EtcdHealthcheck  Name = "etcd-healthcheck-client"
	Scheduler        Name = "scheduler.conf"
	Controllers      Name = "controller-manager.conf"
	Admin            Name = "admin.conf"
	SuperAdmin       Name = "super-admin.conf"
	KubeletConf      Name = "kubelet.conf"
	Kubelet          Name = "kubelet-client"
)

// A Form is how a credential is stored.
type Form int

// The forms.
const (
	Pair       Form = iota // a certificate file and a key file
	Kubeconfig             // both embedded in a kubeconfig
	Combined               // both in one PEM file
)

// A Credential is a leaf certificate with its key, as kubeadm issues it.
type Credential struct {
	Name Name
	Form Form
	// Path has the certificate, and KeyPath the key. They are the same unless the form is Pair.
	Path, KeyPath string
	CAPath        string
	// Reader is the component that uses it. It is empty for a credential of people and of kubeadm itself.
	Reader host.Role
	// Reloads says that a running Reader takes up a new file without a restart.
	Reloads bool
	// CommonName is empty if it is derived from the node's name.
	CommonName string
	Groups     []string
	Usages     []x509.ExtKeyUsage

	flag   string  // of the Reader that names Path
	caFlag setting // that names CAPath
}

// A setting is a flag of a component.
type setting struct {
	role host.Role
	flag string
}

const (
	configDir = "/etc/kubernetes"

	clusterAdmins = "kubeadm:cluster-admins"
	masters       = "system:masters"
	nodesGroup    = "system:nodes"
	nodePrefix    = "system:node:"
)

// Credentials lists those of a node, whether or not it has them.
// Source: certlist.go and kubeconfig.go in Kubernetes' cmd/kubeadm/app/phases.
func Credentials(n host.Node) []Credential {
	dir := certificatesDir(n)
	client, server := []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}, []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	both := slices.Concat(server, client)
	clientCA, etcdCA := setting{host.APIServer, "client-ca-file"}, setting{host.Etcd, "trusted-ca-file"}
	pair := func(stem, ca string, c Credential) Credential {
		c.Path, c.KeyPath, c.CAPath = path.Join(dir, stem+".crt"), path.Join(dir, stem+".key"), path.Join(dir, ca+".crt")
		return c
	}
	single := func(form Form, file string, c Credential) Credential {
		c.Form, c.Path, c.KeyPath, c.CAPath, c.caFlag, c.Usages = form, file, file, path.Join(dir, "ca.crt"), clientCA, client
		return c
	}
	kubeconfig := func(c Credential) Credential {
		c.flag = "kubeconfig"
		return single(Kubeconfig, path.Join(configDir, string(c.Name)), c)
	}
	return []Credential{
		pair("apiserver", "ca", Credential{
			Name: APIServer, Reader: host.APIServer, flag: "tls-cert-file", caFlag: clientCA, Reloads: true, CommonName: "kube-apiserver", Usages: server,
		}),
		pair("apiserver-etcd-client", "etcd/ca", Credential{
			Name: EtcdClient, Reader: host.APIServer, flag: "etcd-certfile", caFlag: setting{host.APIServer, "etcd-cafile"},
			CommonName: "kube-apiserver-etcd-client", Usages: client,
		}),
		pair("apiserver-kubelet-client", "ca", Credential{
			Name: KubeletClient, Reader: host.APIServer, flag: "kubelet-client-certificate", caFlag: clientCA,
			CommonName: "kube-apiserver-kubelet-client", Usages: client,
		}),
		pair("front-proxy-client", "front-proxy-ca", Credential{
			Name: FrontProxyClient, Reader: host.APIServer, flag: "proxy-client-cert-file", caFlag: setting{host.APIServer, "requestheader-client-ca-file"},
			Reloads: true, CommonName: "front-proxy-client", Usages: client,
		}),
		pair("etcd/server", "etcd/ca", Credential{Name: EtcdServer, Reader: host.Etcd, flag: "cert-file", caFlag: etcdCA, Reloads: true, Usages: both}),
		pair("etcd/peer", "etcd/ca", Credential{
			Name: EtcdPeer, Reader: host.Etcd, flag: "peer-cert-file", caFlag: setting{host.Etcd, "peer-trusted-ca-file"}, Reloads: true, Usages: both,
		}),
		pair("etcd/healthcheck-client", "etcd/ca", Credential{Name: EtcdHealthcheck, caFlag: etcdCA, CommonName: "kube-etcd-healthcheck-client", Usages: client}),
		kubeconfig(Credential{Name: Controllers, Reader: host.Controllers, CommonName: "system:kube-controller-manager"}),
		kubeconfig(Credential{Name: Scheduler, Reader: host.Scheduler, CommonName: "system:kube-scheduler"}),
		kubeconfig(Credential{Name: KubeletConf, Reader: host.Kubelet, Groups: []string{nodesGroup}}),
		single(Combined, KubeletPEM(n), Credential{Name: Kubelet, Reader: host.Kubelet, Groups: []string{nodesGroup}}),
		kubeconfig(Credential{Name: Admin, CommonName: "kubernetes-admin", Groups: []string{clusterAdmins}}),
		kubeconfig(Credential{Name: SuperAdmin, CommonName: "kubernetes-super-admin", Groups: []string{masters}}),
	}
}

// certificatesDir follows a certificatesDir in kubeadm's configuration, which moves all files together.
func certificatesDir(n host.Node) string {
	dir := path.Dir(n.Flag(host.APIServer, "client-ca-file", ""))
	if n.Flag(host.APIServer, "tls-cert-file", "") == path.Join(dir, "apiserver.crt") && path.IsAbs(dir) {
		return dir
	}
	return configDir + "/pki"
}

// KubeletPEM returns the link to the client certificate that the kubelet rotates.
func KubeletPEM(n host.Node) string {
	return path.Join(n.Flag(host.Kubelet, "cert-dir", "/var/lib/kubelet/pki"), "kubelet-client-current.pem")
}

// KeyOf returns the path of a CA's key.
func KeyOf(caPath string) string { return caPath[:len(caPath)-len(path.Ext(caPath))] + ".key" }

// IsKubeadm reports whether kubeadm has set up the node's kubelet.
func IsKubeadm(n host.Node, files host.Files) bool {
	return n.Service == nil && slices.ContainsFunc(files.Configs, func(c host.ServiceFile) bool { return path.Base(c.Path) == "kubeadm-flags.env" })
}
