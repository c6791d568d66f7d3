package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/remediate/fileedit/nodetest"
)

// TestFixOnATerminal declines a plan, and then accepts it.
func TestFixOnATerminal(t *testing.T) {
	root := t.TempDir()
	node, err := nodetest.StartControlPlane(root)
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	manifest := filepath.Join(root, "etc/kubernetes/manifests/kube-scheduler.yaml")
	read := func() string {
		text, err := os.ReadFile(manifest)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	good := read()
	broken := strings.Replace(good, "    - --kubeconfig", "   - --kubeconfig", 1)
	if err := os.WriteFile(manifest, []byte(broken), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := node.WriteProcesses(); err != nil {
		t.Fatal(err)
	}
	args := []string{"fix", "--node", "--host-root", root, "--state-dir", t.TempDir(), "--sampling-window", "1s", "--distribution", "kubeadm"}

	p := atTerminal(t, 120, 100)
	ended := p.starts(time.Now, args...)
	p.sees("CRITICAL", "Cause", "+    - --kubeconfig", "Plan", "Continue? [y/N]")
	p.presses("\nn\n")
	if code := <-ended; code != ExitRefused || read() != broken {
		t.Fatalf("got exit code %v after no, and\n%s", code, read())
	}

	p = atTerminal(t, 120, 100)
	ended = p.starts(time.Now, args...)
	p.sees("Continue? [y/N]")
	p.presses("y\nn\n")
	p.sees("1/1", "checking whether")
	if err := node.WriteProcesses(); err != nil {
		t.Fatal(err)
	}
	p.sees("\nFIXED  ", "ktriage fix undo")
	if code := <-ended; code != ExitOK || read() != good {
		t.Fatalf("got exit code %v after yes, and\n%s", code, read())
	}
	t.Log("\n" + strings.TrimSpace(p.shown()))
}
