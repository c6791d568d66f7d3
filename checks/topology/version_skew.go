package topology

import (
	_ "embed"
	"strconv"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

//go:embed version_skew.md
var versionSkewDoc string

// VersionSkew compares the versions of the components.
var VersionSkew = &checks.Check{
	ID:        "ha-version-skew",
	Component: collectors.Topology,
	Title:     "scheduler and controllers have a version that the API servers support",
	Doc:       versionSkewDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{cluster.Instances},
	Remedies: []checks.Remedy{
		{
			Title: "show the control-plane images",
			Command: "kubectl get pods {of control-plane} -o " +
				"custom-columns='POD:.metadata.name,IMAGE:.spec.containers[*].image'",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "check the state of the upgrade; kubeadm runs a health-check Job",
			Command: "{kubeadm} upgrade plan",
			Risk:    checks.Safe,
			Where:   effect.ControlPlaneNode,
		},
	},
	Run: versionSkew,
}

// The version skew policy: API servers at most one minor version apart; others not
// newer than the oldest of them, and at most one older than the newest.
const skewSource = "Kubernetes version skew policy"

func versionSkew(p *checks.Pass) {
	by, ok := pods(p, target("versions"))
	if !ok {
		return
	}
	lo, hi, known := span(by[cluster.RoleAPIServer])
	t := target(string(cluster.RoleAPIServer))
	if !known {
		p.Nothing(t, "the API servers' image tags contain no version")
		return
	}
	words, s := "1.%d", checks.OK
	if hi-lo > 1 {
		words, s = "version skew: 1.%d and 1.%d are more than one minor version apart", checks.Warning
	} else if hi > lo {
		words, s = "1.%d and 1.%d: an upgrade is in progress or unfinished", checks.Info
	}
	args := []any{lo, hi}
	if hi == lo {
		args = args[:1]
	}
	p.Judge(t, s, words, args...).Saw(cluster.Instances, "minor versions", "1."+strconv.Itoa(lo)+" to 1."+strconv.Itoa(hi), "1 apart", skewSource)
	for _, r := range []cluster.Role{cluster.RoleControllers, cluster.RoleScheduler, cluster.RoleCloudController} {
		a, b, known := span(by[r])
		if !known || r == cluster.RoleCloudController {
			continue // a cloud's own has versions of its own
		}
		t := target(string(r))
		switch {
		case b > lo:
			p.Warn(t, "version skew: 1.%d is newer than an API server (1.%d)", b, lo).Saw(cluster.Instances, "minor version", "1."+strconv.Itoa(b), "1."+strconv.Itoa(lo), skewSource)
		case hi-a > 1:
			p.Warn(t, "version skew: 1.%d is more than one minor version behind an API server (1.%d)", a, hi).Saw(cluster.Instances, "minor version", "1."+strconv.Itoa(a), "1."+strconv.Itoa(hi), skewSource)
		default:
			p.OK(t, "1.%d for API servers of 1.%d", b, hi).Saw(cluster.Instances, "minor version", "1."+strconv.Itoa(b), "1."+strconv.Itoa(lo), skewSource)
		}
	}
}

// span is the oldest and the newest minor version that images name.
func span(is []cluster.Instance) (lo, hi int, known bool) {
	for _, i := range is {
		v, ok := release(i.Image)
		if !ok {
			continue
		}
		if !known {
			lo, hi, known = v.Minor, v.Minor, true
		}
		lo, hi = min(lo, v.Minor), max(hi, v.Minor)
	}
	return lo, hi, known
}
