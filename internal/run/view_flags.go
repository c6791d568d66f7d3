package run

import (
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// Route returns the ways into the cluster that the operator has allowed.
func (d DoctorOptions) Route() command.Route {
	return command.Route{SSH: d.Node.SSH.On, Hosts: d.Node.SSH.Hosts, Exec: d.Source.Etcd.ViaExec}
}

// WithRoute returns the options with other ways into the cluster.
func (d DoctorOptions) WithRoute(route command.Route) DoctorOptions {
	d.Node.SSH.On, d.Node.SSH.Hosts, d.Source.Etcd.ViaExec = route.SSH, route.Hosts, route.Exec
	return d
}

// ViewFlags returns the flags, besides those of the connection, with which ktriage fix sees what this run sees.
func (d DoctorOptions) ViewFlags() command.Args {
	flags := d.Route().Flags()
	add := func(isSet bool, args ...string) {
		if isSet {
			flags = append(flags, args...)
		}
	}
	add(d.Node.Only, "--node")
	add(d.Node.Only && d.Node.Root != "", "--host-root", d.Node.Root)
	add(d.Node.Never, "--node=false")
	add(d.Deep, "--deep")
	add(d.Source.Logs, "--logs")
	add(d.Baseline != "", "--baseline", d.Baseline)
	if probe := d.Source.Probe; probe.On {
		add(true, "--probe")
		add(probe.Namespace != "default", "--probe-namespace", probe.Namespace)
		add(probe.Image != "", "--probe-image", probe.Image)
	}
	return flags
}

// localNodeOf returns the node on which a result was collected, or "".
func localNodeOf(own Result) string {
	for _, view := range own.Viewpoints() {
		if node, gap := host.Nodes.One(view); gap == nil {
			return node.Name
		}
	}
	return ""
}
