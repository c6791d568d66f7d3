package machine

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors/host"
)

// sourceWithFiles returns the source of a node that has only some files.
func sourceWithFiles(t *testing.T, files map[string]string) *Source {
	t.Helper()
	root := t.TempDir()
	for name, text := range files {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return newSource(Config{Root: root}, nil)
}

func TestResolverFindsTheServersBehindALocalOne(t *testing.T) {
	got := sourceWithFiles(t, map[string]string{
		"var/lib/kubelet/config.yaml":            "kind: KubeletConfiguration\n",
		"etc/resolv.conf":                        "# nameserver 192.0.2.1\nnameserver 127.0.1.1\n",
		"run/systemd/resolve/resolv.conf":        "nameserver ::1\n",
		"run/NetworkManager/no-stub-resolv.conf": "nameserver 192.0.2.53\n",
	}).resolver(host.Node{})
	want := &host.Resolver{Path: "/etc/resolv.conf", Loopback: "127.0.1.1", Upstream: "/run/NetworkManager/no-stub-resolv.conf", Configurable: true}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestResolverFindsAFileInPlaceOfAMissingOne(t *testing.T) {
	for server, want := range map[string]string{"192.0.2.53": "/etc/resolv.conf", "127.0.0.53": ""} {
		got := sourceWithFiles(t, map[string]string{
			"var/lib/kubelet/config.yaml": "resolvConf: /run/systemd/resolve/resolv.conf\n", "etc/resolv.conf": "nameserver " + server + "\n",
		}).resolver(host.Node{})
		if got == nil || !got.Missing || got.Upstream != want {
			t.Errorf("with %s: got %+v, want a missing file and %q in its place", server, got, want)
		}
	}
}
