package slow

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// An injection is a fault that is ready to be switched on and off. Calling off twice does no harm.
type injection struct {
	doc     string
	on, off func(context.Context) error
}

// nodeHelpers are for the scripts. The lab's host has cgroup v1.
const nodeHelpers = `group() { echo "/sys/fs/cgroup/$2$(grep -E "[:,]$2[:,]" /proc/$(pgrep -xo $1)/cgroup | cut -d: -f3)"; }
disk=$(findmnt -no MAJ:MIN -T /var/lib/etcd | tr -d ' ')
service() { name=$1; shift; systemd-run --quiet --collect --unit=$name "$@"; }
stop() { systemctl stop $1 2>/dev/null || true; }
`

const (
	backupPort = 8730
	// ownGroup keeps the blkio cgroup of etcd while it shares that of the node.
	ownGroup = "/run/etcd-blkio"
)

// scripted is the injection that runs a script on each node to begin, and one to end.
func scripted(nodes []kubeadm.Machine, doc, on, off string) injection {
	run := func(script string) func(context.Context) error {
		return func(ctx context.Context) (err error) {
			for _, m := range nodes {
				err = errors.Join(err, m.Run(ctx, nodeHelpers+script))
			}
			return err
		}
	}
	return injection{doc, run(on), run(off)}
}

func (b *Bench) onNodes(f Fault, nodes []kubeadm.Machine) injection {
	switch f.Resource {
	case DiskLatency:
		return b.delaySyncs(nodes, f.between(60, 400))
	case DiskIOPS:
		iops := f.between(20, 6)
		const file = `"$(group etcd blkio)/blkio.throttle.write_iops_device"`
		return scripted(nodes, fmt.Sprintf("the cgroup of etcd is limited to %d write IOPS", iops),
			fmt.Sprintf(`echo "$disk %d" >%s`, iops, file), `echo "$disk 0" >`+file)
	case DiskBandwidth:
		// The node cannot tell a limit on its root cgroup from its disk's own. In cgroup v1 it binds only the processes right there.
		block := f.between(1024, 4096)
		return scripted(nodes, fmt.Sprintf("backup.service fills the 10 MiB/s of etcd's disk with writes of %d KiB", block), fmt.Sprintf(`
			group etcd blkio >%[1]s; pgrep -xo etcd >/sys/fs/cgroup/blkio/cgroup.procs
			echo "$disk 10485760" >/sys/fs/cgroup/blkio/blkio.throttle.write_bps_device
			service backup sh -c 'echo $$$$ >/sys/fs/cgroup/blkio/cgroup.procs
				while :; do dd if=/dev/zero of=/var/lib/backup.img bs=%[2]dk count=100 oflag=direct conv=notrunc status=none; done'`, ownGroup, block),
			fmt.Sprintf(`echo "$disk 0" >/sys/fs/cgroup/blkio/blkio.throttle.write_bps_device; stop backup; rm -f /var/lib/backup.img
			pgrep -xo etcd >"$(cat %s)/cgroup.procs"`, ownGroup))
	case CPUQuota:
		program, millicores := "etcd", f.between(30, 10)
		if f.Choice%3 == 0 {
			program, millicores = "kube-apiserver", f.between(70, 35)
		}
		file := fmt.Sprintf(`"$(group %s cpu)/cpu.cfs_quota_us"`, program)
		return scripted(nodes, fmt.Sprintf("%s has a CPU limit of %dm", program, millicores),
			fmt.Sprintf("echo %d >%s", 100*millicores, file), "echo -1 >"+file)
	case CPUCompetitor:
		// The node gets 0.6 cores of its own, so that it starves and the other nodes do not. It cannot see a limit on its root cgroup.
		period := f.between(200, 500)
		return scripted(nodes, fmt.Sprintf("virus-scan.service uses up the node's 0.6 cores, in periods of %d ms", period), fmt.Sprintf(`
			test -e /usr/local/bin/virus-scan || cp /usr/bin/sha256sum /usr/local/bin/virus-scan
			service virus-scan -p CPUShares=20000 sh -c 'for i in 1 2 3 4; do virus-scan /dev/zero & done; wait'
			cd /sys/fs/cgroup/cpu; echo %d >cpu.cfs_period_us; echo %d >cpu.cfs_quota_us`, 1000*period, 600*period),
			"echo -1 >/sys/fs/cgroup/cpu/cpu.cfs_quota_us; stop virus-scan")
	case Memory:
		spare := f.between(6144, 2048)
		return scripted(nodes, fmt.Sprintf("the memory limit of etcd leaves %d KiB for its page cache", spare), fmt.Sprintf(`cd "$(group etcd memory)"
			echo 1 >memory.oom_control; echo 1 >memory.force_empty
			echo $(( $(cat memory.usage_in_bytes) + %d )) >memory.limit_in_bytes`, spare<<10),
			`cd "$(group etcd memory)"; echo -1 >memory.limit_in_bytes; echo 0 >memory.oom_control`)
	case DatabaseSize:
		return b.defragmentLarge(nodes, f.between(40, 100))
	case LinkDelay:
		delay := time.Duration(f.between(60, 250)) * time.Millisecond
		return b.impairLinks(nodes, fmt.Sprintf("packets to the other nodes take %s", delay), delay, 0)
	case LinkLoss:
		percent := f.between(8, 20)
		return b.impairLinks(nodes, fmt.Sprintf("%d%% of the packets to the other nodes are lost", percent), 0, float64(percent)/100)
	}
	queue := f.between(100, 400)
	return scripted(nodes, fmt.Sprintf("offsite-sync.service fills the uplink of 20 Mbit/s, which queues up to %d ms", queue), fmt.Sprintf(`
		tc qdisc replace dev eth0 root tbf rate 20mbit burst 64k latency %dms
		test -e /usr/local/bin/offsite-sync || cp /usr/bin/cat /usr/local/bin/offsite-sync
		service offsite-sync bash -c 'for i in $(seq 12); do offsite-sync /dev/zero >/dev/tcp/%s/%d & done; wait'`, queue, b.lab.Workstation.IP, backupPort),
		"stop offsite-sync; ss -K dport = :"+fmt.Sprint(backupPort)+" >/dev/null 2>&1 || true; tc qdisc del dev eth0 root 2>/dev/null || true")
}

