// Package kubeletcert replaces the expired client certificate of a kubelet whose node lacks the CA's key, as a worker does.
//
// The node writes a certificate request with its present key, and the cluster signs it. No private key therefore leaves
// the node, and no bootstrap token is created. The expired certificate proves that the node had the requested name.
//
// It refuses a node that was removed from the cluster, or whose name another machine may have taken.
// Two kubelets with one name would both run its pods, and could both write to their volumes.
package kubeletcert

import (
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	certutil "k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"

	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/remediate/txn"
)

const (
	nodePrefix = "system:node:"
	nodesGroup = "system:nodes"
)

// A Request asks for the successor of a kubelet's certificate.
type Request struct {
	Node    string
	Machine Machine
	Expired *x509.Certificate
	// CSR is the certificate request, as PEM.
	CSR []byte
}

// WriteRequest returns the expired certificate of a kubelet's PEM file, a request for its successor and the machine, all as PEM.
func WriteRequest(file []byte, machine Machine, now time.Time) ([]byte, error) {
	pair, err := tls.X509KeyPair(file, file)
	if err != nil {
		return nil, fmt.Errorf("it has no certificate with its key: %w", err)
	}
	if end := pair.Leaf.NotAfter; now.Before(end) {
		return nil, fmt.Errorf("it is valid until %s: %w", end.UTC().Format(time.DateOnly), txn.ErrNoChange)
	}
	csr, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{RawSubject: pair.Leaf.RawSubject}, pair.PrivateKey)
	if err != nil {
		return nil, err
	}
	return slices.Concat(encode(certutil.CertificateBlockType, pair.Leaf.Raw), encode(certutil.CertificateRequestBlockType, csr), machine.encode()), nil
}

// ReadRequest reads the result of [WriteRequest]. It accepts only a request for the name and the key of a node's
// certificate that one of the CAs has signed.
func ReadRequest(text []byte, cas []*x509.Certificate) (Request, error) {
	first, rest := pem.Decode(text)
	second, rest := pem.Decode(rest)
	if first == nil || second == nil {
		return Request{}, errors.New("the node has sent no certificate request")
	}
	expired, err := x509.ParseCertificate(first.Bytes)
	if err != nil {
		return Request{}, err
	}
	csr, err := x509.ParseCertificateRequest(second.Bytes)
	if err != nil {
		return Request{}, err
	}
	node, isOfNode := strings.CutPrefix(expired.Subject.CommonName, nodePrefix)
	isSuccessor := bytes.Equal(csr.RawSubject, expired.RawSubject) && bytes.Equal(csr.RawSubjectPublicKeyInfo, expired.RawSubjectPublicKeyInfo)
	switch {
	case !isOfNode || !slices.Equal(expired.Subject.Organization, []string{nodesGroup}):
		return Request{}, fmt.Errorf("the kubelet's certificate is for %q, which is no node", expired.Subject)
	case !pki.IsSignedBy([]*x509.Certificate{expired}, cas):
		return Request{}, errors.New("this cluster's CA has not signed the kubelet's certificate, so the node is of another cluster or an earlier CA")
	case !isSuccessor || csr.CheckSignature() != nil:
		return Request{}, errors.New("the request is not for the name and the key of the kubelet's certificate")
	}
	return Request{Node: node, Machine: decodeMachine(rest), Expired: expired, CSR: encode(certutil.CertificateRequestBlockType, csr.Raw)}, nil
}

// Install returns a kubelet's PEM file with a new chain of certificates, which must be for the same name and key.
func Install(file, chain []byte, now time.Time) ([]byte, error) {
	old, err := tls.X509KeyPair(file, file)
	if err != nil {
		return nil, fmt.Errorf("it has no certificate with its key: %w", err)
	}
	renewed, err := tls.X509KeyPair(chain, file)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read the new certificate: %w", err)
	case renewed.Leaf.Subject.String() != old.Leaf.Subject.String():
		return nil, fmt.Errorf("the new certificate is for %q", renewed.Leaf.Subject)
	case now.Before(renewed.Leaf.NotBefore) || now.After(renewed.Leaf.NotAfter):
		return nil, errors.New("the new certificate is not valid at this node's time; correct its clock")
	}
	var content []byte
	for _, der := range renewed.Certificate {
		content = append(content, encode(certutil.CertificateBlockType, der)...)
	}
	key, err := keyutil.MarshalPrivateKeyToPEM(old.PrivateKey)
	return append(content, key...), err
}

func encode(blockType string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: blockType, Bytes: der})
}
