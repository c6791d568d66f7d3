package machine

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/journal"
)

func minutesAgo(n int) time.Time { return time.Now().Add(-time.Duration(n) * time.Minute) }

func writeDated(t *testing.T, root string, files ...datedFile) {
	t.Helper()
	for _, f := range files {
		write(t, root+f.path, []byte(f.text))
		if err := os.Chtimes(root+f.path, time.Time{}, time.Now().Add(-f.age)); err != nil {
			t.Fatal(err)
		}
	}
}

func TestARestartBetweenACopyAndTheDamageIsATrace(t *testing.T) {
	const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"
	config := host.Version{Role: host.Kubelet, Type: host.KubeletFile, Path: "/var/lib/kubelet/config.yaml"}
	dropIn := host.Version{Role: host.Kubelet, Type: host.UnitFile, Path: "/etc/systemd/system/kubelet.service.d/20-a.conf"}
	policy := host.Version{Role: host.APIServer, Type: host.ComponentFile, Path: "/etc/kubernetes/audit.yaml"}
	inUse := []host.Version{config, dropIn, policy, {Role: host.APIServer, Type: host.ManifestFile, Path: manifest}}
	// The copy is 60 minutes old, and the file was emptied 10 minutes ago.
	for name, tt := range map[string]struct {
		file           host.Version
		starts         []int // minutes ago, as the next two are
		booted, edited int   // the edit is of the main configuration
		want           bool
	}{
		"no restart":                           {config, []int{100}, 500, 500, false},
		"a restart":                            {config, []int{100, 30, 9}, 500, 500, true},
		"only the crash loop":                  {config, []int{100, 9, 8}, 500, 500, false},
		"a reboot":                             {config, []int{100, 30}, 31, 500, false},
		"a restart before a reboot":            {config, []int{40, 30}, 31, 500, true},
		"a restart for the main configuration": {dropIn, []int{100, 30}, 500, 31, false},
		"another restart after that":           {dropIn, []int{100, 30, 20}, 500, 31, true},
		"a new container":                      {policy, []int{100, 30}, 500, 500, true},
		"a new container for the manifest":     {policy, []int{100, 30}, 500, 31, false},
	} {
		root := t.TempDir()
		edited := time.Duration(tt.edited) * time.Minute
		writeDated(t, root, datedFile{config.Path, "a", edited}, datedFile{manifest, "a", edited}, datedFile{tt.file.Path, "", 10 * time.Minute})
		n := host.Node{Uptime: float64(tt.booted * 60), Manifests: []host.Manifest{{Role: host.APIServer, Path: manifest}}}
		search := newSource(Config{Root: root}, nil).searchTraces(n)
		for _, start := range tt.starts {
			for match, text := range map[string]string{
				"UNIT=kubelet.service": "Started kubelet.service - kubelet: The Kubernetes Node Agent.",
				runtimeLog:             `level=info msg="CreateContainer within sandbox \"0a\" for container &ContainerMetadata{Name:kube-apiserver,Attempt:1,}"`,
			} {
				search.entries[match] = append(search.entries[match], journal.Entry{At: minutesAgo(start), Text: text})
			}
		}
		if got := search.of(tt.file, inUse).Since(minutesAgo(60)); (got != nil) != tt.want {
			t.Errorf("%s: got the trace %v", name, got)
		}
	}
}

func TestOnlyAnotherUIDIsATraceOfAManifest(t *testing.T) {
	first, second := strings.Repeat("a", 32), strings.Repeat("b", 32)
	for _, format := range []string{
		`msg="RunPodSandbox for &PodSandboxMetadata{Name:POD,Uid:HASH,Namespace:kube-system,Attempt:0,}"`,
		`msg="RunPodSandbox for name:\"POD\"  uid:\"HASH\"  namespace:\"kube-system\""`,
	} {
		started := func(minutes int, pod, uid string) journal.Entry {
			return journal.Entry{At: minutesAgo(minutes), Text: strings.NewReplacer("POD", pod, "HASH", uid).Replace(format)}
		}
		search := newSource(Config{Root: t.TempDir()}, nil).searchTraces(host.Node{Name: "cp-1"})
		edited := started(20, "etcd-cp-1", second)
		search.entries[runtimeLog] = []journal.Entry{
			started(50, "etcd-cp-1", first), started(40, "etcd-events-cp-1", second), started(30, "etcd-cp-1", first), edited, started(10, "etcd-cp-1", second),
		}
		if got := search.newPods(host.Etcd); len(got) != 1 || !got[0].At.Equal(edited.At) || got[0].Kind != host.NewPodTrace {
			t.Errorf("%s: got %v, want only the start at %s", format, got, edited.At)
		}
	}
}

