package kubeletcert

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
	"github.com/ktriage/ktriage/remediate/txn"
)

var (
	now     = time.Now()
	machine = Machine{MachineID: "4f2a9c"}
	cluster = pkitest.NewCA("kubernetes", now.AddDate(-2, 0, 0))
)

func expiredFile(ca pkitest.Pair, name, group string) []byte {
	pair := ca.Issue(pkitest.Leaf{Name: name, Groups: []string{group}, Through: now.AddDate(0, 0, -2)})
	return []byte(pair.Cert + pair.Key)
}

func requestOf(t *testing.T, file []byte) []byte {
	t.Helper()
	text, err := WriteRequest(file, machine, now)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// sign does the work of the controller manager.
func sign(t *testing.T, request []byte, from time.Time) []byte {
	t.Helper()
	block, _ := pem.Decode(request)
	csr, err := x509.ParseCertificateRequest(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{Subject: csr.Subject, NotBefore: from, NotAfter: from.AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, pki.CAsIn(cluster.Cert)[0], csr.PublicKey, pki.PrivateKey([]byte(cluster.Key)))
	if err != nil {
		t.Fatal(err)
	}
	return encode("CERTIFICATE", der)
}

func TestARenewalKeepsTheNameAndTheKey(t *testing.T) {
	file := expiredFile(cluster, "system:node:w-1", nodesGroup)
	text := requestOf(t, file)
	request, err := ReadRequest(text, pki.CAsIn(cluster.Cert))
	if err != nil || request.Node != "w-1" || request.Machine != machine || strings.Contains(string(text), "PRIVATE") {
		t.Fatalf("got node %q and %v from\n%s", request.Node, err, text)
	}
	renewed, err := Install(file, sign(t, request.CSR, now.Add(-time.Minute)), now)
	if err != nil {
		t.Fatal(err)
	}
	pair, err := tls.X509KeyPair(renewed, renewed)
	if err != nil || pair.Leaf.Subject.String() != "CN=system:node:w-1,O=system:nodes" || pki.KeyID(pair.Leaf.PublicKey) != pki.KeyID(request.Expired.PublicKey) {
		t.Errorf("got %v and\n%s", err, renewed)
	}
	if _, err := WriteRequest(renewed, machine, now); !errors.Is(err, txn.ErrNoChange) {
		t.Errorf("a second request: got %v, want no change", err)
	}
}

func TestRefusedRequests(t *testing.T) {
	own, other := requestOf(t, expiredFile(cluster, "system:node:w-1", nodesGroup)), requestOf(t, expiredFile(cluster, "system:node:w-2", nodesGroup))
	certificate, _ := pem.Decode(own)
	_, otherCSR := pem.Decode(other)
	for want, text := range map[string][]byte{
		"no certificate request":    []byte("sudo: a password is required"),
		"which is no node":          requestOf(t, expiredFile(cluster, "system:node:w-1", "system:masters")),
		"is of another cluster":     requestOf(t, expiredFile(pkitest.NewCA("kubernetes", now.AddDate(-2, 0, 0)), "system:node:w-1", nodesGroup)),
		"not for the name and the ": slices.Concat(pem.EncodeToMemory(certificate), otherCSR),
	} {
		if _, err := ReadRequest(text, pki.CAsIn(cluster.Cert)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestRefusedCertificates(t *testing.T) {
	file := expiredFile(cluster, "system:node:w-1", nodesGroup)
	_, csr := pem.Decode(requestOf(t, file))
	for want, chain := range map[string][]byte{
		"does not match":    []byte(cluster.Issue(pkitest.Leaf{Name: "system:node:w-1", Groups: []string{nodesGroup}}).Cert),
		"correct its clock": sign(t, csr, now.Add(time.Hour)),
	} {
		if _, err := Install(file, chain, now); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
