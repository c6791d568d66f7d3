package nodes

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/nodes"
)

var (
	describeNode = checks.Remedy{Title: "show the node's conditions and events", Command: `kubectl describe node {node}`, Risk: checks.ReadOnly}
	kernelLog    = checks.Remedy{Title: "read the kernel's errors", Command: `{journalctl} -k -p warning -n 100 --no-pager`, Risk: checks.ReadOnly, Where: effect.Node}
	kubeletLog   = checks.Remedy{Title: "check the kubelet and its log", Command: `{kubelet-status}; {kubelet-log}`, Risk: checks.ReadOnly, Where: effect.Node}
	runtimeLog   = checks.Remedy{
		Title: "read the runtime's log", Command: `{journalctl container-runtime} -n 100 --no-pager -u containerd -u crio -u docker`, Risk: checks.ReadOnly, Where: effect.Node,
	}
)

// A detection is what a condition of node-problem-detector means.
type detection struct {
	kind  condition.Kind
	means string
	look  checks.Remedy
}

var detections = map[nodes.Fault]detection{
	nodes.KernelHung:       {condition.RuntimeDown, "a task such as the container runtime hangs in the kernel", kernelLog},
	nodes.FilesystemFailed: {condition.DiskFailing, "a file system is read-only or shut down after errors", kernelLog},
	nodes.DiskDamaged:      {condition.DiskFailing, "a disk has unreadable sectors", kernelLog},
	nodes.HardwareFailed:   {condition.HostMisconfigured, "the hardware reported a fatal error", kernelLog},
	nodes.DeviceLeaked:     {condition.SandboxFailing, "the kernel cannot free the network devices of pods", kernelLog},
	nodes.RuntimeFailing:   {condition.RuntimeDown, "the container runtime fails or keeps restarting", runtimeLog},
	nodes.KubeletFailing:   {condition.KubeletDown, "the kubelet fails or keeps restarting", kubeletLog},
	nodes.TimeUnsynced:     {condition.Hazard, "the clock is not synchronised", describeNode},
	nodes.OtherFault:       {condition.Anomaly, "node-problem-detector reports a problem", describeNode},
}

// reportDetected reports the conditions of node-problem-detector. It sets them only for lasting faults, so they have no grace period.
func reportDetected(p *checks.Pass, h nodes.Health) {
	for _, n := range h.Detected {
		d := detections[nodes.FaultOf(n.Condition)]
		status := checks.Warning
		switch down := slices.ContainsFunc(h.NotReady, func(o nodes.Node) bool { return o.Name == n.Name }); {
		case n.Cordoned: // somebody has taken it out of service
			status = checks.Info
		case down && d.kind == condition.DiskFailing:
			status = checks.Critical
		}
		t := collectors.Target{Component: collectors.Nodes, Name: n.Name + "/" + n.Condition, Node: n.Name}
		v := p.Judge(t, status, "%s: %s", d.means, describe(n.Condition, n, clock.Server(p))).Quoting(strings.TrimSpace(n.Message)).
			About(condition.Ref{Kind: "Node", Name: n.Name, Node: n.Name}).
			Saw(nodes.Conditions, n.Condition, "True", "False", "node-problem-detector").
			With(condition.Node, n.Name).Measure(condition.Nodes, 1).
			OnlyRemedy(slices.Compact([]checks.Remedy{d.look, describeNode})...).Observes(d.kind)
		if d.kind != condition.Hazard {
			v.Flag(condition.Failure)
		}
		if d.kind == condition.RuntimeDown {
			v.With(condition.Role, string(condition.Runtime))
		}
	}
}
