package sibling

import (
	"maps"
	"path"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func hasSetup(n *entity.Host, r host.Role) bool {
	named, _ := host.Named.One(n.View)
	_, ok := named.SetupOf(r)
	return ok
}

// addService takes the settings of a systemd service. Its files count as edited if they are newer than the node's installation.
func (i *Instance) addService(s host.ProgramSetup, installed time.Time) {
	i.unit, i.fragment = s.Unit, s.Fragment
	for file, at := range s.Modified {
		if i.modified[file] = at; !installed.IsZero() && at.After(installed) {
			i.changes[file] = at
		}
	}
	for a, assignments := range map[drift.Aspect][]host.Assignment{drift.UnitSettings: s.Directives, drift.RuntimeConfig: s.Config, drift.NetworkConfig: s.Network} {
		if assignments == nil && a != drift.UnitSettings {
			continue
		}
		i.settings[a] = map[string]setting{}
		for _, x := range assignments {
			i.settings[a][x.Name] = setting{x.Value, x.File}
		}
	}
}

// addFlags takes the flags of a program that is no static pod.
func (i *Instance) addFlags(x program.Program) {
	flags := x.Flags()
	if flags == nil {
		return
	}
	i.settings[drift.Flags] = map[string]setting{}
	for name, f := range flags {
		if f.Source != program.InUnit { // a distribution's configuration cannot be edited flag by flag
			f.File = ""
		}
		if f.Value != "" || (f.File != "" && !x.Runs()) {
			i.settings[drift.Flags][name] = setting{f.Value, f.File}
		}
	}
}

// kubeadmFiles configure the kubelet, and are rewritten by every upgrade.
var kubeadmFiles = []string{"10-kubeadm.conf", "kubeadm-flags.env"}

// kubeadmFlags are those of 10-kubeadm.conf, which an override has to repeat.
var kubeadmFlags = map[string]string{
	"--config": "/var/lib/kubelet/config.yaml", "--kubeconfig": "/etc/kubernetes/kubelet.conf",
	"--bootstrap-kubeconfig": "/etc/kubernetes/bootstrap-kubelet.conf",
}

// overrides lists the settings in a service's edited files that no comparison has found. A drop-in or an environment file
// exists to differ from the unit file, so all that it sets counts. Of other files, a setting counts only if an error points at it.
func (i *Instance) overrides(known drift.List) (out drift.List) {
	if i.unit == "" {
		return nil
	}
	for _, a := range []drift.Aspect{drift.Flags, drift.UnitSettings, drift.RuntimeConfig, drift.NetworkConfig} {
		for _, name := range slices.Sorted(maps.Keys(i.settings[a])) {
			s := i.settings[a][name]
			d := i.newDrift(a, name, s.file, s.value, "")
			d.Source, d.GoodFrom, d.Assumed = baseline.UnitDefault, []string{drift.UnitFile}, true
			if d.At.IsZero() || s.file == "" || slices.ContainsFunc(known, func(x drift.Drift) bool { return x.Setting == name }) {
				continue
			}
			entry, listed := setup.LookupService(a.Table(), name)
			switch isOverride := s.file != i.fragment && !slices.Contains(kubeadmFiles, path.Base(s.file)); {
			case a == drift.UnitSettings && isOverride:
			case a == drift.Flags && isOverride && i.byKubeadm && kubeadmFlags[name] != s.value: // elsewhere such a file has all of the flags
			case listed && (s.value == entry.Default || slices.Contains(entry.Usual, s.value)):
				continue
			case listed, a == drift.RuntimeConfig, a == drift.Flags:
				d.Good, d.Unproven = drift.ValueOf(entry.Default), true
				d.Source, d.GoodFrom = baseline.UpstreamDefault, []string{drift.Upstream}
			default:
				continue
			}
			out = append(out, d)
		}
	}
	return out
}

// awaitsRestart reports whether a setting of a unit or a runtime was edited after its process had started.
func (i *Instance) awaitsRestart(d drift.Drift) bool {
	return d.Aspect != drift.KubeletConfig && d.Aspect.LoadsAtStart() && i.unloaded(d.At)
}

// StartedSince reports whether the running process started at that time or later. /proc gives its start to within a second.
func (i *Instance) StartedSince(t time.Time) bool {
	return !i.started.IsZero() && i.started.Sub(t) > -time.Second
}
