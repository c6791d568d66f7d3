package nodes

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/nodes"
)

//go:embed mass_notready.md
var massNotReadyDoc string

// MassNotReady checks that kubelet heartbeats reach the control plane.
var MassNotReady = &checks.Check{
	ID:        "nodes-mass-notready",
	Component: collectors.Nodes,
	Title:     "kubelet heartbeats reach the control plane",
	Doc:       massNotReadyDoc,
	Observes:  condition.NodesSilent,
	Needs:     append([]collectors.Any{nodes.Conditions, nodes.Leases, apiserver.HeartbeatArrivals}, graceNeeds...),
	Remedies: []checks.Remedy{
		{
			Title:   "list the nodes by zone",
			Command: `kubectl get nodes -L topology.kubernetes.io/zone`,
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "read the kubelet's API errors",
			Command: `{kubelet-log} | grep -iE 'lease|x509|unauthorized|refused|timeout'`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title:   "test the kubelet's API server address",
			Command: `curl -k -m 10 $(awk '/server:/{print $2}' {etc kubelet.conf})/readyz`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
	},
	Thresholds: []*checks.Threshold{massCriticalAt},
	Run:        massNotReady,
}

const (
	// From massCritical on, of three nodes or more, the controller manager itself
	// takes the zone for disrupted and stops to evict. Source: kubernetes,
	// --unhealthy-zone-threshold 0.55.
	massCritical = 0.55
	massNodes    = 3
	massSource   = "kubernetes --unhealthy-zone-threshold"
	// massWarn is experience: no number is published.
	massWarn = 0.20
)

var massCriticalAt = checks.NewThreshold("critical", checks.InRatio, massCritical, "of the nodes that are not ready",
	massSource)

func massNotReady(p *checks.Pass) {
	h, ok := conditions(p)
	if !ok {
		return
	}
	if h.All == 0 {
		p.Nothing(nodes.All, "there are no nodes")
		return
	}
	// The controller manager says Unknown after the grace period, if one is at
	// work; the leases say it whether or not.
	silent, by := h.Silent, "are Unknown"
	if l, gap := checks.One(p, nodes.Leases); gap == nil && len(l.Older(grace(p))) > silent {
		silent, by = min(len(l.Older(grace(p))), h.All),
			fmt.Sprintf("have not renewed their lease for %s", checks.Span(grace(p)))
	}
	share := float64(silent) / float64(h.All)
	zone, z := worstZone(h)
	var v *checks.Verdict
	arrived := arrivals(p)
	switch {
	// With a working kubelet left, the heartbeats that arrive could be its own.
	case silent >= massNodes && silent == h.All && arrived.Heartbeats >= massNodes && arrived.AllDenied():
		v = p.Critical(nodes.All, "kubelets are not authorized (403), so %d of %s %s", silent, checks.Count(h.All, "node"), by).
			Note(checks.NoteReason, "the API server denied %s, including %s", checks.Count(arrived.Denied, "request"), checks.Count(arrived.Heartbeats, "kubelet heartbeat")).
			Flag(condition.Most).Flag(condition.Inferred).Blames(condition.RBACDenied).OnlyRemedy(deniedKubeletRemedies...)
	case silent >= massNodes && share >= p.At(massCriticalAt):
		v = p.Critical(nodes.All, "%d of %s %s", silent, checks.Count(h.All, "node"), by).
			Note(checks.NoteReason, "these nodes probably share a cause, such as API server connectivity or kubelet certificates").Flag(condition.Most)
	case z.Silent >= massNodes && zoneShare(z) >= p.At(massCriticalAt) && len(h.Zones) > 1:
		v = p.Warn(nodes.All, "%d of %s in zone %s are Unknown (%d in the cluster)", z.Silent, checks.Count(z.All, "node"), zone, silent).
			Note(checks.NoteReason, "the zone is down or cannot reach the API server")
	case silent >= massNodes && share > massWarn:
		v = p.Warn(nodes.All, "%d of %s %s", silent, checks.Count(h.All, "node"), by)
	case h.Failing >= massNodes && onlyTable(p): // it shows Unknown as NotReady
		return
	default:
		v = p.OK(nodes.All, "%d of %s %s", silent, checks.Count(h.All, "node"), by)
	}
	ofAll := func(n int) checks.Amount { return checks.RatioOf(float64(n)/float64(h.All)).As("%d of %d", n, h.All) }
	v.SawAmount(nodes.Conditions, "Ready Unknown", ofAll(h.Silent), checks.RatioOf(p.At(massCriticalAt)), massSource).
		SawAmount(nodes.Conditions, "silent", ofAll(silent), checks.RatioOf(massWarn), "project default").
		Number("share", share).Measure(condition.Nodes, float64(silent))
}

var deniedKubeletRemedies = []checks.Remedy{
	{
		Title:   "read which user is denied",
		Command: "{kubelet-log} | grep -i forbidden",
		Risk:    checks.ReadOnly,
		Where:   effect.Node,
	},
	{
		Title:   "check that the Node authorizer is enabled",
		Command: "{args kube-apiserver --authorization-}",
		Risk:    checks.ReadOnly,
	},
}

// arrivals adds up the API servers whose metrics could be read.
func arrivals(p *checks.Pass) (sum apiserver.Arrivals) {
	answers, _ := checks.All(p, apiserver.HeartbeatArrivals)
	for _, a := range answers {
		sum.Heartbeats += a.Value.Heartbeats
		sum.Failed += a.Value.Failed
		sum.Denied += a.Value.Denied
	}
	return sum
}

// worstZone returns the zone with the largest share of silent nodes.
func worstZone(h nodes.Health) (name string, worst nodes.Zone) {
	for _, n := range slices.Sorted(maps.Keys(h.Zones)) {
		if z := h.Zones[n]; n != "" && zoneShare(z) > zoneShare(worst) {
			name, worst = n, z
		}
	}
	return name, worst
}

func zoneShare(z nodes.Zone) float64 {
	if z.All == 0 {
		return 0
	}
	return float64(z.Silent) / float64(z.All)
}
