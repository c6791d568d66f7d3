package impact

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A Level says how much of a cluster suffers. Reports show its value as "impact".
type Level string

// The levels.
const (
	Risk         Level = "risk"         // nothing fails yet
	Limited      Level = "limited"      // one namespace, a few workloads or some requests
	Imminent     Level = "imminent"     // nothing fails yet, but the control plane will within hours
	Unmeasured   Level = "unmeasured"   // there are only messages, and they do not show how much fails
	Degraded     Level = "degraded"     // an instance, a node or an add-on fails, or the control plane is slow
	Blocking     Level = "blocking"     // workloads are blocked cluster-wide
	Unavailable  Level = "unavailable"  // a control-plane component does not serve
	Inconsistent Level = "inconsistent" // etcd is split or half recovered, so other repairs can lose data
)

// Levels lists the levels from the least to the worst.
var Levels = []Level{Risk, Limited, Imminent, Unmeasured, Degraded, Blocking, Unavailable, Inconsistent}

// Compare orders the worse level first.
func (l Level) Compare(m Level) int { return slices.Index(Levels, m) - slices.Index(Levels, l) }

// status returns the severity of a finding at this level. At the others, its check's thresholds decide.
func (l Level) status(s checks.Status) checks.Status {
	switch l {
	case Blocking, Unavailable, Inconsistent:
		return checks.Critical
	case Limited:
		return checks.Warning
	}
	return s
}

// The limits are heuristics.
const (
	// From so many pods in so many namespaces, one reason is the cluster's and not a team's.
	manyPods       = 10
	manyNamespaces = 3
)

// A Subject is a finding with its place in the cluster.
type Subject struct {
	function.Subject
	// Functions is the assessment of the whole run, which limits what the finding shows. It may be nil.
	Functions []function.Status
}

func subjectOf(f checks.Finding) Subject { return Subject{Subject: function.Subject{Finding: f}} }

// Local reports whether a finding is the trouble of some namespaces' own workloads.
func Local(s function.Subject) bool {
	return s.Confined() && Subject{Subject: s}.level() == Limited
}

// An Impact is what suffers from a problem.
type Impact struct {
	Level Level
	// Function is the worst state of the functions that it explains.
	Function function.State
	Affected
	// IsOfWorkloads is set if a few workloads suffer, and neither the control plane nor a node has the fault.
	IsOfWorkloads bool
	// Lasted is for how long its workloads have suffered, or 0 if that is unknown.
	Lasted time.Duration
	// Quiet is set if nothing is seen to fail now.
	Quiet bool
	// Dormant is set if the trouble is between two episodes.
	Dormant bool
}

