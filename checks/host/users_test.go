package host

import (
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestUsers(t *testing.T) {
	const mib = 1 << 20
	pod, unit := host.Owner{Pod: "ops/backup-x"}, host.Owner{Unit: "db.service"}
	for _, c := range []struct {
		usage     host.Usage
		disk, cpu string
	}{
		{host.Usage{Users: []host.User{{Name: "etcd", PID: 9, Written: 1000, CPU: 0.5}}}, "no process reached 100 KiB/s", "no process reached 0.1 cores"},
		{
			host.Usage{Users: []host.User{
				{Name: "mysqld", PID: 7, Owner: unit, Written: 900 * mib, Read: 500 * mib, Far: 1400 * mib, CPU: 4},
				{Name: "dd", Parent: "sh", ParentPID: 10, Brief: true, Owner: pod, Written: 300 * mib, Near: 290 * mib},
				{Name: "stress", Parent: "sh", ParentPID: 11, CPU: 35},
				{Name: "etcd", PID: 9, Written: 2 * mib, CPU: 2},
			}},
			"dd and other short-lived children of sh (PID 10, pod ops/backup-x) wrote 300 MiB on etcd's disk; " +
				"mysqld (PID 7, unit db.service) wrote 900 MiB and read 500 MiB on a disk that etcd does not use",
			"stress processes under sh (PID 11) used 3.5 cores; mysqld (PID 7, unit db.service) used 0.4 cores",
		},
		{
			host.Usage{Users: []host.User{{Owner: pod, Read: 50 * mib, CPU: 10}}, Blind: host.Blind{Denied: 80}},
			"pod ops/backup-x read 50.0 MiB; no permission to read the I/O of 80 processes: run ktriage as root, with CAP_SYS_PTRACE",
			"pod ops/backup-x used 1.0 cores",
		},
		{
			host.Usage{Blind: host.Blind{Confined: true}},
			"no process reached 100 KiB/s; processes outside ktriage's PID namespace, or hidden by hidepid, are not visible",
			"no process reached 0.1 cores; processes outside ktriage's PID namespace, or hidden by hidepid, are not visible",
		},
	} {
		c.usage.Seconds = 10
		if got := DiskUsers(c.usage); got != c.disk {
			t.Errorf("disk:\n got %s\nwant %s", got, c.disk)
		}
		if got := CPUUsers(c.usage); got != c.cpu {
			t.Errorf("CPU:\n got %s\nwant %s", got, c.cpu)
		}
	}
}
