package session

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/remediate"
)

// NoRoute is the error of a plan that could not reach etcd directly, although another route may.
type NoRoute struct {
	Routes []command.Route // those that may be able to run the recipe, the best first
	Cause  error
}

func (n *NoRoute) Error() string {
	return "etcd cannot be reached directly, because this machine has no client certificate for it or no route to it"
}

func (n *NoRoute) Unwrap() error { return n.Cause }

// lacksRoute reports whether the cluster has an etcd that did not answer a direct request, and the user has chosen no way to it.
func (s *Session) lacksRoute(r *remediate.Recipe, snap *collectors.Snapshot) bool {
	if s.ViaExec || s.ViaSSH || r.Kube || r == &remediate.MemberReplace {
		return false
	}
	access, _ := etcd.HowReached.One(snap)
	wasChosenByUser := access.Origin == etcd.Named || access.User != ""
	members, gap := etcd.Members.One(snap)
	if wasChosenByUser || members.Listed {
		return false
	}
	return access.LacksCertificate(cmp.Or(gap, members.Why)) || hasRunningPods(snap)
}

// withRoutes turns the refusal of a saved plan into a [NoRoute], if the last look lacked a route to etcd.
func (s *Session) withRoutes(p *remediate.Plan, err error) error {
	r, _ := remediate.Find(p.Recipe) // it was found before
	if s.last == nil || !s.lacksRoute(r, s.last.Snapshot) {
		return err
	}
	return &NoRoute{Routes: routesOfPlan(s.last.Snapshot, p), Cause: err}
}

// routesOfPlan is [otherRoutes] for a saved plan. Its snapshot can be taken or deleted only in the way that was planned.
func routesOfPlan(snap *collectors.Snapshot, p *remediate.Plan) []command.Route {
	if slices.ContainsFunc(p.Steps, func(step remediate.Step) bool { return step.Action.Args[remediate.ArgNodeFile] != "" }) {
		return []command.Route{{Exec: true}}
	}
	return otherRoutes(snap, slices.ContainsFunc(p.Steps, func(step remediate.Step) bool { return step.Action.Kind == remediate.Snapshot }))
}

// otherRoutes has SSH first, because it is several times faster than etcdctl and brings snapshots to this machine.
// It leaves out etcdctl if a snapshot must arrive here, because upstream's image cannot copy one out.
func otherRoutes(snap *collectors.Snapshot, needsFile bool) []command.Route {
	if needsFile || !hasRunningPods(snap) {
		return []command.Route{{SSH: true}}
	}
	return []command.Route{{SSH: true}, {Exec: true}}
}

func hasRunningPods(snap *collectors.Snapshot) bool {
	access, _ := etcd.HowReached.One(snap)
	members, _ := etcd.Members.One(snap)
	return access.Store == "" && slices.ContainsFunc(members.Members, func(m etcd.Member) bool { return m.Pod != "" && m.Waiting == "" })
}