func TestAManifestMayHaveBeenEditedUnlessTheRuntimeIsContainerd(t *testing.T) {
	const folder = "/etc/kubernetes/manifests"
	for socket, want := range map[string]bool{"/run/containerd/containerd.sock": false, "/var/run/crio/crio.sock": true, "/run/cri-dockerd.sock": true} {
		root := t.TempDir()
		writeDated(t, root, datedFile{kubeletFiles[0], "containerRuntimeEndpoint: unix://" + socket + "\n", 0}, datedFile{folder + "/.keep", "", 0})
		s, n := newSource(Config{Root: root}, nil), host.Node{Name: "cp-1", Folder: folder}
		n.LostManifests = s.searchTraces(n).ofManifests([]host.Role{host.Etcd})
		if got := n.ManifestTraces(host.Etcd).Since(minutesAgo(60)); (got != nil) != want {
			t.Errorf("%s: got the trace %v for an old copy", socket, got)
		}
		if got := n.ManifestTraces(host.Etcd).Since(s.lastWrite(folder)); got != nil {
			t.Errorf("%s: got the trace %v for the file that was moved away", socket, got)
		}
	}
}

func TestAFileThatWasCreatedBeforeItsDamageIsATrace(t *testing.T) {
	const file = "/etc/cni/net.d/10-a.conflist"
	root := t.TempDir()
	for modified, want := range map[time.Duration]int{0: 0, time.Minute: 1} {
		writeDated(t, root, datedFile{file, "", -modified})
		if birthTime(root + file).IsZero() {
			t.Skip("the file system has no birth times")
		}
		if got := newSource(Config{Root: root}, nil).searchTraces(host.Node{}).rewrite(file); len(got) != want {
			t.Errorf("modified %s after its creation: got %v", modified, got)
		}
	}
}

func TestAMovedFileIsFoundByItsNameAndKind(t *testing.T) {
	const runtime = "version = 2\n[plugins.\"io.containerd.grpc.v1.cri\"]\n"
	root := t.TempDir()
	writeDated(t, root,
		datedFile{"/etc/kubernetes/admin.conf", "", 0}, datedFile{"/etc/cni/net.d/.keep", "", 0},
		datedFile{"/usr/lib/systemd/system/containerd.service", "[Service]\nExecStart=/usr/bin/containerd\n", time.Hour},
		datedFile{"/root/config.toml", runtime, time.Hour}, datedFile{"/tmp/config.toml", "title = \"a blog\"\n", 0},
		datedFile{"/root/10-a.conflist", `{"cniVersion": "1.0.0"}`, time.Hour})
	files := newSource(Config{Root: root}, nil).files()
	i := slices.IndexFunc(files.Versions, func(v host.Version) bool { return v.Type == host.RuntimeFile })
	if b := files.Versions[i].Backup; b == nil || b.Path != "/root/config.toml" {
		t.Errorf("got the backup %+v, want the one in /root", b)
	} else if text, _ := files.Text(b.Digest); text != runtime {
		t.Errorf("got the text %q of the backup", text)
	}
	if got := files.Directories; len(got) != 1 || got[0].Path != "/etc/cni/net.d" || got[0].Copies[0].Path != "/root/10-a.conflist" {
		t.Errorf("got %+v, want the copy of the CNI configuration", got)
	}
}

func TestTheCorrectionOfALogDirectoryThatIsInUseIsRefused(t *testing.T) {
	for dir, want := range map[string]bool{"/data": true, "/unused": false} {
		root := t.TempDir()
		v := host.Version{Role: host.Kubelet, Type: host.KubeletFile, Path: "/var/lib/kubelet/config.yaml"}
		writeDated(t, root, datedFile{"/data/orders", "", 0}, datedFile{v.Path, "kind: KubeletConfiguration\n podLogsDir: " + dir + "\n", 0})
		newSource(Config{Root: root}, nil).readVersion(&v)
		if v.Correction == nil || v.Correction.Forecast.IsRefused != want {
			t.Errorf("%s: got %+v", dir, v.Correction)
		}
	}
}

func TestACopyThatWasTouchedAfterTheLossIsAsOldAsItsContent(t *testing.T) {
	const lost, copied = "/var/lib/kubelet/config.yaml", "/root/config.yaml.bak"
	root := t.TempDir()
	writeDated(t, root, datedFile{"/var/lib/kubelet/other", "", 0}, datedFile{copied, "a", time.Hour})
	s := newSource(Config{Root: root}, nil)
	if got := s.savedBefore(copied, lost); got.Before(minutesAgo(1)) {
		t.Errorf("moved at the time of the loss: got %s", got)
	}
	if err := os.Chtimes(root+"/var/lib/kubelet", time.Time{}, minutesAgo(10)); err != nil {
		t.Fatal(err)
	}
	if got := s.savedBefore(copied, lost); got.After(minutesAgo(59)) {
		t.Errorf("moved after the loss: got %s", got)
	}
}
