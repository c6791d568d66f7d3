package machine

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/collectors/logs"
)

func TestAServerOfK3s(t *testing.T) {
	onLinux(t)
	root := rootOf(t, "k3s.txtar")
	s := newSource(Config{Root: root}, nil)
	n := answer[host.Node](t, s, host.NodeURL)
	if n.Service == nil || n.Service.Role != host.K3s || n.Service.Port != "7443" || !n.IsControlPlane() {
		t.Fatalf("the service: %+v", n.Service)
	}
	if len(n.Processes) > 0 {
		t.Errorf("an agent is taken for a server: %+v", n.Processes)
	}
	// What etcd within k3s goes by is in its configuration.
	if got := n.Flag(host.Etcd, "peer-cert-file", ""); got != "/var/lib/rancher/k3s/server/tls/etcd/peer-server-client.crt" {
		t.Errorf("etcd's peer-cert-file: %q of %q", got, n.Args(host.Etcd))
	}
	d := answer[host.Disks](t, s, host.DisksURL)
	if data, ok := d.Data(); !ok || data.Path != "/var/lib/rancher/k3s/server/db/etcd" || d.Etcd == nil || d.Etcd.DB != 11 {
		t.Errorf("the place of etcd's data: %+v, %+v", data, d.Etcd)
	}
	ends := answer[host.Tails](t, s, host.TailsURL)
	tail, _ := ends.Of(host.K3s)
	if cause, line := tail.End(); cause != lastwords.NoSpace || !strings.HasPrefix(line, "starting kubernetes: ") {
		t.Errorf("its last words: %q, %q of %q", cause, line, tail.Lines)
	}
	sigs := answer[logs.Tally](t, s, "log:/signatures")
	if len(sigs.Logs) != 1 || sigs.Logs[0].Name != "k3s" || len(sigs.Logs[0].Hits) == 0 {
		t.Errorf("what its log tells of: %+v", sigs)
	}
}

// TestServices holds that control-plane nodes are told from others, and what runs them.
func TestServices(t *testing.T) {
	onLinux(t)
	for _, tc := range []struct {
		name, files string // names of files, and what is in them
		want        host.Role
		port, data  string
	}{
		{"a server of k3s with SQLite", "var/lib/rancher/k3s/server/tls/.keep var/lib/rancher/k3s/server/db/state.db", host.K3s, "6443", "/var/lib/rancher/k3s/server/db"},
		{"an agent of k3s", "var/lib/rancher/k3s/agent/kubelet.kubeconfig etc/rancher/k3s/config.yaml=data-dir:", "", "", ""},
		{"k3s with its files elsewhere", "etc/rancher/k3s/config.yaml=data-dir:/srv/k3s srv/k3s/server/tls/.keep", host.K3s, "6443", "/srv/k3s/server/db"},
		{"a server of RKE2", "var/lib/rancher/rke2/server/tls/.keep var/lib/rancher/rke2/server/db/etcd/member/.keep", host.RKE2, "", ""},
		{"a controller of k0s", "var/lib/k0s/pki/server.crt var/lib/k0s/etcd/member/.keep", host.K0s, "", ""},
		{"a worker of k0s", "var/lib/k0s/kubelet.conf", "", "", ""},
		{"MicroK8s", "var/snap/microk8s/current/args/kube-apiserver=--secure-port=17443", host.Kubelite, "17443", "/var/snap/microk8s/current/var/kubernetes/backend"},
		{"a worker of MicroK8s", "var/snap/microk8s/current/args/kube-apiserver var/snap/microk8s/current/var/lock/clustered.lock", "", "", ""},
		{"kubeadm", "etc/kubernetes/pki/apiserver.crt", "", "", ""},
	} {
		root := t.TempDir()
		for f := range strings.FieldsSeq(tc.files) {
			name, text, _ := strings.Cut(f, "=")
			write(t, filepath.Join(root, name), []byte(strings.ReplaceAll(text, ":/", ": /")))
		}
		got := newSource(Config{Root: root}, nil).service()
		if tc.want == "" {
			if got != nil {
				t.Errorf("%s: taken for %+v", tc.name, got)
			}
			continue
		}
		if got == nil || got.Role != tc.want || got.Port != tc.port || got.Data != tc.data {
			t.Errorf("%s: got %+v, want %s, port %q, data %q", tc.name, got, tc.want, tc.port, tc.data)
		}
	}
}

