package systemd

import (
	"fmt"
	"path"
	"strings"
)

// A Flaw is a setting for which systemd does not start a service.
type Flaw struct {
	Text string `json:"text"`
	File string `json:"file"`
	// Missing is the file that the setting names, if that does not exist.
	Missing string `json:"missing,omitempty"`
}

// Flaw returns the first, or nil. systemd logs none of them to the service's journal with its file, and a missing dependency not at all.
// Sources: systemd.unit(5), systemd.service(5) and systemd.exec(5).
func (u Unit) Flaw(isMissingFile, isMissingUnit func(name string) bool) *Flaw {
	isLiteral := func(value string) bool { return !strings.ContainsAny(value, "%*?[@$") }
	starts := u.settings["ExecStart"]
	if len(starts) > 1 && u.last("Type").Value != "oneshot" {
		return &Flaw{Text: "a second ExecStart= has no empty ExecStart= before it", File: starts[1].File}
	}
	for _, s := range u.requires {
		if path.Ext(s.Value) == ".service" && isLiteral(s.Value) && isMissingUnit(s.Value) {
			return &Flaw{Text: fmt.Sprintf("%s=%s names no installed unit", s.Name, s.Value), File: s.File}
		}
	}
	for _, s := range u.settings["EnvironmentFile"] {
		if path.IsAbs(s.Value) && isLiteral(s.Value) && isMissingFile(s.Value) { // one with a leading "-" is optional
			return &Flaw{fmt.Sprintf("EnvironmentFile=%s does not exist", s.Value), s.File, s.Value}
		}
	}
	hasOwnRoot := len(u.settings["RootDirectory"])+len(u.settings["RootImage"])+len(u.settings["BindPaths"])+len(u.settings["BindReadOnlyPaths"]) > 0
	if program := u.Program(); path.IsAbs(program) && isLiteral(program) && !hasOwnRoot && isMissingFile(program) {
		return &Flaw{fmt.Sprintf("ExecStart=%s does not exist", program), u.last("ExecStart").File, program}
	}
	return nil
}
