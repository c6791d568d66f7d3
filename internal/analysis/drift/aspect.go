package drift

import (
	"github.com/ktriage/ktriage/internal/model/setup"
)

// An Aspect is a group of settings that a source has either whole or not at all.
type Aspect int

// The aspects.
const (
	Flags Aspect = iota
	Container
	MountPaths
	HostPaths
	Probes
	Files
	KubeletConfig
	PodFields
	UnitSettings  // systemd's directives, and environment variables
	RuntimeConfig // of containerd or CRI-O
	NetworkConfig // of the CNI plugins
)

// IsOfService reports whether the aspect is read from a systemd unit or from a container runtime's files.
func (a Aspect) IsOfService() bool { return a.Table() != nil }

// Table returns what is known about the settings of such an aspect, or nil.
func (a Aspect) Table() []setup.ServiceSetting {
	switch a {
	case UnitSettings:
		return setup.Directives
	case RuntimeConfig:
		return setup.RuntimeSettings
	case NetworkConfig:
		return setup.NetworkSettings
	}
	return nil
}

// LoadsAtStart reports whether a program reads the aspect only when it starts.
func (a Aspect) LoadsAtStart() bool {
	return a == KubeletConfig || a == UnitSettings || a == RuntimeConfig
}
