package machine

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/shirou/gopsutil/v3/disk"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

// places are the folders whose file systems matter, besides etcd's data.
var places = []struct{ path, what string }{
	{"/", "the root file system"},
	{"/var/log", "logs"},
	{"/var/lib/kubelet", host.KubeletPlace},
	{"/var/lib/containerd", host.RuntimePlace},
	{"/var/lib/containers", host.RuntimePlace},
	{"/var/log/pods", host.PodLogsPlace},
	{"/var/lib/cni", host.AddressesPlace},
}

const (
	ownMounts = "/proc/self/mountinfo"
	maxMounts = 8 << 20 // bytes
)

func (s *Source) disks(ctx context.Context) (host.Disks, *collectors.Gap) {
	var d host.Disks
	b, err := readSome(ownMounts, maxMounts)
	if err != nil {
		m := missed("mounts", err)
		return d, m.Gap()
	}
	mounts := host.ParseMounts(b)
	n := s.node()
	add := func(path, what string) {
		p, err := s.place(ctx, mounts, path, what)
		if err != nil {
			if what == host.DataPlace || !os.IsNotExist(err) {
				m := missed(what, err)
				d.Missed = append(d.Missed, m)
			}
			return
		}
		d.Places = append(d.Places, p)
	}
	if data := s.dataDir(n); data != "" {
		add(data, host.DataPlace)
		s.etcdData(&d, data)
		if wal := n.Flag(host.Etcd, "wal-dir", ""); wal != "" {
			add(wal, "etcd's log")
		}
	}
	for _, dir := range []string{host.BackupsDir, filepath.Dir(host.BackupsDir)} {
		if len(d.Saved) == 0 || d.Backups != nil {
			break
		}
		if p, err := s.place(ctx, mounts, dir, "backups"); err == nil {
			d.Backups = &p
		}
	}
	d.Emptied, d.Reset = s.emptied(n), s.resetDataDir(n)
	if data := d.Etcd; data != nil && data.DB > 0 && !data.LacksWAL && len(n.Of(host.Etcd)) == 0 {
		data.Damage = inBackground(ctx, damageTime, func(ctx context.Context) string { return s.damageIn(ctx, data.Path) })
	}
	if data, ok := d.Data(); ok && isNearlyFull(data) {
		hasItsData := d.Etcd != nil && d.Etcd.Damage == "" && startedEmptyAt(d).IsZero() // otherwise a copy may be all that is left
		d.Largest = inBackground(ctx, searchTime, func(ctx context.Context) []host.LargeFiles { return s.largestFiles(ctx, data, hasItsData) })
		d.Images = inBackground(ctx, time.Second, func(ctx context.Context) *host.LargeFiles { return s.images(ctx, mounts, data.Mount) })
	}
	if mayNeedRestore(n, d) {
		d.Restorable = inBackground(ctx, searchTime+verifyTime, func(ctx context.Context) *host.FoundSnapshots {
			return s.findSnapshots(ctx, startedEmptyAt(d))
		})
	}
	if n.Service != nil && n.Service.Data != "" {
		add(n.Service.Data, "the datastore")
	}
	if log := n.Flag(host.APIServer, "audit-log-path", ""); log != "" && log != "-" {
		add(filepath.Dir(log), "the audit log")
	}
	for _, p := range places {
		add(p.path, p.what)
	}
	if dir := s.pluginDirectory(n); dir != "" {
		if plugins, err := s.place(ctx, mounts, dir, "the CNI plugins"); err == nil {
			d.Plugins = &plugins
		}
	}
	return d, nil
}

// dataDir is where etcd has its data, as the node names it; empty if no etcd runs here. An assumed directory counts only
// if a member is found in it.
func (s *Source) dataDir(n host.Node) string {
	dir := n.EtcdDataDir()
	if observed, ok := dir.Evidence(); ok {
		return observed
	}
	assumed := cmp.Or(dir.Hint(), s.defaultDataDir(n))
	if _, planned := n.Planned(host.Etcd); assumed == "" || (!planned && !n.HasEtcd()) {
		return ""
	}
	if _, err := os.Stat(s.at(filepath.Join(assumed, "member"))); os.IsNotExist(err) {
		return ""
	}
	return assumed
}

