package fileedit

import (
	"bytes"
	"crypto/x509"
	"encoding/base64"
	"os"
	"os/user"
	"path"
	"slices"
	"strings"
	"time"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/remediate/exercise"
	"github.com/ktriage/ktriage/remediate/txn"
)

// homeKubeconfig is where kubeadm tells its user to copy admin.conf, below their home directory.
const homeKubeconfig = ".kube/config"

// operatorKubeconfigs returns that of root, and that of the user who has called sudo.
func (n *Node) operatorKubeconfigs() []string {
	files := []string{path.Join("/root", homeKubeconfig)}
	if caller, err := user.Lookup(os.Getenv("SUDO_USER")); err == nil && n.root == "" {
		files = append(files, path.Join(caller.HomeDir, homeKubeconfig))
	}
	return slices.Compact(files)
}

// planAdminCopies gives the operator's kubeconfigs the certificate that admin.conf has after the edit. It replaces only
// the one that the edit takes out of admin.conf, or an expired one of the same user and CA. All else in a file stays.
func (c *credentialsEdit) planAdminCopies() error {
	admin := c.node.kubeconfigOf(exercise.Admin)
	before, _ := c.node.read(admin) // without it, no copy is recognised
	after, _ := c.planned(admin)
	replaced, _ := currentLogin(before)
	login, cas := currentLogin(after)
	chain := chainOf(login)
	if !pki.IsSignedBy(chain, cas) || time.Now().After(chain[0].NotAfter) {
		return nil
	}
	isOutdated := func(copied *clientcmdapi.AuthInfo) bool {
		own := chainOf(copied)
		if len(own) == 0 || own[0].Equal(chain[0]) || own[0].Subject.String() != chain[0].Subject.String() {
			return false
		}
		isReplaced := bytes.Equal(copied.ClientCertificateData, replaced.ClientCertificateData)
		return pki.IsSignedBy(own, cas) && (isReplaced || time.Now().After(own[0].NotAfter))
	}
	for _, file := range c.node.operatorKubeconfigs() {
		if info, err := os.Lstat(c.node.root.Path(file)); err != nil || !info.Mode().IsRegular() {
			continue
		}
		text, _ := c.node.read(file) // the reminder covers a copy that cannot be read
		refreshed := replaceLogins(text, isOutdated, login)
		if bytes.Equal(refreshed, text) {
			continue
		}
		c.notes = append(c.notes, "gives "+file+" the certificate of "+admin+", and keeps its other contexts")
		if err := c.addCredential(file, refreshed); err != nil {
			return err
		}
	}
	return nil
}

// state lets an operator switch contexts while the edit is verified, or before its undo.
func (c *credentialsEdit) state() (txn.State, error) {
	isWritten := c.Entry.Stage != "" && c.Entry.Stage != journal.Applying
	if others := c.withoutEditedCopies(); isWritten && len(others) > 0 {
		return c.stateOfFiles(others)
	}
	return c.baseEdit.state()
}

// withoutEditedCopies returns the items of the edit, except an operator's kubeconfig that somebody else has written since.
func (c *credentialsEdit) withoutEditedCopies() []journal.Item {
	return slices.DeleteFunc(slices.Clone(c.Entry.Items), func(it journal.Item) bool {
		if !strings.HasSuffix(it.Name, homeKubeconfig) {
			return false
		}
		state, _ := c.stateOfFiles([]journal.Item{it}) // it is Changed after an error
		return state == txn.Changed
	})
}

// currentLogin returns the user and the CAs of a kubeconfig's current context. Both are empty for an invalid file.
func currentLogin(kubeconfig []byte) (*clientcmdapi.AuthInfo, []*x509.Certificate) {
	config, err := clientcmd.Load(kubeconfig)
	if err != nil || !isComplete(config) {
		return clientcmdapi.NewAuthInfo(), nil
	}
	current := config.Contexts[config.CurrentContext]
	return config.AuthInfos[current.AuthInfo], pki.CAsIn(string(config.Clusters[current.Cluster].CertificateAuthorityData))
}

// chainOf returns the certificates of a user who has them and their key in the kubeconfig.
func chainOf(login *clientcmdapi.AuthInfo) []*x509.Certificate {
	if len(login.ClientKeyData) == 0 {
		return nil
	}
	chain, _ := certificates.Read(login.ClientCertificateData) // it is empty after an error
	return chain
}

// replaceLogins replaces the certificate and the key of the users that match. It skips a user if either value is not
// on one line, or if another user has it too.
func replaceLogins(kubeconfig []byte, matches func(*clientcmdapi.AuthInfo) bool, login *clientcmdapi.AuthInfo) []byte {
	config, err := clientcmd.Load(kubeconfig)
	if err != nil {
		return kubeconfig
	}
	encode := func(data []byte) []byte { return base64.StdEncoding.AppendEncode(nil, data) }
	for _, old := range config.AuthInfos {
		cert := encode(old.ClientCertificateData)
		key := encode(old.ClientKeyData)
		if matches(old) && bytes.Count(kubeconfig, cert) == 1 && bytes.Count(kubeconfig, key) == 1 {
			kubeconfig = bytes.Replace(kubeconfig, cert, encode(login.ClientCertificateData), 1)
			kubeconfig = bytes.Replace(kubeconfig, key, encode(login.ClientKeyData), 1)
		}
	}
	return kubeconfig
}
