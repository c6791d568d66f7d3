package repair

import (
	"path"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
)

const encryptionFlag = "encryption-provider-config"

// restoreEncryption gives an API server that finds encrypted data its lost EncryptionConfiguration back. That is the file that the
// healthy replicas name, or else the only one on the node.
func (p faultyPod) restoreEncryption() checks.Remedy {
	if p.component != string(host.APIServer) || p.flags[encryptionFlag] != "" {
		return checks.Remedy{}
	}
	shared := agreed(p.replicas, func(q pod) string { return q.flags[encryptionFlag] })
	var file host.EncryptionFile
	var source string
	switch i := slices.IndexFunc(p.encryption, func(f host.EncryptionFile) bool { return f.Path == shared }); {
	case i >= 0:
		file, source = p.encryption[i], "as on "+p.replicas[0].node
	case len(p.encryption) == 1:
		file, source = p.encryption[0], "the only EncryptionConfiguration under /etc/kubernetes"
	}
	if !plain(file.Path) || !plain(file.Sockets...) {
		return checks.Remedy{}
	}
	changes := []edit.Change{setFlag(encryptionFlag, file.Path), {Op: edit.Mount, Name: file.Path}}
	for _, socket := range file.Sockets { // a plugin creates its socket anew at each start
		if mount := (edit.Change{Op: edit.Mount, Name: path.Dir(socket)}); !slices.Contains(changes, mount) {
			changes = append(changes, mount)
		}
	}
	r := p.edit("set --"+encryptionFlag+" to "+file.Path+", "+source+", and mount that file; "+
		"if kubeadm writes the manifest, also add the flag and the volume to its ClusterConfiguration, or an upgrade removes them", changes...)
	r.Unless = "the data was encrypted with keys that this file lacks"
	return p.introducing(encryptionFlag, r)
}
