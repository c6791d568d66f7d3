package host

import (
	"path"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/host"
)

// A limitField is the field of a pod's manifest that sets a limit.
type limitField string

const (
	cpuLimitField    limitField = "resources.limits.cpu"
	memoryLimitField limitField = "resources.limits.memory"
	noLimitField     limitField = "" // a manifest cannot set it
)

// A limitSource says what set the limit of a cgroup.
type limitSource struct {
	cgroup string
	// setting, value and file are empty unless a unit or a manifest sets it.
	setting, value, file string
	inManifest           bool
	// isOutside is set if the program's manifest was read, and has no such limit.
	isOutside bool
}

// limitOf looks for a cgroup's limit in the unit and the manifest of the program that is in it. The size is in cores
// or bytes, or 0 if it is unknown.
func limitOf(p *checks.Pass, r host.Role, cgroup, directive string, field limitField, size float64) limitSource {
	named, _ := checks.One(p, host.Named) // without it, the cgroup names the limit
	setup, _ := named.SetupOf(r)
	for _, x := range setup.Directives {
		if x.Name == directive && x.Value != "" && path.Base(cgroup) == setup.Unit {
			return limitSource{cgroup: cgroup, setting: directive, value: x.Value, file: x.File}
		}
	}
	n, _ := checks.One(p, host.Nodes)
	m, isStatic := n.Manifest(r)
	if !isStatic || !isOfPod(cgroup) {
		return limitSource{cgroup: cgroup}
	}
	if value := map[limitField]string{cpuLimitField: m.CPULimit, memoryLimitField: m.MemoryLimit}[field]; sets(value, size) {
		return limitSource{cgroup: cgroup, setting: string(field), value: value, file: m.Path, inManifest: true}
	}
	return limitSource{cgroup: cgroup, isOutside: true}
}

// sets reports whether a manifest's quantity accounts for a limit. With memory QoS, memory.high is a little below it.
func sets(quantity string, size float64) bool {
	q, err := resource.ParseQuantity(quantity)
	return err == nil && (size == 0 || size >= q.AsApproximateFloat64()*3/4)
}

// name describes the limit, whose size may be unknown. The path of a pod's cgroup has only IDs.
func (l limitSource) name(size string) string {
	limit := "a limit"
	if size != "" {
		limit += " of " + size
	}
	switch {
	case l.setting != "":
		return l.setting + "=" + l.value + " in " + l.file
	case l.isOutside:
		return limit + " on its pod's cgroup, which its manifest does not set"
	case isOfPod(l.cgroup):
		return limit + " on its pod"
	}
	return limit + " on cgroup " + l.cgroup
}

// advise replaces the check's steps by the one that fits the source.
func (l limitSource) advise(v *checks.Verdict) {
	step := checks.Remedy{Title: "raise or remove " + l.setting, Risk: checks.Disruptive, Where: effect.Node}
	switch {
	case l.inManifest:
		step.Title, step.Command, step.Effect = step.Title+" in the manifest", "vi {etc manifests/{name}.yaml}", effect.EditManifest
	case l.setting != "":
		v.With(fileKey, l.file)
		step.Title, step.Cost.Confined = step.Title+" in {file}", true
		step.Command = "vi {file} && systemctl daemon-reload" // systemd applies the limit to the running service
	case l.isOutside:
		v.Flag(condition.OutsideManifest)
		step.Title = "raise or remove the cgroup's limit; also change the tool or script that set the limit"
	default:
		return
	}
	v.OnlyRemedy(step)
}

func isOfPod(cgroup string) bool {
	_, below, _ := strings.Cut(cgroup, "kubepods")
	return strings.Contains(below, "/pod") || strings.Contains(below, "-pod")
}
