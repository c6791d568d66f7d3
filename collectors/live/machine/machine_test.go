package machine

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/lastwords"
)

// rootOf makes a node's root folder of the files of an archive.
func rootOf(t testing.TB, name string) string {
	t.Helper()
	a, err := txtar.ParseFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	// Short, as the name of a socket may have a hundred bytes only.
	root, err := os.MkdirTemp("", "node")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(root) })
	for _, f := range a.Files {
		b := bytes.ReplaceAll(f.Data, []byte("{{root}}"), []byte(root))
		if strings.HasSuffix(f.Name, "/cmdline") {
			b = bytes.ReplaceAll(b, []byte("\n"), []byte{0})
		}
		write(t, filepath.Join(root, f.Name), b)
	}
	return root
}

func write(t testing.TB, path string, b []byte) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, b, 0o644); err != nil {
		t.Fatal(err)
	}
}

// answer fetches what a URL tells, as collectors do.
func answer[T any](t testing.TB, s *Source, url string) (v T) {
	t.Helper()
	r, err := s.Fetch(t.Context(), collectors.Request{Verb: collectors.Get, URL: url})
	if err != nil {
		t.Fatalf("%s: %v", url, err)
	}
	defer r.Body.Close()
	if err := json.NewDecoder(r.Body).Decode(&v); err != nil {
		t.Fatalf("%s: %v", url, err)
	}
	return v
}

func onLinux(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the kernel's files are read on Linux only")
	}
}

// TestKillsInASharedGroupAreNobodys holds that etcd is not blamed for what was ended
// beside it, as in a container where all run together, ktriage among them.
func TestKillsInASharedGroupAreNobodys(t *testing.T) {
	onLinux(t)
	root := rootOf(t, "node.txtar")
	etcd := answer[host.Node](t, newSource(Config{Root: root}, nil), host.NodeURL).Of(host.Etcd)[0]
	own, err := os.ReadFile(filepath.Join(root, "proc", strconv.Itoa(int(etcd.PID)), "cgroup"))
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(root, "proc/self/cgroup"), own)
	if p := answer[host.Node](t, newSource(Config{Root: root}, nil), host.NodeURL).Of(host.Etcd)[0]; etcd.Kills == nil || p.Kills != nil {
		t.Errorf("kills: %v by itself, %v in ktriage's own group", etcd.Kills, p.Kills)
	}
}

func TestANodeFromItsFiles(t *testing.T) {
	onLinux(t)
	s := newSource(Config{Root: rootOf(t, "node.txtar")}, nil)
	n := answer[host.Node](t, s, host.NodeURL)
	if n.Name != "cp-1" || n.Folder != "/etc/kubernetes/manifests" {
		t.Errorf("node %q, manifests in %q", n.Name, n.Folder)
	}
	if len(n.Manifests) != 2 {
		t.Errorf("%d manifests, want 2: the kubelet passes over what begins with a dot", len(n.Manifests))
	}
	if m, _ := n.Manifest(host.Etcd); m.Broken != "" || m.OnHost("/data/member") != "/var/lib/etcd/member" {
		t.Errorf("etcd's manifest: %+v", m)
	}
	if m, _ := n.Manifest(host.APIServer); m.Broken == "" {
		t.Error("the API server's manifest is cut off, and taken for whole")
	}
	ps := n.Of(host.Etcd)
	if len(ps) != 1 {
		t.Fatalf("processes of etcd: %+v", n.Processes)
	}
	p := ps[0]
	if p.Started.Unix() != 1767300000+123 || p.State != "S" || p.MaxOpen != 1024 || p.Cgroup != "/kubepods/pod1/c1" || p.Kills == nil || *p.Kills != 2 {
		t.Errorf("etcd's process: %+v", p)
	}

	l := answer[host.Load](t, s, host.LoadURL)
	switch {
	case l.CPU == nil || l.CPU.Steal != 1 || l.CPU.IOWait != 4 || l.CPU.Total != 100:
		t.Errorf("processors: %+v", l.CPU)
	case l.Average == nil || l.Average.Fifteen != 0.7:
		t.Errorf("load: %+v", l.Average)
	case l.Memory == nil || l.Memory.SwapTotal-l.Memory.SwapFree != 500000<<10 || l.Memory.MajorFaults != 77 || l.Memory.OOMKills != 3:
		t.Errorf("memory: %+v", l.Memory)
	case l.Disks["sda"].Writes != 300 || l.Disks["sda"].WriteTime != 900 || l.Disks["sda"].BusyTime != 700 || l.Disks["sda"].Weighted != 1000:
		t.Errorf("disks: %+v", l.Disks)
	case l.Links["eth0"] != host.Link{Packets: 300, Errors: 3, Sent: 20000, Received: 10000}:
		t.Errorf("links: %+v", l.Links)
	case l.Pressure["io"].Some.Avg10 != 12.5:
		t.Errorf("pressure: %+v", l.Pressure)
	case l.Files == nil || l.Files.Used != 1500 || l.Conntrack == nil || l.Conntrack.Limit != 65536:
		t.Errorf("files %+v, connections %+v", l.Files, l.Conntrack)
	case l.Writers["100"].Bytes != 4096000 || l.Queued[host.Etcd] != 2.5:
		t.Errorf("writers %+v, queued %+v", l.Writers, l.Queued)
	case l.Quotas["/kubepods/pod1/c1"] != host.Quota{Periods: 50, Throttled: 10, Seconds: 2}:
		t.Errorf("quotas: %+v", l.Quotas)
	}
	if _, ok := l.Quotas["/kubepods/pod1"]; !ok {
		t.Errorf("the pod's own group is not among %+v", l.Quotas)
	}
	if !slices.ContainsFunc(l.Missed, func(m host.Missed) bool { return m.What == "pressure/cpu" }) {
		t.Errorf("what is not there is not said: %+v", l.Missed)
	}

	d := answer[host.Disks](t, s, host.DisksURL)
	if data, ok := d.Data(); !ok || data.Path != "/var/lib/etcd" || data.Size == 0 || data.Mount == "" {
		t.Errorf("the place of etcd's data: %+v", data)
	}
	if d.Etcd == nil || d.Etcd.DB != 11 || d.Etcd.WAL != 6 || d.Etcd.WALFiles != 1 || d.Etcd.Snapshots != 1 || d.Etcd.Snapshot.IsZero() {
		t.Errorf("etcd's data: %+v", d.Etcd)
	}
}

