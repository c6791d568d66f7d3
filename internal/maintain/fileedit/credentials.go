package fileedit

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/live/trusted"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/pki"
	"github.com/ktriage/ktriage/internal/model/staticetcd/unfinished"
)

// maxKeySize is many times that of a 4096-bit RSA key.
const maxKeySize = 64 << 10

// planCredentials computes the new files. It writes only the paths of kubeadm's leaf credentials, CAs and sa.pub, whatever the edit names.
func (e *Edit) planCredentials(ctx context.Context, f *edit.File) error {
	e.Entry.Kind = journal.Revert
	all := pki.Credentials(e.node.found)
	publicKeys, _ := pki.SigningFiles(e.node.found)
	var rotatedCAs []string
	for _, change := range f.Changes {
		var r pki.Request
		if err := json.Unmarshal([]byte(change.Value), &r); err != nil {
			return fmt.Errorf("read the request for %s: %w", change.Name, err)
		}
		leaf := slices.IndexFunc(all, func(c pki.Credential) bool { return c.Path == change.Name })
		ca := slices.IndexFunc(all, func(c pki.Credential) bool { return c.CAPath == change.Name || pki.KeyOf(c.CAPath) == change.Name })
		err := errors.New("ktriage does not write that file in this way")
		switch {
		case change.Op == edit.Reissue && leaf >= 0:
			err = e.planReissue(all[leaf], r)
			if r.FinishesRotation {
				rotatedCAs = append(rotatedCAs, all[leaf].CAPath)
			}
		case change.Op == edit.PutBackCA && ca >= 0 && all[ca].CAPath == change.Name:
			err = e.planCA(change.Name, r, all)
		case change.Op == edit.PutBackCAKey && ca >= 0 && all[ca].CAPath != change.Name:
			err = e.planCAKey(all[ca].CAPath, r)
		case change.Op == edit.TrustKeys && change.Name == publicKeys:
			err = e.planTrust(publicKeys, r)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", change.Name, err)
		}
	}
	if len(e.Entry.Items) > 0 {
		e.Main = e.Entry.Items[len(e.Entry.Items)-1].Name
		e.Running = e.Main
	}
	e.planRestarts(e.observe(ctx, txn.Forward), all, rotatedCAs)
	return nil
}

// planned returns what a file has once the edit is made.
func (e *Edit) planned(file string) ([]byte, error) {
	if content, isWritten := e.after[file]; isWritten {
		return content, nil
	}
	return e.node.read(file)
}

func (e *Edit) plannedCAs(file string) ([]*x509.Certificate, error) {
	content, err := e.planned(file)
	if cas := pki.CAsIn(string(content)); cas != nil || err != nil {
		return cas, err
	}
	return nil, fmt.Errorf("%s has no CA certificate", file)
}

// planCA puts back a CA that is still in use. It refuses a new CA, and one that a rotation has retired or is retiring.
func (e *Edit) planCA(file string, r pki.Request, all []pki.Credential) error {
	cas := pki.CAsIn(r.Certs)
	inspect := func(file string) host.File {
		content, _ := e.node.read(file) // an unreadable file proves nothing
		return pki.Inspect(file, content)
	}
	var chains [][]*x509.Certificate
	for _, c := range all {
		isUser := slices.Contains(r.Users, c.Name) || (r.Users == nil && c.Reader != "") // older versions name none
		if c.CAPath != file || !isUser {
			continue
		}
		f := inspect(c.Path)
		chain, _ := certificates.Read([]byte(f.Certs + f.Client))
		chains = append(chains, chain)
	}
	if !slices.ContainsFunc(chains, func(chain []*x509.Certificate) bool { return pki.IsSignedBy(chain, cas) }) {
		return errors.New("the CA to put back has signed none of this node's certificates")
	}
	if r.UsedBy == "" && !pki.HasSignedMost(chains, cas) {
		return errors.New("the CA to put back is retired: at least half of this node's certificates are from another CA")
	}
	if pki.IsRotating(pki.CAsIn(inspect(file).Certs), inspect(pki.KeyOf(file)).Keys, chains) {
		return errors.New("the present CA is being rotated in: it is newer, and has signed a certificate in use")
	}
	return e.addCredential(file, certificates.Write(cas))
}

func (e *Edit) planCAKey(caFile string, r pki.Request) error {
	cas, err := e.plannedCAs(caFile)
	if err != nil {
		return err
	}
	content, _, err := trusted.Read(e.node.resolve(r.From), e.node.resolve(unfinished.ConfigDir), maxKeySize)
	if err != nil {
		return err
	}
	if pki.Signer(cas, pki.Inspect(caFile, content).Keys) == nil {
		return fmt.Errorf("%s is not the key of %s", r.From, caFile)
	}
	return e.addCredential(pki.KeyOf(caFile), content)
}

// planTrust appends the public keys that a file lacks, and keeps all of its content.
func (e *Edit) planTrust(file string, r pki.Request) error {
	before, err := e.node.read(file)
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
	return e.addCredential(file, append(after, pki.JoinKeys(keys)...))
}

