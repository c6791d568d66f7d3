// Package pkitest makes the certificates, keys and kubeconfigs of a kubeadm node for tests.
package pkitest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net"
	"time"
)

// Paths of a kubeadm node.
const (
	Etc        = "/etc/kubernetes/"
	Dir        = Etc + "pki/"
	KubeletPEM = "/var/lib/kubelet/pki/kubelet-client-current.pem"
)

// A Pair is a certificate with its key.
type Pair struct {
	Cert, Key string // as PEM

	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

// NewCA returns a CA that is valid for ten years from a time.
func NewCA(name string, from time.Time) Pair {
	return sign(nil, &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, NotBefore: from, NotAfter: from.AddDate(10, 0, 0),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	})
}

// Renew returns a CA with the same subject and key that is valid for ten years from a time.
func (ca Pair) Renew(from time.Time) Pair {
	template := *ca.cert
	template.NotBefore, template.NotAfter = from, from.AddDate(10, 0, 0)
	der := must(x509.CreateCertificate(rand.Reader, &template, &template, ca.key.Public(), ca.key))
	ca.cert = must(x509.ParseCertificate(der))
	ca.Cert = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	return ca
}

// A Leaf describes a certificate. By default it has every usage, and is valid for two years from its CA's start.
type Leaf struct {
	Name          string
	Groups, SANs  []string
	Usages        []x509.ExtKeyUsage
	From, Through time.Time
}

// Issue signs a certificate.
func (ca Pair) Issue(l Leaf) Pair {
	c := &x509.Certificate{Subject: pkix.Name{CommonName: l.Name, Organization: l.Groups}, ExtKeyUsage: l.Usages, NotBefore: l.From, NotAfter: l.Through}
	if l.From.IsZero() {
		c.NotBefore = ca.cert.NotBefore
	}
	if l.Through.IsZero() {
		c.NotAfter = ca.cert.NotBefore.AddDate(2, 0, 0)
	}
	for _, name := range l.SANs {
		if ip := net.ParseIP(name); ip != nil {
			c.IPAddresses = append(c.IPAddresses, ip)
		} else {
			c.DNSNames = append(c.DNSNames, name)
		}
	}
	return sign(&ca, c)
}

func sign(ca *Pair, template *x509.Certificate) Pair {
	p := Pair{cert: template, key: must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))}
	if ca == nil {
		ca = &p
	}
	der := must(x509.CreateCertificate(rand.Reader, template, ca.cert, p.key.Public(), ca.key))
	p.cert = must(x509.ParseCertificate(der))
	p.Cert = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	p.Key = string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: must(x509.MarshalECPrivateKey(p.key))}))
	return p
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Kubeconfig returns one that embeds a client's pair or, for the zero Pair, refers to the kubelet's.
func Kubeconfig(server string, ca, client Pair) string {
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	user := "client-certificate-data: " + encode(client.Cert) + "\n    client-key-data: " + encode(client.Key)
	if client.Cert == "" {
		user = "client-certificate: " + KubeletPEM + "\n    client-key: " + KubeletPEM
	}
	return fmt.Sprintf(`apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: %s
    server: https://%s
  name: c
contexts:
- context: {cluster: c, user: u}
  name: c
current-context: c
kind: Config
users:
- name: u
  user:
    %s
`, encode(ca.Cert), server, user)
}

// A Cluster has kubeadm's three CAs.
type Cluster struct{ CA, Etcd, Proxy Pair }

// NewCluster returns one that was created at a time.
func NewCluster(at time.Time) Cluster {
	return Cluster{NewCA("kubernetes", at), NewCA("etcd-ca", at), NewCA("front-proxy-ca", at)}
}

