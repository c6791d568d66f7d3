package objectedit

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/kubeletcert"
	writer "github.com/ktriage/ktriage/remediate/live"
	"github.com/ktriage/ktriage/remediate/txn"
)

const (
	signingRequests = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
	// signingTime is many times what a working controller manager takes.
	signingTime = 30 * time.Second
	// nodeLeaseDuration is the kubelet's default. It renews its Lease four times as often.
	nodeLeaseDuration = 40 * time.Second
)

// ClientCAs returns the CAs with which the API server verifies clients.
func (c *Cluster) ClientCAs(ctx context.Context) ([]*x509.Certificate, error) {
	var published corev1.ConfigMap
	if err := c.read(ctx, "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication", &published); err != nil {
		return nil, fmt.Errorf("read the cluster's client CA: %w", err)
	}
	return certificates.Read([]byte(published.Data["client-ca-file"]))
}

// onControlPlane is the way on for a node on which a reset would erase etcd's data and the CA.
const onControlPlane = "never reset a control-plane node for this: ktriage doctor, as root on it, prints a repair that uses the node's own CA"

// CheckKubeletRequest refuses the request of a node that was removed or may have been replaced, and tries any other as a dry run.
func (c *Cluster) CheckKubeletRequest(ctx context.Context, r kubeletcert.Request) error {
	name := r.Node
	if err := checkNames(name); err != nil {
		return err
	}
	var node corev1.Node
	switch err := c.read(ctx, "/api/v1/nodes/"+name, &node); {
	case writer.StatusCode(err) == http.StatusNotFound:
		return usererr.Hint(fmt.Errorf("the cluster has no Node %s", name), "if it is a worker that was removed by mistake, run kubeadm reset and kubeadm join on it; "+onControlPlane)
	case err != nil:
		return fmt.Errorf("read Node %s: %w", name, err)
	}
	if !r.Machine.Is(kubeletcert.Machine{SystemUUID: node.Status.NodeInfo.SystemUUID, MachineID: node.Status.NodeInfo.MachineID}) {
		hint := "to use this worker, run kubeadm reset on it, and then kubeadm join with a name that no other machine has"
		if _, isControlPlane := node.Labels["node-role.kubernetes.io/control-plane"]; isControlPlane {
			hint = onControlPlane
		}
		return usererr.Hint(fmt.Errorf("another machine may have taken the name %s: the Node's system UUID and machine ID do not identify this one", name), hint)
	}
	// A clone may have the same identifiers.
	isAlive, err := c.silentLeases.isRenewed(ctx, name, func() (time.Time, error) { return c.leaseRenewal(ctx, name) })
	if err != nil {
		return fmt.Errorf("read the Lease of Node %s: %w", name, err)
	}
	if isAlive {
		return usererr.Hint(fmt.Errorf("a kubelet with a valid certificate renews the Lease of Node %s", name),
			"another machine may have replaced this one; if the kubelet has only just stopped, try again in a minute")
	}
	if _, err := c.send(ctx, http.MethodPost, signingRequests+dryRun, kubeletRequest(r.CSR)); err != nil {
		return fmt.Errorf("create a CertificateSigningRequest for node %s: %w", name, err)
	}
	return nil
}

// leaseRenewal returns when the kubelet last renewed its Lease, by its own clock. That is zero without a Lease.
func (c *Cluster) leaseRenewal(ctx context.Context, node string) (time.Time, error) {
	var lease coordinationv1.Lease
	err := c.read(ctx, "/apis/coordination.k8s.io/v1/namespaces/"+corev1.NamespaceNodeLease+"/leases/"+node, &lease)
	if writer.StatusCode(err) == http.StatusNotFound {
		return time.Time{}, nil
	}
	if err != nil || lease.Spec.RenewTime == nil {
		return time.Time{}, err
	}
	return lease.Spec.RenewTime.Time, nil
}

// silentLeases has, by node, the last renewal of each Lease that was seen not to be renewed.
type silentLeases struct{ renewals sync.Map }

// isRenewed reports whether a kubelet renews its Lease. It reads an old renewal twice, because the two clocks may differ.
// A Lease that is unchanged since it was last found silent needs no second wait.
func (s *silentLeases) isRenewed(ctx context.Context, node string, renewal func() (time.Time, error)) (bool, error) {
	first, err := renewal()
	if err != nil || first.IsZero() || time.Since(first) < nodeLeaseDuration {
		return !first.IsZero(), err
	}
	if earlier, wasSilent := s.renewals.Load(node); wasSilent {
		return !first.Equal(earlier.(time.Time)), nil
	}
	select {
	case <-ctx.Done():
		return false, ctx.Err()
	case <-time.After(settle * 6 / 5): // longer than the 10 s between two renewals
	}
	second, err := renewal()
	if err != nil || !second.Equal(first) {
		return true, err
	}
	s.renewals.Store(node, first)
	return false, nil
}

func kubeletRequest(csr []byte) *certificatesv1.CertificateSigningRequest {
	return &certificatesv1.CertificateSigningRequest{
		ObjectMeta: metav1.ObjectMeta{GenerateName: "ktriage-kubelet-"},
		Spec: certificatesv1.CertificateSigningRequestSpec{
			Request:    csr,
			SignerName: certificatesv1.KubeAPIServerClientKubeletSignerName,
			Usages:     []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth},
		},
	}
}

// SignKubeletRequest creates and approves a CertificateSigningRequest, and returns its certificate. The controller manager
// deletes the object an hour later.
func (c *Cluster) SignKubeletRequest(ctx context.Context, csr []byte) (chain []byte, _ error) {
	created, err := c.send(ctx, http.MethodPost, signingRequests, kubeletRequest(csr))
	if err != nil {
		return nil, fmt.Errorf("create a CertificateSigningRequest: %w", err)
	}
	name := meta(created).GetName()
	err = wait.PollUntilContextTimeout(ctx, settle/20, signingTime, true, func(ctx context.Context) (isSigned bool, err error) {
		chain, err = c.advanceRequest(ctx, signingRequests+"/"+name)
		return len(chain) > 0, err
	})
	if wait.Interrupted(err) {
		err = errors.New("nothing has signed it; kube-controller-manager must run, and have the CA's key")
	}
	if err != nil {
		return nil, txn.Failed(fmt.Errorf("CertificateSigningRequest %s: %w", name, err))
	}
	return chain, nil
}

// advanceRequest approves a request that nobody has decided on. It returns the certificate once there is one.
func (a api) advanceRequest(ctx context.Context, at string) ([]byte, error) {
	var r certificatesv1.CertificateSigningRequest
	if err := a.read(ctx, at, &r); err != nil {
		return nil, err
	}
	for _, c := range r.Status.Conditions {
		if c.Type == certificatesv1.CertificateDenied || c.Type == certificatesv1.CertificateFailed {
			return nil, fmt.Errorf("%s: %s", c.Type, redact.Quote(c.Message))
		}
	}
	if len(r.Status.Conditions) > 0 {
		return r.Status.Certificate, nil
	}
	r.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{
		Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: "KtriageFix", Message: "The node's certificate has expired.",
	}}
	_, err := a.send(ctx, http.MethodPut, at+"/approval", &r)
	if writer.StatusCode(err) == http.StatusConflict { // the controller manager approves such requests too
		return nil, nil
	}
	return nil, err
}
