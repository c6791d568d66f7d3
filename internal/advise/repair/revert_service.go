package repair

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// editableUnits leaves out the control plane's own services. The guards of etcd and the API server need a static pod.
var editableUnits = map[string]condition.Program{
	"kubelet.service": condition.Kubelet, "containerd.service": condition.Runtime, "crio.service": condition.Runtime,
}

// serviceEdit returns the edit that gives a setting of a systemd service its good value, or nil. That value must be exact.
func serviceEdit(x drift.Drift) *edit.File {
	change, ok := serviceChange(x)
	if program, isEditable := editableUnits[x.Unit]; !ok || !isEditable || x.Program() != program {
		return nil
	}
	return &edit.File{Kind: edit.Service, Name: strings.TrimSuffix(x.Unit, ".service"), Changes: []edit.Change{change}}
}

// restoringInService says what the edit of a service does, and to which of its files.
func restoringInService(x drift.Drift) string {
	file := cmp.Or(x.File, x.Unit)
	if len(x.List.Edits) > 0 {
		return restoringEntries(x)
	}
	if x.Good.IsAbsent() {
		return fmt.Sprintf("remove %s from %s", x.Setting, file)
	}
	return fmt.Sprintf("set %s to %s in %s, %s", x.Setting, x.Good.Text, file, asIn(x))
}

var (
	// variableName tells an environment variable from a directive, which is in mixed case and has no underscore.
	variableName = lazyregexp.New(`^[A-Z]+$|_`)
	// proxyAddress matches the variables whose credentials the collector drops without a trace.
	proxyAddress = lazyregexp.New(`(?i)^https?_proxy$`)
)

func serviceChange(x drift.Drift) (c edit.Change, ok bool) {
	c = edit.Change{Name: x.Setting, Value: x.Good.Text}
	switch isRuntime := x.Program() == condition.Runtime; {
	case x.Aspect == drift.RuntimeConfig && isRuntime:
		c.Op = edit.SetRuntimeKey
		leavesNoType := strings.HasSuffix(x.Setting, ".runtime_type") && x.Good.IsAbsent()
		return c, !strings.Contains(x.Setting, "[") && !leavesNoType // the first is in an array of tables
	case x.Aspect == drift.NetworkConfig && isRuntime:
		c.Op = edit.SetNetworkKey
		return c, true
	case x.Aspect == drift.Flags && !isRuntime && x.Good.IsAbsent():
		c = removeFlag(strings.TrimPrefix(x.Setting, "--"))
	case x.Aspect == drift.Flags && !isRuntime:
		c = setFlag(strings.TrimPrefix(x.Setting, "--"), x.Good.Text)
	case x.Aspect != drift.UnitSettings, proxyAddress().MatchString(x.Setting) && !x.Good.IsAbsent():
		return c, false
	case variableName().MatchString(x.Setting):
		c.Op = edit.SetVariable
	default:
		c.Op = edit.SetDirective
	}
	return c, content.CheckServiceChange(c) == nil
}

// replacesNetworkPlugins reports whether plugins were added, removed or reordered in a CNI configuration. Only some keys of a
// plugin are collected, so restoring those would mix two plugins. A mistyped type alone can be restored.
func replacesNetworkPlugins(changes drift.List) bool {
	network := slices.DeleteFunc(slices.Clone(changes), func(x drift.Drift) bool { return x.Aspect != drift.NetworkConfig })
	return slices.ContainsFunc(network, func(x drift.Drift) bool {
		isType := x.Setting == "type" || strings.HasSuffix(x.Setting, ".type")
		return isType && (len(network) > 1 || x.Present.IsAbsent() || x.Good.IsAbsent())
	})
}
