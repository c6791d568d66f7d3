package machine

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/ktriage/ktriage/collectors/host"
)

const (
	mib       = 1 << 20
	backupUID = "0b1c2d3e-1111-2222-3333-444455556666"
	backupPod = "/kubepods.slice/kubepods-besteffort.slice/kubepods-besteffort-pod0b1c2d3e_1111_2222_3333_444455556666.slice"
)

// A fakeProcess has sizes in MiB and times in ticks. Like the kernel's, written includes reaped children.
type fakeProcess struct {
	pid, ppid, start       int
	name, cgroup           string
	written, cancelled     int
	cpu, reapedCPU, reaped int // reaped is a number of children; each process has 100 page faults
}

// A fakeNode is sampled every 5 s.
type fakeNode struct {
	t    testing.TB
	root string
	now  time.Time
	*Sampler
}

func newFakeNode(t testing.TB) *fakeNode {
	root := t.TempDir()
	write(t, root+"/var/log/pods/ops_backup-x_"+backupUID+"/main/0.log", nil)
	return &fakeNode{t, root, time.Unix(1_700_000_000, 0), NewSampler(Config{Root: root, Proc: root + "/hostproc"})}
}

func (n *fakeNode) run(ps ...fakeProcess) {
	if err := os.RemoveAll(n.root + "/hostproc"); err != nil {
		n.t.Fatal(err)
	}
	for _, p := range ps {
		dir := fmt.Sprintf("%s/hostproc/%d/", n.root, p.pid)
		write(n.t, dir+"stat", fmt.Appendf(nil, "%d (%s) S %d 1 1 0 -1 0 100 %d 0 0 %d 0 %d 0 20 0 1 0 %d 0 0\n", p.pid, p.name, p.ppid, 100*p.reaped, p.cpu, p.reapedCPU, p.start))
		write(n.t, dir+"io", fmt.Appendf(nil, "wchar: 9\nread_bytes: 0\nwrite_bytes: %d\ncancelled_write_bytes: %d\n", p.written*mib, p.cancelled*mib))
		write(n.t, dir+"cgroup", []byte("0::"+p.cgroup+"\n"))
	}
	n.now = n.now.Add(5 * time.Second)
	n.sample(n.now)
}

func (n *fakeNode) want(want ...host.User) {
	n.t.Helper()
	got := slices.DeleteFunc(n.History().Between(time.Time{}, n.now).ByDisk(), func(u host.User) bool { return u.Bytes() == 0 && u.CPU < 1e-9 })
	if d := cmp.Diff(want, got, cmpopts.EquateApprox(0, 1e-9), cmpopts.EquateEmpty()); d != "" {
		n.t.Errorf("users (-want +got):\n%s", d)
	}
}

