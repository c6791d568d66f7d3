package fit

import (
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
)

// A DeviceTaint is a taint of a device that a resource claim does not tolerate.
type DeviceTaint struct {
	Taint  Taint  `json:"taint"`
	Driver string `json:"driver"`
	// Rule is the DeviceTaintRule that sets it. It is empty if the driver publishes the taint.
	Rule string `json:"rule,omitempty"`
}

func (t DeviceTaint) String() string {
	if t.Rule != "" {
		return t.Taint.String() + " from DeviceTaintRule " + t.Rule
	}
	return t.Taint.String() + " from driver " + t.Driver
}

// maxTaintSteps bounds the search for the taints of one node. They only explain a verdict, so it is lower than maxSteps.
const maxTaintSteps = 1000

// deviceTaints returns the taints without which the node would have the devices for the claims.
func (c *cycle) deviceTaints(n *nodeInfo, claims []*resourcev1.ResourceClaim) (out []DeviceTaint) {
	left := maxTaintSteps
	goOn := func() bool {
		left--
		return left >= 0
	}
	for _, t := range c.m.devices.inventory().TaintsInTheWay(n.node, claims, c.m.cluster.DeviceTaintRules, goOn) {
		out = append(out, DeviceTaint{Taint{t.Key, t.Value, string(t.Effect)}, t.Driver, t.Rule})
	}
	return out
}

// lackOfDevices says why a node has no devices for the claims.
func lackOfDevices(claims []*resourcev1.ResourceClaim, taints []DeviceTaint) string {
	if len(taints) == 0 {
		return "the node has no free devices for " + claimText(claims)
	}
	var words []string
	for _, t := range taints {
		words = append(words, "taint "+t.String())
	}
	return "the claim for " + claimText(claims) + " does not tolerate device " + strings.Join(words, " and ")
}

// deleteTaintRule returns the edit for the first taint that a rule sets. Only its driver can remove any other.
func deleteTaintRule(taints []DeviceTaint) []edit {
	i := slices.IndexFunc(taints, func(t DeviceTaint) bool { return t.Rule != "" })
	if i < 0 {
		return nil
	}
	t := taints[i]
	return []edit{{
		Edit: Edit{Kind: DeleteTaintRule, Object: Ref{Kind: DeviceTaintRules, Name: t.Rule}}, cost: 3, harm: Others,
		text: "delete DeviceTaintRule " + t.Rule + ", which sets taint " + t.Taint.String(),
		do: func(m *Model, p *v1.Pod) (*Model, *v1.Pod) {
			m = m.clone()
			m.cluster.DeviceTaintRules = slices.DeleteFunc(slices.Clone(m.cluster.DeviceTaintRules),
				func(r *resourcev1.DeviceTaintRule) bool { return r.Name == t.Rule })
			m.devices = newDevices(&m.cluster)
			return m, p
		},
	}}
}
