package host

import (
	"path"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
)

// A limitSource says what set the limit of a cgroup.
type limitSource struct {
	cgroup string
	// Setting is empty unless a unit or a manifest sets it.
	program.Setting
	// isOutside is set if the program's manifest was read, and has no such limit.
	isOutside bool
}

// configured returns a program with the settings of its unit. The check must need host.Named.
func configured(p *checks.Pass, n host.Node, r host.Role) program.Program {
	files, _ := checks.One(p, host.Named) // without them, a unit has no known limit
	return program.Facts{Node: n, Files: files}.Program(r)
}

// limitOf looks for a cgroup's limit among the settings of the program that is in it. The size is in cores or bytes, or 0 if
// it is unknown.
func limitOf(p *checks.Pass, r host.Role, cgroup string, limit program.Limit, size float64) limitSource {
	n, _ := checks.One(p, host.Nodes)
	x := configured(p, n, r)
	set, _ := x.Limit(limit)
	inPod := x.Supervisor == host.AsStaticPod && isOfPod(cgroup)
	if (inPod && sets(set.Value, size)) || (set.Source == program.InUnit && path.Base(cgroup) == set.Unit) {
		return limitSource{cgroup: cgroup, Setting: set}
	}
	return limitSource{cgroup: cgroup, isOutside: inPod}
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
	case l.Name != "":
		return l.Name + "=" + l.Value + " in " + l.File
	case l.isOutside:
		return limit + " on its pod's cgroup, which its manifest does not set"
	case isOfPod(l.cgroup):
		return limit + " on its pod"
	}
	return limit + " on cgroup " + l.cgroup
}

// advise replaces the check's steps by the one that fits the source.
func (l limitSource) advise(v *checks.Verdict) {
	step := checks.Remedy{Title: "raise or remove " + l.Name, Risk: checks.Disruptive, Where: effect.Node}
	switch {
	case l.Source == program.InManifest:
		step.Title, step.Command, step.Effect = step.Title+" in the manifest", "vi {etc manifests/{name}.yaml}", effect.EditManifest
	case l.Name != "":
		v.With(condition.File, l.File)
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
