package workloads

import (
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/checks/internal/subject"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// crashing reports the add-ons whose containers keep exiting, and returns their IDs. That does not settle as a
// rollout does, so it has no grace period. Pods or logs that cannot be read only leave it to the usual wait.
func crashing(p *checks.Pass, l controllers.Loop, facts controllers.Crashes) (ids []string) {
	for _, a := range l.AddOns {
		c, gap := checks.Of(p, facts.Pods, a.Target())
		if gap != nil || c.Pods == 0 {
			continue
		}
		ids = append(ids, a.ID)
		tail, _ := checks.Of(p, facts.Logs, a.Target())
		why := reason.Exit(c.Container, strconv.Itoa(c.ExitCode), tail.Lines)
		namespace, _, _ := strings.Cut(a.ID, "/")
		v := p.Warn(a.Target(), "%d of %d pods are ready, and container %s keeps exiting on %s (%s)",
			a.Ready, a.Want, c.Container, checks.List(c.Nodes, 3), c.Exit()).
			About(subject.Object(l.Kind, a.ID)).
			SawAmount(facts.Pods, "restarts of "+c.Pod, checks.CountOf(c.Restarts), checks.NoLimit, "").
			With(condition.Owner, l.Kind+" "+a.ID).With(condition.Namespace, namespace).With(condition.Node, c.Nodes...).
			Measure(condition.Missing, float64(a.Want-a.Ready)).Measure(condition.Blocked, float64(c.Pods))
		why.ExplainAny(why.Describe(v).OnlyRemedy())
		if command.Usable(c.Pod) && command.Usable(c.Container) {
			v.Remedy(checks.Remedy{
				Title: "read the log of the container that exited", Risk: checks.ReadOnly,
				Command: "kubectl -n {ns} logs " + command.Quote(c.Pod) + " -c " + command.Quote(c.Container) + " --previous --tail=50",
			})
		}
	}
	return ids
}
