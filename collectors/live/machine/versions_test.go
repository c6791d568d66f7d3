package machine

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestVersionsOfTheRuntimeConfiguration(t *testing.T) {
	const (
		file   = "/etc/containerd/config.toml"
		good   = "version = 2\n"
		edited = "disabled_plugins = [\"cri\"]\n"
	)
	for name, tt := range map[string]struct {
		files                         []datedFile
		backup                        string
		isFaulty, isCorrected, isSent bool
	}{
		"it is valid":              {files: []datedFile{{file, good, 0}}, isSent: true},
		"it has a password":        {files: []datedFile{{file, "password = \"hunter2hunter2\"\n", 0}}},
		"it has a registry's auth": {files: []datedFile{{file, "auth = \"dXNlcjpwYXNz\"\n", 0}}},
		"it repeats a table":       {files: []datedFile{{file, "[a]\nb = 1\n[a]\nc = 2\n", 0}}, isFaulty: true, isCorrected: true, isSent: true},
		"it was renamed":           {files: []datedFile{{file + ".bak", good, time.Hour}}, backup: file + ".bak", isFaulty: true},
		"dpkg has replaced it":     {files: []datedFile{{file, edited, 0}, {file + ".dpkg-old", good, time.Hour}}, backup: file + ".dpkg-old", isSent: true},
		"dpkg has a newer one":     {files: []datedFile{{file, edited, 0}, {file + ".dpkg-dist", good, time.Hour}}, isSent: true},
		"the backup is invalid":    {files: []datedFile{{file, edited, 0}, {file + ".bak", "[a", time.Hour}}, isSent: true},
		"the copy is elsewhere":    {files: []datedFile{{file, edited, 0}, {"/root/config.toml.bak", good, time.Hour}}, isSent: true},
		"the backup is the same":   {files: []datedFile{{file, edited, 0}, {file + ".bak", edited, time.Hour}}, isSent: true},
	} {
		root := t.TempDir()
		write(t, filepath.Join(root, "/usr/lib/systemd/system/containerd.service"), []byte("[Service]\nExecStart=/usr/bin/containerd\n"))
		for _, f := range tt.files {
			write(t, filepath.Join(root, f.path), []byte(f.text))
			if err := os.Chtimes(filepath.Join(root, f.path), time.Time{}, time.Now().Add(-f.age)); err != nil {
				t.Fatal(err)
			}
		}
		files := newSource(Config{Root: root}, nil).files()
		i := slices.IndexFunc(files.Versions, func(v host.Version) bool { return v.Path == file && v.Type == host.RuntimeFile })
		if i < 0 {
			t.Fatalf("%s: got %+v, want the runtime's file", name, files.Versions)
		}
		v, backup := files.Versions[i], ""
		if v.Backup != nil {
			backup = v.Backup.Path
		}
		_, isSent := files.Text(v.Digest)
		if backup != tt.backup || v.IsFaulty() != tt.isFaulty || (v.Correction != nil) != tt.isCorrected || isSent != tt.isSent {
			t.Errorf("%s: got %+v, the backup %q and a text %t; want %+v", name, v, backup, isSent, tt)
		}
	}
}

func TestWhatKeepsAFileOnItsNode(t *testing.T) {
	for line, want := range map[string]bool{
		"    - --client-cert-auth=true\n    - --enable-bootstrap-token-auth=true\n    - --authorization-mode=Node,RBAC\n":     false,
		"    - --service-account-key-file=/etc/kubernetes/pki/sa.pub\n    - --key-file=/etc/kubernetes/pki/etcd/server.key\n": false,
		"authorization:\n  mode: Webhook\n":            false,
		"  auth = \"dXNlcg==\"\n":                      true,
		"{\"authorization\": \"a\"}":                   true,
		"Environment=HTTPS_PROXY=me:word@proxy:3128\n": true,
	} {
		if got := mayHoldCredential([]byte(line)); got != want {
			t.Errorf("%q: got %t", line, got)
		}
	}
}

func TestAPeerGetsOnlyFilesThatAreKnownToBeSafe(t *testing.T) {
	const known, unknown = "version = 2\n", "tenant = \"tulip\"\n"
	for _, tt := range []struct {
		text          string
		forPeer, want bool
	}{{known, true, true}, {unknown, true, false}, {unknown, false, true}, {unknown + "[a\n", true, false}} {
		root := t.TempDir()
		write(t, root+"/usr/lib/systemd/system/containerd.service", []byte("[Service]\nExecStart=/usr/bin/containerd\n"))
		write(t, root+"/etc/containerd/config.toml", []byte(tt.text))
		files := newSource(Config{Root: root, ForPeer: tt.forPeer}, nil).files()
		if _, got := files.Text(host.TextDigest([]byte(tt.text))); got != tt.want {
			t.Errorf("%+v: got the text: %t", tt, got)
		}
	}
}