// Of returns the impact of a cause and all that it explains, and the severity of each
// of those findings. The cause comes first. What has ended does not count.
func Of(all []Subject) (Impact, []checks.Status) {
	root := all[0]
	x, levels, statuses := Impact{Level: Risk, Function: function.Unknown}, make([]Level, len(all)), make([]checks.Status, len(all))
	// One namespace's trouble also shows in the control plane's counters, and in findings that cover other namespaces.
	confined := root.level() == Limited && root.namespaces() > 0
	for i, s := range all {
		if statuses[i] = s.Status; !s.Status.Bad() && (i > 0 || s.Observation.Ended()) {
			continue
		}
		l := s.level()
		_, measures := s.Measures()
		switch {
		case confined && (measures && l == Degraded || !measures && (s.harm() <= trait.Namespace || s.harm() == trait.Service || l == Unmeasured)):
			l = Limited
		case confined && l == Degraded && s.harm() == trait.Gate && s.Observation.Logged: // a controller logs that namespace's rejections
			l = Limited
		case l == Unavailable && root.harm() == trait.Gate && !s.Down() && !s.fails(function.Read):
			l = Blocking // an API server that rejects a write at admission still serves
		case s.quiet() && l.Compare(Limited) < 0:
			l = Limited
		case s.Observation.Logged && root.vague() && l == Degraded && s.harm() != trait.Outage && (s.harm() != trait.Process || !s.controlPlane()):
			l = Unmeasured
		case !s.Status.Bad() && l.Compare(Degraded) < 0: // within its threshold or grace period
			l = Degraded
		}
		failing := s.fails(function.All...)
		switch {
		case failing && l.Compare(Degraded) > 0, l == Imminent && s.ShowsTrouble():
			l = Degraded
		case l == Risk && s.ShowsTrouble():
			l = Limited
		}
		ofNamespace := l == Limited && (confined || s.namespaces() > 0)
		if state := s.worstState(); !ofNamespace && state.Compare(x.Function) > 0 {
			x.Function = state
		}
		if l.Compare(x.Level) < 0 {
			x.Level = l
		}
		if levels[i] = l; s.Status.Bad() {
			x.Lasted, statuses[i] = cmp.Or(x.Lasted, s.lasted()), l.status(s.Status)
		}
		if failing {
			statuses[i] = checks.Critical
		}
	}
	x.Quiet = !slices.ContainsFunc(all, func(s Subject) bool { return s.Status.Bad() && !s.quiet() })
	if x.Affected = count(all, levels); confined && x.Level == Limited {
		own := count(all[:1], levels)
		x.Namespaces, x.Namespace = own.Namespaces, own.Namespace
	}
	isInOneNamespace := x.Level == Unmeasured && x.Namespace != "" && !AddOn(x.Namespace)
	x.IsOfWorkloads = (root.harm() == trait.Namespace || root.harm() == trait.Workloads) && (x.Level == Limited || isInOneNamespace)
	if x.IsOfWorkloads && x.Pods > 0 { // its symptoms show the extent of a message
		x.Level = Limited
	}
	return x, statuses
}

// Apart reports whether two findings are the trouble of different namespaces, and no more than that.
func Apart(a, b checks.Finding) bool {
	x, y := subjectOf(a), subjectOf(b)
	own := func(s Subject) bool {
		return len(s.named()) == 1 && (s.harm() == trait.Namespace || s.harm() == trait.Workloads)
	}
	return own(x) && own(y) && !slices.Equal(x.named(), y.named())
}

// Beyond reports whether an effect is in another namespace than a cause that is confined to its own.
// Chronic trouble is always there, so its pods and messages explain another message or a stuck object only in the same namespace.
func Beyond(cause, effect checks.Finding) bool {
	x, y := subjectOf(cause), subjectOf(effect)
	confined := (x.Observation.Logged || x.harm() == trait.Workloads) && len(x.named()) == 1
	alike := x.Observation.Kind == y.Observation.Kind && (x.Observation.Blames == "" || x.Observation.Blames == y.Observation.Blames)
	isSecondHand := y.Observation.Logged || y.Observation.Kind == c.NotReconciled
	if confined && !alike && isSecondHand && x.lasted() >= Chronic && x.level() == Limited { // the level is costly
		return !slices.Contains(y.named(), x.named()[0]) && !slices.Contains(y.named(), "")
	}
	isOtherMessage := y.Observation.Logged && len(x.named()) == 1 && len(y.named()) == 1 && !slices.Equal(x.named(), y.named())
	return x.harm() == trait.Namespace && (Apart(cause, effect) || isOtherMessage)
}

// level is the impact of one finding by itself.
func (s Subject) level() Level {
	critical := s.Status == checks.Critical
	_, measures := s.Measures()
	switch h := s.harm(); {
	case h == trait.Recovery, s.Has(c.Split), s.Has(c.StartsEmpty):
		return Inconsistent
	case s.fails(function.Read, function.Write), s.Down() && s.fails(function.Schedule, function.Reconcile):
		return Unavailable
	case s.fails(function.Admit, function.Schedule, function.Reconcile),
		(measures || s.Has(c.ClusterWide)) && s.fails(function.Authenticate, function.StartPods, function.Services, function.DNS),
		h == trait.Nodes && (s.Has(c.Most) || s.Has(c.ClusterWide)):
		return Blocking
	case measures:
	case h == trait.Risk && critical:
		return Imminent
	case h == trait.Risk:
		return Risk
	case h == trait.Requests && !critical && !s.Has(c.Most):
		return Limited
	case h == trait.Namespace, h == trait.Workloads, h == trait.Gate && s.Confined():
		return s.workloadLevel(h)
	case h == trait.Outage && s.vague() && !s.Redundant:
		return Unmeasured
	}
	return Degraded
}

