package machine

import (
	"encoding/base64"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors/host"
)

// sourceWith returns a node that has only the given files.
func sourceWith(t *testing.T, files map[string]string) *Source {
	root := t.TempDir()
	for name, text := range files {
		write(t, filepath.Join(root, name), []byte(text))
	}
	return newSource(Config{Root: root}, nil)
}

func apiServerManifest(flags string) string {
	return `{apiVersion: v1, kind: Pod, metadata: {name: kube-apiserver}, spec: {
  containers: [{name: kube-apiserver, image: i, command: [kube-apiserver, ` + flags + `],
    resources: {limits: {cpu: 2, memory: 100Mi}},
    volumeMounts: [{name: a, mountPath: /in}, {name: b, mountPath: /tmp}]}],
  volumes: [{name: a, hostPath: {path: /out}}, {name: b, emptyDir: {}}]}}`
}

func TestFilesNamedInFlags(t *testing.T) {
	s := sourceWith(t, map[string]string{
		defaultManifests + "/a.yaml": apiServerManifest(`--kubeconfig=/in/k.conf, --tracing-config-file=/in/trcae.yaml,
    --audit-policy-file=/input.yaml, --authorization-config=/in/dir, --token-auth-file=/in/empty,
    --log-file=/in/log, --audit-log-path=/in/audit, --oidc-ca-file=/tmp/ca`),
		"out/k.conf":     "clusters: [{cluster: {server: 'https://user:secret@cp-1:6444'}}]",
		"out/trace.yaml": "x", "input.yaml": "x", "out/dir/x": "x", "out/empty": "",
	})
	const r = host.APIServer
	want := []host.File{
		{Role: r, Flag: "kubeconfig", Path: "/out/k.conf", Server: "cp-1:6444"},
		{Role: r, Flag: "tracing-config-file", Path: "/out/trcae.yaml", Missing: true, Similar: "/out/trace.yaml"},
		{Role: r, Flag: "audit-policy-file", Path: "/input.yaml", Unmounted: true},
		{Role: r, Flag: "authorization-config", Path: "/out/dir", Directory: true},
		{Role: r, Flag: "token-auth-file", Path: "/out/empty", Empty: true},
	}
	got := s.files().Named
	for i, f := range got {
		if f.Modified.IsZero() != (f.Missing || f.Directory) {
			t.Errorf("%s: got the mtime %v", f.Path, f.Modified)
		}
		got[i].Modified = time.Time{}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if m, _ := s.node().Manifest(r); m.MemoryLimit != "100Mi" {
		t.Errorf("got memory limit %q, want 100Mi", m.MemoryLimit)
	}
}

func TestTokenKeysKeepsOnlyKeyIDs(t *testing.T) {
	const id = "ungWv48Bz-pBQUDeXa4iI7ADYaOWF3qctBD_YfIAFa0" // SHA-256 of "abc"
	const token = "/volumes/kubernetes.io~projected/kube-api-access-x/token"
	signedBy := func(kid string) string {
		return base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"RS256","kid":"`+kid+`"}`)) + ".claims.signature"
	}
	got, gap := sourceWith(t, map[string]string{
		defaultManifests + "/a.yaml": apiServerManifest("--service-account-key-file=/in/sa.pub"),
		"out/sa.pub":                 "-----BEGIN PUBLIC KEY-----\nYWJj\n-----END PUBLIC KEY-----\n",
		kubeletPods + "/a" + token:   signedBy(id),
		kubeletPods + "/b" + token:   signedBy("old"),
		kubeletPods + "/c" + token:   "not a token",
	}).tokenKeys()
	want := host.TokenKeys{
		File: "/out/sa.pub", Modified: got.Modified, Trusted: []string{id}, Pods: map[string]int{id: 1, "old": 1},
	}
	if diff := cmp.Diff(want, got); gap != nil || diff != "" {
		t.Errorf("gap %v (-want +got):\n%s", gap, diff)
	}
}

func TestInitializedIgnoresRestoredAndCopiedData(t *testing.T) {
	const regular = "0000000000000002-0000000000002711.snap"
	for _, tt := range []struct {
		name, wal, snap string
		age             time.Duration
		want            bool
	}{
		{"new", firstWAL, "db", 0, true},
		{"new, with a later snapshot", firstWAL, regular, time.Hour, true},
		{"copied", firstWAL, regular, 0, false},
		{"restored", firstWAL, "0000000000000001-0000000000000001.snap", time.Hour, false},
		{"first WAL purged", "wal/0000000000000007-00000000000a0000.wal", "db", 0, false},
	} {
		member := sourceWith(t, map[string]string{tt.wal: "", "snap/" + tt.snap: ""}).config.Root
		snaps, _ := os.ReadDir(filepath.Join(member, "snap"))
		if got := !initialized(member, time.Now().Add(-tt.age), snaps, true).IsZero(); got != tt.want {
			t.Errorf("%s: got %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestNodeNameComesFromTheKubeletCertificate(t *testing.T) {
	const cert = `-----BEGIN CERTIFICATE-----
MIIBWzCCAQ2gAwIBAgIUdL6fO34NXtUbCPYrl6K8HH4/F2gwBQYDK2VwMCMxITAf
BgNVBAMMGHN5c3RlbTpub2RlOmNwLTEuZXhhbXBsZTAeFw0yNjEyMjUwMTEwMzJa
Fw0zNjEyMjIwMTEwMzJaMCMxITAfBgNVBAMMGHN5c3RlbTpub2RlOmNwLTEuZXhh
bXBsZTAqMAUGAytlcAMhAG/UA1IPE3mxKlhXNzE6S0VnNsDHstXCyKsVXQxiQQSw
o1MwUTAdBgNVHQ4EFgQUla8RlBvSZfpIKbsq+vQY22bdGGQwHwYDVR0jBBgwFoAU
la8RlBvSZfpIKbsq+vQY22bdGGQwDwYDVR0TAQH/BAUwAwEB/zAFBgMrZXADQQDD
Zs5k6k9dBbY/GYTKyHuBxfx3YzXnnTwQDpJYt9Gzq5EgXHxp27sjkkj0e54OmF7K
eq7Sju/Hc1DVLX2emS4D
-----END CERTIFICATE-----
`
	s := sourceWith(t, map[string]string{"etc/hostname": "CP-1", "var/lib/kubelet/pki/kubelet-client-current.pem": cert})
	if got, want := s.name(), "cp-1.example"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnEtcdRestartIsNotAnInitialization(t *testing.T) {
	s := sourceWith(t, map[string]string{"data/member/" + firstWAL: "", "data/member/snap/db": ""})
	if err := os.Chtimes(s.at("/data/member"), time.Time{}, time.Now().Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
	var d host.Disks
	if s.etcdData(&d, "/data"); d.Etcd.Initialized.After(time.Now()) {
		t.Errorf("got %s, the directory's mtime", d.Etcd.Initialized)
	}
}
