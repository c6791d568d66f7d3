package machine

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
)

const (
	firstWAL = "wal/0000000000000000-0000000000000000.wal"
	// keptSnapshots is etcd's default --max-snapshots. With that many, the first may be gone.
	keptSnapshots = 5
	// maxRestoredIndex bounds the Raft index of the snapshot that a restore writes, which
	// equals the number of members.
	maxRestoredIndex = maxPeers
)

// initialized returns when etcd created a member's data from nothing, or zero if it did not or that is not known.
// A copy has a new directory too, so its creation time counts only if the WAL shows that earlier data is missing.
func initialized(member string, created time.Time, snapDir []fs.DirEntry, isKubeadm bool) time.Time {
	if _, err := os.Stat(filepath.Join(member, firstWAL)); err != nil {
		return time.Time{}
	}
	snapshots := 0
	for _, e := range snapDir {
		var term, index uint64
		if _, err := fmt.Sscanf(e.Name(), "%x-%x.snap", &term, &index); err != nil {
			continue
		}
		snapshots++
		st, err := e.Info()
		copied := err != nil || st.ModTime().Before(created.Add(time.Minute))
		if copied || index <= maxRestoredIndex || snapshots == keptSnapshots {
			return time.Time{}
		}
	}
	first, err := readFirstWrites(filepath.Join(member, firstWAL))
	isDated := !first.created.IsZero()
	lacksKubeadmObjects := isKubeadm && !first.hasKubeadmObjects
	switch {
	case err != nil:
		return time.Time{}
	case isDated && first.created.Before(created):
		return first.created
	case isDated, !first.hasNamespace, lacksKubeadmObjects:
		return created
	}
	return time.Time{}
}

// emptied describes the directory in which etcd would start, if that certainly holds no member. An assumed directory
// must exist: the kubelet creates it for the pod.
func (s *Source) emptied(n host.Node) *host.EtcdData {
	exists := func(file string) bool {
		_, err := os.Stat(s.at(file))
		return !errors.Is(err, fs.ErrNotExist)
	}
	dataDir := n.EtcdDataDir()
	dir, wal := dataDir.Hint(), n.Flag(host.Etcd, "wal-dir", "")
	if m, planned := n.Manifest(host.Etcd); planned && m.Broken == "" {
		inside, _ := m.Flag("data-dir")
		if !filepath.IsAbs(inside) || m.Unmounted(inside) || m.OnOtherVolume(inside) {
			return nil
		}
		wal, _ = m.Flag("wal-dir")
		dir, wal = m.OnHost(inside), m.OnHost(wal)
	} else if _, observed := dataDir.Evidence(); !observed && (dir == "" || !exists(dir) || !n.UsesLocalEtcd()) {
		return nil
	}
	logs, err := os.ReadDir(s.at(cmp.Or(wal, filepath.Join(dir, "member/wal"))))
	if err != nil && !errors.Is(err, fs.ErrNotExist) || exists(filepath.Join(dir, "member/snap/db")) ||
		slices.ContainsFunc(logs, func(e fs.DirEntry) bool { return filepath.Ext(e.Name()) == ".wal" }) {
		return nil
	}
	return &host.EtcdData{Path: s.onNode(dir), Bootstrapped: s.bootstrapped()}
}

// bootstrapped returns when kubelet.conf was switched to the rotated client certificate,
// or zero. kubeadm does that last, after the control plane is up.
func (s *Source) bootstrapped() time.Time {
	file := s.at("/etc/kubernetes/kubelet.conf")
	st, err := os.Stat(file)
	if err != nil {
		return time.Time{}
	}
	if b, err := readSome(file, smallFile); err != nil || !bytes.Contains(b, []byte("kubelet-client-current.pem")) {
		return time.Time{}
	}
	return st.ModTime().UTC()
}
