package fileedit

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/filesettings"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// kubeletArgsOf returns nil if a script starts the kubelet, or if the files may not show all of its flags.
func kubeletArgsOf(s content.Service) []string {
	service := s.Resolve()
	if args := service.Args(); len(args) > 0 && host.RoleOf(args[0]) == host.Kubelet && !service.Incomplete {
		return args
	}
	return nil
}

func (e *Edit) resolveKubeletArgs() {
	before, after := kubeletArgsOf(e.service(txn.Back)), kubeletArgsOf(e.service(txn.Forward))
	if e.editsKubeletService() && before != nil && after != nil {
		e.args = map[txn.Direction][]string{txn.Back: before, txn.Forward: after}
	}
}

// hasOtherKubeconfig reports whether the kubelet still gets --kubeconfig, from an earlier file, after a removal.
func (e *Edit) hasOtherKubeconfig(removal edit.Change) bool {
	service, _ := e.files.Apply([]edit.Change{removal}) // the caller reports the error
	return cmdline.Values(kubeletArgsOf(service))["kubeconfig"] != ""
}

// kubeletArgs returns the flags that override the kubelet's configuration after a write in a direction.
func (e *Edit) kubeletArgs(d txn.Direction) []string {
	args, isKnown := e.args[d]
	if !isKnown {
		return e.node.kubeletArgs
	}
	if loaded, differs := e.loaded[d]; differs && len(loaded) == 0 { // the defaults stand in for a kubelet that is down
		return nil
	}
	return args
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

// mapFields are the fields whose flags hold pairs, as in --eviction-hard=memory.available<100Mi.
var mapFields = []string{
	evictionHard, evictionSoft, "evictionSoftGracePeriod", "evictionMinimumReclaim", "kubeReserved", "systemReserved", "qosReserved", "featureGates",
}

// fieldsOfFlag returns the fields of the kubelet's configuration that a flag sets. A flag without a field keeps its name.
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

// kubeletFlagChanges returns what an edit of the kubelet's flags alters, in the terms of its configuration. For example,
// removing --max-pods=50 changes maxPods from 50 to the value in the configuration file.
func (e *Edit) kubeletFlagChanges(d txn.Direction) []setup.Change {
	names := map[string]bool{}
	for _, args := range e.args {
		for name := range e.node.kubeletFile(args) {
			names[name] = name != "apiVersion" && name != "kind"
		}
		for flag, value := range cmdline.Values(args) {
			for _, name := range fieldsOfFlag(flag, value) {
				names[name] = true
			}
		}
	}
	effective := func(args []string) filesettings.Values {
		s, file := filesettings.Values{}, e.node.kubeletFile(args)
		for name, isSetting := range names {
			if o, found := e.node.kubeletOverride(args, name); found && o.value != "" {
				s[name] = o.value
			} else if !found && isSetting && !setup.LeavesDefault(name, file[name]) {
				s[name] = file[name]
			}
		}
		return s
	}
	return filesettings.Changes(effective(e.args[!d]), effective(e.args[d]))
}

// kubeletKubeconfig returns the kubelet's kubeconfig after a write in a direction.
func (e *Edit) kubeletKubeconfig(d txn.Direction) (file string, text []byte) {
	if e.Kind != edit.Service {
		return e.Main, e.effective(d)
	}
	file = cmp.Or(cmdline.Values(e.args[d])["kubeconfig"], defaultKubeconfig)
	text, _ = e.node.read(file) // a kubelet that cannot read it does not start
	return file, text
}

var runtimeUnreachable = lazyregexp.New(`validate service connection|validate CRI|container runtime`)

// kubeletAwaitsRuntime explains why the edited kubelet cannot be healthy yet, if the runtime was down before the edit and still is.
func (e *Edit) kubeletAwaitsRuntime(ctx context.Context, v view) string {
	wasDown := !e.before[kubelet].ok() && !e.before[runtime].ok()
	if !e.editsKubeletService() || !wasDown || v[runtime].ok() || !runtimeUnreachable().MatchString(errorIn(e.node.kubeletLog(ctx))) {
		return ""
	}
	return "the kubelet has the new settings, but cannot run without the container runtime, which was down before the edit"
}