func TestSamplerAttributesToProcesses(t *testing.T) {
	type p = fakeProcess
	const unit = "/system.slice/backup.service"
	backup, pod := host.Owner{Unit: "backup.service", Starter: host.BySystem}, host.Owner{Pod: "ops/backup-x"}
	systemd := func(written, cpu, reaped int) p {
		return p{pid: 1, name: "systemd", cgroup: "/init.scope", written: written, reapedCPU: cpu, reaped: reaped}
	}
	sh := func(written, cpu, reaped int) p {
		return p{pid: 10, ppid: 1, start: 10, name: "sh", cgroup: unit, written: written, reapedCPU: cpu, reaped: reaped}
	}
	child := func(name string, pid, ppid, written, cpu int) p {
		return p{pid: pid, ppid: ppid, start: pid, name: name, cgroup: unit, written: written, cpu: cpu}
	}
	shim := func(written, cpu, reaped int) p {
		return p{pid: 30, start: 30, ppid: 1, name: "containerd-shim", cgroup: "/system.slice/containerd.service", written: written, reapedCPU: cpu, reaped: reaped}
	}
	pause := p{pid: 31, ppid: 30, start: 31, name: "pause", cgroup: backupPod + "/cri-containerd-1.scope"}
	tar := host.User{Name: "tar", PID: 20, Parent: "sh", ParentPID: 10, Owner: backup, Written: 150 * mib, CPU: 1.5}
	for name, c := range map[string]struct {
		samples [][]p
		want    []host.User
	}{
		"what was written before the first sample does not count": {
			[][]p{{child("tar", 20, 0, 9000, 100)}, {child("tar", 20, 0, 9000, 100)}}, nil,
		},
		"a reaped child is not counted again as its parent": {
			[][]p{{sh(0, 0, 0), child("tar", 20, 10, 9000, 9000)}, {sh(0, 0, 0), child("tar", 20, 10, 9100, 9100)}, {sh(9150, 9150, 1)}},
			[]host.User{tar},
		},
		"nor if the parent was read just before it reaped": {
			[][]p{{sh(0, 0, 0), child("tar", 20, 10, 9000, 9000)}, {sh(0, 0, 0), child("tar", 20, 10, 9100, 9100)}, {sh(0, 0, 0)}, {sh(9150, 9150, 1)}},
			[]host.User{tar},
		},
		"nor as init, which reaps an orphan": {
			[][]p{{systemd(0, 0, 0), sh(0, 0, 0), child("tar", 20, 10, 9000, 9000)}, {systemd(0, 0, 0), sh(0, 0, 0), child("tar", 20, 10, 9100, 9100)}, {systemd(9150, 9150, 2)}},
			[]host.User{{Name: "tar", PID: 20, Parent: "sh", ParentPID: 10, Owner: backup, Written: 150 * mib, CPU: 1.5}},
		},
		"a loop of short-lived children is one user": {
			[][]p{{sh(0, 0, 0)}, {sh(100, 50, 4)}, {sh(200, 100, 8), child("dd", 20, 10, 10, 5)}, {sh(300, 150, 12), child("sleep", 25, 10, 0, 0)}},
			[]host.User{{Name: "dd", Parent: "sh", ParentPID: 10, Brief: true, Owner: backup, Written: 300 * mib, CPU: 1.5}},
		},
		"a reused PID starts from zero": {
			[][]p{{child("tar", 20, 0, 500, 0)}, {{pid: 20, start: 900, name: "rsync", written: 600}}},
			[]host.User{{Name: "rsync", PID: 20, Written: 600 * mib}},
		},
		"a file that is deleted before writeback never reaches the disk": {
			[][]p{{child("cc", 20, 0, 0, 0)}, {{pid: 20, start: 20, name: "cc", written: 600, cancelled: 590, cpu: 100}}},
			[]host.User{{Name: "cc", PID: 20, Written: 10 * mib, CPU: 1}},
		},
		"a container that a shim reaps belongs to the shim's pod": {
			[][]p{{systemd(0, 0, 0), shim(0, 0, 0), pause}, {systemd(0, 0, 0), shim(80, 20, 1), pause}},
			[]host.User{{Parent: "containerd-shim", ParentPID: 30, Brief: true, Owner: pod, Written: 80 * mib, CPU: 0.2}},
		},
		"a process that is exiting belongs to its parent's pod": {
			[][]p{{pause}, {pause, {pid: 40, ppid: 31, start: 40, name: "dd", cgroup: "/", written: 100}}},
			[]host.User{{Name: "dd", PID: 40, Parent: "pause", ParentPID: 31, Owner: pod, Written: 100 * mib}},
		},
		"workers are added up": {
			[][]p{{sh(0, 0, 0)}, {sh(0, 0, 0), child("a) R (b", 20, 10, 0, 400), child("a) R (b", 21, 10, 0, 400)}},
			[]host.User{{Name: "a) R (b", Parent: "sh", ParentPID: 10, Owner: backup, CPU: 8}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newFakeNode(t)
			for _, ps := range c.samples {
				n.run(ps...)
			}
			n.want(c.want...)
		})
	}
}

