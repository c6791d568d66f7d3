package advise

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/certificates"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/edit"
)

// completions are the steps that follow a chosen repair, in this order.
var completions = []struct {
	// steps returns those that the problem needs, if any.
	steps   func(Case) []advice.Step
	follows func(Repair) bool
}{
	{steps: Case.retryControllers, follows: leavesControllerWaiting},
	{steps: Case.renewOwnLogin, follows: isOverSSH},
	{steps: Case.endBackOff, follows: leavesBackOff},
}

// complete appends the completions to the repairs that need them.
func (c Case) complete(chosen []Repair) []Repair {
	chosen = slices.Clone(chosen)
	for _, completion := range completions {
		for i, r := range chosen {
			if r.IsChange() && completion.follows(r) {
				chosen[i] = r.With(completion.steps(c)...)
			}
		}
	}
	return chosen
}

// withAlarmDisarmed completes the revert of a setting that has made etcd raise NOSPACE, such as a quota that was too small.
// Without that step the revert ends nothing, so every option has it, and not only the chosen one.
func (c Case) withAlarmDisarmed(repairs []Repair) []Repair {
	return advice.Revise(repairs, func(r Repair) Repair {
		if r.IsChange() && r.Has(func(s advice.Step) bool { return edit.RevertOf(s.Action) != nil }) {
			return r.With(c.subject.Disarm(c.problem)...)
		}
		return r
	})
}

// retryControllers follows a repair that lets rejected pods in, or a namespace go. Their controllers may be in a back-off of minutes.
func (c Case) retryControllers() []advice.Step {
	isRejection := func(f checks.Finding) bool {
		return f.Observation.Kind == condition.PodsRejected && f.Status.Bad() && !f.Observation.Logged
	}
	isStuckNamespace := func(f checks.Finding) bool {
		return f.Observation.Kind == condition.DeletionStuck && f.Status.Bad() && f.Subject.Kind == identity.KindNamespace
	}
	isDeniedController := func(f checks.Finding) bool {
		isDenied := f.Observation.Blames == condition.RBACDenied && slices.Contains(f.Values(condition.Resource), "pods")
		return isDenied && f.Status.Bad() && f.Target.Component == collectors.Controllers
	}
	var title string
	switch findings := c.problem.Findings(); {
	case slices.ContainsFunc(findings, isRejection), slices.ContainsFunc(findings, isDeniedController):
		title = "make the controllers retry the rejected pods"
	case slices.ContainsFunc(findings[1:], isStuckNamespace):
		title = "make the namespace controller retry the stuck deletions"
	default:
		return nil
	}
	retry := checks.Remedy{Title: title, Action: new(edit.Retry), Risk: checks.Disruptive, Cost: effect.Harmless}
	return advice.Flatten(c.propose(advice.Grounds{}, retry))
}

// leavesControllerWaiting reports whether a repair has only commands, and none that makes a controller act.
func leavesControllerWaiting(r Repair) bool {
	return !r.Has(func(s advice.Step) bool {
		isCommand := s.Action != nil || (s.Place.OnNode() && s.CanBePasted())
		return !isRepair(s) || !isCommand || wakesController(s)
	})
}

// wakesController reports whether a step makes the controller of the rejected pods act at once.
func wakesController(s advice.Step) bool {
	switch action := s.Action.(type) {
	case *edit.Retry:
		return true
	case *edit.Object:
		return action.IsOfRejectedPods
	}
	return false
}

// renewOwnLogin follows the repair of the nodes' expired certificates, if that of the workstation has expired too.
func (c Case) renewOwnLogin() []advice.Step {
	isOwn := func(f checks.Finding) bool { return f.Check == certificates.KubeconfigSelf.ID && f.Status.Bad() }
	own := slices.IndexFunc(c.run.Findings, isOwn)
	if own < 0 || c.problem.Condition != condition.CertExpired {
		return nil
	}
	login := c.run.situationOf(c.run.Findings[own])
	return advice.Flatten(fitRemedies(login, advice.Grounds{}, login.RenewOwnLogin()...))
}

func isOverSSH(r Repair) bool { return r.First().Place.SSH }

// endBackOff follows the repair of a problem that has made a component exit. For example, the controller manager
// loses its Lease while etcd's disk is slow. The step needs no more access than the diagnosis has had.
func (c Case) endBackOff() []advice.Step {
	if !slices.ContainsFunc(c.problem.Findings()[1:], showsExit) {
		return nil
	}
	nodes := c.reachedControlPlane()
	here := c.subject
	if len(nodes) == 0 || (!here.Merged && here.Connection.HasHostRoot()) {
		return nil
	}
	here.At.Away = here.Merged
	here.At.Target = collectors.Target{Node: nodes[0]} // the finding may be about another node, or none
	start, applies := here.Step(checks.Remedy{
		Title:  "start the components that have exited, without their back-off",
		Action: edit.EndBackOff(), On: strings.Join(nodes, ","),
		Risk: checks.Disruptive, Cost: effect.Harmless,
	})
	if !applies {
		return nil
	}
	return []advice.Step{start}
}

// reachedControlPlane returns the nodes that the run has inspected, and that have static pods of the control plane.
func (c Case) reachedControlPlane() (nodes []string) {
	for _, view := range append(slices.Clone(c.subject.NodeViews), c.subject.Snapshot) {
		n, gap := host.Nodes.One(view)
		if _, hasPod := n.Manifest(host.Controllers); gap == nil && hasPod {
			nodes = append(nodes, n.Name)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(nodes)))
}

func showsExit(f checks.Finding) bool {
	programs := []string{string(host.APIServer), string(host.Controllers), string(host.Scheduler)}
	exits := []condition.Kind{condition.ProcessDown, condition.ProcessRestarting, condition.LeaseLost}
	return f.Status.Bad() && slices.Contains(programs, string(f.Subject.Program)) && slices.Contains(exits, f.Observation.Kind)
}

// leavesBackOff reports whether ktriage can apply a whole repair, and no step starts the exited components of its nodes
// by itself, as an edit of their files does.
func leavesBackOff(r Repair) bool {
	return !r.Has(func(s advice.Step) bool {
		isLeftToOperator := (s.Action == nil && s.Equivalent == nil) || !s.CanBePasted()
		editsFile := s.NodeEdit() != nil && s.NodeEdit().Kind != edit.Unit
		return !isRepair(s) || isLeftToOperator || editsFile
	})
}
