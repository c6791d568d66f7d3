package machine

import (
	"bytes"
	"cmp"
	"context"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/live/cri"
)

const mostLargeFiles = 5

// isNearlyFull includes every file system of etcd that host-disk-full reports.
func isNearlyFull(p host.Place) bool {
	const walSegments, plenty = 2 * 64e6, 50 << 30
	return p.Size > 0 && (p.Free < walSegments || p.Free < min(p.Size/20, plenty))
}

// A usageTree has the sizes of what a walk has visited, by path.
type usageTree struct {
	root  string
	nodes map[string]*usageNode
}

// A usageNode is a file, or a directory with the sum of the files below it.
type usageNode struct {
	host.LargeFiles
	children []*usageNode
	// isVital marks a directory above something that must stay. Nobody must take it for a directory to delete.
	isVital bool
	// isWhole marks the copy of a member directory, which is useless without any one of its files.
	isWhole bool
}

func (t usageTree) node(name string) *usageNode {
	n, found := t.nodes[name]
	if !found {
		n = &usageNode{LargeFiles: host.LargeFiles{Path: name}}
		t.nodes[name] = n
		if name != t.root && name != "/" {
			parent := t.node(path.Dir(name))
			parent.children = append(parent.children, n)
		}
	}
	return n
}

// upFrom calls change for a path and each directory above it.
func (t usageTree) upFrom(name string, change func(*usageNode)) {
	for change(t.node(name)); name != t.root && name != "/"; change(t.node(name)) {
		name = path.Dir(name)
	}
}

// explain returns the deepest paths that account for a node's size. A directory in which no entry dominates is one path.
func (n *usageNode) explain() (found []host.LargeFiles) {
	for _, child := range n.children {
		if n.isVital {
			found = append(found, child.explain()...)
		} else if !n.isWhole && 4*child.Size >= 3*n.Size {
			return child.explain()
		}
	}
	if n.isVital {
		return found
	}
	return []host.LargeFiles{n.LargeFiles}
}

// largestFiles lists what takes most of the file system of etcd's data, apart from the data of any etcd.
// With listsCopies, it includes the copies of this member's directory that backup scripts and kubeadm upgrade leave behind.
func (s *Source) largestFiles(ctx context.Context, data host.Place, listsCopies bool) []host.LargeFiles {
	bound := "" // shows files of the search a second time
	if data.Whole != "" {
		bound, data.Mount, data.Path = data.Mount, data.Whole, data.InWhole
	}
	dataDir, err := os.Stat(s.at(data.Path))
	if err != nil || !path.IsAbs(data.Mount) || !path.IsAbs(data.Path) {
		return nil
	}
	tree := usageTree{root: data.Mount, nodes: map[string]*usageNode{}}
	keep := func(dir string) { tree.upFrom(dir, func(n *usageNode) { n.isVital = true }) }
	for _, dir := range slices.Concat(managedDirs, []string{data.Mount, data.Path}) {
		keep(dir)
	}
	ids := walMetadata(s.at(path.Join(data.Path, "member/wal")))
	protected := []fs.FileInfo{s.infoOf(data.Path, "member/wal")} // under any name
	if bound != "" {
		for _, dir := range managedDirs {
			protected = append(protected, s.infoOf(dir))
		}
	}
	var entered []string // the shallow ones first
	enter := func(dir string, e fs.DirEntry) bool {
		info, err := e.Info()
		isOfEtcd := s.holdsEtcdFiles(dir)
		isCopy := isOfEtcd && listsCopies && s.isCopyOfMember(dir, data.Path, ids)
		isAlias := dir == bound || slices.ContainsFunc(protected, func(other fs.FileInfo) bool { return os.SameFile(info, other) })
		if err != nil || deviceOf(info) != deviceOf(dataDir) || (isOfEtcd && !isCopy) || isAlias || s.holdsWorkloadFiles(dir) {
			keep(dir)
			return false
		}
		tree.node(dir).isWhole = isCopy
		entered = append(entered, dir)
		return true
	}
	s.walk(ctx, []string{data.Mount}, enter, func(file string, e fs.DirEntry) {
		if info, err := e.Info(); err == nil {
			tree.upFrom(file, func(n *usageNode) { n.Files, n.Size = n.Files+1, n.Size+sizeOnDisk(info) })
		}
	})
	for _, dir := range entered { // after a timeout, the last two levels may hold anything
		if ctx.Err() != nil && strings.Count(dir, "/") >= strings.Count(entered[len(entered)-1], "/")-1 {
			keep(dir)
		}
	}
	found := slices.DeleteFunc(tree.node(data.Mount).explain(), func(large host.LargeFiles) bool { return large.Size <= int64(data.Size/100) })
	slices.SortFunc(found, func(a, b host.LargeFiles) int {
		return cmp.Or(cmp.Compare(b.Size, a.Size), cmp.Compare(a.Path, b.Path))
	})
	return found[:min(len(found), mostLargeFiles)]
}