// worstState is that of the functions that the finding shows. Lost redundancy fails no user, and
// a large cluster always has some node in trouble.
func (s Subject) worstState() function.State {
	worst := function.Unknown
	if _, measures := s.Measures(); s.Partial && !measures {
		return worst
	}
	for _, f := range function.All {
		state := s.Shows(f)
		if f == function.Redundancy && state.Bad() {
			state = function.Impaired
		}
		if state.Compare(worst) > 0 {
			worst = state
		}
	}
	return worst
}

func (s Subject) workloadLevel(h trait.Harm) Level {
	switch a := s.affected(); {
	case h != trait.Namespace && (s.Has(c.ClusterWide) || a.wide()):
		return Blocking
	case slices.ContainsFunc(s.named(), AddOn):
		return Degraded
	case s.Observation.Blames == c.PodsPreempted && s.Has(c.Failure):
		return Degraded // they were running, and the cluster has no room left for any pod of their priority
	case a.Namespaces == 0 && h != trait.Namespace && s.Observation.Logged:
		return Unmeasured // a kubelet logs the same for an application and for etcd
	}
	return Limited
}

// harm is that of the finding's condition, given the program that has it.
func (s Subject) harm() trait.Harm {
	h, blamed := trait.HarmOf(s.Observation.Kind), trait.HarmOf(s.Observation.Blames)
	workload := slices.Equal(s.Programs, []c.Program{c.Workload})
	switch {
	case h == trait.Risk && s.Has(c.Failure) && !s.Observation.Logged && s.namespaces() > 0:
		return trait.Namespace
	case h == trait.Risk && s.Has(c.Failure) && !s.Observation.Logged:
		return trait.Service
	case h == trait.Risk && s.Has(c.Dominant) && s.Observation.Logged: // only what was slow or failed is logged
		return trait.Requests
	case h == trait.Workloads && blamed == trait.Namespace:
		return blamed
	case h == trait.Container && s.controlPlane():
		return trait.Process
	case h == trait.Container && s.Has(c.Fatal) && !workload:
		return trait.Service
	case h == trait.Container, h == trait.Process && workload:
		return trait.Workloads
	case h == trait.Requests && blamed >= trait.Nodes && trait.ClassOf(s.Observation.Blames) > trait.Symptom:
		return trait.Service // it names the fault behind the failed requests
	}
	return h
}

// quiet reports whether the finding is about slight delays, or about the restarts of an instance that is healthy again,
// with no known cause that would bring it down again.
func (s Subject) quiet() bool {
	return s.Has(Slight) || s.Has(timeline.Resumed) && s.Redundant && s.Status != checks.Critical && s.Observation.Blames == ""
}

// vague reports whether the finding is a message that does not point at a cause.
func (s Subject) vague() bool {
	return s.Observation.Logged && s.Observation.Says != 0 && s.Observation.Says < c.Suggests
}

func (s Subject) controlPlane() bool { return len(s.components()) > 0 }

func (s Subject) components() []c.Program {
	return slices.DeleteFunc(slices.Clone(s.Programs), func(p c.Program) bool {
		return !p.Embeds() && !slices.Contains([]c.Program{c.Etcd, c.APIServer, c.Scheduler, c.Controllers}, p)
	})
}

// AddOn reports whether a namespace holds add-ons, such as DNS and the CNI plugin, that every other one depends on.
func AddOn(namespace string) bool { return kube.IsVitalNamespace(namespace) }
