package run

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/topology"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/model/healthy"
	"github.com/ktriage/ktriage/internal/model/kubeadm"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/sibling"
)

// listChanges adds the settings and files that were changed after their node was set up. While nothing fails, it adds only the broken ones.
func (s Spec) listChanges(r Result) Result {
	r.Findings = slices.DeleteFunc(slices.Clone(r.Findings), func(f checks.Finding) bool { // of single views, which knew less
		return f.Check == topology.FlagDrift.ID && f.Observation.Kind == c.ConfigChanged
	})
	r.Findings = oncePerObject(r.Findings)
	if !slices.Contains(s.Checks, topology.FlagDrift) {
		return r
	}
	var mentions []setup.Mentions
	for _, f := range r.Findings {
		if f.Status.Bad() {
			mentions = append(mentions, setup.MentionsOf(f))
		}
	}
	trouble := len(mentions) > 0
	all, found := r.entities(), Result{Checks: []*checks.Check{topology.FlagDrift}}
	changes := sibling.Read(all).Changes(r.stored())
	for _, x := range changes {
		if !trouble && x.Broken == "" && !x.Pending {
			continue
		}
		f, ok := topology.OfChange(x, r.Snapshot.At, repair.Undo(all, x, changes...))
		if x.Unproven && x.Healthy.IsZero() && !isMentioned(f, mentions) {
			continue
		}
		if ok || hidesObjects(x, r.Findings) {
			found.Findings = append(found.Findings, f)
		}
	}
	found.Findings = s.reworded(found.Findings)
	return r.merge(found, policy{keepGaps, sameTarget})
}

func isMentioned(change checks.Finding, mentions []setup.Mentions) bool {
	s, ok := setup.SuspectOf(change)
	return ok && slices.ContainsFunc(mentions, func(m setup.Mentions) bool { return m.Include(s) })
}

// hidesObjects reports whether a change moved the API server's keys in etcd, and even the administrator's binding is gone.
// Without that sign, an added flag that stored data depends on is no suspect, as its removal would hide the data.
func hidesObjects(x sibling.Change, findings []checks.Finding) bool {
	flag, stateful := cluster.LookupStatefulFlag(strings.TrimPrefix(x.Name, "--"))
	selectsData := stateful && flag.Spread == cluster.Unique && x.Program == c.APIServer
	return selectsData && slices.ContainsFunc(findings, func(f checks.Finding) bool {
		return f.Observation.Kind == c.ReadsFail && f.Has(c.Denied)
	})
}

// oncePerObject keeps, of what the defaults and the last healthy run say of an object, the one that says more. The defaults have a repair.
func oncePerObject(findings []checks.Finding) []checks.Finding {
	var suspects []setup.Suspect
	for _, f := range findings {
		if x, ok := setup.SuspectOf(f); ok && x.Object != "" && x.Edit != setup.Custom { // which says nothing about the last edit
			suspects = append(suspects, x)
		}
	}
	return slices.DeleteFunc(findings, func(f checks.Finding) bool {
		x, _ := setup.SuspectOf(f)
		return slices.ContainsFunc(suspects, func(y setup.Suspect) bool {
			if y.Object != x.Object || y.Recalled == x.Recalled {
				return false
			}
			if (x.Edit == setup.Touched) != (y.Edit == setup.Touched) {
				return x.Edit == setup.Touched
			}
			return x.Recalled
		})
	})
}

// stored returns how the cluster was installed, from any viewpoint that could read it.
func (r Result) stored() (s sibling.Stored) {
	s.Healthy = r.lastHealthy()
	for _, view := range r.viewpoints() {
		since, _ := healthy.Since.One(view)
		s.Upgraded = append(s.Upgraded, healthy.Upgraded(since.Changes)...)
		if config, gap := kubeadm.Stored.One(view); gap == nil {
			s.Config, s.DNS.Services = config, config.Networking.ServiceSubnet
		}
		if domain, addresses := functions.Resolved(view); domain != "" {
			s.DNS.Domain, s.DNS.Addresses = domain, addresses
		}
		if kubelet, gap := kubeadm.StoredKubelet.One(view); gap == nil {
			s.Kubelet = kubelet
		}
		if kind, gap := cluster.WhatKind.One(view); gap == nil && !kind.Assumed && !slices.Contains(onKubeadm, kind.Distribution) {
			s.Elsewhere = true
		}
	}
	return s
}

// onKubeadm are the distributions that leave the manifests as kubeadm writes them.
var onKubeadm = []cluster.Distribution{cluster.Kubeadm, cluster.Kind, cluster.Minikube, cluster.Kubespray, cluster.Other}