func (e *Edit) planReissue(c pki.Credential, r pki.Request) error {
	cas, err := e.plannedCAs(c.CAPath)
	if err != nil {
		return err
	}
	if pki.Fingerprint(cas) != r.CA {
		return fmt.Errorf("%s: %w", c.CAPath, txn.ErrChanged)
	}
	if algorithm := e.algorithmOfRemainingKey(c); algorithm != "" {
		r.Algorithm = algorithm
	}
	var cert, key []byte
	if c.Name != pki.KubeletConf { // it refers to the certificate that the kubelet rotates
		caKey, err := e.planned(pki.KeyOf(c.CAPath))
		if err == nil {
			cert, key, err = issue(c, r, cas, caKey, time.Now())
		}
		if err != nil {
			return err
		}
	}
	switch c.Form {
	case pki.Pair:
		return errors.Join(e.addCredential(c.KeyPath, key), e.addCredential(c.Path, cert))
	case pki.Combined:
		return e.addKubeletPEM(c.Path, slices.Concat(cert, key))
	}
	before, err := e.node.read(c.Path)
	if err != nil {
		return err
	}
	after, err := newKubeconfig(before, r, certificates.Write(cas), cert, key, pki.KubeletPEM(e.node.found))
	if err != nil {
		return err
	}
	e.Kubeconfigs = append(e.Kubeconfigs, c.Path)
	return e.addCredential(c.Path, after)
}

// algorithmOfRemainingKey returns the kind of a key whose certificate is lost, or "". The diagnosis sees only a key's digest.
func (e *Edit) algorithmOfRemainingKey(c pki.Credential) pki.Algorithm {
	cert, _ := e.node.read(c.Path) // an unreadable file leaves the choice to the request
	key, _ := e.node.read(c.KeyPath)
	private := pki.PrivateKey(key)
	if private == nil || pki.Inspect(c.Path, cert).Certs != "" {
		return ""
	}
	return pki.AlgorithmOf(private.Public())
}

// addCredential adds a file to the edit. For a link that leads nowhere, it adds the link's target.
func (e *Edit) addCredential(file string, after []byte) error {
	before, err := e.node.read(file)
	if err != nil {
		return err
	}
	if before == nil && e.node.root.Exists(file) {
		file = strings.TrimPrefix(e.node.resolve(file), strings.TrimSuffix(string(e.node.root), "/"))
	}
	err = e.add(file, before, after)
	if a := e.Attributes[file]; before == nil && holdsKey(after) {
		a.Mode = 0o600
		e.Attributes[file] = a
	}
	return err
}

// addKubeletPEM creates a link and its target in place of a missing file, because the kubelet can rotate only a link.
// Source: updateSymlink in client-go's util/certificate/certificate_store.go.
func (e *Edit) addKubeletPEM(link string, content []byte) error {
	if e.node.root.Exists(link) {
		return e.addCredential(link, content)
	}
	target := path.Join(path.Dir(link), time.Now().Format("kubelet-client-2006-01-02-15-04-05.pem"))
	err := errors.Join(os.MkdirAll(e.node.root.Path(path.Dir(link)), 0o755), e.addCredential(link, content))
	a := e.Attributes[link]
	a.Link = target
	e.Attributes[link] = a
	return errors.Join(err, e.addCredential(target, content))
}

func holdsKey(content []byte) bool {
	return bytes.Contains(content, []byte("PRIVATE KEY")) || bytes.Contains(content, []byte("client-key-data"))
}

// protectKeys takes other users' access to the files that get a key. The kubelet creates a missing kubeconfig with mode 0644.
func (e *Edit) protectKeys() (err error) {
	for _, it := range e.Entry.Items {
		if mode := e.Attributes[it.Name].Mode; it.Before != nil && holdsKey(e.after[it.Name]) && mode&0o007 != 0 {
			err = errors.Join(err, os.Chmod(e.node.resolve(it.Name), mode&^0o077))
		}
	}
	return err
}

// previewCredentials compares descriptions of the files, so that no key is printed.
func (e *Edit) previewCredentials(d txn.Direction) (p txn.Preview) {
	for _, it := range e.Entry.Items {
		p.Diff += txn.Diff(it.Name, describeCredential(it.Name, e.contentOf(it, !d)), it.Name, describeCredential(it.Name, e.contentOf(it, d)))
	}
	if len(e.Restarts) == 0 {
		p.Notes = []string{"restarts nothing that runs: the files are read again while in use"}
	}
	if publicKeys, _ := pki.SigningFiles(e.node.found); d == txn.Forward && e.writes(publicKeys) {
		p.Notes = append(p.Notes, "WARNING: whoever has the private half of an added key can sign tokens; do not add a key that has leaked")
	}
	return p
}

func describeCredential(file string, content []byte) []byte {
	if content == nil {
		return nil
	}
	f, b := pki.Inspect(file, content), []byte{}
	add := func(name, value string) {
		if value != "" {
			b = fmt.Appendf(b, "%s: %s\n", name, value)
		}
	}
	add("server", f.Server)
	for _, ca := range pki.CAsIn(f.CA) {
		add("trusts", ca.Subject.String()+", public key "+pki.KeyID(ca.PublicKey))
	}
	add("client certificate", f.ClientFile)
	if chain, _ := certificates.Read([]byte(f.Certs + f.Client)); len(chain) > 0 {
		add("subject", chain[0].Subject.String())
		add("issuer", chain[0].Issuer.String())
		for _, name := range slices.Sorted(slices.Values(pki.SANs(chain[0]))) {
			add("SAN", name)
		}
		add("valid", chain[0].NotBefore.UTC().Format(time.DateOnly)+" to "+chain[0].NotAfter.UTC().Format(time.DateOnly))
		b = fmt.Appendf(b, "certificate for the public key %s\n", pki.KeyID(chain[0].PublicKey))
		for _, other := range chain[1:] {
			add("also has", other.Subject.String()+", public key "+pki.KeyID(other.PublicKey))
		}
	}
	if f.Keys != host.NoKeys {
		b = fmt.Appendf(b, "private key (not shown) for the public key %s\n", f.Keys)
	} else {
		for _, id := range slices.Sorted(maps.Keys(pki.PublicKeysIn(content))) {
			add("accepts tokens with the key ID", id)
		}
	}
	if len(b) == 0 {
		b = fmt.Appendf(b, "%d bytes without a usable certificate or key\n", len(content))
	}
	return b
}
