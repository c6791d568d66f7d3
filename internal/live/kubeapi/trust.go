package kubeapi

import (
	"crypto/x509"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
)

// TrustedCAs returns the CA certificates of a connection.
func TrustedCAs(config *rest.Config) []*x509.Certificate {
	trusted, err := cert.ParseCertsPEM(config.CAData)
	if err != nil {
		trusted, _ = cert.CertsFromFile(config.CAFile) // without one, nothing matches
	}
	return trusted
}
