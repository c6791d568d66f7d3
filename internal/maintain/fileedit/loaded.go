package fileedit

import (
	"context"
	"os"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/filesettings"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func (e *Edit) restartsKubelet() bool { return slices.Contains(e.readers(e.before), kubelet) }

// withRunningKubelet returns a copy of the edit that compares a write with what the kubelet runs with, which need not be its file.
// The file may have been changed since the kubelet started, or the kubelet may never have started with it.
// If the kubelet cannot be asked then, its defaults stand in, so that every limit in the file is compared with present use.
func (e *Edit) withRunningKubelet(ctx context.Context, d txn.Direction) *Edit {
	compared, api := *e, e.api(ctx)
	node, _ := api.NodeObject(ctx) // without it, the version is unknown
	compared.kubeletMinor = kube.ImageMinor("kubelet:" + node.Status.NodeInfo.KubeletVersion)
	if running := e.node.kubeletArgs; e.args != nil && e.before[kubelet].ok() && len(running) > 0 {
		compared.args = map[txn.Direction][]string{!d: running, d: redact.Args(e.args[d])} // a process's flags are read redacted
	}
	file, err := os.Stat(e.node.resolve(e.node.kubeletConfig))
	switch started := e.node.kubeletStarted; {
	case !e.before[kubelet].ok():
		compared.loaded = map[txn.Direction]filesettings.Values{!d: {}}
	case err == nil && !started.IsZero() && file.ModTime().After(started.Add(startTimeError)):
		running, _ := api.KubeletConfig(ctx)
		compared.loaded = map[txn.Direction]filesettings.Values{!d: filesettings.OfDocument(running)}
	}
	return &compared
}

// startTimeError allows for the boot time, from which a process's start is counted, being in whole seconds.
const startTimeError = 2 * time.Second

// kubeletSettings returns the kubelet's configuration with the content of a direction.
func (e *Edit) kubeletSettings(d txn.Direction) filesettings.Values {
	if loaded, differs := e.loaded[d]; differs {
		return loaded
	}
	if e.Kind == edit.KubeletConfig {
		return e.settings(d)
	}
	if args, isKnown := e.args[d]; isKnown {
		return e.node.kubeletFile(args)
	}
	text, _ := e.node.read(e.node.kubeletConfig) // without it, the defaults hold
	return filesettings.OfDocument(text)
}

// unloadedChanges returns the values that the file had before the edit, and that the running kubelet lacks.
func (e *Edit) unloadedChanges(d txn.Direction) []setup.Change {
	if len(e.loaded[!d]) == 0 {
		return nil
	}
	own := e.changes(d)
	return slices.DeleteFunc(filesettings.Changes(e.loaded[!d], e.kubeletSettings(d)), func(change setup.Change) bool {
		_, isOverridden := e.node.kubeletOverride(e.kubeletArgs(d), change.Setting)
		isEdited := slices.ContainsFunc(own, func(c setup.Change) bool { return c.Setting == change.Setting })
		return isEdited || isOverridden || setup.LeavesDefault(change.Setting, change.To)
	})
}
