package situation

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// keepSettings is added where the run cannot see which flags a regenerated manifest would lose.
const keepSettings = "; before you do, copy any encryption, service account and etcd flags that were set by hand into kubeadm's configuration"

// review returns the veto against a step, or completes the step.
func (x Situation) review(s *advice.Step, e recovery.RunEvidence, loss recovery.Loss) (recovery.Veto, bool) {
	a := recovery.Advice{
		Effect: s.Line.Effect, Loss: loss, Guarded: len(s.Line.Calls) > 0, FollowsRepair: s.Then,
		Continues: x.Finding.Observation.Kind == condition.RecoveryUnfinished, StartsEmptyEtcd: x.startsEmptyEtcd(*s, e),
	}
	if x.alsoRestartsEtcd(*s, e) {
		a.Effect = effect.RestartMember
	}
	if f := x.Finding; f.Has(condition.Split) && !f.Observation.Logged && a.Effect == effect.RebuildMember && len(s.Place.Nodes) == 1 {
		f.Target.Node = s.Place.Nodes[0] // the finding is about the whole cluster
		e = runEvidence(x.Snapshot, x.Findings, f, "")
		a.Rejoins, e.Member = a.Guarded, "" // the majority does without that member already
	}
	if v, vetoed := recovery.ReviewAdvice(a, e); vetoed {
		return v, true
	}
	id, f := x.forecast(s.Line)
	if f.Obstacle != "" {
		return recovery.Veto{What: "ktriage fix " + string(id), Why: f.Obstacle}, true
	}
	s.Recipe = cmp.Or(s.Recipe, id)
	if a.Effect == effect.RegenerateManifest && s.Risk == checks.Dangerous {
		s.What += keepSettings
	}
	if x.restartsControlPlane(*s) {
		s.Cost.Restarts = cmp.Or(s.Cost.Restarts, "the node's whole control plane")
	} else if x.restartsOnlyAPIServer(*s) {
		s.Cost.Restarts = cmp.Or(s.Cost.Restarts, "the only API server")
	}
	s.Needs = slices.Concat(s.Needs, x.survivesRestart(*s), x.drainedNode(*s))
	return recovery.Veto{}, false
}

// startsEmptyEtcd reports whether a step may start an etcd that has lost its data. Besides its effect, the problem counts:
// systemd and the kubelet keep retrying, so removing whatever stops etcd, the kubelet or the runtime starts etcd too.
func (x Situation) startsEmptyEtcd(s advice.Step, e recovery.RunEvidence) bool {
	programs, node := diagnose.Locate(x.Finding)
	if e.StartsEmpty == "" || !x.mayActOn(s, e.StartsEmpty) || s.Role != checks.Repair || x.Finding.Has(condition.StartsEmpty) {
		return false
	}
	switch s.Line.Effect {
	case effect.BootstrapEtcd, effect.RestartMember:
		return true
	case effect.Restore, effect.RebuildMember: // these bring the data
		return false
	case effect.StartPods:
		return !e.NoManifest
	}
	if e.NoManifest {
		return s.Line.Effect == effect.EditManifest && slices.Contains(programs, condition.Etcd)
	}
	needed := func(p condition.Program) bool {
		return p == condition.Etcd || p == condition.Kubelet || p == condition.Runtime
	}
	return (node == e.StartsEmpty || s.Place.OnNode()) && slices.ContainsFunc(programs, needed) || node == e.StartsEmpty && len(programs) == 0
}

// mayActOn reports whether a step may act on a node.
func (x Situation) mayActOn(s advice.Step, node string) bool {
	_, own := diagnose.Locate(x.Finding)
	return slices.Contains(s.Place.Nodes, node) ||
		len(s.Place.Nodes) == 0 && (own == "" || own == node || s.Place.OnNode() && s.Place.Kind != effect.Node)
}

// Withheld explains vetoes, with one clause for each reason.
func Withheld(vetoes []recovery.Veto) []string {
	var reasons []string
	what := map[string][]string{}
	for _, v := range vetoes {
		if what[v.Why] == nil {
			reasons = append(reasons, v.Why)
		}
		what[v.Why] = append(what[v.Why], v.What)
	}
	var clauses []string
	for _, why := range reasons {
		clauses = append(clauses, "not suggested: "+strings.Join(what[why], " or ")+", because "+why)
	}
	return clauses
}
