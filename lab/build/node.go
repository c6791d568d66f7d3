package build

import (
	"context"
	"io"
	"path/filepath"
)

// crictlVersion is the version that crictl/go.mod requires.
const crictlVersion = "v1.38.0"

// NodeBinaries are the programs of a kubeadm node that neither Debian nor conda-forge has in a recent version.
type NodeBinaries struct {
	Etcd    string
	Etcdctl string
	Etcdutl string
	Crictl  string
}

// EnsureNode builds the missing ones, which works only from within the lab module. etcd has the given version.
// etcdctl is that of the default set. So is etcdutl for that set's etcd; an older etcd gets that of the previous minor version.
func EnsureNode(ctx context.Context, etcd string, progress io.Writer) (NodeBinaries, error) {
	cache, err := CacheDir()
	if err != nil {
		return NodeBinaries{}, err
	}
	etcdutl := Default.OldEtcd
	if etcd == Default.Etcd {
		etcdutl = etcd
	}
	b := NodeBinaries{
		Etcd:    Paths(cache, Versions{Etcd: etcd}).Etcd,
		Etcdctl: Paths(cache, Default).Etcdctl,
		Etcdutl: filepath.Join(cache, "etcd-"+etcdutl, "etcdutl"),
		Crictl:  filepath.Join(cache, "crictl-"+crictlVersion, "crictl"),
	}
	return b, buildMissingFromLab(ctx, []target{
		{b.Etcd, "go.etcd.io/etcd/server/v3", etcdModule(etcd), strip},
		{b.Etcdctl, "go.etcd.io/etcd/etcdctl/v3", etcdModule(Default.Etcd), strip},
		{b.Etcdutl, "go.etcd.io/etcd/etcdutl/v3", etcdModule(etcdutl), strip},
		{b.Crictl, "sigs.k8s.io/cri-tools/cmd/crictl", "crictl", strip},
	}, progress)
}
