package fileedit

import (
	"context"
	"encoding/base64"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/kubeletcert"
	"github.com/ktriage/ktriage/remediate/txn"
)

// KubeletRequest returns a request for the successor of the kubelet's expired client certificate.
func (n *Node) KubeletRequest() ([]byte, error) {
	if err := n.checkNoUnfinishedEdit(anyProgram); err != nil {
		return nil, err
	}
	file := pki.KubeletPEM(n.found)
	content, err := n.read(file)
	if err == nil {
		content, err = kubeletcert.WriteRequest(content, kubeletcert.ReadMachine(string(n.root)), time.Now())
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return content, nil
}

// planKubeletCertificate plans to install a certificate that the cluster has signed.
func (c *credentialsEdit) planKubeletCertificate(ctx context.Context, change edit.Change) error {
	chain, err := base64.StdEncoding.DecodeString(change.Name)
	if err != nil {
		return fmt.Errorf("read the new certificate: %w", err)
	}
	file := pki.KubeletPEM(c.node.found)
	content, err := c.node.read(file)
	if err == nil {
		content, err = kubeletcert.Install(content, chain, time.Now())
	}
	if err == nil {
		err = c.addCredential(file, content)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	c.setMainFile(file)
	c.planRestarts(c.observe(ctx, txn.Forward), pki.Credentials(c.node.found), nil)
	return nil
}
