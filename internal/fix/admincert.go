package fix

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/remediate/txn"
)

const (
	adminUser = "kubernetes-admin"
	day       = 24 * time.Hour
)

// signAdminCert returns a DER certificate with a new validity period. dir has kubeadm's ca.crt and ca.key.
//
// A control-plane node signs the same subject and public key again. No private key therefore leaves either machine, and
// a node of another cluster refuses, because its CA has not signed the old certificate.
func signAdminCert(dir string, der []byte, now time.Time) ([]byte, error) {
	old, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, err
	}
	ca, err := tls.LoadX509KeyPair(filepath.Join(dir, "ca.crt"), filepath.Join(dir, "ca.key"))
	switch {
	case err != nil:
		return nil, fmt.Errorf("load the cluster's CA, which takes root on a control-plane node: %w", err)
	case old.Subject.CommonName != adminUser:
		return nil, fmt.Errorf("the certificate is of the user %q, and not a copy of admin.conf", old.Subject.CommonName)
	case old.CheckSignatureFrom(ca.Leaf) != nil:
		return nil, errors.New("this node's CA has not signed the certificate, so the kubeconfig is of another cluster or an earlier CA")
	case now.After(ca.Leaf.NotAfter):
		return nil, errors.New("the cluster's CA has expired too")
	}
	return x509.CreateCertificate(rand.Reader, &x509.Certificate{
		RawSubject:            old.RawSubject,
		NotBefore:             ca.Leaf.NotBefore,
		NotAfter:              now.Add(min(pki.DefaultDays*day, ca.Leaf.NotAfter.Sub(now))),
		KeyUsage:              old.KeyUsage,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		BasicConstraintsValid: true,
	}, ca.Leaf, old.PublicKey, ca.PrivateKey)
}

// An adminCertRenewal is the [txn.Action] that replaces one user's certificate, and no other byte of its kubeconfig.
type adminCertRenewal struct {
	User *clientcmdapi.AuthInfo
	// Sign calls [Sign] on a node.
	Sign func(ctx context.Context, der []byte) ([]byte, error)

	before, after []byte
}

// Preview implements [txn.Action].
func (r *adminCertRenewal) Preview(ctx context.Context) ([]string, error) {
	file := r.User.LocationOfOrigin
	old, err := tls.X509KeyPair(r.User.ClientCertificateData, r.User.ClientKeyData)
	if err != nil {
		return nil, fmt.Errorf("the user in %s has no client-certificate-data with its key: %w", file, err)
	}
	der, err := r.Sign(ctx, old.Leaf.Raw)
	if err != nil {
		return nil, err
	}
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	for _, intermediate := range old.Certificate[1:] {
		certificate = append(certificate, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: intermediate})...)
	}
	renewed, err := tls.X509KeyPair(certificate, r.User.ClientKeyData)
	if err != nil {
		return nil, fmt.Errorf("read the new certificate: %w", err)
	}
	if end := renewed.Leaf.NotAfter; time.Now().After(end) {
		return nil, fmt.Errorf("the new certificate would have expired on %s; correct the clock of the node, or of this machine", end.Format(time.DateOnly))
	}
	if renewed.Leaf.NotAfter.Sub(old.Leaf.NotAfter) < day {
		return nil, fmt.Errorf("the certificate in %s would gain less than a day: %w", file, txn.ErrNoChange)
	}
	if r.before, err = os.ReadFile(file); err != nil {
		return nil, err
	}
	encode := func(data []byte) []byte { return base64.StdEncoding.AppendEncode(nil, data) }
	if r.after = bytes.ReplaceAll(r.before, encode(r.User.ClientCertificateData), encode(certificate)); bytes.Equal(r.after, r.before) {
		return nil, fmt.Errorf("%s has changed, or its client-certificate-data is not on one line", file)
	}
	return []string{
		fmt.Sprintf("give %s in %s a certificate that expires on %s", adminUser, file, renewed.Leaf.NotAfter.Format(time.DateOnly)),
		"it keeps the user's key and groups; do not renew it if that key may have leaked",
	}, nil
}

// Do implements [txn.Action]. It writes in place, as kubectl does, which keeps the file's owner and links.
// A copy exists until the write is complete.
func (r *adminCertRenewal) Do(context.Context) (string, error) {
	file := r.User.LocationOfOrigin
	if present, err := os.ReadFile(file); err != nil || !bytes.Equal(present, r.before) {
		return "", cmp.Or(err, fmt.Errorf("%s: %w", file, txn.ErrChanged))
	}
	target, err := os.OpenFile(file, os.O_WRONLY, 0)
	if err != nil {
		return "", err
	}
	defer target.Close()
	backup, err := os.CreateTemp(filepath.Dir(file), filepath.Base(file)+".ktriage-*")
	if err != nil {
		return "", err
	}
	if err := errors.Join(overwrite(backup, r.before), backup.Close()); err != nil {
		return "", errors.Join(err, os.Remove(backup.Name()))
	}
	if err := overwrite(target, r.after); err != nil {
		return "", txn.Failed(fmt.Errorf("%w; the previous content is in %s", err, backup.Name()))
	}
	_ = os.Remove(backup.Name()) // only its owner can read it
	return "renewed the certificate in " + file, nil
}

func overwrite(f *os.File, content []byte) error {
	if _, err := f.Write(content); err != nil {
		return err
	}
	return errors.Join(f.Truncate(int64(len(content))), f.Sync())
}
