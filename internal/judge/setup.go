package judge

import (
	"slices"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/analysis/filecopy"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/sibling"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// LastHealthy returns the newest record that a viewpoint was given, or nil.
func (r Result) LastHealthy() (last *healthy.Record) {
	objects := r.recordedObjects()
	for _, view := range r.Viewpoints() {
		if given, gap := healthy.Given.One(view); gap == nil && !given.IsOfAnotherCluster(objects) {
			last = healthy.Newest(last, given)
		}
	}
	return last
}

// recordedObjects returns the API objects of the viewpoint that could list the most kinds.
func (r Result) recordedObjects() (most healthy.Setup) {
	for _, view := range r.Viewpoints() {
		if s, _ := healthy.Objects.One(view); len(s.Kinds) > len(most.Kinds) {
			most = s
		}
	}
	return most
}

// Setup returns how the cluster is set up, as far as the run saw it.
func (r Result) Setup() healthy.Setup {
	s := r.recordedObjects()
	s.Parts = append(slices.Clone(s.Parts), sibling.Read(r.Entities()).Parts()...)
	s.Parts = append(s.Parts, filecopy.Read(r.Viewpoints()).Parts()...)
	for _, n := range r.KubeadmNodes() {
		s.Parts = append(s.Parts, n.Parts()...)
	}
	customized := map[string]map[string]string{} // by object and setting
	for _, f := range r.Findings {
		if x, _ := setup.SuspectOf(f); x.Content != "" && x.Edit != setup.Touched {
			if customized[x.Object] == nil {
				customized[x.Object] = map[string]string{}
			}
			customized[x.Object][x.Setting] = x.Content
		}
	}
	for i, p := range s.Parts {
		s.Parts[i].Customized = customized[p.Kind+" "+p.Name]
	}
	return s
}

// Stored returns how the cluster was installed, from any viewpoint that could read it.
func (r Result) Stored() (s sibling.Stored) {
	s.Healthy = r.LastHealthy()
	for _, view := range r.Viewpoints() {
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
