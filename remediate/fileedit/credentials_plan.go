package fileedit

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/live/trusted"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/remediate/txn"
)

// maxKeySize is many times that of a 4096-bit RSA key.
const maxKeySize = 64 << 10

func (c *credentialsEdit) plan(ctx context.Context, f *edit.File) error {
	c.Entry.Kind = journal.Revert
	if hasOp(f, edit.Renew) {
		return c.planRenewal(ctx, f)
	}
	if len(f.Changes) == 1 && hasOp(f, edit.InstallCertificate) {
		return c.planKubeletCertificate(ctx, f.Changes[0])
	}
	return c.planRequests(ctx, f)
}

// planRequests computes the new files. It writes only the paths of kubeadm's leaf credentials, CAs and sa.pub, whatever
// the edit names, and the operator's copies of admin.conf.
func (c *credentialsEdit) planRequests(ctx context.Context, f *edit.File) error {
	all := pki.Credentials(c.node.found)
	publicKeys, _ := pki.SigningFiles(c.node.found)
	var rotatedCAs []string
	for _, change := range f.Changes {
		var r pki.Request
		if err := json.Unmarshal([]byte(change.Value), &r); err != nil {
			return fmt.Errorf("read the request for %s: %w", change.Name, err)
		}
		leaf := slices.IndexFunc(all, func(x pki.Credential) bool { return x.Path == change.Name })
		ca := slices.IndexFunc(all, func(x pki.Credential) bool {
			return x.CAPath == change.Name || pki.KeyOf(x.CAPath) == change.Name
		})
		err := errors.New("ktriage does not write that file in this way")
		switch {
		case change.Op == edit.Reissue && leaf >= 0:
			err = c.planReissue(all[leaf], r)
			if r.FinishesRotation {
				rotatedCAs = append(rotatedCAs, all[leaf].CAPath)
			}
		case change.Op == edit.PutBackCA && ca >= 0 && all[ca].CAPath == change.Name:
			err = c.planCA(change.Name, r, all)
		case change.Op == edit.PutBackCAKey && ca >= 0 && all[ca].CAPath != change.Name:
			err = c.planCAKey(all[ca].CAPath, r)
		case change.Op == edit.TrustKeys && change.Name == publicKeys:
			err = c.planTrust(publicKeys, r)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", change.Name, err)
		}
	}
	requested := len(c.Entry.Items)
	if err := c.planAdminCopies(); err != nil {
		return err
	}
	if len(c.Entry.Items) > 0 {
		c.setMainFile(c.Entry.Items[max(requested-1, 0)].Name)
	}
	c.planRestarts(c.observe(ctx, txn.Forward), all, rotatedCAs)
	return nil
}

// planned returns what a file has once the edit is made.
func (c *credentialsEdit) planned(file string) ([]byte, error) {
	if content, isWritten := c.after[file]; isWritten {
		return content, nil
	}
	return c.node.read(file)
}

func (c *credentialsEdit) plannedCAs(file string) ([]*x509.Certificate, error) {
	content, err := c.planned(file)
	if cas := pki.CAsIn(string(content)); cas != nil || err != nil {
		return cas, err
	}
	return nil, fmt.Errorf("%s has no CA certificate", file)
}

// planCA puts back a CA that is still in use. It refuses a new CA, and one that a rotation has retired or is retiring.
func (c *credentialsEdit) planCA(file string, r pki.Request, all []pki.Credential) error {
	cas := pki.CAsIn(r.Certs)
	inspect := func(file string) host.File {
		content, _ := c.node.read(file) // an unreadable file proves nothing
		return pki.Inspect(file, content)
	}
	var chains [][]*x509.Certificate
	for _, leaf := range all {
		// A request in the journal of an older plan names no users.
		isUser := slices.Contains(r.Users, leaf.Name) || (r.Users == nil && leaf.Reader != "")
		if leaf.CAPath != file || !isUser {
			continue
		}
		f := inspect(leaf.Path)
		chain, _ := certificates.Read([]byte(f.Certs + f.Client))
		chains = append(chains, chain)
	}
	if !slices.ContainsFunc(chains, func(chain []*x509.Certificate) bool { return pki.IsSignedBy(chain, cas) }) {
		return errors.New("the CA to put back has signed none of this node's certificates")
	}
	if r.UsedBy == "" && !pki.HasSignedMost(chains, cas) {
		return errors.New("the CA to put back is retired: " +
			"at least half of this node's certificates are from another CA")
	}
	if pki.IsRotating(pki.CAsIn(inspect(file).Certs), inspect(pki.KeyOf(file)).Keys, chains) {
		return errors.New("the present CA is being rotated in: it is newer, and has signed a certificate in use")
	}
	return c.addCredential(file, certificates.Write(cas))
}