// wholeOf returns the wider mount of the file system of a bind mount m, and what a path in m is called there.
// They are empty if there is none, or if its files belong to the operating system or the container runtime.
func (s *Source) wholeOf(mounts []host.MountLine, m host.MountLine, real string) (whole, alias string) {
	wide := host.WidestMount(mounts, m)
	if wide == m || !strings.HasPrefix(wide.Point+"/", s.config.Root+"/") {
		return "", ""
	}
	whole = cmp.Or(strings.TrimPrefix(wide.Point, s.config.Root), "/")
	alias = path.Join(whole, strings.TrimPrefix(m.Root, wide.Root), strings.TrimPrefix(real, m.Point))
	holdsIt := func(dir string) bool { return strings.HasPrefix(whole+"/", dir+"/") }
	top, topErr := os.Stat(wide.Point)
	own, ownErr := os.Stat(real)
	// A btrfs subvolume has a device of its own, and ostree mounts the deployments at /sysroot.
	if topErr != nil || ownErr != nil || deviceOf(top) != deviceOf(own) ||
		holdsIt("/sysroot") || slices.ContainsFunc(managedDirs, holdsIt) || s.holdsWorkloadFiles(whole) {
		return "", ""
	}
	return whole, alias
}

// holdsEtcdFiles reports whether a directory is the member directory of any etcd, or the --wal-dir of this node's.
func (s *Source) holdsEtcdFiles(dir string) bool {
	if wal := s.node().Flag(host.Etcd, "wal-dir", ""); wal != "" && os.SameFile(s.infoOf(dir), s.infoOf(wal)) {
		return true
	}
	if !strings.HasPrefix(path.Base(dir), "member") { // a recovery sets it aside under a longer name
		return false
	}
	_, err := os.Stat(s.at(path.Join(dir, "snap")))
	return err == nil
}

// infoOf returns the file at a path on the node, for [os.SameFile]. It is nil if the file cannot be read.
func (s *Source) infoOf(parts ...string) fs.FileInfo {
	info, _ := os.Stat(s.at(path.Join(parts...)))
	return info
}

// workloadMarks are entries of the root directories of containerd, Docker, CRI-O, the kubelet and Longhorn.
var workloadMarks = []string{"io.containerd.metadata.v1.bolt", "overlay2", "overlay-layers", "plugins_registry", "longhorn-disk.cfg"}

// holdsWorkloadFiles reports whether a directory is a provisioned volume, or one of managedDirs in another place.
func (s *Source) holdsWorkloadFiles(dir string) bool {
	return strings.HasPrefix(path.Base(dir), "pvc-") || slices.ContainsFunc(workloadMarks, func(mark string) bool {
		_, err := os.Lstat(s.at(path.Join(dir, mark)))
		return err == nil
	})
}

// isCopyOfMember reports whether a member directory has this member's IDs. One in or beside the data directory does not
// count, since it is usually what a restore or a move has set aside, and may have writes that exist nowhere else.
func (s *Source) isCopyOfMember(member, dataDir string, ids []byte) bool {
	isNear := os.SameFile(s.infoOf(member, ".."), s.infoOf(dataDir)) || os.SameFile(s.infoOf(member, "../.."), s.infoOf(dataDir, ".."))
	if isNear || os.SameFile(s.infoOf(member), s.infoOf(dataDir, "member")) {
		return false
	}
	return len(ids) > 0 && bytes.Equal(ids, walMetadata(s.at(path.Join(member, "wal"))))
}

// images returns the space that the container runtime's images take, if they are on the given file system.
func (s *Source) images(ctx context.Context, mounts []host.MountLine, mount string) *host.LargeFiles {
	socket, missing := s.socket()
	if socket == "" || missing {
		return nil
	}
	conn, err := cri.Open(socket)
	if err != nil {
		return nil
	}
	defer conn.Close()
	dir, size, err := conn.ImageUsage(ctx)
	if err != nil {
		return nil
	}
	if p, err := s.place(ctx, mounts, dir, "images"); err != nil || p.Mount != mount {
		return nil
	}
	return &host.LargeFiles{Path: dir, Size: int64(size)}
}
