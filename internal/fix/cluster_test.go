package fix

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/console"
)

func TestAnEtcdHostWithoutDataNeedsTheOperatorsWord(t *testing.T) {
	root := t.TempDir()
	manifests := filepath.Join(root, "etc/kubernetes/manifests")
	if err := os.MkdirAll(manifests, 0o755); err != nil {
		t.Fatal(err)
	}
	const etcd = "{apiVersion: v1, kind: Pod, metadata: {name: etcd}, spec: {containers: [{name: etcd, command: [etcd, --data-dir=/var/lib/etcd]}]}}"
	if err := os.WriteFile(manifests+"/etcd.yaml", []byte(etcd), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		options    Options
		answer     string
		isAccepted bool
	}{
		"a preview":    {options: Options{DryRun: true}, isAccepted: true},
		"confirmed":    {answer: "yes\n", isAccepted: true},
		"not answered": {},
		"with --yes":   {options: Options{Yes: true}, answer: "yes\n"},
	} {
		var notes strings.Builder
		env := &run.Env{Console: console.Console{Stdin: strings.NewReader(tt.answer), Stdout: io.Discard, Stderr: &notes}}
		x := &Fixer{Env: env, Options: tt.options, Wanted: clusterid.New("prod")}
		x.Source.HostRoot, x.Source.Kube.File = root, filepath.Join(root, "no-kubeconfig")
		err := x.selectNode(t.Context(), false)
		if err != nil {
			notes.WriteString(err.Error())
		}
		if (err == nil) != tt.isAccepted || !strings.Contains(notes.String(), "its data does not show that it belongs to cluster") {
			t.Errorf("%s: got %v after %q; want it accepted: %t", name, err, &notes, tt.isAccepted)
		}
		if x.namesEdit = true; x.selectNode(t.Context(), false) != nil {
			t.Errorf("%s: the undo of an edit is refused", name)
		}
	}
}