// etcdctl runs the client of the node's member, from its container's image.
const etcdctl = `/proc/$(pgrep -xo etcd)/root/usr/local/bin/etcdctl --command-timeout=60s ` +
	`--cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/peer.crt --key=/etc/kubernetes/pki/etcd/peer.key`

// defragmentLarge fills the database, and defragments members again and again. A member serves nothing meanwhile, for a
// time that grows with its size.
func (b *Bench) defragmentLarge(nodes []kubeadm.Machine, mebibytes int) injection {
	job := scripted(nodes, "", `service etcd-maintenance sh -c "while :; do `+etcdctl+` defrag; sleep 1.5; done"`, "stop etcd-maintenance")
	data := scripted(b.lab.Nodes[:1], "",
		fmt.Sprintf(`for i in $(seq %d); do head -c 1048576 /dev/zero | tr '\0' x | %s put /archive/$i >/dev/null; done`, mebibytes, etcdctl),
		fmt.Sprintf(`%[1]s del --prefix /archive/ >/dev/null; sleep 1
			%[1]s compact --physical $(%[1]s get x -w fields | awk '/"Revision"/ {print $3}') >/dev/null || true; %[1]s defrag --cluster >/dev/null`, etcdctl))
	on := func(ctx context.Context) error {
		if err := data.on(ctx); err != nil {
			return err
		}
		return job.on(ctx)
	}
	off := func(ctx context.Context) error { return errors.Join(job.off(ctx), data.off(ctx)) }
	return injection{fmt.Sprintf("etcd-maintenance.service keeps defragmenting a database of %d MiB", mebibytes), on, off}
}

// delaySyncs makes each fdatasync of etcd take longer.
func (b *Bench) delaySyncs(nodes []kubeadm.Machine, milliseconds int) injection {
	return scripted(nodes, fmt.Sprintf("each fdatasync of etcd takes %d ms", milliseconds), fmt.Sprintf(
		`setsid -f /shared/%s -f -qq -o /dev/null -e trace=fdatasync -e inject=fdatasync:delay_enter=%d -p $(pgrep -xo etcd) </dev/null >/dev/null 2>&1`,
		tracer, 1000*milliseconds), "pkill -x "+tracer+" || true")
}

// tracer is a copy of strace, under a name that does not give the fault away.
const tracer = "kworker"

// acceptBackups discards what the nodes send to the workstation's port, until ctx ends.
func (b *Bench) acceptBackups(ctx context.Context) error {
	listener, err := b.listen(backupPort)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				_, _ = io.Copy(io.Discard, conn) // the sender is killed
			}()
		}
	}()
	return nil
}

func (b *Bench) listen(port int) (listener net.Listener, err error) {
	err = b.lab.Workstation.InNetwork(func() error {
		listener, err = net.Listen("tcp", fmt.Sprintf("%s:%d", b.lab.Workstation.IP, port))
		return err
	})
	return listener, err
}