func TestLogsFromTheUsualPlaces(t *testing.T) {
	onLinux(t)
	root := rootOf(t, "node.txtar")
	s := newSource(Config{Root: root}, nil)
	ts := answer[host.Tails](t, s, host.TailsURL)
	tail, _ := ts.Of(host.Etcd)
	if why, line := tail.Why(); why != lastwords.PortTaken || tail.Runs != 2 || len(tail.Lines) != 2 {
		t.Errorf("etcd ended for %q (%s), of %+v", why, line, tail)
	}
	if tail, _ := ts.Of(host.APIServer); tail.Path != "/var/log/kube-apiserver.log" {
		t.Errorf("the API server's log: %+v", tail)
	}
	if _, ok := ts.Of(host.Kubelet); ok || !slices.ContainsFunc(ts.Missed, func(m host.Missed) bool { return m.What == host.KubeletLog }) {
		t.Errorf("the kubelet has no log anywhere, which is not said: %+v", ts.Missed)
	}

	write(t, filepath.Join(root, "var/log/syslog"), []byte("Jan  2 03:00:00 cp-1 kubelet[12]: Error: failed to run Kubelet: running with swap on is not supported\nJan  2 03:00:01 cp-1 cron[9]: kubelet[12]: not its own\n"))
	tail, _ = answer[host.Tails](t, s, host.TailsURL).Of(host.Kubelet)
	if want := "Error: failed to run Kubelet: running with swap on is not supported"; tail.Died() != want || len(tail.Lines) != 1 {
		t.Errorf("the kubelet's last words in the syslog are %q of %q, want %q", tail.Died(), tail.Lines, want)
	}

	z, err := os.Open("../../journal/testdata/compact.journal.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	r, err := gzip.NewReader(z)
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(root, "var/log/journal/0123456789abcdef0123456789abcdef/system.journal"), b)
	tail, _ = answer[host.Tails](t, s, host.TailsURL).Of(host.Kubelet)
	if d := tail.Died(); !strings.HasPrefix(d, `"command failed" err="failed to load kubelet`) || !strings.HasSuffix(d, `no such file or directory"`) {
		t.Errorf("the kubelet's last words in the journal are %q", d)
	}
	if want := "/var/log/journal/0123456789abcdef0123456789abcdef/system.journal"; tail.Path != want {
		t.Errorf("they are of %s, want %s", tail.Path, want)
	}
}

