package run

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/topology"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/judge/origin/sibling"
	"github.com/ktriage/ktriage/internal/model/kubeadm"
)

// listChanges adds the settings and files that were changed after their node was set up. While nothing fails, it adds only the broken ones.
func (s Spec) listChanges(r Result) Result {
	r.Findings = slices.DeleteFunc(slices.Clone(r.Findings), func(f checks.Finding) bool { // of single views, which knew less
		return f.Check == topology.FlagDrift.ID && f.Observation.Kind == c.ConfigChanged
	})
	if !slices.Contains(s.Checks, topology.FlagDrift) {
		return r
	}
	trouble := slices.ContainsFunc(r.Findings, func(f checks.Finding) bool { return f.Status.Bad() })
	all, found := r.entities(), Result{Checks: []*checks.Check{topology.FlagDrift}}
	for _, x := range sibling.Read(all).Changes(r.stored()) {
		if f, ok := topology.OfChange(x, r.Snapshot.At, repair.Undo(all, x)); ok && (trouble || f.Status.Bad()) {
			found.Findings = append(found.Findings, f)
		}
	}
	return r.merge(found, policy{keepGaps, sameTarget})
}

// stored returns how the cluster was installed, from any viewpoint that could read it.
func (r Result) stored() (s sibling.Stored) {
	for _, view := range r.viewpoints() {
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
