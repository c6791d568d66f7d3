package kubeletcert

import (
	"context"
	"crypto/x509"
	"fmt"
	"time"
)

// A Cluster signs the requests of its nodes.
type Cluster interface {
	// ClientCAs returns the CAs with which the API server verifies clients.
	ClientCAs(context.Context) ([]*x509.Certificate, error)
	// CheckKubeletRequest changes nothing, and returns an error if the request of a node must not be signed.
	CheckKubeletRequest(context.Context, Request) error
	// SignKubeletRequest returns the new chain of certificates as PEM.
	SignKubeletRequest(ctx context.Context, csr []byte) ([]byte, error)
}

// A Renewal is the [txn.Action] that renews the certificate of one kubelet.
type Renewal struct {
	Cluster Cluster
	// Ask calls [WriteRequest] on the node.
	Ask func(context.Context) ([]byte, error)
	// Install has the node call [Install], and restart its kubelet.
	Install func(chain []byte) error

	request Request
}

// Preview implements [txn.Action].
func (r *Renewal) Preview(ctx context.Context) ([]string, error) {
	text, err := r.Ask(ctx)
	if err != nil {
		return nil, err
	}
	cas, err := r.Cluster.ClientCAs(ctx)
	if err != nil {
		return nil, err
	}
	if r.request, err = ReadRequest(text, cas); err != nil {
		return nil, err
	}
	if end := r.request.Expired.NotAfter; time.Now().Before(end) {
		return nil, fmt.Errorf("the certificate is valid until %s, so the clock of node %s is ahead", end.UTC().Format(time.DateOnly), r.request.Node)
	}
	return []string{
		fmt.Sprintf("have the cluster sign the certificate of node %s again, which expired on %s",
			r.request.Node, r.request.Expired.NotAfter.UTC().Format(time.DateOnly)),
		"install it on that node, and restart its kubelet",
		"it keeps the kubelet's key; do not renew it if that key may have leaked",
	}, r.Cluster.CheckKubeletRequest(ctx, r.request)
}

// Do implements [txn.Action].
func (r *Renewal) Do(ctx context.Context) (string, error) {
	chain, err := r.Cluster.SignKubeletRequest(ctx, r.request.CSR)
	if err != nil {
		return "", err
	}
	return "renewed the certificate of node " + r.request.Node, r.Install(chain)
}