// defaultDataDir returns what a running etcd without --data-dir uses: NAME.etcd in its working directory (etcdmain/etcd.go).
func (s *Source) defaultDataDir(n host.Node) string {
	for _, p := range n.Of(host.Etcd) {
		if cwd, err := os.Readlink(filepath.Join(s.config.Proc, strconv.Itoa(p.PID), "cwd")); err == nil {
			return filepath.Join(cwd, n.Flag(host.Etcd, "name", "default")+".etcd")
		}
	}
	return ""
}

func (s *Source) place(ctx context.Context, mounts []host.MountLine, path, what string) (host.Place, error) {
	p := host.Place{Path: s.onNode(path), What: what}
	real := s.at(path)
	u, err := disk.UsageWithContext(ctx, real)
	if err != nil {
		return p, &os.PathError{Op: "statfs", Path: real, Err: err}
	}
	p.Size, p.Free, p.Inodes, p.FreeInodes = u.Total, u.Free, u.InodesTotal, u.InodesFree
	if clean, err := filepath.EvalSymlinks(real); err == nil {
		real = clean
	}
	m, ok := host.MountOf(mounts, real)
	if !ok {
		return p, nil
	}
	p.Mount, p.Type, p.Source = s.onNode(m.Point), m.Type, m.Source
	if s.config.Root != "" && p.Mount == s.config.Root {
		p.Mount = "/"
	}
	p.Whole, p.InWhole = s.wholeOf(mounts, m, real)
	p.ReadOnly = m.ReadOnly
	if options := strings.Split(m.Options, ","); s.hasNodesMounts() {
		p.OnlyMount, p.NoExec = !m.ReadOnly && slices.Contains(options, "ro"), slices.Contains(options, "noexec")
		p.ReadOnly = p.ReadOnly || p.OnlyMount
	}
	number := m.Device
	if strings.HasPrefix(number, "0:") && strings.HasPrefix(m.Source, "/dev/") {
		number = s.numberOf(m.Source) // btrfs counts its file systems itself
	}
	p.Device, p.Disks, p.Rotating = s.device(number)
	return p, nil
}

// hasNodesMounts reports whether the options of this process's mounts are known to be the node's: it has those of a systemd with PID 1.
// A host root is usually bind-mounted read-only, and a container or a hardened service has mounts of its own.
func (s *Source) hasNodesMounts() bool {
	own, _ := os.Readlink("/proc/self/ns/mnt")
	node, err := os.Readlink("/proc/1/ns/mnt") // only root can read it
	name, _ := readSome("/proc/1/comm", procFile)
	return s.config.Root == "" && err == nil && own == node && strings.TrimSpace(string(name)) == "systemd"
}

// pluginDirectory returns the only directory in which containerd looks for CNI plugins, or "" if that is not known or has none.
func (s *Source) pluginDirectory(n host.Node) string {
	for _, x := range s.setups(n) {
		if x.Unit != "containerd.service" {
			continue
		}
		dir := "/opt/cni/bin"
		for _, a := range x.Config {
			if strings.HasSuffix(a.Name, ".cni.bin_dirs") {
				return ""
			} else if strings.HasSuffix(a.Name, ".cni.bin_dir") && a.Value != "" {
				dir = a.Value
			}
		}
		if entries, _ := os.ReadDir(s.at(dir)); len(entries) > 0 {
			return dir
		}
	}
	return ""
}

// numberOf is the number of a block device, by the kernel's name for it.
func (s *Source) numberOf(dev string) string {
	name := filepath.Base(dev)
	if to, err := os.Readlink(filepath.Join(s.config.Dev, strings.TrimPrefix(dev, "/dev/"))); err == nil {
		name = filepath.Base(to) // /dev/mapper/vg-root → ../dm-0
	}
	b, err := readSome(filepath.Join(s.config.Sys, "class/block", name, "dev"), procFile)
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(b))
}

