package checks_test

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
)

func TestSubjectComesFromTheTarget(t *testing.T) {
	for _, tt := range []struct {
		component  collectors.Component
		name, node string
		observed   condition.Program
		want       string
	}{
		{collectors.Etcd, "member-a", "cp-1", "", "etcd on cp-1"},
		{collectors.Etcd, "10.0.0.4:2379", "", "", "etcd 10.0.0.4:2379"},
		{collectors.APIServer, "", "", condition.Etcd, "kube-apiserver"},
		{collectors.Controllers, "shop", "", "", ""},
		{collectors.Controllers, "shop/web", "w-1", "", ""},
		{collectors.Nodes, "w-1/KernelDeadlock", "w-1", "", "node w-1"},
		{collectors.Nodes, "", "", "", "nodes"},
		{collectors.Pods, "shop/etcd-0", "w-1", "", "Pod shop/etcd-0"},
		{collectors.Pods, "w-1", "w-1", "", "Pods on w-1"},
		{collectors.Pods, "volcano", "", "", ""},
		{collectors.Leases, "shop/kube-scheduler", "", "", "Lease shop/kube-scheduler"},
		{collectors.Host, "kubelet", "cp-1", "", "kubelet on cp-1"},
		{collectors.Host, "etcd", "etcd", "", "node etcd"},
		{collectors.Topology, "pod/x", "cp-1", condition.Etcd, "etcd on cp-1"},
		{collectors.Cluster, "etcd/role/x", "", "", "cluster"},
	} {
		v := &checks.Verdict{Target: collectors.Target{Component: tt.component, Name: tt.name, Node: tt.node}}
		got := new(checks.Check).Complete(checks.Finding(*v.On(tt.observed, ""))).Subject
		guessed := got.Kind != condition.RefProcess && got.Program != tt.observed
		if got.String() != tt.want || guessed {
			t.Errorf("%s: got %#v, want %q", v.Target, got, tt.want)
		}
	}
}

func TestGivenSubjectIsKeptAndCanBeginTheSummary(t *testing.T) {
	for want, ref := range map[string]condition.Ref{
		"Deployment shop/web": {Kind: "Deployment", Namespace: "shop", Name: "web"},
		"/etc/x on cp-1":      {Kind: condition.RefFile, Name: "/etc/x", Node: "cp-1"},
		"PriorityClasses":     {Kind: "PriorityClass"},
	} {
		v := &checks.Verdict{Target: collectors.Target{Component: collectors.Etcd}}
		got := new(checks.Check).Complete(checks.Finding(*v.WithCause("changed").SaidOf(ref)))
		if got.Subject != ref || got.Cause != "changed" || got.Summary != want+" changed" {
			t.Errorf("got %q from %+v, want it to begin with %q", got.Summary, got.Description, want)
		}
	}
}
