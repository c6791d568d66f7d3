package host

import (
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// Files are those that the control plane's command lines name.
type Files struct {
	Named []File `json:"named"`
	// Kubelet has the files that the kubelet's settings name, but for its kubeconfig, which is in Named.
	Kubelet []File `json:"kubelet,omitempty"`
	// Configs are the configuration files of the kubelet and the container runtime.
	Configs []ServiceFile `json:"configs,omitempty"`
	// Setups are those of the programs that systemd runs. Older captures have none.
	Setups []ProgramSetup `json:"setups,omitempty"`
	// Backups are earlier versions of the manifests and of the kubelet's configuration. Older captures have none.
	Backups []Backup `json:"backups,omitempty"`
	// Endpoint is the server of the administrator's kubeconfig, as host:port. Older captures lack it.
	Endpoint string `json:"endpoint,omitempty"`
	// PKI has kubeadm's certificates, keys and kubeconfigs. Their Keys identify the private key alone. Older captures have none.
	PKI []File `json:"pki,omitempty"`
	// CACopies are copies of the CAs' certificates and keys. They are searched for only if a CA seems to have been changed.
	CACopies []File `json:"caCopies,omitempty"`
	// SigningKeys are kubeadm's sa.pub and sa.key, and the copies of sa.pub that match a pod's rejected token. Older captures have none.
	SigningKeys []File `json:"signingKeys,omitempty"`
	// Versions identify the content of the configuration files. Older captures have none.
	Versions []Version `json:"versions,omitempty"`
	// Directories are those of the drop-ins, environment files and CNI configurations. Older captures have none.
	Directories []ConfigDirectory `json:"directories,omitempty" cel:"-"`
	// Texts has that content by its digest: see [Files.Text]. No capture file has it.
	Texts map[string]string `json:"texts,omitempty" cel:"-"`
}

// A ServiceFile is a configuration file of a service.
type ServiceFile struct {
	Role     Role      `json:"role"`
	Path     string    `json:"path"`
	Modified time.Time `json:"modified"`
	// Settings are the values of a KubeletConfiguration, by their dotted paths.
	Settings map[string]string `json:"settings,omitempty"`
}

// A File is one that a flag names.
type File struct {
	Role    Role    `json:"role"`
	Flag    string  `json:"flag"`
	Path    string  `json:"path"` // as the node has it
	Missing bool    `json:"missing,omitempty"`
	Unread  *Missed `json:"unread,omitempty"`
	Certs   string  `json:"certs,omitempty"` // the certificates in it, as PEM; keys are never kept

	// The kubelet creates an empty file or a directory for a missing hostPath.
	Empty     bool   `json:"empty,omitempty"`
	Directory bool   `json:"directory,omitempty"`
	Unmounted bool   `json:"unmounted,omitempty"` // no volumeMount covers it
	Similar   string `json:"similar,omitempty"`   // an existing file of almost the same name, if it is missing
	Server    string `json:"server,omitempty"`    // host:port of a kubeconfig's only cluster

	// Keys identifies the public keys of half a key pair, by their SHA-256, separated by spaces. It is NoKeys if the file has none,
	// and empty if it was not looked at.
	Keys string `json:"keys,omitempty"`
	// PublicKeys is set in SigningKeys, as PEM. For a private key it is the public half.
	PublicKeys string `json:"publicKeys,omitempty"`
	// Lacks is what its setting needs and it does not contain: "certificate", "private key" or "cluster".
	Lacks string `json:"lacks,omitempty"`
	// Keyless is set for a CA's NAME.crt without a NAME.key beside it, which kubeadm takes for an external CA.
	Keyless bool `json:"keyless,omitempty"`
	// CA and Client are the certificates that a kubeconfig with one cluster and one user embeds, as PEM.
	CA     string `json:"ca,omitempty"`
	Client string `json:"client,omitempty"`
	// ClientFile is the certificate that a kubeconfig in PKI names by its path.
	ClientFile string `json:"clientFile,omitempty"`
	// Custom is set for a kubeconfig in PKI that is not of kubeadm's kind, such as one with a token.
	Custom bool `json:"custom,omitempty"`

	Modified time.Time `json:"modified,omitzero"` // the file's mtime
}

// NoKeys is the Keys of a file without a key or certificate.
const NoKeys = "none"

// Of returns the file that a flag of a role names.
func (f Files) Of(r Role, flag string) (File, bool) {
	for _, x := range f.Named {
		if x.Role == r && x.Flag == flag {
			return x, true
		}
	}
	return File{}, false
}

// Named is what of these is there.
var Named = &collectors.Fact[Files]{
	ID:      "host.files",
	Doc:     "the files that the control plane's command lines name: whether they are there, and the certificates in them",
	Needs:   []collectors.Any{reportedNode},
	Targets: collectors.Single(Self),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: FilesURL}}
	},
	Partial: true,
	Fold:    foldFiles,
}
