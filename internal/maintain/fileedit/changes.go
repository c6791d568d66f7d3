package fileedit

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/filesettings"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// changes returns what a write in a direction alters. It compares contents, so the form of the command does not matter.
func (e *Edit) changes(d txn.Direction) []setup.Change {
	if e.Kind == edit.Service {
		return e.kubeletFlagChanges(d)
	}
	from, to := e.settings(!d), e.settings(d)
	switch {
	case e.Copy != "", e.Kind == edit.Credentials: // the component is exercised as a whole
		return nil
	case e.Kind == edit.Kubeconfig, e.Kind == edit.ComponentConfig:
		return []setup.Change{{Setting: "--" + cmp.Or(e.Flag, "kubeconfig"), From: digest(e.effective(!d)), To: digest(e.effective(d))}}
	case from == nil || len(to) == 0, len(from) == 0 && !e.before[kubelet].ok(): // the kubelet does not start without a configuration
		return []setup.Change{{Setting: e.Main}}
	}
	return filesettings.Changes(from, to)
}

// settings returns nil for content that cannot be parsed.
func (e *Edit) settings(d txn.Direction) filesettings.Values {
	if e.Kind != edit.Manifest {
		return filesettings.OfDocument(e.effective(d))
	}
	text, _ := content.Untab(e.effective(d))
	if pod, _ := content.ParsePod(text); pod != nil {
		return filesettings.OfPod(pod)
	}
	return nil
}

// comparedPod returns the pod that the guards compare. The mirror pod, or else the text without its tabs, stands in for a
// manifest that cannot be loaded.
func (e *Edit) comparedPod(d txn.Direction) *content.Pod {
	if d == txn.Back && e.mirror != nil && e.replacesUnloadable(txn.Forward) {
		return e.mirror.Pod
	}
	text, _ := content.Untab(e.effective(d))
	pod, _ := content.ParsePod(text)
	return pod
}

// indirectChanges returns the flags that keep their text, but name another file of the node because a mount changes.
func (e *Edit) indirectChanges(d txn.Direction) (changes []setup.Change) {
	from, to := e.pod(!d), e.pod(d)
	if from == nil || to == nil || e.Copy != "" {
		return nil
	}
	before, after := filesettings.Flags(from), filesettings.Flags(to)
	for _, flag := range slices.Sorted(maps.Keys(before)) {
		if value := before[flag]; value == after[flag] && from.OnNode(value) != to.OnNode(value) {
			changes = append(changes, setup.Change{Setting: "--" + flag, From: cmp.Or(from.OnNode(value), setup.Empty), To: to.OnNode(value)})
		}
	}
	return changes
}
