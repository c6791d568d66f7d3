package fileedit

import (
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"

	certutil "k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/safety"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// checkTrustsAPIServer refuses a --root-ca-file that verifies none of the serving certificates of the node's API
// server.
// The controller manager publishes that bundle to every pod as kube-root-ca.crt.
func (m *manifestEdit) checkTrustsAPIServer(d txn.Direction) error {
	apiServer := m.before.apiServer()
	pod := m.pod(d)
	if d == txn.Back || apiServer == nil || pod == nil {
		return nil
	}
	file := pod.OnNode(setting(pod, "root-ca-file"))
	var served []*x509.Certificate
	for _, flag := range cmdline.Parse(apiServer.Args()) {
		if flag.Name == "tls-cert-file" || flag.Name == "tls-sni-cert-key" {
			name, _, _ := strings.Cut(flag.Value, ",")
			served = append(served, m.node.certificatesIn(apiServer.OnNode(name))...)
		}
	}
	if file == "" {
		return nil
	}
	if len(served) == 0 {
		return m.cannotTell(safety.Unknown{
			Subject: "the API server's serving certificate", Cause: errors.New("it cannot be read"), Cost: safety.Recoverable,
			Worst: "pods reject the API server if " + file + " does not verify it",
		})
	}
	// Only signatures are compared, because an expired certificate is a fault of its own.
	for _, ca := range m.node.certificatesIn(file) {
		isVerified := func(c *x509.Certificate) bool { return c.Equal(ca) || c.CheckSignatureFrom(ca) == nil }
		if slices.ContainsFunc(served, isVerified) {
			return nil
		}
	}
	refusal := fmt.Errorf("%s does not verify the API server's serving certificate, "+
		"so pods would reject the API server", file)
	return usererr.Hint(refusal, "use a bundle that also has the CA of that certificate")
}

// certificatesIn returns nothing for a file that is missing or damaged.
func (n *Node) certificatesIn(file string) []*x509.Certificate {
	text, _ := n.read(file)
	all, err := certutil.ParseCertsPEM(text)
	if err != nil {
		return nil
	}
	return all
}
