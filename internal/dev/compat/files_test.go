package compat

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/remediate/fileedit/nodetest"
)

func TestStoredFileContents(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("nodes run Linux")
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	const id = "9bb817"                   // as the release printed it for this fault
	home, err := os.MkdirTemp("", "home") // t.TempDir is too long for a socket
	must(err)
	defer os.RemoveAll(home)
	must(os.CopyFS(home+"/ktriage", os.DirFS(release{commit: "d2ceb72e"}.file("state"))))
	files, _ := filepath.Glob(home + "/ktriage/healthy/*.json")
	text := read(t, files[0])
	record, err := healthy.Decode([]byte(text))
	must(err)
	wantWhole(t, text, encode(t, record))

	node, err := nodetest.StartControlPlane(home + "/node")
	must(err)
	defer node.Close()
	// The node is newer than the record, so it must show no sign of an edit between the two.
	must(os.Remove(node.Root + nodetest.AuditPolicy))
	must(node.Write(nodetest.AuditPolicy, "{[ lev\n"))
	must(node.WriteProcesses())
	later := machine{variables: map[string]string{"XDG_STATE_HOME": home}, ahead: time.Until(record.At.Add(time.Hour))}
	preview := later.ktriage(t, 0, "fix", "revert", id, "--host-root", node.Root, "--dry-run")
	if !strings.Contains(preview, "\n+- level: Metadata # agreed with the auditors\n") {
		t.Errorf("the stored content is not restored:\n%s", preview)
	}

	// The manual tells users to remove the copies. The record's settings can still be restored then.
	must(os.RemoveAll(home + "/ktriage/healthy/files"))
	const manifest = "/etc/kubernetes/manifests/kube-scheduler.yaml"
	must(node.Write(manifest, strings.Replace(read(t, node.Root+manifest), "scheduler.conf", "missing.conf", 1)))
	list := strings.Join(strings.Fields(later.ktriage(t, 0, "fix", "revert", "--host-root", node.Root)), " ")
	if strings.Contains(list, id) || !strings.Contains(list, "/etc/kubernetes/scheduler.conf in the last healthy run") {
		t.Errorf("want the setting and not the file among the changes:\n%s", list)
	}
}