// Pairs returns a control-plane node's certificate and key files, by path.
func (c Cluster) Pairs(node, address string) map[string]string {
	member := Leaf{Name: node, SANs: []string{node, "localhost", address, "127.0.0.1"}}
	files := map[string]string{}
	for stem, pair := range map[string]Pair{
		"ca": c.CA, "etcd/ca": c.Etcd, "front-proxy-ca": c.Proxy,
		"apiserver":                c.CA.Issue(Leaf{Name: "kube-apiserver", SANs: []string{node, "kubernetes.default.svc", "api.example.com", "10.96.0.1", address}}),
		"apiserver-kubelet-client": c.CA.Issue(Leaf{Name: "kube-apiserver-kubelet-client"}),
		"apiserver-etcd-client":    c.Etcd.Issue(Leaf{Name: "kube-apiserver-etcd-client"}),
		"front-proxy-client":       c.Proxy.Issue(Leaf{Name: "front-proxy-client"}),
		"etcd/server":              c.Etcd.Issue(member),
		"etcd/peer":                c.Etcd.Issue(member),
		"etcd/healthcheck-client":  c.Etcd.Issue(Leaf{Name: "kube-etcd-healthcheck-client"}),
	} {
		files[Dir+stem+".crt"], files[Dir+stem+".key"] = pair.Cert, pair.Key
	}
	return files
}

// Kubeconfigs returns a control-plane node's kubeconfigs and the kubelet's certificate, by path.
func (c Cluster) Kubeconfigs(node, server string) map[string]string {
	kubelet := c.CA.Issue(Leaf{Name: "system:node:" + node, Groups: []string{"system:nodes"}})
	return map[string]string{
		Etc + "admin.conf":              Kubeconfig(server, c.CA, c.CA.Issue(Leaf{Name: "kubernetes-admin", Groups: []string{"kubeadm:cluster-admins"}})),
		Etc + "scheduler.conf":          Kubeconfig(server, c.CA, c.CA.Issue(Leaf{Name: "system:kube-scheduler"})),
		Etc + "controller-manager.conf": Kubeconfig(server, c.CA, c.CA.Issue(Leaf{Name: "system:kube-controller-manager"})),
		Etc + "kubelet.conf":            Kubeconfig(server, c.CA, Pair{}),
		KubeletPEM:                      kubelet.Cert + kubelet.Key,
	}
}

// Flags returns those of a component's flags that name these files.
func Flags(component string) []string {
	return map[string][]string{
		"kube-apiserver": {
			"--client-ca-file=" + Dir + "ca.crt", "--tls-cert-file=" + Dir + "apiserver.crt", "--tls-private-key-file=" + Dir + "apiserver.key",
			"--etcd-cafile=" + Dir + "etcd/ca.crt", "--etcd-certfile=" + Dir + "apiserver-etcd-client.crt", "--etcd-keyfile=" + Dir + "apiserver-etcd-client.key",
			"--kubelet-client-certificate=" + Dir + "apiserver-kubelet-client.crt", "--kubelet-client-key=" + Dir + "apiserver-kubelet-client.key",
			"--requestheader-client-ca-file=" + Dir + "front-proxy-ca.crt", "--requestheader-allowed-names=front-proxy-client",
			"--proxy-client-cert-file=" + Dir + "front-proxy-client.crt", "--proxy-client-key-file=" + Dir + "front-proxy-client.key",
			"--service-cluster-ip-range=10.96.0.0/12",
		},
		"etcd": {
			"--trusted-ca-file=" + Dir + "etcd/ca.crt", "--cert-file=" + Dir + "etcd/server.crt", "--key-file=" + Dir + "etcd/server.key",
			"--peer-trusted-ca-file=" + Dir + "etcd/ca.crt", "--peer-cert-file=" + Dir + "etcd/peer.crt", "--peer-key-file=" + Dir + "etcd/peer.key",
		},
		"kube-controller-manager": {
			"--kubeconfig=" + Etc + "controller-manager.conf", "--cluster-signing-cert-file=" + Dir + "ca.crt", "--cluster-signing-key-file=" + Dir + "ca.key",
		},
		"kube-scheduler": {"--kubeconfig=" + Etc + "scheduler.conf"},
	}[component]
}
