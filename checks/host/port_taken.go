package host

import (
	_ "embed"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/graph"
)

//go:embed port_taken.md
var portTakenDoc string

// PortTaken checks that no other process listens on a control-plane port.
var PortTaken = &checks.Check{
	ID:        "host-port-taken",
	Component: collectors.Host,
	Title:     "no other process listens on a control-plane port",
	Doc:       portTakenDoc,
	Observes:  condition.PortInUse,
	Needs:     []collectors.Any{host.Nodes, host.Ends},
	Remedies: []checks.Remedy{
		{Title: "find the listener's service", Command: `systemctl status {process-id} --no-pager`, Risk: checks.ReadOnly, Where: effect.Node},
		{Title: "show the listener", Command: `ss -ltnp sport = :{port}`, Risk: checks.ReadOnly, Where: effect.Node},
		stopListener,
	},
	Run: portTaken,
}

var stopListener = checks.Remedy{
	Title:  "stop the service that holds the port, or move that service to another port",
	Unless: "that service is part of a working control plane, such as its load balancer",
	Risk:   checks.Disruptive,
	Effect: effect.StopListener,
}

// loadBalancers often carry the API's traffic, so that stopping one would cut off every client.
var loadBalancers = []string{"haproxy", "nginx", "envoy", "kube-vip", "traefik", "socat"}

// stopUnit returns the repair for a listener whose systemd service is known.
func stopUnit(l host.Listener) checks.Remedy {
	if slices.Contains(loadBalancers, l.Name) || !command.Usable(l.Unit) || strings.ContainsAny(l.Unit, "{}") {
		return stopListener
	}
	stop := stopListener
	stop.Title, stop.Command = "stop "+l.Unit+"; move it to another port before it starts again", "systemctl stop "+command.Quote(l.Unit)
	stop.Unless, stop.Where = "the cluster depends on that service", effect.Node
	return stop
}

func portTaken(p *checks.Pass) {
	n, ok := controlPlane(p)
	if !ok {
		return
	}
	ends, _ := checks.One(p, host.Ends)
	if g := missedOf(n, "listeners"); g != nil {
		p.Unknown(self(p), g)
		return
	}
	for _, r := range append(slices.Clone(n.Parts()), host.Kubelet) {
		tail, _ := ends.Of(r)
		line, says := tail.Says(lastwords.PortTaken)
		ps := n.Of(r)
		var ports []int
		if _, planned := n.Planned(r); r != host.Kubelet && (planned || len(n.Args(r)) > 0) {
			ports = graph.Ports(&n, r)
		}
		if port, err := strconv.Atoi(reason.Logged(r, line).Port()); err == nil && len(ps) == 0 && !slices.Contains(ports, port) {
			ports = append(ports, port) // it may be set in a file, or be a default
		}
		if len(ports) == 0 {
			continue
		}
		t := roleTarget(p, r)
		taken := false
		for _, port := range ports {
			for _, l := range n.Listeners {
				if l.Port != port || l.PID != 0 &&
					slices.ContainsFunc(ps, func(x host.Process) bool { return x.PID == l.PID }) {
					continue
				}
				if len(ps) > 0 && !says {
					continue // its own that may not be seen, or a proxy of another address
				}
				if l.PID != 0 && r.Runs(l.Name) {
					continue // it started while the ports were looked at
				}
				who := "a process visible only to root"
				if l.Unit != "" {
					who = fmt.Sprintf("%s (PID %d) of %s", l.Name, l.PID, l.Unit)
				} else if l.PID != 0 {
					who = fmt.Sprintf("%s (PID %d)", l.Name, l.PID)
				} else if !says {
					continue // it may have been its own, which ended while the ports were looked at
				}
				taken = true
				v := p.Critical(t, "cannot listen on port %d, which is already in use by %s", port, who).
					Saw(host.Nodes, "listener", fmt.Sprintf("%s:%d", l.Addr, l.Port), "", "").
					With(condition.Role, string(r))
				if v.With(condition.Port, fmt.Sprint(port)); l.PID != 0 {
					v.With(pidKey, fmt.Sprint(l.PID))
				}
				if l.Unit != "" {
					v.OnlyRemedy(stopUnit(l))
				}
				if says {
					logged := quoteLine(line)
					logged.Paraphrased = true
					v.Quote(logged).Saw(host.Ends, "log", line, "", "")
				}
				break
			}
			if taken {
				break
			}
		}
		if !taken {
			p.OK(t, "no port conflict").SawAmount(host.Nodes, "listeners", checks.CountOf(len(n.Listeners)), checks.NoLimit, "")
		}
	}
}
