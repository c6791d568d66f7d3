package fileedit

import (
	"cmp"
	"context"
	"slices"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/live/cri"
)

// restart restarts the kubelet or a static pod's container. If the container's logs cannot be saved, it waits
// for the kubelet's back-off.
func (n *Node) restart(ctx context.Context, name string, in part) error {
	if name == kubelet {
		return n.restartUnit(ctx, program.Of(n.found, host.Kubelet).Restart().Unit)
	}
	err := n.runtime(func(conn cri.Conn) (err error) {
		for _, c := range slices.Backward(in.runs) {
			if c.Running {
				err = conn.Stop(ctx, c.ID, in.graceSeconds())
			}
		}
		return err
	})
	if unsaved := n.removeRuns(ctx, name, in); unsaved != nil {
		n.note("the back-off of %s goes on: %v", name, unsaved)
	}
	return err
}

// removeRuns saves the logs of a container's runs, and removes those runs. With one left, the kubelet's back-off could
// last five minutes.
func (n *Node) removeRuns(ctx context.Context, name string, in part) error {
	files := 0
	var unsaved error
	err := n.runtime(func(conn cri.Conn) error {
		for _, c := range slices.Backward(in.runs) {
			status, err := conn.Status(ctx, c.ID)
			if err != nil { // the kubelet was quicker
				continue
			}
			saved, err := n.saveLogs(ctx, name, c, status.Log)
			if files += saved; err != nil {
				unsaved = err
				break
			}
			_ = conn.Remove(ctx, c.ID) // as above
		}
		return nil
	})
	if files > 0 {
		n.note("saved the earlier logs of %s in %s", name, n.root.Path(logsDir))
	}
	return cmp.Or(err, unsaved)
}

func (n *Node) restartUnit(ctx context.Context, unit string) error {
	_, _ = n.systemctl(ctx, "reset-failed", unit) // or a start limit could refuse the restart
	_, err := n.systemctl(ctx, "restart", unit)
	return err
}

// hasten ends the back-off of a container that has exited. Each pod gets one such start, so that a fault of its own
// keeps its log.
func (e *Edit) hasten(ctx context.Context, name string, in part) {
	if !in.hasExited() || slices.Contains(e.hastened, name) {
		return
	}
	e.hastened = append(e.hastened, name)
	_ = e.node.restart(ctx, name, in) // otherwise the back-off ends by itself
}

// hastenLeaseHolders starts a scheduler or controller manager that has exited during the edit. Both exit when they
// lose their Lease while the API server or etcd restarts. After a few edits, the back-off outlasts the verification.
func (e *Edit) hastenLeaseHolders(ctx context.Context, v view) {
	for _, name := range v.names() {
		holdsLease := v.role(name) == host.Scheduler || v.role(name) == host.Controllers
		if holdsLease && e.before[name].ok() && !slices.Contains(e.kind.readers(v), name) {
			e.hasten(ctx, name, v[name])
		}
	}
}

// dependents returns the components that need one which is down, and which the edit repairs.
func (e *Edit) dependents(v view) (names []string) {
	readers := e.kind.readers(v)
	isRepaired := func(role host.Role) bool {
		return slices.ContainsFunc(readers, func(name string) bool { return v.role(name) == role && !e.before[name].ok() })
	}
	for _, name := range without(v.names(), readers) {
		needed := dependencies[v.role(name)]
		if needed != "" && (isRepaired(needed) || (needed == host.APIServer && isRepaired(host.Etcd))) {
			names = append(names, name)
		}
	}
	return names
}

// waitingSchedulers returns the dependent schedulers that run, and could not reach the API server before the edit.
// A scheduler retries its lists only every 30 to 60 seconds, and takes the Lease once it has them all.
func (e *Edit) waitingSchedulers(v view) []string {
	isOther := func(name string) bool {
		return v.role(name) != host.Scheduler || !v[name].running || !e.cannotLogIn(name)
	}
	return slices.DeleteFunc(e.dependents(v), isOther)
}

// hastenDependents ends the back-off of the components that were down together with the repaired one. For example, the
// API server exits while etcd is down, and would wait for up to five minutes.
func (e *Edit) hastenDependents(ctx context.Context, v view) {
	e.hastenInOrder(ctx, v, e.dependents(v))
	for _, name := range without(e.waitingSchedulers(v), e.hastened) {
		if v[string(host.APIServer)].ok() {
			e.hastened = append(e.hastened, name)
			_ = e.node.restart(ctx, name, v[name]) // otherwise the back-off ends by itself
		}
	}
}

// dependencies has the component without which each other one cannot run.
var dependencies = map[host.Role]host.Role{
	host.APIServer:   host.Etcd,
	host.Controllers: host.APIServer,
	host.Scheduler:   host.APIServer,
}

// hastenInOrder starts each component that is down, except etcd, as soon as what it needs is healthy.
func (e *Edit) hastenInOrder(ctx context.Context, v view, down []string) {
	for _, name := range down {
		if v.role(name) != host.Etcd && v.hasWhatItNeeds(name) {
			e.hasten(ctx, name, v[name])
		}
	}
}

// hasWhatItNeeds reports whether the component that another one needs is healthy, or runs elsewhere.
func (v view) hasWhatItNeeds(name string) bool {
	needed := v[string(dependencies[v.role(name)])]
	return needed.ok() || !needed.seen
}
