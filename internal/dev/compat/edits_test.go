package compat

import (
	"os"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/remediate/fileedit/nodetest"
)

// editing has the releases with edit journals. Each finished one edit of each kind, and was killed while it verified another.
var editing = onClusters[3:]

// copyOf copies a directory of fixtures. The path is short enough to hold a socket.
func (r release) copyOf(t *testing.T, name string) string {
	t.Helper()
	dir, err := os.MkdirTemp("", name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	if err := os.CopyFS(dir, os.DirFS(r.file(name))); err != nil {
		t.Fatal(err)
	}
	return dir
}

// listAndUndo requires the edit of a target to be listed in a state, and undoes it.
func listAndUndo(t *testing.T, state, target string, flags ...string) {
	t.Helper()
	listedAs := func(state string) (id string) {
		list := ktriage(t, 0, append([]string{"fix", "undo", "--list"}, flags...)...)
		row := regexp.MustCompile(`(?m)^  (\w+) +\S+ +` + state + ` +` + strings.ReplaceAll(target, " ", `\s+`) + `$`).FindStringSubmatch(list)
		if row == nil {
			t.Fatalf("the edit of %s is not listed as %s:\n%s", target, state, list)
		}
		return row[1]
	}
	ktriage(t, 0, append([]string{"fix", "undo", listedAs(state), "--yes"}, flags...)...)
	listedAs("undone")
}

func TestJournalOfFileEdits(t *testing.T) {
	t.Parallel()
	eachOf(t, editing, testJournalOfFileEdits)
}

func testJournalOfFileEdits(t *testing.T, r release) {
	if runtime.GOOS != "linux" {
		t.Skip("nodes run Linux")
	}
	t.Parallel()
	for state, pod := range map[string]string{"done": "kube-scheduler", "unfinished": "kube-controller-manager"} {
		t.Run(state, func(t *testing.T) {
			t.Parallel()
			node, err := nodetest.Start(r.copyOf(t, "node"))
			if err != nil {
				t.Fatal(err)
			}
			defer node.Close()
			manifest := node.Root + "/etc/kubernetes/manifests/" + pod + ".yaml"
			edited := read(t, manifest)
			listAndUndo(t, state, "the "+pod+" manifest", "--host-root", node.Root, "--state-dir", t.TempDir())
			// The second flag makes the journal list the exercises that passed before the edit.
			revert := strings.NewReplacer("--v=2", "--v=1", "    - --kube-api-qps=200\n", "")
			if got, want := read(t, manifest), revert.Replace(edited); got != want || got == edited {
				t.Errorf("got\n%s\nwant\n%s", got, want)
			}
		})
	}
}

func TestJournalOfObjectEdits(t *testing.T) {
	t.Parallel()
	eachOf(t, editing, testJournalOfObjectEdits)
}

func testJournalOfObjectEdits(t *testing.T, r release) {
	t.Parallel()
	for state, name := range map[string]string{"done": "finished", "unfinished": "unfinished"} {
		t.Run(state, func(t *testing.T) {
			t.Parallel()
			store := r.serveObjects(t)
			listAndUndo(t, state, "ConfigMap shop/"+name, "--host-root", t.TempDir(), "--state-dir", r.copyOf(t, "state"),
				"--kubeconfig", kubeconfig(t, map[string]any{"server": store.url}))
			if got := leaves(t, store.get("/api/v1/namespaces/shop/configmaps/"+name))["/data/mode"]; got != "old" {
				t.Errorf("got mode %v, want old", got)
			}
		})
	}
}
