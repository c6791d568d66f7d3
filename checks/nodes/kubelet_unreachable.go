package nodes

import (
	"cmp"
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed kubelet_unreachable.md
var kubeletUnreachableDoc string

// KubeletUnreachable takes ktriage's own port-forwards as a probe of the path
// that kubectl logs and exec use.
var KubeletUnreachable = &checks.Check{
	ID:        "node-kubelet-unreachable",
	Component: collectors.Nodes,
	Title:     "the API server can connect to the control-plane nodes' kubelets",
	Doc:       kubeletUnreachableDoc,
	Observes:  condition.KubeletUnreachable,
	Needs:     []collectors.Any{scheduler.Forwarded},
	Remedies: []checks.Remedy{
		{Title: "repeat the request", Command: "kubectl get --raw /api/v1/nodes/{name}/proxy/healthz", Risk: checks.ReadOnly},
		{
			Title:   "show how the API server connects to kubelets",
			Command: "grep -E 'kubelet-|egress-selector' {etc manifests/kube-apiserver.yaml}",
			Risk:    checks.ReadOnly,
			Where:   effect.ControlPlaneNode,
		},
	},
	Run: kubeletUnreachable,
}

func kubeletUnreachable(p *checks.Pass) {
	answers, _ := checks.All(p, scheduler.Forwarded) // without instances, no port-forward was tried
	judged, reached := map[string]bool{}, 0
	for _, a := range answers {
		node := cmp.Or(a.Target.Node, a.Target.Name)
		t := collectors.Target{Component: collectors.Nodes, Name: node, Node: node}
		switch why, outcome := kubeletFailure(a.Gap); {
		case judged[node]:
		case why.IsKnown():
			v := why.Describe(p.Warn(t, "logs, exec and port-forward fail")).
				Saw(scheduler.Forwarded, "error", a.Gap.Message, "", "")
			if a.Gap.HTTPStatus == 401 {
				v.With(condition.FlagName, "kubelet-client-certificate")
			}
			for _, f := range outcome {
				v.Flag(f)
			}
		case a.Gap != nil && a.Gap.Hop == collectors.HopKubelet:
			p.Unknown(t, a.Gap)
		case a.Gap == nil && a.Value:
			reached++
		default:
			continue
		}
		judged[node] = true
	}
	switch all := (collectors.Target{Component: collectors.Nodes}); {
	case reached < len(judged):
	case reached > 1: // a pod on ktriage's own node is reached without its kubelet
		p.OK(all, "port-forwards through the kubelets succeed")
	default:
		p.Nothing(all, "no request of this run is known to have gone through a kubelet")
	}
}

// kubeletFailure says why the API server could not use a kubelet, if that is known.
func kubeletFailure(g *collectors.Gap) (why reason.Reason, outcome []condition.Flag) {
	switch {
	case g == nil || g.Hop == "":
		return why, nil
	case g.HTTPStatus == 401: // the API server has just accepted ours, to list the pods
		why.Diagnosis = "the kubelet rejects the API server's client certificate (--kubelet-client-certificate) with 401 Unauthorized"
		return why, []condition.Flag{condition.BadCertificate}
	case g.Hop == collectors.HopKubelet && g.HTTPStatus == 403:
		why.Diagnosis, why.Quote = "the API server's user lacks RBAC permission for the kubelet API", reason.Verbatim(g.Message)
		return why, []condition.Flag{condition.Denied}
	case g.Hop != collectors.HopKubelet && g.Hop != collectors.HopTunnel, g.HTTPStatus < 500:
		return why, nil
	}
	if r, ok := interpret.Message(interpret.APIServer, g.Message); ok && r.Entry.Condition == condition.KubeletUnreachable {
		return reason.Logged(condition.APIServer, g.Message), r.Outcome(g.Message)
	}
	return why, nil
}
