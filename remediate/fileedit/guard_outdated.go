package fileedit

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/model/safety"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// configurationFlags has the flag that names each kind of configuration file.
var configurationFlags = map[host.Role]map[string]string{
	host.APIServer: {
		"EncryptionConfiguration":     encryption,
		"Policy":                      "audit-policy-file",
		"AdmissionConfiguration":      "admission-control-config-file",
		"AuthenticationConfiguration": "authentication-config",
		"AuthorizationConfiguration":  "authorization-config",
		"EgressSelectorConfiguration": "egress-selector-config-file",
		"TracingConfiguration":        "tracing-config-file",
	},
	host.Scheduler: {"KubeSchedulerConfiguration": "config"},
}

// maxConfigurationSize keeps logs and etcd snapshots from being read.
const maxConfigurationSize = 256 << 10

// checkNoNewerConfiguration refuses a copy of a manifest that lacks the flag for a configuration file which was written
// after it.
// The lost manifest has probably named that file.
func (n *Node) checkNoNewerConfiguration(pod *content.Pod, saved time.Time) error {
	files := os.DirFS(n.resolve(unfinished.ConfigDir))
	return fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return nil
		}
		info, err := entry.Info()
		if err != nil || info.Size() > maxConfigurationSize || !info.ModTime().After(saved) {
			return nil
		}
		text, _ := fs.ReadFile(files, name) // an unreadable file has no kind
		flag := configurationFlags[pod.Role()][filesettings.OfDocument(text)["kind"]]
		if flag == "" || pod.Flag(flag) != "" {
			return nil
		}
		return fmt.Errorf("the copy lacks --%s, and is older than %s", flag, path.Join(unfinished.ConfigDir, name))
	})
}

// checkReadsSecrets refuses to start an API server that cannot decrypt the Secret that was written last.
// Without an EncryptionConfiguration, it would also store new ones in plain text.
func (e *Edit) checkReadsSecrets(ctx context.Context, apiServer *content.Pod) error {
	secret, err := e.readStored(ctx, e.node.storeOf(apiServer), "secrets/")
	if err != nil {
		return e.cannotTell(safety.Unknown{
			Subject: "the encryption of the stored Secrets", Cause: err, Cost: safety.Recoverable,
			Worst: "an API server that lacks their key cannot read them, but they stay in etcd",
		})
	}
	label := decrypterOf(secret)
	config, starts := e.node.encryptionConfigOf(apiServer)
	canRead := slices.ContainsFunc(config.decrypters("secrets"), func(d decrypter) bool { return d.label == label })
	if label == "" || !starts || canRead {
		return nil
	}
	return usererr.Hint(fmt.Errorf("etcd has Secrets that are encrypted with %s, which the new manifest lacks", label),
		"write the manifest by hand, with --"+encryption+" and a mount for that file; to find it: "+
			"grep -rl EncryptionConfiguration /etc")
}

var encryptedPrefix = lazyregexp.New(`^k8s:enc:(\w+):v\d+:([^:]+):`)

// decrypterOf returns the label of the decrypter that a stored value needs, or "" if it is not encrypted.
func decrypterOf(value []byte) string {
	m := encryptedPrefix().FindSubmatch(value)
	switch {
	case m == nil:
		return ""
	case string(m[1]) == "kms":
		return fmt.Sprintf("the KMS provider %s", m[2])
	}
	return fmt.Sprintf("the %s key %s", m[1], m[2])
}
