// Package staticetcd describes an etcd member that runs as a kubeadm static pod.
// Package etcdnode observes one on its node.
package staticetcd

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// Paths on the node.
const (
	ConfigDir       = unfinished.ConfigDir
	ManifestDir     = unfinished.ManifestDir
	Manifest        = ManifestDir + "/" + unfinished.EtcdManifest
	StoppedManifest = unfinished.StoppedManifest
)

// StampLayout formats the time that names the backups of one recovery.
const StampLayout = "20060102T150405.000Z"

// ManifestBackup is where the original manifest stays after a replacement.
func ManifestBackup(stamp string) string { return Aside(ConfigDir+"/etcd.yaml", stamp) }

// Aside is the name of a backup. It is a sibling, so that moving to it is one rename.
func Aside(path, stamp string) string { return path + ".ktriage-" + stamp }

// A Peer is a member as --initial-cluster names it.
type Peer struct {
	Name string
	URLs []string
}

// HasURL reports whether one of urls is a peer URL of p.
func (p Peer) HasURL(urls []string) bool {
	return slices.ContainsFunc(urls, func(u string) bool { return slices.Contains(p.URLs, u) })
}

// Host is the host of the first peer URL.
func (p Peer) Host() string {
	if len(p.URLs) == 0 {
		return ""
	}
	u, err := url.Parse(p.URLs[0])
	if err != nil {
		return ""
	}
	return u.Hostname()
}

// Label names the member's node: by the member's name, or else by its host.
func (p Peer) Label() string {
	if peerName().MatchString(p.Name) {
		return p.Name
	}
	return p.Host()
}

var (
	peerName = lazyregexp.New(`^\w[-.\w]*$`)
	peerURL  = lazyregexp.New(`^https?://(\w[-.\w]*|\[[0-9a-fA-F:.]+\]):\d+$`)
)

// Validate rejects a name or URL that cannot be written into --initial-cluster.
func (p Peer) Validate() error {
	if !peerName().MatchString(p.Name) || len(p.URLs) == 0 {
		return fmt.Errorf("member %q needs a unique host-like name and a peer URL", p.Name)
	}
	for _, u := range p.URLs {
		if !peerURL().MatchString(u) {
			return fmt.Errorf("peer URL %q of %s is not of the form https://HOST:PORT", u, p.Name)
		}
	}
	return nil
}

// InitialCluster returns the value of --initial-cluster.
func InitialCluster(peers []Peer) string {
	var entries []string
	for _, p := range peers {
		for _, u := range p.URLs {
			entries = append(entries, p.Name+"="+u)
		}
	}
	slices.Sort(entries)
	return strings.Join(entries, ",")
}

// ParseInitialCluster is the inverse of InitialCluster.
func ParseInitialCluster(value string) (peers []Peer) {
	for entry := range strings.SplitSeq(value, ",") {
		name, u, ok := strings.Cut(entry, "=")
		if i := slices.IndexFunc(peers, func(p Peer) bool { return p.Name == name }); ok && i >= 0 && name != "" {
			peers[i].URLs = append(peers[i].URLs, u)
		} else if ok {
			peers = append(peers, Peer{name, []string{u}})
		}
	}
	return peers
}

// A Member is what a manifest says about its etcd.
type Member struct {
	Peer
	Digest  string // SHA-256 of the manifest
	Image   string
	Flags   map[string]string // paths in them are the container's
	DataDir string            // on the node
	WALDir  string            // on the node; empty unless --wal-dir is outside member/
	Files   []string          // certificates and keys, on the node
	// Mounted lists the container's state directories that are a volume's mountPath.
	// etcd creates its WAL directory by a rename, which fails on a mount point.
	Mounted []string
}

