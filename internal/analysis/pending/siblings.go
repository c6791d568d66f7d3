package pending

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// siblings are the running pods of one workload.
type siblings struct {
	running int
	counted bool     // the run saw all pods
	of      template // zero during a rollout
	last    string   // the name with the highest ordinal
}

func (g *grouper) siblingsOf(w Workload) siblings {
	if g.model == nil {
		return siblings{}
	}
	s := g.workloads()[w]
	_, unread := g.in.World.Unread[fit.Pods]
	s.counted = !unread && !g.in.World.SomePods
	return s
}

func (g *grouper) findWorkloads() map[Workload]siblings {
	waits := map[string]bool{}
	for _, w := range g.in.Waiters.Pods {
		waits[w.ID()] = true
	}
	all := map[Workload]siblings{}
	for _, n := range g.in.World.Nodes {
		for _, r := range g.model.Residents(n.Name) {
			p := r.Pod()
			if waits[p.Namespace+"/"+p.Name] {
				continue
			}
			w := workloadOf(p.Namespace, p.Name, pods.OwnerOf(p))
			s := all[w]
			if t, _ := templateOf(p); s.running == 0 {
				s.of = t
			} else if t != s.of {
				s.of = template{}
			}
			if cmp.Or(len(p.Name)-len(s.last), strings.Compare(p.Name, s.last)) > 0 {
				s.last = p.Name
			}
			s.running++
			all[w] = s
		}
	}
	return all
}

// scaleDown returns the change that drops the Pending replicas. There is none during a rollout, or if a StatefulSet
// would lose a running pod instead.
func (s subject) scaleDown() []Change {
	n := s.siblings.running
	if own, ok := templateOf(s.pod); !ok || !s.templated() || !s.siblings.counted || s.siblings.of != own ||
		s.owner.Kind == "StatefulSet" && s.siblings.last != fmt.Sprint(s.owner.Name, "-", n-1) {
		return nil
	}
	c := s.workload().edits(fmt.Sprintf("add a node, or scale %s down to its %s", s.holder(), checks.Count(n, "running replica")),
		effect.Cost{Undo: effect.Journal, GivesUp: "the Pending replicas"}, podedit.Set("spec.replicas", fmt.Sprint(n)))
	c.Harm, c.target = fit.PodOnly, s.target(false)
	return []Change{c}
}

// surge returns the change for a rolling update whose new pod needs the place of an old one.
func (g *grouper) surge(x Group, s subject) []Change {
	old := g.oldPodInTheWay(x, s)
	if old == nil {
		return nil
	}
	c := s.replaceInPlace("")
	c.Node = old.Spec.NodeName
	return []Change{c}
}

// oldPodInTheWay returns the pod of an earlier revision whose place the example needs, or nil.
func (g *grouper) oldPodInTheWay(x Group, s subject) *corev1.Pod {
	if (s.owner.Kind != "Deployment" && s.owner.Kind != "DaemonSet") || len(x.Verdict.Blocked) > 0 {
		return nil
	}
	isOld := func(p *corev1.Pod) bool {
		return p.Namespace == s.ns && pods.OwnerOf(p) == s.owner && revisionIn(p.Labels) != revisionIn(s.pod.Labels)
	}
	for _, p := range g.pods {
		if isOld(p) { // the old revision does not fit either
			return nil
		}
	}
	for _, candidates := range x.near {
		for _, node := range candidates.Nodes[:min(len(candidates.Nodes), maxNodes)] {
			for _, r := range g.model.Residents(node) {
				if isOld(r.Pod()) && g.model.FitsInstead(s.pod, r) {
					return r.Pod()
				}
			}
		}
	}
	return nil
}

// replaceInPlace returns the change that makes a rolling update stop an old pod before it starts a new one.
func (s subject) replaceInPlace(reason string) Change {
	strategy := "spec.strategy.rollingUpdate"
	if s.owner.Kind == "DaemonSet" {
		strategy = "spec.updateStrategy.rollingUpdate"
	}
	settings := podedit.JSON(map[string]int{"maxSurge": 0, "maxUnavailable": 1})
	c := s.workload().edits("let "+s.holder()+" stop an old pod before it starts a new one"+phrase.Prefixed("; ", reason),
		effect.Cost{Undo: effect.Journal, GivesUp: "one available replica during each rollout"}, podedit.Set(strategy, settings))
	c.Harm, c.target, c.keepsRollout, c.rollsInPlace = fit.Disrupts, s.target(true), true, true
	if s.siblings.running == 1 {
		return c.unless("the only replica must stay up")
	}
	return c
}

// onlySiblings reports whether all the pods run on a candidate and belong to the example's own workload.
func (g *grouper) onlySiblings(x Group, refs []fit.Ref) bool {
	found := 0
	for _, p := range g.residents(x, refs) {
		if x.pod.Owner.Kind != "" && p.Namespace == x.pod.Namespace && pods.OwnerOf(p) == x.pod.Owner {
			found++
		}
	}
	return found == len(refs)
}

// residents returns those of some pods that run on the nodes that come nearest to fitting a group.
func (g *grouper) residents(x Group, refs []fit.Ref) (found []*corev1.Pod) {
	for _, n := range x.near {
		for _, node := range n.Nodes[:min(len(n.Nodes), maxNodes)] {
			for _, r := range g.model.Residents(node) {
				p := r.Pod()
				if slices.ContainsFunc(refs, func(r fit.Ref) bool { return r.Namespace == p.Namespace && r.Name == p.Name }) {
					found = append(found, p)
				}
			}
		}
	}
	return found
}
