package logs

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/logs"
)

func every(step, from, to int) (seconds []int) {
	for s := from; s <= to; s += step {
		seconds = append(seconds, s)
	}
	return seconds
}

func TestState(t *testing.T) {
	const (
		timeout = "etcdserver: request timed out"
		wal     = "failed to read WAL, cannot be repaired: wal: crc mismatch"
		lease   = "error retrieving resource lock kube-system/kube-scheduler: context deadline exceeded"
		stall   = "slow fdatasync"
		badFlag = `"command failed" err="unknown flag: --a"`
		pull    = `failed to resolve reference "a.example/%s:1": a.example: not found`
	)
	fine := func(seconds ...int) string { return klog("I", "fine", seconds...) }
	start := func(s int) string { return klog("I", `"Golang settings"`, s) }
	hourly := klog("W", stall, 3600, 3630, 7200, 7230, 10800, 10830)
	type files = map[string]string
	for _, c := range []struct {
		name  string
		files files
		want  string
	}{
		{"it lasts to the end", files{"etcd.log": fine(0) + klog("E", timeout, every(5, 600, 700)...)}, "ongoing"},
		{"the log goes on well past its rhythm", files{"etcd.log": fine(0) + klog("E", timeout, every(5, 600, 700)...) + fine(760)}, "ended"},
		{"retries back off", files{"etcd.log": fine(0) + klog("E", timeout, 600, 601, 602, 603, 605, 609, 617, 633, 665, 729) + fine(850)}, "ongoing"},
		{"a lease was unreadable at two restarts", files{"kube-scheduler.log": fine(0) + klog("E", lease, 600, 602, 604, 780, 782) + fine(880)}, "ended"},
		{"it still is", files{"kube-scheduler.log": fine(0) + klog("E", lease, every(26, 600, 860)...) + fine(880)}, "ongoing"},
		{"only another log goes on", files{"etcd.log": fine(0) + klog("E", timeout, every(5, 600, 700)...), "other.log": fine(0, 9000)}, "ongoing"},
		{"one election failed all requests at once", files{"etcd.log": fine(0) + klog("E", timeout, 600, 600, 600, 600) + fine(780)}, ""},
		{"it is quoted from a clock that is an hour behind", files{"a.log": fine(4200) + klog("E", timeout, every(5, 500, 600)...) + fine(4201)}, "ongoing"},
		{"no times", files{"etcd.log": timeout}, "undated"},
		{"two episodes", files{"etcd.log": fine(0) + klog("W", stall, 3600, 7200) + fine(9000)}, "ended"},
		{"every hour", files{"etcd.log": fine(0) + hourly + fine(13000)}, "recurring"},
		{"every hour, until yesterday", files{"etcd.log": fine(0) + hourly + fine(80000)}, "ended"},
		{"the episodes are in rotated files", files{
			"etcd.log.1": fine(0) + klog("W", stall, 3600, 7200) + fine(8000), "etcd.log": fine(8001) + klog("W", stall, 10800) + fine(13000),
		}, "recurring"},
		{"the next file goes on without it", files{"etcd.log.1": fine(0) + klog("E", timeout, every(5, 600, 700)...), "etcd.log": fine(701, 900)}, "ended"},
		{"another member's log does", files{"a/etcd.log": fine(0) + klog("E", timeout, every(5, 600, 700)...), "b/etcd.log": fine(701, 900)}, "ongoing"},
		{"the next file has the recovery", files{
			"etcd.log.1": klog("E", "etcdserver: no space", 0, 1), "etcd.log": klog("I", "alarm disarmed", 5),
		}, "ended"},
		{"a process stays down", files{"kubelet.log": klog("E", badFlag, 0), "other.log": fine(9000)}, "ongoing"},
		{"its successor keeps running", files{"kube-scheduler-exited.log": klog("F", badFlag, 0), "kube-scheduler.log": start(10) + fine(100)}, "ended"},
		{"its successor has only just started", files{"kube-scheduler-exited.log": klog("F", badFlag, 0), "kube-scheduler.log": start(300) + fine(302)}, "ongoing"},
		{"a repaired member runs", files{"etcd.log": klog("F", wal, 0, 3600, 7200) + start(7210) + fine(7211, 7500)}, "ended"},
		{"it still crashes", files{"etcd.log": klog("F", wal, 0, 3600, 7200)}, "ongoing"},
		{"only another member runs", files{"etcd-cp1.log": klog("F", wal, 0, 10), "etcd-cp2.log": fine(20, 900)}, "ongoing"},
		{"an installer succeeds elsewhere", files{"syslog": klog("F", wal, 0) + klog("I", "This node has joined the cluster", 5)}, "ongoing"},
		{"an alarm stays raised", files{"etcd.log": klog("E", "etcdserver: no space", every(1, 0, 20)...) + fine(9000)}, "ongoing"},
		{"a stray member falls silent", files{"etcd.log": klog("E", "request cluster ID mismatch", every(1, 0, 20)...) + fine(300)}, "ongoing"},
		{"the image is pulled at last", files{"kubelet.log": klog("E", fmt.Sprintf(pull, "a"), 0) + klog("I", `Successfully pulled image "a.example/a:1"`, 5)}, "ended"},
		{"another image is pulled", files{"kubelet.log": klog("E", fmt.Sprintf(pull, "b"), 0) + klog("I", `Successfully pulled image "a.example/a:1"`, 5)}, "ongoing"},
	} {
		var ls []logs.Log
		for name, text := range c.files {
			ls = append(ls, read(logs.NewReader(name), text))
		}
		var got []string
		for _, f := range findings(t, ls...) {
			if phase := string(f.Observation.Course.Phase); phase != "" && !slices.Contains(got, phase) {
				got = append(got, phase)
				if f.Status.Bad() == f.Observation.Ended() {
					t.Errorf("%s: %s is %s and %s", c.name, f.Check, f.Status, phase)
				}
			}
		}
		if got := strings.Join(got, ", "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestSteady(t *testing.T) {
	for _, c := range []struct {
		name, node string
		seconds    []int
		want       bool
	}{
		{"a steady stream", "cp-1", every(1, 88, 99), true},
		{"a stream that stopped", "cp-1", every(1, 60, 72), false},
		{"one burst just now", "cp-1", []int{98, 98, 99, 99}, false},
		{"a file has no present", "", every(1, 88, 99), false},
	} {
		l := read(logs.NewReader("etcd"), klog("E", "etcdserver: request timed out", c.seconds...)+klog("I", "fine", 100))
		l.Node = c.node
		if got := readings(&l, "")[0].steady(); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}
