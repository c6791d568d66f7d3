package host

import (
	_ "embed"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/impact"
)

//go:embed runtime_down.md
var runtimeDownDoc string

// RuntimeDown checks that the container runtime responds.
var RuntimeDown = &checks.Check{
	ID:        "host-runtime-down",
	Component: collectors.Host,
	Title:     "the container runtime responds",
	Doc:       runtimeDownDoc,
	Observes:  condition.RuntimeDown,
	Needs:     []collectors.Any{host.Nodes, host.Containers},
	Remedies: []checks.Remedy{
		{
			Title:   "show its status and log",
			Command: `systemctl status {unit} --no-pager; journalctl -u {unit} -n 50 --no-pager`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title: "restart it", Command: `systemctl restart {unit}`,
			Risk: checks.Disruptive, Cost: effect.Harmless, Where: effect.Node, Effect: effect.StartPods,
		},
		{Title: "read the kubelet's errors", Command: `{kubelet-log} | tail -20`, Risk: checks.ReadOnly},
	},
	Run: runtimeDown,
}

func runtimeDown(p *checks.Pass) {
	n, ok := anyNode(p)
	if !ok {
		return
	}
	t := roleTarget(p, host.Runtime)
	r, gap := checks.One(p, host.Containers)
	switch {
	case gap != nil:
		p.Unknown(t, gap)
	case r.Failed != "" && started(p, n, host.Runtime):
	case r.Failed != "":
		p.Critical(t, "down at %s", r.Socket).Quote(reason.Verbatim(r.Failed)).
			WithEffect("containers cannot be started or restarted").With(condition.Path, r.Socket).
			Saw(host.Containers, "answer", oneLine(r.Failed), "", "").With(condition.Role, string(host.Runtime)).
			With(impact.Unit, runtimeUnit(n, r.Socket))
	default:
		p.OK(t, "%s %s responds and lists %s",
			r.Name, r.Version, checks.Count(len(r.Containers), "control-plane container")).
			Saw(host.Containers, "socket", r.Socket, "", "")
	}
}

// runtimeUnit returns the systemd unit that serves a CRI socket, or "" if it is not known.
func runtimeUnit(n host.Node, socket string) string {
	if n.Service != nil && strings.Contains(socket, "/k3s/") { // embedded in k3s and RKE2
		l, _ := host.LayoutOf(n.Service.Role)
		return l.Unit
	}
	return map[string]string{
		"/run/containerd/containerd.sock": "containerd", "/run/crio/crio.sock": "crio",
		"/run/cri-dockerd.sock": "cri-docker",
	}[strings.TrimPrefix(socket, "/var")]
}