func TestWhatK0sStartsIsHeardThroughIt(t *testing.T) {
	onLinux(t)
	root := t.TempDir()
	write(t, filepath.Join(root, "var/lib/k0s/pki/server.crt"), nil)
	write(t, filepath.Join(root, "proc/stat"), []byte("btime 1\n"))
	write(t, filepath.Join(root, "var/log/syslog"), []byte(`Jan  2 03:04:05 c k0s[9]: time="2026-01-02 03:04:05" level=info msg="E0102 03:04:05.123456      38 run.go:72] \"command failed\" err=\"listen tcp 0.0.0.0:6443: bind: address already in use\"" component=kube-apiserver stream=stderr
Jan  2 03:04:06 c k0s[9]: time="2026-01-02 03:04:06" level=info msg="respawning in 5s" component=etcd
`))
	s := newSource(Config{Root: root}, nil)
	tail, _ := answer[host.Tails](t, s, host.TailsURL).Of(host.APIServer)
	if cause, _ := tail.Why(); cause != lastwords.PortTaken || len(tail.Lines) != 1 {
		t.Errorf("the API server's last words: %+v", tail)
	}
}

func TestEtcdGoesByItsConfigurationFile(t *testing.T) {
	onLinux(t)
	root := t.TempDir()
	write(t, filepath.Join(root, "etc/kubernetes/manifests/etcd.yaml"), []byte(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"etcd"},"spec":{
		"containers":[{"name":"etcd","image":"x","command":["etcd"],"args":["--config-file=/etc/etcd.yaml"],"volumeMounts":[{"name":"c","mountPath":"/etc"}]}],
		"volumes":[{"name":"c","hostPath":{"path":"/srv"}}]}}`))
	write(t, filepath.Join(root, "srv/etcd.yaml"), []byte("data-dir: /srv/data\nclient-transport-security: {client-cert-auth: true}\nlog-outputs: [stderr]\n"))
	write(t, filepath.Join(root, "proc/stat"), []byte("btime 1\n"))
	n := answer[host.Node](t, newSource(Config{Root: root}, nil), host.NodeURL)
	want := []string{"etcd", "--client-cert-auth=true", "--data-dir=/srv/data", "--config-file=/etc/etcd.yaml"}
	if got := n.Args(host.Etcd); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheKubeletOfRKE2WritesToAFile(t *testing.T) {
	onLinux(t)
	root := t.TempDir()
	write(t, filepath.Join(root, "var/lib/rancher/rke2/server/tls/ca.crt"), nil)
	write(t, filepath.Join(root, "var/lib/kubelet/x"), nil)
	write(t, filepath.Join(root, "proc/stat"), []byte("btime 1\n"))
	day := time.Now().AddDate(0, 0, -2).Format("0102")
	write(t, filepath.Join(root, "var/lib/rancher/rke2/agent/logs/kubelet.log"), []byte("E"+day+" 03:04:05.123456      38 run.go:72] \"command failed\" err=\"no memory cgroup\"\n"))
	tail, _ := answer[host.Tails](t, newSource(Config{Root: root}, nil), host.TailsURL).Of(host.Kubelet)
	if age := time.Since(tail.Last); len(tail.Lines) != 1 || age < 0 || age > 367*24*time.Hour {
		t.Errorf("got %+v, whose lines have no year", tail)
	}
}

func TestTheLastDropInDecides(t *testing.T) {
	const dropIns = "etc/rancher/k3s/config.yaml.d/"
	x := sourceWith(t, map[string]string{
		"etc/rancher/k3s/config.yaml": "data-dir: /old\nhttps-listen-port: 7443 # behind a proxy\nnode-ip:\n- 192.0.2.1\n",
		dropIns + "10-first.yml":      "data-dir: /older\n",
		dropIns + "50-rancher.yaml":   `{"data-dir": "/srv/k3s", "node-label": ["a=b"]}`,
		dropIns + "90-off.yaml.bak":   "data-dir: /off\n",
		"srv/k3s/server/tls/.keep":    "",
	}).service()
	if x == nil || x.Home != "/srv/k3s" || x.HomeFrom != "/"+dropIns+"50-rancher.yaml" || x.Port != "7443" || x.Address != "192.0.2.1" {
		t.Errorf("got %+v", x)
	}
}

func TestCopiesOfAManifestAndTheEndpoint(t *testing.T) {
	onLinux(t)
	root := t.TempDir()
	const pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: etcd}\nspec: {containers: [{name: etcd, image: x, command: [etcd]}]"
	for name, text := range map[string]string{
		"manifests/etcd.bak":  "# before the upgrade\n" + pod + "}",
		"manifests/etcd.old":  pod + ", hostNetwork: true}",
		"manifests/etcd.yaml": pod + "}",
		"admin.conf":          "clusters: [{cluster: {server: 'https://10.0.0.9:8443'}}]",
	} {
		write(t, filepath.Join(root, "etc/kubernetes", name), []byte(text))
	}
	write(t, filepath.Join(root, "proc/stat"), []byte("btime 1\n"))
	s := newSource(Config{Root: root}, nil)
	var got []int
	for _, m := range answer[host.Node](t, s, host.NodeURL).Manifests {
		got = append(got, m.Variant)
	}
	if want := []int{1, 2, 1}; !slices.Equal(got, want) {
		t.Errorf("got variants %v, want %v", got, want)
	}
	if got := answer[host.Files](t, s, host.FilesURL).Endpoint; got != "10.0.0.9:8443" {
		t.Errorf("got endpoint %q", got)
	}
}

func TestAnEmptiedDataDirectory(t *testing.T) {
	onLinux(t)
	const (
		etcd = `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"etcd"},"spec":{"volumes":[{"name":"d","hostPath":{"path":"/srv/etcd"}}],
			"containers":[{"name":"etcd","image":"x","command":["etcd","--data-dir=/data"],"volumeMounts":[{"name":"d","mountPath":"/data"}]}]}}`
		api = `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"kube-apiserver"},"spec":{
			"containers":[{"name":"a","image":"x","command":["kube-apiserver","--etcd-servers=https://127.0.0.1:2379"]}]}}`
	)
	for name, c := range map[string]struct{ manifest, file, want string }{
		"no directory":                     {etcd, "var/lib/etcd/member/snap/db", "/srv/etcd"},
		"an unmounted disk":                {etcd, "srv/etcd/.keep", "/srv/etcd"},
		"a database":                       {etcd, "srv/etcd/member/snap/db", ""},
		"only a WAL":                       {etcd, "srv/etcd/member/wal/0.wal", ""},
		"no manifest, and an empty one":    {api, "var/lib/etcd/.keep", "/var/lib/etcd"},
		"no manifest, and data of its own": {api, "srv/etcd/member/snap/db", ""},
	} {
		root := t.TempDir()
		write(t, filepath.Join(root, "etc/kubernetes/manifests/a.yaml"), []byte(c.manifest))
		write(t, filepath.Join(root, c.file), nil)
		s, got := newSource(Config{Root: root}, nil), ""
		if data := s.emptied(s.node()); data != nil {
			got = data.Path
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestANodeAfterKubeadmReset(t *testing.T) {
	onLinux(t)
	for file, want := range map[string]string{
		"var/lib/other":               "/var/lib/etcd",
		"var/lib/etcd/member/snap/db": "",
		"etc/kubernetes/kubelet.conf": "", // its disk may only be unmounted
	} {
		root := t.TempDir()
		write(t, filepath.Join(root, file), nil)
		if err := os.MkdirAll(filepath.Join(root, "var/lib/etcd"), 0o700); err != nil {
			t.Fatal(err)
		}
		if got := newSource(Config{Root: root}, nil).resetDataDir(host.Node{}); got != want {
			t.Errorf("with %s: got %q, want %q", file, got, want)
		}
	}
}

func TestEtcdWithoutADataDirFlagUsesItsWorkingDirectory(t *testing.T) {
	onLinux(t)
	root, proc := t.TempDir(), t.TempDir()
	write(t, filepath.Join(root, "srv/infra1.etcd/member/snap/db"), nil)
	write(t, filepath.Join(proc, "7/cmdline"), nil)
	if err := os.Symlink("/srv", filepath.Join(proc, "7/cwd")); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"infra1": "/srv/infra1.etcd", "infra2": ""} {
		n := host.Node{Processes: []host.Process{{PID: 7, Role: host.Etcd, Args: []string{"etcd", "--name=" + name}}}}
		if got := newSource(Config{Root: root, Proc: proc}, nil).dataDir(n); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
