package fit

import (
	"slices"
	"strings"
	"testing"
)

func TestDeviceTaints(t *testing.T) {
	claim := func(more string) string {
		return "\napiVersion: resource.k8s.io/v1\nkind: ResourceClaim\nmetadata: {name: d}\n" +
			"spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, allocationMode: ExactCount, " + more + "}}]}}\n---\n" + pod("p", "", usesDevice)
	}
	rule := func(effect, more string) string {
		return "\napiVersion: resource.k8s.io/v1\nkind: DeviceTaintRule\nmetadata: {name: repair}\n" +
			"spec: {taint: {key: example.com/repair, effect: " + effect + "}, " + more + "}\n---\n"
	}
	const (
		ofDriver = "deviceSelector: {driver: gpu.example}"
		byRule   = "the claim for 1 of class gpu does not tolerate device taint example.com/repair:NoSchedule from DeviceTaintRule repair"
	)
	overheated := strings.Replace(gpus(1), "{name: gpu-0}", "{name: gpu-0, taints: [{key: hot, value: very, effect: NoExecute}]}", 1)
	for _, test := range []struct{ name, cluster, want string }{
		{"a rule for the driver", gpus(2) + rule("NoSchedule", ofDriver) + claim("count: 1"), byRule},
		{"an empty selector", gpus(2) + rule("NoSchedule", "deviceSelector: {}") + claim("count: 1"), byRule},
		{"no selector", gpus(2) + rule("NoSchedule", "") + claim("count: 1"), ""},
		{"another pool", gpus(2) + rule("NoSchedule", "deviceSelector: {pool: b}") + claim("count: 1"), ""},
		{"one of two devices", gpus(2) + rule("NoSchedule", "deviceSelector: {device: gpu-0}") + claim("count: 1"), ""},
		{"no effect", gpus(1) + rule("None", ofDriver) + claim("count: 1"), ""},
		{"tolerated", gpus(1) + rule("NoSchedule", ofDriver) + claim("count: 1, tolerations: [{key: example.com/repair, operator: Exists}]"), ""},
		{"too few devices anyway", gpus(1) + rule("NoSchedule", ofDriver) + claim("count: 2"), "the node has no free devices for 2 of class gpu"},
		{"the driver's own", overheated + claim("count: 1"), "the claim for 1 of class gpu does not tolerate device taint hot=very:NoExecute from driver gpu.example"},
	} {
		t.Run(test.name, func(t *testing.T) {
			c, p := read(t, test.cluster)
			m, got := New(c), ""
			if failures := m.Node(p, "a"); len(failures) > 0 {
				got = failures[0].Detail
			}
			if got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
			deletes := slices.ContainsFunc(m.Changes(p), func(c Change) bool { return c.Edits[0].Kind == DeleteTaintRule })
			if deletes != (test.want == byRule) {
				t.Errorf("a change deletes the rule: %t", deletes)
			}
		})
	}
}
