package situation

import (
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/analysis/restore"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// drainedNode returns the precondition of a step whose edit of the kubelet's settings can end the node's pods.
func (x Situation) drainedNode(s advice.Step) []advice.Precondition {
	file, isFile := s.Action.(*edit.File)
	if !isFile {
		return nil
	}
	editsKubelet := file.Kind == edit.KubeletConfig || (file.Kind == edit.Service && file.Name == string(host.Kubelet))
	if editsKubelet && needsDrain(file.Changes, program.Read(x.Snapshot)) {
		return []advice.Precondition{{Clause: repair.NotDrained, Unless: true}}
	}
	return nil
}

// needsDrain reports whether the guard of one of some changes to a node's kubelet needs a drained node.
func needsDrain(changes []edit.Change, node program.Facts) bool {
	present := map[string]string{}
	for _, config := range node.Files.Configs {
		maps.Copy(present, config.Settings)
	}
	service, _ := node.Files.SetupOf(host.Kubelet)
	for _, flag := range service.Flags {
		present[flag.Name] = flag.Value
	}
	var exitError string
	if kubelet := node.Program(host.Kubelet); !kubelet.Runs() {
		log, _ := kubelet.Log()
		exitError = log.Died()
	}
	return slices.ContainsFunc(changes, func(c edit.Change) bool {
		change := setup.Change{Setting: settingOf(c), To: c.Value}
		change.From = present[change.Setting]
		return change.Setting != "" && restore.Risk{Change: change, Hazard: setup.HazardOf(condition.Kubelet, change)}.NeedsDrain(exitError)
	})
}

// settingOf returns the name that the table of settings has for the target of a change, or "".
func settingOf(c edit.Change) string {
	switch c.Op {
	case edit.Set, edit.Restore, edit.Remove, edit.Unset:
		return c.Name
	case edit.SetFlag, edit.RemoveFlag:
		return "--" + c.Name
	case edit.SetGate, edit.RemoveGate:
		return "featureGates." + c.Name
	}
	return ""
}
