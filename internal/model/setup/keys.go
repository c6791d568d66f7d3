package setup

import (
	"crypto/x509"
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
)

// A KeyPair is two flags of a program: a private key, and the file that must have its public key.
type KeyPair struct {
	Program     c.Program
	Public, Key string
}

// KeyPairs lists them.
var KeyPairs = []KeyPair{
	{c.APIServer, "tls-cert-file", "tls-private-key-file"},
	{c.APIServer, "etcd-certfile", "etcd-keyfile"},
	{c.APIServer, "kubelet-client-certificate", "kubelet-client-key"},
	{c.APIServer, "proxy-client-cert-file", "proxy-client-key-file"},
	{c.APIServer, "service-account-key-file", "service-account-signing-key-file"},
	{c.Controllers, "cluster-signing-cert-file", "cluster-signing-key-file"},
	{c.Controllers, "tls-cert-file", "tls-private-key-file"},
	{c.Scheduler, "tls-cert-file", "tls-private-key-file"},
	{c.Etcd, "cert-file", "key-file"},
	{c.Etcd, "peer-cert-file", "peer-key-file"},
}

// InKeyPair reports whether a flag is half of a pair.
func InKeyPair(p c.Program, flag string) bool {
	return slices.ContainsFunc(KeyPairs, func(k KeyPair) bool { return k.Program == p && (k.Public == flag || k.Key == flag) })
}

// Signs reports whether the pair signs tokens. Its public half is then a list of keys, and is of use alone.
func (k KeyPair) Signs() bool { return k.Public == "service-account-key-file" }

// A Trust is a certificate that one program presents, and the CA file by which another on the same node verifies it.
type Trust struct {
	Of    c.Program
	Cert  string
	By    c.Program
	CA    string
	Who   string // the verifier, in a sentence
	Usage x509.ExtKeyUsage
}

// Trusts lists them.
var Trusts = []Trust{
	{c.APIServer, "etcd-certfile", c.Etcd, "trusted-ca-file", "etcd", x509.ExtKeyUsageClientAuth},
	{c.Etcd, "cert-file", c.APIServer, "etcd-cafile", "the API server", x509.ExtKeyUsageServerAuth},
	{c.Etcd, "peer-cert-file", c.Etcd, "peer-trusted-ca-file", "an etcd peer", x509.ExtKeyUsageClientAuth},
	{c.APIServer, "kubelet-client-certificate", c.APIServer, "client-ca-file", "the kubelet", x509.ExtKeyUsageClientAuth},
	{c.APIServer, "proxy-client-cert-file", c.APIServer, "requestheader-client-ca-file", "an aggregated API", x509.ExtKeyUsageClientAuth},
}