// TestWhatIsNotThereIsAGap holds that nothing that is not there, or is made to
// hang, is taken for well.
func TestWhatIsNotThereIsAGap(t *testing.T) {
	onLinux(t)
	s := newSource(Config{Root: t.TempDir()}, nil)
	for _, url := range []string{host.LoadURL, host.DisksURL, host.ContainersURL, "host:/nonsense", "kube:/version"} {
		r, err := s.Fetch(t.Context(), collectors.Request{Verb: collectors.Get, URL: url})
		var gap *collectors.Gap
		if err == nil {
			b, _ := io.ReadAll(r.Body)
			if url == host.DisksURL {
				continue // the folder itself is on a disk
			}
			t.Errorf("%s of an empty machine: %s", url, b)
		} else if !errors.As(err, &gap) {
			t.Errorf("%s: %v is no gap", url, err)
		}
	}
	if n := answer[host.Node](t, s, host.NodeURL); n.IsControlPlane() || len(n.Missed) == 0 {
		t.Errorf("the node of an empty machine: %+v", n)
	}
}

// TestReadingANodeTakesLittleMemory holds that all answers together, of a node
// with long logs and many processes, need less than what ktriage promises.
func TestReadingANodeTakesLittleMemory(t *testing.T) {
	onLinux(t)
	root := rootOf(t, "node.txtar")
	for _, r := range host.Components {
		path := filepath.Join(root, "var/log/pods/kube-system_"+string(r)+"-cp-1_abc", string(r), "5.log")
		line := []byte("2026-01-02T03:04:00.000000Z stderr F E0102 03:04:00.000000 1 x.go:1] something failed, and here is a line about it\n")
		write(t, path, bytes.Repeat(line, 16<<20/len(line)))
	}
	for pid := 1000; pid < 3000; pid++ {
		dir := filepath.Join(root, "proc", strconv.Itoa(pid))
		write(t, filepath.Join(dir, "cmdline"), []byte("sleep\x00"+strings.Repeat("x", 2000)))
		write(t, filepath.Join(dir, "io"), []byte("write_bytes: 4096\n"))
		write(t, filepath.Join(dir, "stat"), []byte("1 (sleep) S 1 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 5 0 0\n"))
	}
	s := newSource(Config{Root: root}, nil)
	// Not all that was ever allocated: the race detector empties every sync.Pool,
	// and regexp alone then allocates a gigabyte that is garbage at once.
	held := heapWatch(t)
	for _, url := range []string{host.NodeURL, host.LoadURL, host.DisksURL, host.FilesURL, host.TailsURL, host.KernelURL, "log:/signatures"} {
		answer[json.RawMessage](t, s, url)
	}
	if got, most := held(), uint64(100<<20); got > most {
		t.Errorf("up to %d MB were held at a time, want under %d", got>>20, most>>20)
	}
}

// heapWatch watches the heap until the function that it returns is called, which
// tells the most bytes that objects took above what they took before.
func heapWatch(t testing.TB) func() uint64 {
	t.Helper()
	percent := debug.SetGCPercent(20) // so that little of what is measured is garbage
	runtime.GC()
	read := func() uint64 {
		m := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
		metrics.Read(m)
		return m[0].Value.Uint64()
	}
	before, most := read(), uint64(0)
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		tick := time.NewTicker(time.Millisecond)
		defer tick.Stop()
		for {
			most = max(most, read())
			select {
			case <-stop:
				return
			case <-tick.C:
			}
		}
	}()
	return func() uint64 {
		close(stop)
		<-stopped
		debug.SetGCPercent(percent)
		return max(most, before) - before
	}
}

// In a cgroup namespace, the kernel writes paths relative to ktriage's own cgroup.
func TestCgroupsOutsideTheNamespace(t *testing.T) {
	const etcd = "/kubepods.slice/burstable.slice/pod1.slice/etcd.scope"
	s := sourceWith(t, map[string]string{
		"proc/7/cgroup":    "0::/../../pod1.slice/etcd.scope\n",
		"proc/8/cgroup":    "0::/../../../../system.slice/kubelet.service\n",
		"proc/self/cgroup": "0::/\n",
		"sys/fs/cgroup" + etcd + "/memory.events":                  "oom_kill 3\n",
		"sys/fs/cgroup/system.slice/kubelet.service/memory.events": "oom_kill 0\n",
	})
	for pid, want := range map[string]string{"7": etcd, "8": "/system.slice/kubelet.service"} {
		var p host.Process
		if s.group(&p, filepath.Join(s.config.Proc, pid)); p.Cgroup != want || p.Shares != want || p.Kills == nil {
			t.Errorf("got %+v, want the cgroup %s with its kills", p, want)
		}
	}
}
