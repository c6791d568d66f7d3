// Package putback decides whether a copy of a static pod manifest is safe to put back into the manifests directory.
package putback

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
)

// Obstacle says why a copy must not be put back, as a clause such as "it has --force-new-cluster". It returns "" if it may.
func Obstacle(n host.Node, c host.ManifestCopy) string {
	if own, needed := kube.ImageMinor(c.Image), newest(n, c.Role); own != 0 && kube.ImageMinor(needed) != 0 && own != kube.ImageMinor(needed) {
		return fmt.Sprintf("its image has version %s, and the node has run %s", kube.ImageTag(c.Image), kube.ImageTag(needed))
	}
	isWhole := func(m host.Manifest) bool { return m.Broken == "" && m.Role != "" && m.Role != host.Etcd }
	if strings.Contains(c.Path, "/kubeadm-backup-") && !slices.ContainsFunc(n.Manifests, isWhole) {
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
	}
	return ""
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
