// Package putback decides whether a copy of a static pod manifest is safe to put back into the manifests directory.
package putback

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// UnknownChanges is what the operator loses when a lost file is restored from a copy.
const UnknownChanges = "any later change to the file of which ktriage finds no trace"

// Obstacle says why a copy must not be put back, as a clause such as "it has --force-new-cluster". It returns "" if it may.
func Obstacle(n host.Node, c host.ManifestCopy) string {
	if obstacle := VersionObstacle(n, c.Role, c.Image); obstacle != "" {
		return obstacle
	}
	if strings.Contains(c.Path, "/kubeadm-backup-") && len(otherComponents(n, c.Role)) == 0 {
		return "kubeadm made it before an upgrade, and no manifest shows the node's present version"
	}
	if c.Role != host.Etcd {
		return ""
	}
	flags := cmdline.Values(slices.Concat(c.EtcdVariables, c.Args))
	switch force := flags["force-new-cluster"]; {
	case force != "" && force != "false":
		return "it has --force-new-cluster, so the member would leave its cluster"
	case c.Data == nil || c.Data.WAL == "" || flags["config-file"] != "":
		return "it does not show on which data etcd would start"
	case c.Data.Written.IsZero():
		return c.Data.WAL + " has no WAL file, so etcd would start without its data"
	case c.Data.Newer != "":
		return fmt.Sprintf("etcd would start on %s, but %s was written later", c.Data.WAL, c.Data.Newer)
	case isLost(n, c.Role) && LaterChange(n, c) != nil: // the other components' mirror pods can be read from etcd
		return "it may lack a later change of the manifest: " + LaterChange(n, c).String()
	}
	return ""
}

// isLost reports whether a manifest is missing or empty. Otherwise only its faulty lines may have to come from a copy.
func isLost(n host.Node, r host.Role) bool {
	m, exists := n.Manifest(r)
	return !exists || m.Broken == host.ParseManifest(m.Path, nil).Broken
}

// LaterChange returns a trace of a change of the manifest after a copy was made, or nil.
func LaterChange(n host.Node, c host.ManifestCopy) *host.Trace {
	return n.ManifestTraces(c.Role).Since(c.Saved)
}

// VersionObstacle says why a component's image does not fit the node's minor version, or returns "".
func VersionObstacle(n host.Node, r host.Role, image string) string {
	own, needed := kube.ImageMinor(image), newest(n, r)
	switch {
	case own == 0:
	case kube.ImageMinor(needed) != 0 && own != kube.ImageMinor(needed):
		return fmt.Sprintf("its image has version %s, and the node has run %s", kube.ImageTag(image), kube.ImageTag(needed))
	case r != host.Etcd && len(otherComponents(n, r)) == 0 && own < kube.ImageMinor("kubelet:"+n.KubeletVersion): // a kubelet is upgraded last
		return fmt.Sprintf("its image has version %s, and the node's kubelet has %s", kube.ImageTag(image), n.KubeletVersion)
	}
	return ""
}

// UpgradedTo returns the version that all other Kubernetes components of the node got after a copy was saved, if that is newer
// than the copy's. Otherwise it returns "".
func UpgradedTo(n host.Node, copied host.Manifest, saved time.Time) string {
	var oldest string
	for _, m := range otherComponents(n, copied.Role) {
		if copied.Role == host.Etcd || !setup.IsDowngrade(m.Image, copied.Image) || m.Modified.Before(saved) {
			return ""
		}
		if oldest == "" || setup.IsDowngrade(oldest, m.Image) {
			oldest = m.Image
		}
	}
	return kube.ImageTag(oldest)
}

// otherComponents returns the valid manifests of the Kubernetes components other than r.
func otherComponents(n host.Node, r host.Role) []host.Manifest {
	return slices.DeleteFunc(slices.Clone(n.Manifests), func(m host.Manifest) bool {
		return m.Broken != "" || m.Role == "" || m.Role == host.Etcd || m.Role == r
	})
}

// newest returns the image with the highest minor version among the node's manifests. If they are all lost, the copies decide.
// The Kubernetes components share one version, and etcd has its own.
func newest(n host.Node, r host.Role) (image string) {
	consider := func(m host.Manifest) {
		isComparable := m.Role != "" && m.Broken == "" && (m.Role == host.Etcd) == (r == host.Etcd)
		if isComparable && kube.ImageMinor(m.Image) > kube.ImageMinor(image) {
			image = m.Image
		}
	}
	for _, m := range n.Manifests {
		consider(m)
	}
	if image == "" {
		for _, c := range n.Copies {
			consider(c.Manifest)
		}
	}
	return image
}
