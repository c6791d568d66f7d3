package etcdnode

import (
	"errors"
	"os"
	"path"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/kube/etcdconf/etcdmatch"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// ErrNotMain says that the manifest which recovery would change is that of another etcd.
var ErrNotMain = errors.New("this is not the etcd in the API server's --etcd-servers, and recovery supports only that one")

// otherEtcds returns the names of the static pods that run another etcd than the main one, whose manifest is given.
func (r Root) otherEtcds(manifest []byte, recovery unfinished.State) (pods []string, err error) {
	files := []string{recovery.Holds("kube-apiserver.yaml")}
	entries, _ := os.ReadDir(r.Path(staticetcd.ManifestDir)) // what cannot be read is no evidence
	for _, e := range entries {
		if e.Name() != unfinished.EtcdManifest && !strings.HasPrefix(e.Name(), ".") {
			files = append(files, path.Join(staticetcd.ManifestDir, e.Name()))
		}
	}
	node := host.Node{Manifests: []host.Manifest{host.ParseManifest(staticetcd.Manifest, manifest)}}
	for _, file := range files {
		if b, err := r.ReadFile(file); err == nil {
			node.Manifests = append(node.Manifests, host.ParseManifest(file, b))
		}
	}
	if node = node.WithSeparateEtcds(); node.Manifests[0].Separate || r.mayBeLeftOver(node) {
		return nil, ErrNotMain
	}
	for _, m := range node.Manifests {
		if m.Separate {
			pods = append(pods, m.Pod)
		}
	}
	return pods, nil
}

// mayBeLeftOver reports whether etcd.service is enabled on a node whose API server does not use the etcd of the manifest.
func (r Root) mayBeLeftOver(node host.Node) bool {
	client := etcdmatch.Client{Flags: cmdline.Values(node.Args(host.APIServer))}
	_, err := os.Lstat(r.Path("/etc/systemd/system/multi-user.target.wants/" + etcdmatch.UsualUnit))
	return err == nil && client.UseOf(cmdline.Values(node.Manifests[0].Args)) == etcdmatch.Unreferenced
}
