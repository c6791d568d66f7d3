package functions

import (
	_ "embed"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/functions"
)

//go:embed reach_kubelets.md
var reachKubeletsDoc string

// ReachKubelets reads a log as kubectl logs does, and tells an API server's fault from a node's.
var ReachKubelets = measure(&checks.Check{
	ID:        "function-reach-kubelets",
	Component: collectors.Nodes,
	Title:     "the API servers reach the kubelets",
	Doc:       reachKubeletsDoc,
	Observes:  condition.ReachKubeletsFails,
	Needs:     []collectors.Any{functions.Kubelets, functions.Reads},
	Remedies: []checks.Remedy{
		{
			Title:   "show how the API server connects to kubelets",
			Command: "grep -E 'kubelet-|egress-selector' {etc manifests/kube-apiserver.yaml}",
			Risk:    checks.ReadOnly,
			Where:   effect.ControlPlaneNode,
		},
		showAddresses,
	},
}, reachKubelets)

var (
	showAddresses = checks.Remedy{Title: "show the nodes' addresses", Command: "kubectl get nodes -o wide", Risk: checks.ReadOnly}
	checkKubelet  = checks.Remedy{Title: "check the kubelet and its log", Command: "{kubelet-status}; {kubelet-log}", Risk: checks.ReadOnly, Where: effect.Node}
)

type reach = collectors.Answer[functions.Reach]

// rejections explain the statuses that the API server relays from a kubelet.
var rejections = map[int]struct {
	reason string
	flags  []string
}{
	401: {
		"the kubelet does not accept the API server's credentials (--kubelet-client-certificate, --kubelet-client-key)",
		[]string{"kubelet-client-certificate", "kubelet-client-key"},
	},
	403: {"the kubelet denies the API server's user", nil},
	405: {"the kubelet's debugging handlers are disabled (enableDebuggingHandlers)", []string{"enable-debugging-handlers"}},
}

func reachKubelets(p *checks.Pass, t collectors.Target) string {
	all, gap := checks.All(p, functions.Kubelets)
	var good, bad []reach
	for _, a := range all {
		took, slow := checks.Of(p, functions.Reads, collectors.Target{Component: collectors.APIServer, Name: a.Target.Of})
		switch {
		case a.Gap != nil:
			gap = a.Gap
		case a.Value.Failure == "":
			good = append(good, a)
		case a.Value.Status != 0 || slow == nil && took < time.Second: // silence counts only from an API server that is quick otherwise
			bad = append(bad, a)
		default:
			gap = collectors.Gapf(collectors.Timeout, "a log read timed out, but the API server is slow itself")
		}
	}
	if len(good)+len(bad) == 0 {
		return lacking("none of the Ready nodes that were read runs a pod in kube-system", gap)
	}
	var told []collectors.Target
	once := func(t collectors.Target) bool {
		first := !slices.ContainsFunc(told, t.Is)
		told = append(told, t)
		return first
	}
	for _, b := range bad {
		node, server := b.Target.Node, b.Target.Of
		at, where, program := nodeTarget(node), "for the node's pods", condition.Kubelet
		switch {
		case len(good) == 0 && slices.ContainsFunc(bad, func(x reach) bool { return x.Target.Node != node }):
			at, where, program = t, "on every node that was tried", ""
		case slices.ContainsFunc(good, func(x reach) bool { return x.Target.Node == node }) &&
			!slices.ContainsFunc(good, func(x reach) bool { return x.Target.Of == server }):
			at, where, program = collectors.Target{Component: collectors.APIServer, Name: server, Node: server}, "through this API server", condition.APIServer
		}
		if once(at) {
			why := rejections[b.Value.Status]
			v := p.Judge(at, failing(len(good) > 0), "logs and exec fail %s", where).On(program, at.Node).
				Note(checks.NoteReason, "%s", why.reason).With(condition.FlagName, why.flags...)
			if r := reason.Logged(condition.APIServer, b.Value.Failure); r.IsCertificate() {
				v.Blames(r.Kind)
			}
			if program == condition.Kubelet && len(good) > 0 { // the API server's own settings work for other nodes
				v.OnlyRemedy(checkKubelet, showAddresses)
			}
			if b.Value.Status == 0 {
				v.WithCause("logs and exec fail %s: %s", where, b.Value.Failure).Flag(condition.Silent).Flag(condition.TimedOut)
			} else {
				v.Quoting(b.Value.Failure)
			}
		}
	}
	for _, g := range good {
		if at := nodeTarget(g.Target.Node); once(at) {
			works(p, at, "a log was read through its kubelet")
		}
	}
	return ""
}
