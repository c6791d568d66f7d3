package program

import (
	"slices"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
)

// A Source is the kind of place in which a setting is made.
type Source int

// The sources.
const (
	Untraced       Source = iota // only the process shows it
	InManifest                   // of a static pod
	InUnit                       // a unit file, a drop-in or an environment file
	ByDistribution               // File is the configuration from which the distribution generates it
)

// A Setting is a flag or a limit, with the file that sets it.
type Setting struct {
	host.Assignment
	Source Source
	Unit   string // for InUnit
}

// Flags returns the program's flags by name, such as "--v". It returns nil if its command line is unknown. A static pod has
// those of its manifest, which the kubelet applies at once. Another program has those of its process, or else of its next start.
func (p Program) Flags() map[string]Setting {
	args, file, source := p.facts.Node.Args(p.Role), "", Untraced
	switch {
	case p.Supervisor == host.AsStaticPod:
		args, file, source = p.Manifest.Args, p.Manifest.Path, InManifest
	case p.Generated && p.Supervisor != host.Unsupervised:
		file, source = p.profile().Generator.Source, ByDistribution
	}
	setup := p.setup()
	if len(args)+len(setup.Flags) == 0 {
		return nil
	}
	flags := map[string]Setting{}
	for name, value := range cluster.ParseFlags(args) {
		flags["--"+name] = Setting{Assignment: host.Assignment{Name: "--" + name, Value: value, File: file}, Source: source}
	}
	for _, x := range setup.Flags {
		if loaded, isSet := flags[x.Name]; !p.Runs() || (isSet && loaded.Value == x.Value) {
			flags[x.Name] = Setting{x, InUnit, setup.Unit}
		}
	}
	return flags
}

// setup returns the settings of the program's unit, if they were read.
func (p Program) setup() (s host.ProgramSetup) {
	if p.Supervisor != host.AsStaticPod {
		s, _ = p.facts.Files.SetupOf(p.Role)
	}
	return s
}

// A Limit is a kind of cgroup limit, named by its systemd directive.
type Limit string

// The limits.
const (
	CPUQuota       Limit = "CPUQuota"
	MemoryHigh     Limit = "MemoryHigh"
	MemoryMax      Limit = "MemoryMax"
	WriteIOPS      Limit = "IOWriteIOPSMax"
	WriteBandwidth Limit = "IOWriteBandwidthMax"
)

// Limit returns the field of the manifest, or the directive of the unit, that sets a limit.
func (p Program) Limit(l Limit) (Setting, bool) {
	setup := p.setup()
	if i := slices.IndexFunc(setup.Directives, func(x host.Assignment) bool { return x.Name == string(l) && x.Value != "" }); i >= 0 {
		return Setting{setup.Directives[i], InUnit, setup.Unit}, true
	}
	field := host.Assignment{File: p.Manifest.Path}
	switch l {
	case CPUQuota:
		field.Name, field.Value = "resources.limits.cpu", p.Manifest.CPULimit
	case MemoryMax, MemoryHigh: // with memory QoS, the kubelet derives memory.high from the limit
		field.Name, field.Value = "resources.limits.memory", p.Manifest.MemoryLimit
	}
	if field.Value == "" {
		return Setting{}, false
	}
	return Setting{Assignment: field, Source: InManifest}, true
}