// Parse reads a manifest. It rejects one whose identity or storage is not fully given by flags.
func Parse(manifest []byte) (Member, error) {
	pod := host.ParseManifest(Manifest, manifest)
	if pod.Broken != "" {
		return Member{}, errors.New(pod.Broken)
	}
	if _, err := Rejoin(manifest, "", "", 0); err != nil {
		return Member{}, err
	}
	flags := cmdline.Values(pod.Args)
	switch {
	case flags["config-file"] != "":
		return Member{}, errors.New("etcd is configured by --config-file, which recovery does not support")
	case cmp.Or(flags["force-new-cluster"], "false") != "false":
		return Member{}, errors.New("--force-new-cluster would split the cluster at the next start: remove it")
	}
	m := Member{
		Peer:   Peer{flags["name"], strings.Split(flags["initial-advertise-peer-urls"], ",")},
		Digest: fmt.Sprintf("%x", sha256.Sum256(manifest)), Image: pod.Image, Flags: flags,
	}
	var err error
	if m.DataDir, err = onNode(pod, "data-dir", flags["data-dir"]); err != nil {
		return Member{}, err
	}
	if wal := flags["wal-dir"]; wal != "" && path.Clean(wal) != path.Join(flags["data-dir"], "member/wal") {
		if m.WALDir, err = onNode(pod, "wal-dir", wal); err != nil {
			return Member{}, err
		}
	}
	member := path.Join(flags["data-dir"], "member")
	for _, mount := range pod.MountPaths {
		if mount = path.Clean(mount); mount == path.Clean(flags["wal-dir"]) || strings.HasPrefix(mount+"/", member+"/") {
			m.Mounted = append(m.Mounted, mount)
		}
	}
	for _, f := range cmdline.Effective(pod.Args) {
		if file, err := onNode(pod, f.Name, f.Value); err == nil && host.IsInputFile(f.Name, f.Value) {
			m.Files = append(m.Files, file)
		}
	}
	return m, m.Validate()
}

func onNode(pod host.Manifest, flag, value string) (string, error) {
	value = path.Clean(value)
	found := pod.OnHost(value)
	if !path.IsAbs(found) || !command.Printable(found) || pod.Unmounted(value) || pod.OnOtherVolume(value) {
		return "", fmt.Errorf("--%s %q is not on a hostPath volume", flag, value)
	}
	return path.Clean(found), nil
}

// StateDirs lists the directories that hold the member's state. DataDir itself is
// not among them: it is often a mount point, which cannot be renamed.
func (m Member) StateDirs() []string {
	if m.WALDir != "" {
		return []string{m.WALDir, m.DataDir + "/member"}
	}
	return []string{m.DataDir + "/member"}
}

// Database is the path of the member's backend on the node.
func (m Member) Database() string { return m.DataDir + "/member/snap/db" }

// ClientURL is the first advertised client URL.
func (m Member) ClientURL() string {
	first, _, _ := strings.Cut(m.Flags["advertise-client-urls"], ",")
	return first
}

// OtherPeers lists the other members that existed when the manifest was written.
// On the node of kubeadm init there are none.
func (m Member) OtherPeers() []Peer {
	return slices.DeleteFunc(ParseInitialCluster(m.Flags["initial-cluster"]), func(p Peer) bool { return p.Name == m.Name })
}

// ClientURLsOf derives client URLs from peer URLs: kubeadm gives all members the same ports.
func (m Member) ClientURLsOf(peerURLs []string) []string { return withPortOf(m.ClientURL(), peerURLs) }

// PeerURLsOf is the inverse of ClientURLsOf.
func (m Member) PeerURLsOf(clientURLs []string) []string {
	if len(m.URLs) == 0 {
		return nil
	}
	return withPortOf(m.URLs[0], clientURLs)
}

func withPortOf(model string, others []string) (urls []string) {
	own, err := url.Parse(model)
	if err != nil || own.Port() == "" {
		return nil
	}
	for _, other := range others {
		if u, err := url.Parse(other); err == nil {
			urls = append(urls, own.Scheme+"://"+net.JoinHostPort(u.Hostname(), own.Port()))
		}
	}
	return urls
}
