package fileedit

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/remediate/txn"
)

// mapFields are the fields whose flags hold pairs, as in --eviction-hard=memory.available<100Mi.
var mapFields = []string{
	evictionHard, evictionSoft, "evictionSoftGracePeriod", "evictionMinimumReclaim",
	"kubeReserved", "systemReserved", "qosReserved", "featureGates",
}

// fieldsOfFlag returns the fields of the kubelet's configuration that a flag sets. A flag without one keeps its name.
func fieldsOfFlag(flag, value string) (fields []string) {
	if i := slices.IndexFunc(mapFields, func(field string) bool { return setup.IsKubeletFlagOf(flag, field) }); i >= 0 {
		for pair := range strings.SplitSeq(value, ",") {
			if key, _, isPair := strings.Cut(strings.Replace(pair, "<", "=", 1), "="); isPair {
				fields = append(fields, mapFields[i]+"."+strings.TrimSpace(key))
			}
		}
		return fields
	}
	for _, row := range setup.Table() {
		for _, name := range row.Names() {
			isItsField := row.Program == condition.Kubelet && setup.IsKubeletFlagOf(flag, name)
			if isItsField && setup.RowOf(condition.Kubelet, setup.Change{Setting: name}).IsClassified() {
				return []string{name}
			}
		}
	}
	return []string{"--" + flag}
}

// flagChanges returns what an edit of the kubelet's flags alters, in the terms of its configuration. For example,
// removing --max-pods=50 changes maxPods from 50 to the value in the configuration file.
func (k kubeletSetup) flagChanges(d txn.Direction) []setup.Change {
	names := map[string]bool{}
	for _, args := range k.editedArgs {
		for name := range k.node.kubeletFile(args) {
			names[name] = name != "apiVersion" && name != "kind"
		}
		for flag, value := range cmdline.Values(args) {
			for _, name := range fieldsOfFlag(flag, value) {
				names[name] = true
			}
		}
	}
	effective := func(args []string) filesettings.Values {
		values := filesettings.Values{}
		file := k.node.kubeletFile(args)
		for name, isSetting := range names {
			if o, found := k.node.kubeletOverride(args, name); found && o.value != "" {
				values[name] = o.value
			} else if !found && isSetting && !setup.LeavesDefault(name, file[name]) {
				values[name] = file[name]
			}
		}
		return values
	}
	return filesettings.Changes(effective(k.editedArgs[!d]), effective(k.editedArgs[d]))
}