func (c *credentialsEdit) planCAKey(caFile string, r pki.Request) error {
	cas, err := c.plannedCAs(caFile)
	if err != nil {
		return err
	}
	content, _, err := trusted.Read(c.node.resolve(r.From), c.node.resolve(unfinished.ConfigDir), maxKeySize)
	if err != nil {
		return err
	}
	if pki.Signer(cas, pki.Inspect(caFile, content).Keys) == nil {
		return fmt.Errorf("%s is not the key of %s", r.From, caFile)
	}
	return c.addCredential(pki.KeyOf(caFile), content)
}

// planTrust appends the public keys that a file lacks, and keeps all of its content.
func (c *credentialsEdit) planTrust(file string, r pki.Request) error {
	before, err := c.node.read(file)
	if err != nil {
		return err
	}
	if holdsKey(before) { // it may be a link to sa.key
		return errors.New("the file holds a private key")
	}
	keys := pki.PublicKeysIn([]byte(r.PublicKeys))
	for id := range pki.PublicKeysIn(before) {
		delete(keys, id)
	}
	if len(keys) == 0 {
		return errors.New("the request has no public key that the file lacks")
	}
	after := slices.Clone(before)
	if len(after) > 0 && !bytes.HasSuffix(after, []byte("\n")) {
		after = append(after, '\n')
	}
	return c.addCredential(file, append(after, pki.JoinKeys(keys)...))
}

func (c *credentialsEdit) planReissue(leaf pki.Credential, r pki.Request) error {
	cas, err := c.plannedCAs(leaf.CAPath)
	if err != nil {
		return err
	}
	if pki.Fingerprint(cas) != r.CA {
		return fmt.Errorf("%s: %w", leaf.CAPath, txn.ErrChanged)
	}
	if algorithm := c.algorithmOfRemainingKey(leaf); algorithm != "" {
		r.Algorithm = algorithm
	}
	var cert, key []byte
	if leaf.Name != pki.KubeletConf { // it refers to the certificate that the kubelet rotates
		caKey, err := c.planned(pki.KeyOf(leaf.CAPath))
		if err == nil {
			cert, key, err = issue(leaf, r, cas, caKey, time.Now())
		}
		if err != nil {
			return err
		}
	}
	switch leaf.Form {
	case pki.Pair:
		return errors.Join(c.addCredential(leaf.KeyPath, key), c.addCredential(leaf.Path, cert))
	case pki.Combined:
		return c.addKubeletPEM(leaf.Path, slices.Concat(cert, key))
	}
	before, err := c.node.read(leaf.Path)
	if err != nil {
		return err
	}
	after, err := newKubeconfig(before, r, certificates.Write(cas), cert, key, pki.KubeletPEM(c.node.found))
	if err != nil {
		return err
	}
	c.kubeconfigs = append(c.kubeconfigs, leaf.Path)
	return c.addCredential(leaf.Path, after)
}

// algorithmOfRemainingKey returns the kind of a key whose certificate is lost, or "". The diagnosis sees only a key's
// digest.
func (c *credentialsEdit) algorithmOfRemainingKey(leaf pki.Credential) pki.Algorithm {
	cert, _ := c.node.read(leaf.Path) // an unreadable file leaves the choice to the request
	key, _ := c.node.read(leaf.KeyPath)
	private := pki.PrivateKey(key)
	if private == nil || pki.Inspect(leaf.Path, cert).Certs != "" {
		return ""
	}
	return pki.AlgorithmOf(private.Public())
}

// addCredential adds a file to the edit. For a link that leads nowhere, it adds the link's target.
func (c *credentialsEdit) addCredential(file string, after []byte) error {
	before, err := c.node.read(file)
	if err != nil {
		return err
	}
	if before == nil && c.node.root.Exists(file) {
		file = strings.TrimPrefix(c.node.resolve(file), strings.TrimSuffix(string(c.node.root), "/"))
	}
	err = c.add(file, before, after)
	if a := c.attributes[file]; before == nil && holdsKey(after) {
		a.Mode = 0o600
		c.attributes[file] = a
	}
	return err
}

// addKubeletPEM creates a link and its target in place of a missing file, because the kubelet can rotate only a link.
// Source: updateSymlink in client-go's util/certificate/certificate_store.go.
func (c *credentialsEdit) addKubeletPEM(link string, content []byte) error {
	if c.node.root.Exists(link) {
		return c.addCredential(link, content)
	}
	target := path.Join(path.Dir(link), time.Now().Format("kubelet-client-2006-01-02-15-04-05.pem"))
	err := errors.Join(os.MkdirAll(c.node.root.Path(path.Dir(link)), 0o755), c.addCredential(link, content))
	a := c.attributes[link]
	a.Link = target
	c.attributes[link] = a
	return errors.Join(err, c.addCredential(target, content))
}

func holdsKey(content []byte) bool {
	return bytes.Contains(content, []byte("PRIVATE KEY")) || bytes.Contains(content, []byte("client-key-data"))
}