// below lists the disks that a device is made of; none if it is a disk itself.
func (s *Source) below(name string, depth int) []string {
	parts, err := os.ReadDir(filepath.Join(s.config.Sys, "class/block", name, "slaves"))
	if err != nil || depth > maxBelow {
		return nil
	}
	var out []string
	for _, p := range parts[:min(len(parts), maxEntries)] {
		disk := p.Name()
		if real, err := filepath.EvalSymlinks(filepath.Join(s.config.Sys, "class/block", disk)); err == nil {
			if _, err := os.Stat(filepath.Join(real, "partition")); err == nil {
				disk = filepath.Base(filepath.Dir(real))
			}
		}
		more := s.below(disk, depth+1)
		if len(more) == 0 {
			more = []string{disk}
		}
		for _, d := range more {
			if !slices.Contains(out, d) {
				out = append(out, d)
			}
		}
	}
	return out
}

// maxBelow bounds how devices are stacked: LVM on LUKS on RAID is three.
const maxBelow = 6

// device finds the disk behind a file system's number, those that it is made of,
// and whether it rotates.
func (s *Source) device(number string) (name string, disks []string, rotating *bool) {
	if number == "" || strings.HasPrefix(number, "0:") {
		return "", nil, nil // none: memory, or network
	}
	dir, err := filepath.EvalSymlinks(filepath.Join(s.config.Sys, "dev/block", number))
	if err != nil {
		return "", nil, nil
	}
	if _, err := os.Stat(filepath.Join(dir, "partition")); err == nil {
		dir = filepath.Dir(dir)
	}
	name = filepath.Base(dir)
	disks = s.below(name, 0)
	b, err := readSome(filepath.Join(dir, "queue/rotational"), procFile)
	if err != nil {
		return name, disks, nil
	}
	yes := strings.TrimSpace(string(b)) == "1"
	return name, disks, &yes
}

// maxEntries bounds what is looked at of a folder.
const maxEntries = 2000

// etcdData looks at the sizes in etcd's data folder. It reads only the start of the first WAL file.
func (s *Source) etcdData(d *host.Disks, dir string) {
	e := host.EtcdData{Path: s.onNode(dir)}
	st, err := os.Stat(filepath.Join(s.at(dir), "member/snap/db"))
	if err != nil {
		d.Missed = append(d.Missed, missed("etcd's database", err))
		return
	}
	e.DB = st.Size()
	wal, err := os.ReadDir(filepath.Join(s.at(dir), "member/wal"))
	if err != nil {
		d.Missed = append(d.Missed, missed("etcd's log", err))
		_, err = os.Lstat(filepath.Join(s.at(dir), "member/wal")) // it may be a link to a disk that is not mounted
		e.LacksWAL = errors.Is(err, fs.ErrNotExist)
	}
	for _, f := range wal[:min(len(wal), maxEntries)] {
		if st, err := f.Info(); err == nil && strings.HasSuffix(f.Name(), ".wal") {
			e.WAL += st.Size()
			e.WALFiles++
		}
	}
	snaps, err := os.ReadDir(filepath.Join(s.at(dir), "member/snap"))
	if err != nil {
		d.Missed = append(d.Missed, missed("etcd's snapshots", err))
	}
	for _, f := range snaps[:min(len(snaps), maxEntries)] {
		if st, err := f.Info(); err == nil && strings.HasSuffix(f.Name(), ".snap") {
			e.Snapshots++
			if st.ModTime().After(e.Snapshot) {
				e.Snapshot = st.ModTime().UTC()
			}
		}
	}
	member := filepath.Join(s.at(dir), "member") // its mtime is useless: etcd touches it on every start
	e.Bootstrapped = s.bootstrapped()
	e.Initialized = initialized(member, birthTime(member), snaps, !e.Bootstrapped.IsZero())
	d.Etcd, d.Saved = &e, s.backupsBeside(dir)
}

// resetDataDir returns etcd's default data directory if the node is as kubeadm reset leaves it, or "".
func (s *Source) resetDataDir(n host.Node) string {
	const dir = "/var/lib/etcd"
	if _, err := os.Lstat(s.at("/etc/kubernetes/kubelet.conf")); !os.IsNotExist(err) || n.IsControlPlane() {
		return ""
	}
	entries, err := os.ReadDir(s.at(dir))
	if err != nil || len(entries) > 0 {
		return ""
	}
	return dir
}
