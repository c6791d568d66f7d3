package etcdnode

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
)

const manifest = `{apiVersion: v1, kind: Pod, metadata: {name: etcd}, spec: {
  volumes: [{name: v, hostPath: {path: /etcd}}],
  containers: [{name: etcd, image: etcd, volumeMounts: [{name: v, mountPath: /v}],
    command: [etcd, --name=a, --data-dir=/v, --peer-cert-file=/v/peer.crt, "--initial-advertise-peer-urls=https://a:2380"]}]}}`

func TestObstacles(t *testing.T) {
	public, key, _ := ed25519.GenerateKey(nil)
	certificate := func(left time.Duration) string {
		c := &x509.Certificate{NotAfter: time.Now().Add(left)}
		der, err := x509.CreateCertificate(rand.Reader, c, c, public, key)
		if err != nil {
			t.Fatal(err)
		}
		return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	}
	for _, tt := range []struct{ file, content, want string }{
		{"/proc/7/comm", "kubelet\n", ""},
		{"/proc/1/comm", "systemd\n", "kubelet is not running"},
		{staticetcd.ManifestDir + "/.etcd.yaml.swp", manifest, ""},
		{staticetcd.Manifest + ".bak", manifest, "also defines the etcd pod"},
		{"/etcd/peer.crt", certificate(-time.Hour), "/etcd/peer.crt expired"},
		{staticetcd.Manifest, strings.Replace(manifest, "--data-dir=/v,", "--data-dir=/v/data, --wal-dir=/v/,", 1), "a volume is mounted at /v,"},
		{staticetcd.Manifest, strings.Replace(manifest, "--data-dir=/v,", "--data-dir=/v/data, --wal-dir=/v/wal,", 1), ""},
		{staticetcd.Manifest, strings.Replace(manifest, "peer.crt", "typo.crt", 1), "typo.crt: no such file"},
	} {
		root := Root(t.TempDir())
		for _, f := range [][2]string{{staticetcd.Manifest, manifest}, {"/etcd/peer.crt", certificate(time.Hour)}, {tt.file, tt.content}} {
			path := root.Path(f[0])
			if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(f[1]), 0o600)); err != nil {
				t.Fatal(err)
			}
		}
		node, err := root.Inspect()
		if got := strings.Join(node.Obstacles, "; "); err != nil || !strings.Contains(got, tt.want) || tt.want == "" && got != "" {
			t.Errorf("%s: got %q, %v; want %q", tt.file, got, err, tt.want)
		}
	}
}

func TestRecoveryIsOnlyForTheMainEtcd(t *testing.T) {
	pod := func(name, command string) string {
		return strings.NewReplacer("{name: etcd}", "{name: "+name+"}", "[etcd,", "["+command+",").Replace(manifest)
	}
	for servers, want := range map[string]error{"https://a:2379": nil, "https://a:2479": ErrNotMain} {
		root := Root(t.TempDir())
		for name, command := range map[string]string{
			"etcd":           `etcd, "--advertise-client-urls=https://a:2379"`,
			"second":         `etcd, "--advertise-client-urls=https://a:2479"`,
			"kube-apiserver": `kube-apiserver, "--etcd-servers=` + servers + `"`,
		} {
			path := root.Path(staticetcd.ManifestDir + "/" + name + ".yaml")
			if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(pod(name, command)), 0o600)); err != nil {
				t.Fatal(err)
			}
		}
		if node, err := root.Inspect(); !errors.Is(err, want) || (err == nil && strings.Join(node.OtherPods, ",") != "second") {
			t.Errorf("%s: got other pods %q and %v, want %v", servers, node.OtherPods, err, want)
		}
	}
}

func TestRecoveryRefusesAManifestThatEtcdServiceHasReplaced(t *testing.T) {
	for servers, want := range map[string]error{"https://a:2379": nil, "https://a:12379": ErrNotMain} {
		root := Root(t.TempDir())
		for name, content := range map[string]string{
			staticetcd.Manifest: strings.Replace(manifest, "[etcd,", `[etcd, "--advertise-client-urls=https://a:2379",`, 1),
			staticetcd.ManifestDir + "/kube-apiserver.yaml": strings.NewReplacer(
				"{name: etcd}", "{name: kube-apiserver}", "[etcd,", `[kube-apiserver, "--etcd-servers=`+servers+`",`).Replace(manifest),
			"/etc/systemd/system/multi-user.target.wants/etcd.service": "",
		} {
			path := root.Path(name)
			if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600)); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := root.Inspect(); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", servers, err, want)
		}
	}
}
