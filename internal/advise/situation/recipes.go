package situation

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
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

var viaExec = []string{"--etcd-via", "exec"}

// needsExec reports whether a call connects to etcd, which this run could reach only through its pods.
func (x Situation) needsExec(c command.Call) bool {
	at := x.At
	routed := len(at.Connection.Etcd) > 0 || at.Known[etcd.StoreMark] != "" ||
		slices.ContainsFunc(at.Connection.Own, func(f command.Flag) bool { return f.Name == "etcd-store" })
	return c.NeedsEtcd() && !c.Is("etcd", "perf") && !c.Has("file") && !c.Has("etcd-via") &&
		!routed && at.Etcd != "" && !at.OnNode && etcdOutOfReach(x.Snapshot)
}
