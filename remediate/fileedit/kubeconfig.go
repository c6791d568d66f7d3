package fileedit

import (
	"context"
	"fmt"
	"path"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A kubeconfigEdit changes the kubeconfig of the kubelet, a component or the administrator.
type kubeconfigEdit struct{ documentEdit }

func (k *kubeconfigEdit) target(f *edit.File) string {
	name := strings.TrimSuffix(strings.TrimPrefix(f.Name, "kube-"), ".conf")
	if name == "kubelet" {
		return k.node.kubelet
	}
	return unfinished.ConfigDir + "/" + path.Base(name) + ".conf"
}

func (k *kubeconfigEdit) plan(_ context.Context, f *edit.File) error {
	file := k.Entry.Target
	reader := host.RoleOf("kube-" + strings.TrimSuffix(path.Base(file), ".conf"))
	if k.node.isKubeletFile(file) {
		reader = host.Kubelet
	}
	k.Entry.Program = string(reader)
	return k.planChanges(f)
}

func (k *kubeconfigEdit) watch(_ txn.Direction, w *watchlist) { w.kubeconfigs[k.mainFile] = true }

func (k *kubeconfigEdit) changes(d txn.Direction) []setup.Change {
	return k.changeOfFlag("kubeconfig", d)
}

func (k *kubeconfigEdit) preview(d txn.Direction) txn.Preview {
	p := k.documentEdit.preview(d)
	p.Notes = append(p.Notes, k.node.unitsReading(k.mainFile)...)
	return p
}

// unitsReading has a note for each unit of the control plane that reads a kubeconfig. Its restart is left to the
// operator, because the guards need a static pod.
func (n *Node) unitsReading(kubeconfig string) (notes []string) {
	const note = "WARNING: %s is not restarted; to make it load the file, run: %s"
	for _, role := range host.Components {
		x := program.Of(n.found, role)
		if x.HasOwnUnit() && x.Flags()["--kubeconfig"].Value == kubeconfig {
			notes = append(notes, fmt.Sprintf(note, role, x.Restart().Command))
		}
	}
	return notes
}

func (k *kubeconfigEdit) hazards(d txn.Direction) hazards {
	sameCluster := func(ctx context.Context, _ setup.Change) error {
		return k.checkSameCluster(ctx, d, k.mainFile, k.effective(d))
	}
	return hazards{guards: guardFuncs{setup.SameCluster: sameCluster}}
}

// verify also requires API access with the file, because a component's probes pass without an API server.
func (k *kubeconfigEdit) verify(ctx context.Context, d txn.Direction) error {
	return k.verifyRestart(ctx, d, expectation{awaited: []string{access(k.mainFile)}})
}
