package fileedit

import (
	"context"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A kubeletConfigEdit changes the KubeletConfiguration.
type kubeletConfigEdit struct{ documentEdit }

func (k *kubeletConfigEdit) target(*edit.File) string { return k.node.kubeletConfig }

func (k *kubeletConfigEdit) plan(_ context.Context, f *edit.File) error {
	k.Entry.Program = string(host.Kubelet)
	if !hasOp(f, edit.Replace) {
		return k.planChanges(f)
	}
	r, err := k.planReplacement(f, host.Kubelet)
	if err != nil {
		return err
	}
	if r.file != k.node.kubeletConfig {
		return refuseOtherFile(f, r)
	}
	return k.addReplacement(f, r)
}

func (k *kubeletConfigEdit) settings(d txn.Direction) filesettings.Values {
	return filesettings.OfDocument(k.effective(d))
}

func (k *kubeletConfigEdit) changes(d txn.Direction) []setup.Change {
	from := k.settings(!d)
	to := k.settings(d)
	// The kubelet does not start without a configuration.
	neverRan := from == nil || (len(from) == 0 && !k.before[kubelet].ok())
	if neverRan || len(to) == 0 {
		return []setup.Change{{Setting: k.mainFile}}
	}
	return filesettings.Changes(from, to)
}

func (k *kubeletConfigEdit) overriddenBy(change setup.Change) string {
	o, found := k.node.kubeletOverride(k.node.kubeletArgs, change.Setting)
	if found && o.value != change.To {
		return o.source
	}
	return ""
}

func (k *kubeletConfigEdit) kubeletSetup() kubeletSetup {
	return kubeletSetup{node: k.node, editedConfig: k.settings}
}

func (k *kubeletConfigEdit) hazards(d txn.Direction) (h hazards) {
	if d == txn.Forward && len(k.settings(txn.Back)) == 0 {
		h.lacksLastRun = true
		h.settings = k.settings(d)
	}
	return h
}

func (k *kubeletConfigEdit) checkStart(v view, d txn.Direction) error {
	return k.checkStaticPods(v, host.Setting(k.effective(d), "staticPodPath"), k.revivesReader(v, d))
}

func (k *kubeletConfigEdit) verify(ctx context.Context, d txn.Direction) error {
	return k.verifyRestart(ctx, d, expectation{onHealthy: k.node.findKubeletArgs})
}
