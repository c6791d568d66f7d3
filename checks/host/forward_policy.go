package host

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// deviceName matches the name of an interface, or a pattern of iptables for several.
var deviceName = lazyregexp.New(`^\w[\w.-]*\+?$`)

// droppedByPolicy reports a FORWARD policy that cuts the node's pods off. The repair appends its rules, so that those of
// NetworkPolicies and of the operator still come first.
func droppedByPolicy(p *checks.Pass, d host.ForwardDrop) {
	program := "iptables"
	if d.IPv6 {
		program = "ip6tables"
	}
	v := p.Warn(placeNamed(p, "forward-policy"), "the policy of the FORWARD chain in %s is DROP, and no rule accepts the traffic of pods", program).
		WithEffect("the node's pods cannot open connections beyond the node, and other pods cannot reach them").
		About(onNode(p, condition.RefHost, "")).Flag(condition.Failure)
	if d.Packets > 0 {
		v.Note(checks.NoteReason, "the policy has counted %s", checks.Count(int(d.Packets), "packet")).Flag(impact.PodsCutOff)
	}
	accept := checks.Remedy{
		Title:  "accept the forwarded traffic of pods; add the same rules to the firewall's configuration, or its next reload removes them",
		Unless: "the node's pods were cut off on purpose", Risk: checks.Disruptive, Where: effect.Node,
		Cost: effect.Cost{Confined: true, Undo: "run the command with -D in place of -A"},
	}
	isOdd := func(device string) bool { return !deviceName().MatchString(device) }
	if !slices.ContainsFunc(d.Devices, isOdd) {
		var calls []string
		for _, device := range d.Devices {
			calls = append(calls, program+" -w -A FORWARD -i "+device+" -j ACCEPT", program+" -w -A FORWARD -o "+device+" -j ACCEPT")
		}
		accept.Command = strings.Join(calls, " && ")
	}
	v.OnlyRemedy(accept)
}
