package fileedit

import (
	"cmp"
	"context"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A kubeletSetup gives the kubelet's flags and configuration after a write in either direction.
type kubeletSetup struct {
	node *Node
	// editedArgs is set if the edit is of the kubelet's service, and the service's files show all flags.
	editedArgs map[txn.Direction][]string
	// editedConfig is set if the edit is of the kubelet's configuration.
	editedConfig func(txn.Direction) filesettings.Values

	// These are set by compareWithRunningKubelet.
	loaded map[txn.Direction]filesettings.Values // takes the place of the configuration file
	minor  int                                   // of the kubelet's version; 0 if it is unknown
}

// isEdited reports whether the edit is of the kubelet's configuration, or of flags that can override it.
func (k kubeletSetup) isEdited() bool { return k.editedConfig != nil || k.editedArgs != nil }

// args returns the flags that override the kubelet's configuration.
func (k kubeletSetup) args(d txn.Direction) []string {
	args, isEdited := k.editedArgs[d]
	if !isEdited {
		return k.node.kubeletArgs
	}
	if loaded, differs := k.loaded[d]; differs && len(loaded) == 0 { // the defaults stand in for a kubelet that is down
		return nil
	}
	return args
}

// settings returns the kubelet's configuration, without its flags and drop-ins.
func (k kubeletSetup) settings(d txn.Direction) filesettings.Values {
	if loaded, differs := k.loaded[d]; differs {
		return loaded
	}
	if k.editedConfig != nil {
		return k.editedConfig(d)
	}
	if args, isEdited := k.editedArgs[d]; isEdited {
		return k.node.kubeletFile(args)
	}
	text, _ := k.node.read(k.node.kubeletConfig) // without it, the defaults hold
	return filesettings.OfDocument(text)
}

// value returns the value that the kubelet gives a field, or "" for its default.
func (k kubeletSetup) value(d txn.Direction, field string) string {
	if o, found := k.node.kubeletOverride(k.args(d), field); found {
		return o.value
	}
	return k.settings(d)[field]
}

// kubeconfig returns the file that the kubelet's edited flags name.
func (k kubeletSetup) kubeconfig(d txn.Direction) string {
	return cmp.Or(cmdline.Values(k.editedArgs[d])["kubeconfig"], defaultKubeconfig)
}

// unloadedChanges returns the values that the file had before the edit, and that the running kubelet lacks.
// own has the changes of the edit itself.
func (k kubeletSetup) unloadedChanges(d txn.Direction, own []setup.Change) []setup.Change {
	if len(k.loaded[!d]) == 0 {
		return nil
	}
	return slices.DeleteFunc(filesettings.Changes(k.loaded[!d], k.settings(d)), func(change setup.Change) bool {
		_, isOverridden := k.node.kubeletOverride(k.args(d), change.Setting)
		isEdited := slices.ContainsFunc(own, func(c setup.Change) bool { return c.Setting == change.Setting })
		return isEdited || isOverridden || setup.LeavesDefault(change.Setting, change.To)
	})
}

// kubeletFile returns the configuration that a command line names.
func (n *Node) kubeletFile(args []string) filesettings.Values {
	s := filesettings.Values{}
	if file := cmdline.Values(args)["config"]; file != "" {
		text, _ := n.read(file) // the kubelet does not start without it
		maps.Copy(s, filesettings.OfDocument(text))
	}
	return s
}

// startTimeError allows for the boot time, from which a process's start is counted, being in whole seconds.
const startTimeError = 2 * time.Second

// compareWithRunningKubelet makes the check compare the write with what the kubelet runs with. Its file may have been
// changed since it started, or it may never have started with that file. If the kubelet cannot be asked then, its
// defaults stand in, so that every limit in the file is compared with present use.
func (c *hazardCheck) compareWithRunningKubelet(ctx context.Context) {
	n := c.node
	d := c.direction
	api := c.api(ctx)
	object, _ := api.NodeObject(ctx) // without it, the version is unknown
	c.kubelet.minor = kube.ImageMinor("kubelet:" + object.Status.NodeInfo.KubeletVersion)
	if !c.before[kubelet].ok() {
		c.kubelet.loaded = map[txn.Direction]filesettings.Values{!d: {}}
		return
	}
	if c.kubelet.editedArgs != nil && len(n.kubeletArgs) > 0 {
		c.kubelet.editedArgs = map[txn.Direction][]string{
			!d: n.kubeletArgs,
			d:  redact.Args(c.kubelet.editedArgs[d]), // a process's flags are read redacted
		}
	}
	file, err := os.Stat(n.resolve(n.kubeletConfig))
	if err == nil && !n.kubeletStarted.IsZero() && changeTime(file).After(n.kubeletStarted.Add(startTimeError)) {
		running, _ := api.KubeletConfig(ctx)
		c.kubelet.loaded = map[txn.Direction]filesettings.Values{!d: filesettings.OfDocument(running)}
	}
}