// A unit's process starts and exits between two samples, and a pod writes more to another disk.
func TestSamplerSeesAnIdleEtcdctl(t *testing.T) {
	n := newFakeNode(t)
	n.run(fakeProcess{pid: 20, start: 20, name: "etcdctl", cgroup: "/system.slice/tidy.service"})
	n.run()
	want := []host.User{{Name: "etcdctl", PID: 20, Owner: host.Owner{Unit: "tidy.service", Starter: host.BySystem}}}
	if d := cmp.Diff(want, n.History().Between(time.Time{}, n.now).Users); d != "" {
		t.Errorf("users (-want +got):\n%s", d)
	}
}

func TestSamplerReadsCgroups(t *testing.T) {
	for version, set := range map[string]func(n *fakeNode, group, device string, written, ticks int){
		"v2": func(n *fakeNode, group, device string, written, ticks int) {
			write(n.t, n.root+"/sys/fs/cgroup/cgroup.controllers", nil)
			write(n.t, n.root+"/sys/fs/cgroup"+group+"/cpu.stat", fmt.Appendf(nil, "usage_usec %d\nuser_usec 1\n", ticks*1e4))
			write(n.t, n.root+"/sys/fs/cgroup"+group+"/io.stat", fmt.Appendf(nil, "253:7 rbytes=0 wbytes=%d wios=3\n%s rbytes=0 wbytes=%[1]d wios=3\n", written*mib, device))
		},
		"v1": func(n *fakeNode, group, device string, written, ticks int) {
			write(n.t, n.root+"/sys/fs/cgroup/cpuacct"+group+"/cpuacct.usage", fmt.Appendf(nil, "%d\n", ticks*1e7))
			write(n.t, n.root+"/sys/fs/cgroup/blkio"+group+"/blkio.throttle.io_service_bytes_recursive",
				fmt.Appendf(nil, "%s Read 0\n%[1]s Write %d\n%[1]s Total %[2]d\nTotal %[2]d\n", device, written*mib))
		},
	} {
		t.Run(version, func(t *testing.T) {
			n := newFakeNode(t)
			n.etcdDisks = func() []string { return []string{"8:0"} }
			for i := range 2 {
				set(n, "/system.slice/backup.service", "8:0", 7+i*100, 7+i*50)
				set(n, backupPod, "8:16", 7+i*900, 7+i*30)
				n.run(fakeProcess{pid: 1, name: "systemd", cgroup: "/init.scope", written: i * 100, reapedCPU: i * 50, reaped: i},
					fakeProcess{pid: 20, ppid: 1, start: 20, name: "mysqld", cgroup: backupPod + "/crio-1.scope", written: i * 900, cpu: i * 30})
			}
			n.want(host.User{Owner: host.Owner{Unit: "backup.service", Starter: host.BySystem, Slice: "system.slice"}, Written: 100 * mib, CPU: 0.5, Near: 100 * mib},
				host.User{Name: "mysqld", PID: 20, Parent: "systemd", ParentPID: 1, Owner: host.Owner{Pod: "ops/backup-x"}, Written: 900 * mib, CPU: 0.3, Far: 900 * mib})
		})
	}
}

func TestOwnerIn(t *testing.T) {
	for path, want := range map[string]host.Owner{
		"0::/../.." + backupPod + "/cri-containerd-1.scope\n":                                   {Pod: backupUID},
		"9:name=systemd:/system.slice/k3s.service\n7:blkio:/kubepods/pod" + backupUID + "/ab\n": {Pod: backupUID},
		"0::/kubepods/burstable/pod0123456789abcdef0123456789abcdef/ab\n":                       {Pod: "0123456789abcdef0123456789abcdef"},
		"0::/user.slice/user-0.slice/session-3.scope\n":                                         {Unit: "session-3.scope"},
		"0::/\n": {},
	} {
		if got := ownerIn(path); got != want {
			t.Errorf("%q: got %+v, want %+v", path, got, want)
		}
	}
}

