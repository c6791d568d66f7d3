package pki

import (
	"crypto"
	"crypto/sha256"
	"crypto/x509"
	"fmt"
	"net/url"
	"path"

	clientcmdv1 "k8s.io/client-go/tools/clientcmd/api/v1"
	"k8s.io/client-go/util/keyutil"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/host"
)

// Inspect returns the public part of a PEM file or, for a name that ends in .conf, of a kubeconfig.
// Its Keys identify the private key alone, and are host.NoKeys if it has none.
func Inspect(file string, content []byte) host.File {
	f := host.File{Path: file, Empty: len(content) == 0, Keys: host.NoKeys}
	if path.Ext(file) == ".conf" {
		inspectKubeconfig(&f, content)
	} else {
		f.Certs = onlyCertificates(content)
		f.Keys = keyIn(content)
	}
	return f
}

// currentContext returns the cluster and the user of a kubeconfig's current context. Either may be nil.
func currentContext(config *clientcmdv1.Config) (cluster *clientcmdv1.Cluster, user *clientcmdv1.AuthInfo) {
	for _, context := range config.Contexts {
		if context.Name != config.CurrentContext {
			continue
		}
		for i, c := range config.Clusters {
			if c.Name == context.Context.Cluster {
				cluster = &config.Clusters[i].Cluster
			}
		}
		for i, u := range config.AuthInfos {
			if u.Name == context.Context.AuthInfo {
				user = &config.AuthInfos[i].AuthInfo
			}
		}
	}
	return cluster, user
}

func inspectKubeconfig(f *host.File, content []byte) {
	var config clientcmdv1.Config
	err := yaml.Unmarshal(content, &config)
	cluster, user := currentContext(&config)
	if err != nil || cluster == nil || user == nil {
		f.Lacks = "cluster"
		f.Custom = len(config.Clusters) > 1 || len(config.AuthInfos) > 1
		return
	}
	if u, err := url.Parse(cluster.Server); err == nil {
		f.Server = u.Host
	}
	f.CA = onlyCertificates(cluster.CertificateAuthorityData)
	f.Client = onlyCertificates(user.ClientCertificateData)
	f.Keys = keyIn(user.ClientKeyData)
	f.ClientFile = user.ClientCertificate
	hasOtherLogin := user.Token+user.TokenFile+user.Username != "" || user.Exec != nil || user.AuthProvider != nil
	hasOtherTrust := cluster.CertificateAuthority+cluster.TLSServerName != "" || cluster.InsecureSkipTLSVerify
	f.Custom = hasOtherLogin || hasOtherTrust || user.ClientKey != user.ClientCertificate
}

func onlyCertificates(content []byte) string {
	return string(certificates.Write(parse(string(content))))
}

// parse returns nothing if any certificate is malformed, because programs reject such a file.
func parse(text string) []*x509.Certificate {
	certs, _ := certificates.Read([]byte(text))
	return certs
}

// PrivateKey returns the first private key of a PEM file, or nil.
func PrivateKey(content []byte) crypto.Signer {
	key, _ := keyutil.ParsePrivateKeyPEM(content) // it is nil after an error
	signer, _ := key.(crypto.Signer)
	return signer
}

func keyIn(content []byte) string {
	if key := PrivateKey(content); key != nil {
		return KeyID(key.Public())
	}
	return host.NoKeys
}

// KeyID identifies a public key, as the Keys of a host.File do.
func KeyID(public any) string {
	der, _ := x509.MarshalPKIXPublicKey(public) // an unknown kind of key matches no private key
	return fmt.Sprintf("%.8x", sha256.Sum256(der))
}

// Fingerprint identifies the certificates of a CA file.
func Fingerprint(certs []*x509.Certificate) string {
	return fmt.Sprintf("%x", sha256.Sum256(certificates.Write(certs)))
}
