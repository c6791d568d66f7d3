package nodes

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// mostApproved is how many CSRs one command names. An operator cannot verify more at a time.
const mostApproved = 10

// withoutCertificate returns the nodes whose kubelet sent the TLS alert "internal error" during this run.
// It does so while it waits for its first serving certificate.
func withoutCertificate(p *checks.Pass) map[string]bool {
	out := map[string]bool{}
	reads, _ := checks.All(p, functions.Kubelets) // without these, the CSRs are judged by their age
	for _, a := range reads {
		if interpret.TLSInternalError.In(a.Value.Failure) {
			out[a.Target.Node] = true
		}
	}
	forwards, _ := checks.All(p, scheduler.Forwarded)
	for _, a := range forwards {
		if a.Gap != nil && a.Gap.Hop != "" && interpret.TLSInternalError.In(a.Gap.Message) {
			out[cmp.Or(a.Target.Node, a.Target.Name)] = true
		}
	}
	return out
}

// servingCSRsBlock reports the pending serving CSRs if one of their kubelets has no certificate. It does not wait for
// an approver, because logs and exec already fail.
func servingCSRsBlock(p *checks.Pass, byNode map[string]nodes.ServingRequest) bool {
	failing := withoutCertificate(p)
	var waiting, others []string
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		if failing[node] {
			waiting = append(waiting, node)
		} else {
			others = append(others, node)
		}
	}
	if len(waiting) == 0 {
		return false
	}
	all := slices.Concat(waiting, others)
	var described, args []string
	for i, node := range all {
		name := byNode[node].Name
		described = append(described, name+" from node "+node)
		if i < min(len(waiting), mostApproved) && command.Usable(name) { // only those of kubelets that were seen to fail
			args = append(args, command.Quote(name))
		}
	}
	cause := fmt.Sprintf("%d kubelet serving CSRs are Pending (%s)", len(all), checks.List(described, each))
	effect := "the kubelets on " + checks.List(waiting, 3) + " have no serving certificate"
	if len(all) == 1 {
		cause = "a kubelet serving CSR is Pending (" + described[0] + ")"
	}
	if len(waiting) == 1 {
		effect = "the kubelet on " + waiting[0] + " has no serving certificate"
	}
	first := byNode[all[0]].Name
	v := p.Warn(collectors.Target{Component: collectors.Nodes, Name: first}, "%s, so %s", cause, effect).
		About(condition.Ref{Kind: condition.RefNode}).
		Note(checks.NoteReason, "kube-controller-manager does not approve serving CSRs, so serverTLSBootstrap needs a separate approver or manual approval").
		SawAmount(nodes.Requests, nodes.ServingSigner, checks.CountOf(len(all)), checks.CountOf(0), "").
		Observes(condition.ServingCSRPending).With(condition.Node, all[:min(len(all), 100)]...)
	if len(args) > 0 {
		v.OnlyRemedy(approval(strings.Join(args, " "), len(all)-len(args))...)
	}
	return true
}

// approval returns the steps for some CSRs. left is how many more there are.
func approval(names string, left int) []checks.Remedy {
	title := "approve the CSRs; an issued certificate cannot be revoked"
	if left > 0 {
		title += "; run ktriage again for the remaining " + checks.Count(left, "CSR")
	}
	return []checks.Remedy{
		{Title: "inspect the requestor and the subject alternative names of each CSR", Command: "kubectl describe csr " + names, Risk: checks.ReadOnly},
		{
			Title: title, Command: "kubectl certificate approve " + names, Risk: checks.Disruptive,
			If: "each CSR lists only the names and IP addresses of the node that requested it, and none lists kubernetes or kubernetes.default",
		},
	}
}