func TestSamplerHistoryIsBounded(t *testing.T) {
	n := newFakeNode(t)
	var ps []fakeProcess
	for i := 1; i <= 30; i++ {
		ps = append(ps, fakeProcess{pid: i, start: i, name: fmt.Sprint("p", i), written: i, cpu: 100 - i})
	}
	n.run(fakeProcess{pid: 99})
	n.run(ps...)
	if got := n.History().Steps[0].Processes; len(got) != 2*maxUsers || got[0].Name != "p30" || got[maxUsers].Name != "p1" {
		t.Errorf("got %+v, want the top writers and then the top CPU users", got)
	}
	n.run()
	for range maxSteps {
		n.run()
	}
	if steps := n.History().Steps; len(steps) != maxSteps || !steps[maxSteps-1].To.Equal(n.now) {
		t.Errorf("got %d steps, want the last %d", len(steps), maxSteps)
	}
}

func TestSamplerSaysWhatItCannotSee(t *testing.T) {
	onLinux(t)
	n := newFakeNode(t)
	n.run(fakeProcess{pid: 20, name: "tar"})
	io := n.root + "/hostproc/20/io"
	if err := os.Remove(io); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("/proc/sys/vm/compact_memory", io); err != nil { // write-only, even for root
		t.Fatal(err)
	}
	write(t, n.root+"/hostproc/20/stat", []byte("20 (tar) D 0 1 1 0 -1 0 100 0 0 0 0 0 0 0 20 0 1 0 0 0 0\n"))
	l := host.Load{At: n.now.Add(time.Second)}
	n.fill(&l)
	u, gap := host.Span{First: &host.Load{At: n.now}, Last: l}.Usage()
	if want := (host.Blind{Denied: 1, Confined: true}); u.Blind != want || gap == nil || !strings.Contains(gap.Detail, "no permission") {
		t.Errorf("got %+v and the gap %v, want %+v and a missing permission", u.Blind, gap, want)
	}
}

// The shell runs one dd after the other, all between two samples, then a subshell that outlasts a sample.
func TestSamplerOnRealProcesses(t *testing.T) {
	onLinux(t)
	file := filepath.Join(t.TempDir(), "s3cr3t")
	sh := exec.Command("sh", "-c", `w() { dd if=/dev/zero of="$0.$1" bs=1048576 count=4 2>/dev/null; }
		step() { echo; read x; }
		step; w 1; w 2; w 3; step; (w 4; w 5; step); step`, file)
	in, _ := sh.StdinPipe()
	out, _ := sh.StdoutPipe()
	if err := sh.Start(); err != nil {
		t.Fatal(err)
	}
	defer sh.Wait()
	defer in.Close()
	s := NewSampler(Config{})
	var ours []host.User
	for i := range 4 {
		if _, err := out.Read(make([]byte, 1)); err != nil {
			t.Fatal(err)
		}
		now := s.readProcesses()
		for _, u := range s.processUsers(s.processes, &now) { // not History: other programs may use more
			if p := now.byPID[u.ParentPID]; p != nil && (p.pid == sh.Process.Pid || p.ppid == sh.Process.Pid) || u.PID == sh.Process.Pid {
				ours = append(ours, u)
			}
		}
		s.processes = now
		if i < 3 {
			fmt.Fprintln(in)
		}
	}
	var written int64
	for _, u := range ours {
		written += u.Written
	}
	// It is 20 MiB and some metadata, or nothing on tmpfs.
	if want := s.processes.byPID[sh.Process.Pid].total.written; written != want {
		t.Errorf("got %d bytes, want the %d of the whole tree: %+v", written, want, ours)
	}
	if !slices.ContainsFunc(ours, func(u host.User) bool { return u.Brief && u.Parent == "sh" && u.Written >= written/2 }) {
		t.Errorf("the loop is not among %+v", ours)
	}
	if b, _ := json.Marshal(ours); strings.Contains(string(b), "s3cr3t") {
		t.Errorf("an argument was kept: %s", b)
	}
}

// BenchmarkSampler samples the real /proc with a thousand more processes. A sample every 5 s may take 150 ms for 3% of a core.
func BenchmarkSampler(b *testing.B) {
	for range 1000 {
		cmd := exec.Command("sleep", "600")
		if err := cmd.Start(); err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() {
			cmd.Process.Kill()
			cmd.Wait()
		})
	}
	s := NewSampler(Config{})
	b.ReportAllocs()
	for b.Loop() {
		s.sample(time.Now())
	}
}
