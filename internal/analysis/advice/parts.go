package advice

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/edit"
)

// Parts are the clauses of a step, for a layout that gives each its own sentence.
type Parts struct {
	// Action starts with a verb.
	Action string `json:"action"`
	// Where follows "on", as "cp-1 and cp-2, one at a time".
	Where string `json:"where,omitempty"`
	// If must hold and Unless must not. The run could not decide them.
	If     string `json:"if,omitempty"`
	Unless string `json:"unless,omitempty"`
	// SideEffect follows "this", as "restarts the kubelet". It is empty if the step names what restarts itself.
	SideEffect string `json:"sideEffect,omitempty"`
	// NamesRestart says that the action already asks for the restart that the step causes.
	NamesRestart bool `json:"namesRestart,omitempty"`
	// Source says where a lasting change is made.
	Source string `json:"source,omitempty"`
	// SourceYAML has the fields to merge into the object there.
	SourceYAML string `json:"sourceYAML,omitempty"`
	// Confined says that the step touches only what is already broken.
	Confined bool `json:"confined,omitempty"`
	// Rerun says that the step only repeats the diagnosis with more data. Decides says that the right repair depends on its result.
	Rerun   bool `json:"rerun,omitempty"`
	Decides bool `json:"decides,omitempty"`
}

// Parts returns the clauses of the step.
func (s Step) Parts() Parts {
	isRerun := s.Role == checks.Inspect && s.Line.Diagnosis != nil
	return Parts{
		Action: s.What, Where: s.where(),
		If: s.clauses(false, " and "), Unless: s.clauses(true, " or "), SideEffect: s.sideEffect(), Source: s.Source, SourceYAML: s.SourceYAML,
		Confined: s.Cost.Confined, NamesRestart: s.Cost.NamesRestart, Rerun: isRerun, Decides: isRerun && s.Purpose != "",
	}
}

var sideEffects = map[effect.Kind]string{
	effect.Restore:            "leads to a restore, which loses every write that is newer than the restored data",
	effect.RemoveMember:       "leaves etcd with one member fewer",
	effect.RebuildMember:      "replaces the member's data",
	effect.RestartMember:      "restarts etcd, which keeps its data",
	effect.MaintainStore:      "can pause etcd for some seconds",
	effect.EditManifest:       "restarts the static pod",
	effect.RegenerateManifest: "drops the flags that were added by hand",
	effect.DeleteObjects:      "deletes those objects for good",
}

// sideEffect says what a repair's command disturbs. One that touches only what is already broken disturbs nothing.
func (s Step) sideEffect() string {
	if !s.NeedsDecision() || s.Role != checks.Repair || s.Cost.Restarts != "" || s.Line.Text == "" {
		return ""
	}
	switch file, isFile := s.Action.(*edit.File); {
	case isFile && (file.Kind == edit.Manifest || file.Kind == edit.ComponentConfig):
		return "restarts " + file.Name
	case isFile && file.Kind == edit.KubeletConfig:
		return "restarts the kubelet"
	case isFile && file.Kind == edit.Service && file.EditsNetwork(): // the runtime reloads that file
		return ""
	case isFile && (file.Kind == edit.RestartComponent || file.Kind == edit.CNI || file.Kind == edit.Unit): // the action is all that happens
		return ""
	case isFile && file.Kind == edit.Service:
		return "restarts " + file.Name + ".service"
	case isFile:
		return "restarts the program that reads the file"
	}
	return sideEffects[s.Line.Effect]
}
