// Package etcdnode observes the etcd static pod of the local node. It changes nothing.
package etcdnode

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// A Root is where the node's root directory is mounted; empty on the node itself.
type Root string

// Path returns where this process finds a path of the node.
func (r Root) Path(path string) string { return filepath.Join(string(r), path) }

// Exists reports whether a path may exist: only "not found" counts as absent.
func (r Root) Exists(path string) bool {
	_, err := os.Lstat(r.Path(path))
	return !errors.Is(err, fs.ErrNotExist)
}

// ErrNoManifest says that this machine has no etcd static pod.
var ErrNoManifest = errors.New("there is no " + staticetcd.Manifest + " on this machine")

// Unfinished returns the recovery that was begun on the node and not completed, if any.
func (r Root) Unfinished() unfinished.State { return unfinished.Read(os.DirFS(r.Path("/"))) }

// Inspect returns the current state of the node.
func (r Root) Inspect() (n staticetcd.Node, err error) {
	n.Unfinished = r.Unfinished()
	file := staticetcd.Manifest
	if n.Stopped = !r.Exists(file); n.Stopped {
		file = cmp.Or(n.Unfinished.Holds(unfinished.EtcdManifest), staticetcd.StoppedManifest)
	}
	manifest, err := r.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return n, ErrNoManifest
	} else if err != nil {
		return n, err
	}
	if n.Member, err = staticetcd.Parse(manifest); err != nil {
		return n, fmt.Errorf("%s: %w", file, err)
	}
	if n.OtherPods, err = r.otherEtcds(manifest, n.Unfinished); err != nil {
		return n, fmt.Errorf("%s: %w", file, err)
	}
	if n.Running, err = isLocked(r.Path(n.Database())); err != nil {
		return n, err
	}
	n.Running = n.Running || listens(n.Flags["listen-peer-urls"]) // its files may have been deleted
	for _, dir := range n.StateDirs() {
		n.HasState = n.HasState || r.Exists(dir)
	}
	disk := n.DataDir
	for disk != "/" && !r.Exists(disk) { // the kubelet creates it
		disk = filepath.Dir(disk)
	}
	n.Stamp, n.Obstacles = staticetcd.StampOf(manifest), r.obstacles(n.Member)
	if n.FreeBytes, err = writableBytes(r.Path(disk)); err != nil {
		n.Obstacles = append(n.Obstacles, fmt.Sprintf("%s is not writable: %v", disk, err))
	}
	return n, nil
}

// maxFile is the kubelet's limit for a manifest.
const maxFile = 10 << 20

// ReadFile reads a manifest or a certificate.
func (r Root) ReadFile(path string) ([]byte, error) {
	if info, err := os.Stat(r.Path(path)); err == nil && (!info.Mode().IsRegular() || info.Size() > maxFile) {
		return nil, fmt.Errorf("%s is not a regular file of at most 10 MiB", path)
	}
	return os.ReadFile(r.Path(path))
}

func listens(urls string) bool {
	first, _, _ := strings.Cut(urls, ",")
	u, err := url.Parse(first)
	if err != nil || u.Host == "" {
		return false
	}
	conn, err := net.DialTimeout("tcp", u.Host, time.Second)
	if err == nil {
		conn.Close()
	}
	return err == nil
}
