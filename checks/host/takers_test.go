package host

import (
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestTakerOf(t *testing.T) {
	const mib = 1 << 20
	in := func(unit string) host.Owner { return host.Owner{Unit: unit} }
	etcd := host.User{Name: "etcd", PID: 5, Owner: host.Owner{Pod: "kube-system/etcd-cp-1"}, Written: 50 * mib, CPU: 4}
	scan := host.User{Name: "scan", PID: 7, Owner: in("scan.service"), CPU: 3}
	daemon := host.User{Name: "scan", Owner: host.Owner{Unit: "scan.service", Starter: host.BySystem, Slice: "system.slice"}, CPU: 6}
	const daemonTakes = "scan.service (process scan) is the largest CPU consumer, at 0.6 cores"
	service := func(name, slice string) host.User {
		return host.User{Name: name, Owner: host.Owner{Unit: name + ".service", Slice: slice}, CPU: 1}
	}
	for name, tt := range map[string]struct {
		resource      Resource
		users         []host.User
		want, command string
	}{
		"the processes of a service add up":          {CPU, []host.User{etcd, scan, scan}, "scan.service (process scan) is the largest CPU consumer, at 0.6 cores", ""},
		"a weight helps a service in the same slice": {CPU, []host.User{daemon, service("etcd", "system.slice")}, daemonTakes, "systemctl set-property --runtime {unit} CPUWeight=10"},
		"and k3s":                   {CPU, []host.User{daemon, service("k3s-server", "system.slice")}, daemonTakes, "systemctl set-property --runtime {unit} CPUWeight=10"},
		"but none in another slice": {CPU, []host.User{daemon, service("etcd", "etcd.slice")}, daemonTakes, ""},
		"nor a static pod":          {CPU, []host.User{daemon, etcd, service("kubelet", "system.slice")}, daemonTakes, ""},
		"nor an API server in a pod": {
			CPU, []host.User{daemon, service("etcd", "system.slice"), {Owner: host.Owner{Pod: "kube-system/kube-apiserver-cp-1"}, CPU: 1}}, daemonTakes, "",
		},
		"the slices are unknown": {CPU, []host.User{scan, scan, service("etcd", "")}, daemonTakes, ""},
		"a job gets a limit": {
			CPU, []host.User{{Name: "gzip", Owner: host.Owner{Unit: "backup.service", Starter: host.ByTimer}, CPU: 6}},
			"backup.service (process gzip) is the largest CPU consumer, at 0.6 cores", "systemctl set-property --runtime {unit} CPUQuota=20%",
		},
		"a daemon is not stopped": {
			Disk, []host.User{{Name: "snapd", Owner: host.Owner{Unit: "snapd.service", Starter: host.BySystem}, Written: 200 * mib}},
			"snapd.service (process snapd) writes 20.0 MiB/s", "",
		},
		"a transient unit is paused": {
			Disk, []host.User{{Name: "dd", Owner: host.Owner{Unit: "copy.service", Starter: host.ByHand}, Written: 200 * mib}},
			"copy.service (process dd) writes 20.0 MiB/s", "systemctl kill --signal=STOP {unit}",
		},
		"a transient snapshot of etcd": {
			Disk, []host.User{{Name: "etcdctl", Owner: host.Owner{Unit: "save.service", Starter: host.ByHand}, Written: 200 * mib}},
			"save.service (process etcdctl) writes 20.0 MiB/s", "",
		},
		"the FUSE daemon of a volume": {
			Disk, []host.User{{Name: "mount-s3", Owner: host.Owner{Unit: "mount-s3-1.9.service", Starter: host.ByHand}, Written: 200 * mib}},
			"mount-s3-1.9.service (process mount-s3) writes 20.0 MiB/s", "",
		},
		"a timer updates packages": {
			Disk, []host.User{{Name: "zypper", Owner: host.Owner{Unit: "os-update.service", Starter: host.ByTimer}, Written: 200 * mib}},
			"os-update.service (process zypper) writes 20.0 MiB/s", "",
		},
		"a component uses more": {CPU, []host.User{etcd, scan}, "", ""},
		"too little":            {Disk, []host.User{{Name: "dd", PID: 9, Written: mib}}, "", ""},
		"another disk":          {Disk, []host.User{{Name: "dd", PID: 9, Written: 900 * mib, Far: 900 * mib}}, "", ""},
		"a command in an SSH session": {
			Disk, []host.User{etcd, {Name: "dd", PID: 9, Owner: in("ssh.service"), Written: 200 * mib}}, "dd (PID 9, unit ssh.service) writes 20.0 MiB/s",
			"grep -qx dd /proc/9/comm && kill -STOP 9",
		},
		"a loop in a cron job": {
			Disk, []host.User{{Name: "dd", Parent: "sh", ParentPID: 9, Brief: true, Owner: in("cron.service"), Written: 200 * mib}},
			"dd (PID 9, unit cron.service) writes 20.0 MiB/s", "grep -qx sh /proc/9/comm && kill -STOP 9",
		},
		"a loop in a login shell": {
			Disk, []host.User{{Name: "dd", Parent: "bash", ParentPID: 9, Brief: true, Owner: in("ssh.service"), Written: 200 * mib}},
			"dd (PID 9, unit ssh.service) writes 20.0 MiB/s", "",
		},
		"a snapshot of etcd": {
			Disk, []host.User{{Name: "etcdctl", PID: 9, Owner: in("cron.service"), Written: 200 * mib}}, "etcdctl (PID 9, unit cron.service) writes 20.0 MiB/s", "",
		},
		"a package manager in a session": {
			Disk, []host.User{{Name: "dpkg", PID: 9, Owner: in("session-4.scope"), Written: 200 * mib}}, "dpkg (PID 9, unit session-4.scope) writes 20.0 MiB/s", "",
		},
		"a backup service": {
			Disk, []host.User{{Name: "tar", Owner: in("backup.service"), Written: 200 * mib}}, "backup.service (process tar) writes 20.0 MiB/s", "systemctl stop {unit}",
		},
		"a database may be the datastore": {
			Disk, []host.User{{Name: "postgres", Owner: in("db.service"), Written: 200 * mib}}, "db.service (process postgres) writes 20.0 MiB/s", "",
		},
		"a service runs etcdctl":                 {EtcdBackend, []host.User{etcd, {Name: "etcdctl", Owner: in("tidy.service")}}, "tidy.service (process etcdctl) ran at the same time", ""},
		"etcdctl in etcd's pod may be ktriage's": {EtcdBackend, []host.User{{Name: "etcdctl", Owner: etcd.Owner}}, "", ""},
		"a pod":                                  {Network, []host.User{{Name: "rclone", Owner: host.Owner{Pod: "backup/sync-1"}, Sent: 30 * mib}}, "pod backup/sync-1 (process rclone) transfers 3.0 MiB/s", ""},
	} {
		got, command := "", ""
		if taker, ok := TakerOf(host.Usage{Seconds: 10, Users: tt.users}, tt.resource); ok {
			got, command = taker.String(), taker.Remedy("cp-1").Command
		}
		if got != tt.want || command != tt.command {
			t.Errorf("%s: got %q, %q; want %q, %q", name, got, command, tt.want, tt.command)
		}
	}
}

func TestStoppablePod(t *testing.T) {
	for _, tt := range []struct{ pod, process, want string }{
		{"batch/export-x7k2p", "dd", "batch/export-x7k2p"},
		{"kube-system/log-agent-x7k2p", "dd", ""},
		{"shop/db-0", "postgres", ""},
		{"backup/snapshot-x7k2p", "etcdctl", ""},
		{"0b1e7a52-uid-of-an-unnamed-pod", "dd", ""},
	} {
		taker, _ := TakerOf(host.Usage{Seconds: 10, Users: []host.User{{Name: tt.process, Owner: host.Owner{Pod: tt.pod}, Written: 200 << 20}}}, Disk)
		if got := taker.StoppablePod(); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.pod, got, tt.want)
		}
	}
}
