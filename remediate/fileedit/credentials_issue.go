package fileedit

import (
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/mldsa"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/url"
	"time"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	certutil "k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"

	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// issue returns a new leaf certificate and its key, as PEM. The certificate is valid from the CA's own start, so that
// it still works if this node's clock turns out to be ahead.
func issue(
	c pki.Credential, r pki.Request, cas []*x509.Certificate, caKeyPEM []byte, now time.Time,
) (cert, key []byte, err error) {
	caKey := pki.PrivateKey(caKeyPEM)
	if caKey == nil {
		return nil, nil, usererr.Hint(fmt.Errorf("this node does not have the key of %s", c.CAPath),
			"have the certificate issued where that key is")
	}
	ca := pki.Signer(cas, pki.KeyID(caKey.Public()))
	switch {
	case ca == nil:
		return nil, nil, fmt.Errorf("%s is not the key of %s", pki.KeyOf(c.CAPath), c.CAPath)
	case now.Before(ca.NotBefore) || now.After(ca.NotAfter):
		return nil, nil, fmt.Errorf("%s is not valid at this node's time", c.CAPath)
	case r.CommonName == "":
		return nil, nil, errors.New("the certificate would have no subject")
	}
	validity := time.Duration(cmp.Or(r.Days, pki.DefaultDays)) * 24 * time.Hour
	template := &x509.Certificate{
		Subject:               pkix.Name{CommonName: r.CommonName, Organization: r.Groups},
		NotBefore:             ca.NotBefore,
		NotAfter:              now.Add(min(validity, ca.NotAfter.Sub(now))),
		ExtKeyUsage:           c.Usages,
		BasicConstraintsValid: true,
	}
	for _, name := range r.Names {
		if ip := net.ParseIP(name); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else if pki.IsSAN(name) {
			template.DNSNames = append(template.DNSNames, name)
		} else {
			return nil, nil, fmt.Errorf("%q is neither an IP address nor a DNS name", name)
		}
	}
	// kubeadm has one encryptionAlgorithm for all keys.
	private, err := newKey(cmp.Or(r.Algorithm, pki.AlgorithmOf(caKey.Public())))
	if err != nil {
		return nil, nil, err
	}
	template.KeyUsage = pki.KeyUsage(private.Public())
	der, err := x509.CreateCertificate(rand.Reader, template, ca, private.Public(), caKey)
	if err != nil {
		return nil, nil, err
	}
	key, err = keyutil.MarshalPrivateKeyToPEM(private)
	return pem.EncodeToMemory(&pem.Block{Type: certutil.CertificateBlockType, Bytes: der}), key, err
}

// newKey generates a key of a kind. For a kind that is weaker than kubeadm's, or unknown, it generates kubeadm's
// default.
func newKey(algorithm pki.Algorithm) (crypto.Signer, error) {
	curves := map[pki.Algorithm]elliptic.Curve{
		"ECDSA-P256": elliptic.P256(),
		"ECDSA-P384": elliptic.P384(),
		"ECDSA-P521": elliptic.P521(),
	}
	if curve, found := curves[algorithm]; found {
		return ecdsa.GenerateKey(curve, rand.Reader)
	}
	for _, parameters := range []mldsa.Parameters{mldsa.MLDSA44(), mldsa.MLDSA65(), mldsa.MLDSA87()} {
		if algorithm == pki.Algorithm(parameters.String()) {
			return mldsa.GenerateKey(parameters)
		}
	}
	sizes := map[pki.Algorithm]int{"RSA-3072": 3072, "RSA-4096": 4096, "RSA-8192": 8192}
	return rsa.GenerateKey(rand.Reader, cmp.Or(sizes[algorithm], 2048))
}

// newKubeconfig gives the current context of a kubeconfig its server, CA and certificate. It keeps everything else of a
// file that can be parsed, such as a proxy-url. Without a certificate, the user refers to the kubelet's PEM file.
func newKubeconfig(before []byte, r pki.Request, ca, cert, key []byte, kubeletPEM string) ([]byte, error) {
	server := "https://" + r.Server
	if u, err := url.Parse(server); err != nil || r.Server == "" || u.Host != r.Server {
		return nil, fmt.Errorf("%q is not the address of a server", r.Server)
	}
	config, err := clientcmd.Load(before)
	if err != nil || !isComplete(config) {
		const cluster = "kubernetes"
		user := cmp.Or(r.CommonName, "default")
		config = clientcmdapi.NewConfig()
		config.CurrentContext = user + "@" + cluster
		config.Contexts[config.CurrentContext] = &clientcmdapi.Context{Cluster: cluster, AuthInfo: user}
		config.Clusters[cluster] = clientcmdapi.NewCluster()
	}
	current := config.Contexts[config.CurrentContext]
	config.Clusters[current.Cluster].Server = server
	config.Clusters[current.Cluster].CertificateAuthorityData = ca
	config.AuthInfos[current.AuthInfo] = &clientcmdapi.AuthInfo{ClientCertificateData: cert, ClientKeyData: key}
	if cert == nil {
		config.AuthInfos[current.AuthInfo] = &clientcmdapi.AuthInfo{
			ClientCertificate: kubeletPEM,
			ClientKey:         kubeletPEM,
		}
	}
	return clientcmd.Write(*config)
}

func isComplete(config *clientcmdapi.Config) bool {
	current := config.Contexts[config.CurrentContext]
	return current != nil && config.Clusters[current.Cluster] != nil && config.AuthInfos[current.AuthInfo] != nil
}
