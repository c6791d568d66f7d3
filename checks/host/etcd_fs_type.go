package host

import (
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed etcd_fs_type.md
var etcdFSTypeDoc string

// EtcdFSType checks that etcd's data directory is on a writable local disk.
var EtcdFSType = &checks.Check{
	ID:        "host-etcd-fs-type",
	Component: collectors.Host,
	Title:     "etcd's data directory is on a writable local disk",
	Doc:       etcdFSTypeDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{host.Nodes, host.Storage},
	Remedies: []checks.Remedy{
		{
			Title:   "show the file system and its disk",
			Command: `findmnt -T {etcd-data} && lsblk -d -o NAME,ROTA,SIZE,MODEL`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
	},
	Run: etcdFSType,
}

// remount applies to a read-only file system. The kernel makes one read-only after errors, and writes would then spread the damage.
var remount = []checks.Remedy{
	{
		Title:   "look for disk errors in the journal and in ext4's error counter",
		Command: `{journalctl} -k --no-pager | grep -iE 'I/O error|EXT4-fs|XFS|BTRFS' | tail -n 20; grep -sH . /sys/fs/ext4/*/errors_count`,
		Risk:    checks.ReadOnly,
		Where:   effect.Node,
	},
	{Title: "remount {file} read-write; this does not change /etc/fstab", Command: `mount -o remount,rw {file}`, Risk: checks.Disruptive, Cost: effect.Cost{Confined: true}, Where: effect.Node, When: effect.DiskSound},
	{Title: "run fsck on the unmounted file system, or replace the disk", Risk: checks.Disruptive},
}

var networkFS = []string{"nfs", "nfs4", "cifs", "smb3", "fuse.sshfs", "ceph", "fuse.glusterfs", "9p"}

func etcdFSType(p *checks.Pass) {
	t := placeNamed(p, "etcd-data")
	d, gap := checks.One(p, host.Storage)
	if gap != nil {
		p.Unknown(t, gap)
		return
	}
	x, ok := d.Data()
	directory := onNode(p, condition.RefFile, x.Path)
	switch {
	case !ok:
		noData(p, t, d)
	case x.OnlyMount:
		writable := makeWritable()
		if d.Etcd == nil { // etcd is retried, and may create an empty cluster as soon as it can write
			writable.If, writable.Effect = "etcd's data is in that directory", effect.BootstrapEtcd
		}
		p.Critical(t, "etcd's data directory is on a read-only mount (%s)", x.Mount).About(directory).Flag(condition.Failure).
			Saw(host.Storage, "options", "ro", "rw", "etcd writes its WAL on every change").
			Observes(condition.DiskFailing).With(condition.File, x.Mount).OnlyRemedy(writable)
	case x.ReadOnly:
		p.Critical(t, "etcd's data directory is on a read-only file system (%s)", x.Mount).About(directory).Flag(condition.Failure).
			Saw(host.Storage, "readOnly", "true", "false", "etcd writes its WAL on every change").
			Observes(condition.DiskFailing).With(condition.File, x.Mount).Remedy(remount...)
	case slices.Contains(networkFS, x.Type):
		p.Warn(t, "etcd's data directory is on a network file system (%s at %s)", x.Type, x.Mount).About(directory).
			Saw(host.Storage, "type", x.Type, "", "etcd hardware guide").Observes(condition.DiskRemote)
	case x.Type == "overlay":
		p.Warn(t, "etcd's data directory is on a container's overlay file system").About(directory).
			WithEffect("the data is lost with the container").
			Saw(host.Storage, "type", x.Type, "", "etcd hardware guide")
	case x.Rotating != nil && *x.Rotating:
		// Virtual disks and RAID controllers report this for SSDs too. Only measured latency is a fault.
		p.Info(t, "etcd's disk %s reports rotational=1, so it is an HDD or a virtual disk of any speed", x.Device).About(directory).
			Saw(host.Storage, "rotating", "true", "false", "etcd hardware guide")
	default:
		what := x.Type
		if x.Device != "" {
			what += " on " + x.Device
		}
		p.OK(t, "etcd's data is on %s", what).Saw(host.Storage, "type", what, "", "")
	}
}
