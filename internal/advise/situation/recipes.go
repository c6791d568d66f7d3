package situation

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate"
)

// forecast asks the planner of the recipe that a command runs, if it runs only that, with flags that a forecast covers.
func (x Situation) forecast(line command.Line) (id edit.RecipeID, f remediate.Forecast) {
	if len(line.Calls) != 1 || len(line.Blanks) > 0 || x.At.Known[etcd.StoreMark] != "" ||
		x.Finding.Observation.Kind == condition.RecoveryUnfinished {
		return "", f
	}
	call := line.Calls[0]
	recipe, ok := remediate.Find(call.Recipe())
	if !ok {
		return "", f
	}
	var members, objects []string
	for i := 2; i < len(call); i++ {
		switch {
		case call[i] == "--dry-run":
		case call[i] == "--members" && i+1 < len(call):
			i++
			members = strings.Split(call[i], ",")
		case call[i] == "--objects" && i+1 < len(call):
			i++
			objects = strings.Split(call[i], ",")
		default:
			return recipe.ID, f
		}
	}
	return recipe.ID, recipe.Forecast(x.Snapshot, members, objects)
}

// etcdAnswered reports whether the run got the status of any member.
func etcdAnswered(s *collectors.Snapshot) bool {
	all, _ := etcd.Status.Answers(s)
	return slices.ContainsFunc(all, func(a collectors.Answer[etcd.State]) bool { return a.Gap == nil })
}

// etcdOutOfReach reports whether the run asked for the members' status and got none.
func etcdOutOfReach(s *collectors.Snapshot) bool {
	all, gap := etcd.Status.Answers(s)
	if len(all) > 0 {
		gap = all[0].Gap
	}
	return gap != nil && gap.Reason != collectors.NotAsked && !etcdAnswered(s)
}

// routeToEtcd returns the route for a call that connects to etcd, if this run could not do so itself. It is SSH if the run has
// used that, and otherwise etcd's pods. The call's own route, or flags that select an etcd, leave no choice.
func (x Situation) routeToEtcd(c command.Call) command.Route {
	at := x.At
	selectsEtcd := len(at.Connection.Etcd) > 0 || at.Known[etcd.StoreMark] != "" ||
		slices.ContainsFunc(at.Connection.Own, func(f command.Flag) bool { return f.Name == "etcd-store" })
	hasRoute := !command.Args(c).Route().IsZero() || c.NeedsNode()
	if !c.NeedsEtcd() || c.Is("etcd", "perf") || hasRoute || selectsEtcd || at.OnNode || !etcdOutOfReach(x.Snapshot) {
		return command.Route{}
	}
	if login := x.loginBesideEtcd(); login != "" {
		return command.OverSSH(login)
	}
	return command.Route{Exec: at.Etcd != "" && !c.Has("file")}
}

// loginBesideEtcd returns the destination of a node that this run has logged in to, and from which etcd has answered.
// The node of the finding comes last, because it may be slow or about to be removed.
func (x Situation) loginBesideEtcd() (login string) {
	for _, view := range x.NodeViews {
		node, _ := host.Nodes.One(view)
		if !etcdAnswered(view) || !command.Usable(x.Logins[node.Name]) {
			continue
		}
		login = x.Logins[node.Name]
		if node.Name != x.At.Value("node") {
			break
		}
	}
	return login
}
