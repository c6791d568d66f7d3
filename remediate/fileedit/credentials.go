package fileedit

import (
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
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/exercise"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A credentialsEdit writes a node's certificates, keys and kubeconfigs. No setting changes, so each component that
// restarts is exercised as a whole.
type credentialsEdit struct {
	baseEdit
	restarted   []string // the parts that restart, in order
	awaited     []string // the other parts that must work afterwards
	kubeconfigs []string // those of the files that are kubeconfigs
	isRenewal   bool     // only the keys and the validity change
}

func (c *credentialsEdit) target(*edit.File) string { return "the node's certificates and kubeconfigs" }

func (c *credentialsEdit) save(r *record) {
	r.Restarts = c.restarted
	r.Awaited = c.awaited
	r.Kubeconfigs = c.kubeconfigs
}

func (c *credentialsEdit) load(r record) error {
	c.restarted = r.Restarts
	c.awaited = r.Awaited
	c.kubeconfigs = r.Kubeconfigs
	return nil
}

func (c *credentialsEdit) readers(view) []string { return c.restarted }

func (c *credentialsEdit) watch(_ txn.Direction, w *watchlist) {
	for _, file := range c.kubeconfigs {
		w.kubeconfigs[file] = true
	}
}

func (c *credentialsEdit) reminder() string {
	if !c.writes(c.node.kubeconfigOf(exercise.Admin)) {
		return ""
	}
	return "replace any other copies of the previous admin.conf too, such as that on your workstation"
}

func (c *credentialsEdit) write(d txn.Direction) error {
	if d == txn.Back {
		return c.restoreFiles(c.withoutEditedCopies())
	}
	withDirectory := func(file string) string { // two of the files are named ca.crt
		if home, isCopy := strings.CutSuffix(file, "/"+homeKubeconfig); isCopy {
			return path.Base(home) + "_kubeconfig"
		}
		return path.Base(path.Dir(file)) + "_" + path.Base(file)
	}
	if err := c.saveCopies(withDirectory); err != nil {
		return err
	}
	if err := c.protectKeys(); err != nil {
		return err
	}
	return c.writeFiles()
}

// protectKeys takes other users' access to the files that get a key. The kubelet creates a missing kubeconfig with
// mode 0644.
func (c *credentialsEdit) protectKeys() (err error) {
	for _, it := range c.Entry.Items {
		if mode := c.attributes[it.Name].Mode; it.Before != nil && holdsKey(c.after[it.Name]) && mode&0o007 != 0 {
			err = errors.Join(err, os.Chmod(c.node.resolve(it.Name), mode&^0o077))
		}
	}
	return err
}

// preview compares descriptions of the files, so that no key is printed.
func (c *credentialsEdit) preview(d txn.Direction) (p txn.Preview) {
	for _, it := range c.Entry.Items {
		from := describeCredential(it.Name, c.contentOf(it, !d))
		to := describeCredential(it.Name, c.contentOf(it, d))
		p.Diff += txn.Diff(it.Name, from, it.Name, to)
	}
	if c.isRenewal {
		p = txn.Preview{Notes: []string{c.summarizeRenewal()}, Details: []string{strings.TrimSuffix(p.Diff, "\n")}}
	}
	p.Notes = append(p.Notes, c.notes...)
	if len(c.restarted) == 0 {
		p.Notes = append(p.Notes, "restarts nothing that runs: the files are read again while in use")
	}
	if publicKeys, _ := pki.SigningFiles(c.node.found); d == txn.Forward && c.writes(publicKeys) {
		p.Notes = append(p.Notes,
			"WARNING: whoever has the private half of an added key can sign tokens; do not add a key that has leaked")
	}
	return p
}

func describeCredential(file string, content []byte) []byte {
	if content == nil {
		return nil
	}
	if strings.HasSuffix(file, homeKubeconfig) {
		file += ".conf" // by which package pki knows a kubeconfig
	}
	f := pki.Inspect(file, content)
	var b []byte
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
		notBefore := chain[0].NotBefore.UTC().Format(time.DateOnly)
		notAfter := chain[0].NotAfter.UTC().Format(time.DateOnly)
		add("valid", notBefore+" to "+notAfter)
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
