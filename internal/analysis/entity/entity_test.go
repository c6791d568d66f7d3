package entity

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/etcd"
)

func TestOf(t *testing.T) {
	for target, want := range map[string]ID{
		"etcd":                              {Kind: Process, Program: c.Etcd},
		"etcd/cp-1":                         {Process, c.Etcd, "cp-1", "", "cp-1"},
		"nodes/w-1":                         {Process, c.Kubelet, "w-1", "", "w-1"},
		"leases/kube-system/kube-scheduler": {Object, c.Scheduler, "", "kube-system", "kube-scheduler"},
		"leases/shop/operator":              {Object, c.Workload, "", "shop", "operator"},
		"webhooks/apiservice/v1.example":    {Object, "", "", "apiservice", "v1.example"},
		"webhooks/etcd":                     {Name: "etcd"},
		"pods/kube-system/etcd-cp-2":        {Pod, c.Etcd, "cp-2", "kube-system", "etcd-cp-2"},
		"pods/shop/web-0":                   {Pod, "", "", "shop", "web-0"},
		"certificates/etcd-peer/cp-3/ca":    {Other, c.Etcd, "cp-3", "etcd-peer", "cp-3/ca"},
		"host/kube-apiserver":               {Part, c.APIServer, "", "", "kube-apiserver"},
		"host/etcd-data":                    {Kind: EtcdVolume, Name: "etcd-data"},
	} {
		component, name, _ := strings.Cut(target, "/")
		if got := Of(collectors.Target{Component: collectors.Component(component), Name: name}); got != want {
			t.Errorf("%s: got %+v, want %+v", target, got, want)
		}
	}
}

func TestFactsDecideWhetherTwoNamesAreOneNode(t *testing.T) {
	var ns Nodes
	ns.add("alpha", "10.0.0.1", "infra1", "127.0.0.1", "10.0.0.100")
	ns.add("beta", "10.0.0.2", "10.0.0.100")
	ns.add("cp1", "cp10")
	for _, x := range []struct {
		a, b string
		want bool
	}{
		{"alpha", "10.0.0.1", true}, {"infra1", "10.0.0.1", true}, {"cp1", "cp10", true},
		{"alpha", "beta", false}, {"beta", "10.0.0.1", false}, {"beta", "infra1", false},
		{"beta", "127.0.0.1", true}, {"alpha", "10.0.0.100", true}, {"beta", "10.0.0.100", true}, // no node's own
		{"alpha", "ip-172-31-0-9", true}, {"w-1", "w-2", false},
	} {
		if got := ns.MayBeOne(x.a, x.b); got != x.want {
			t.Errorf("%s and %s: got %t, want %t", x.a, x.b, got, x.want)
		}
	}
}

func TestEachProcessIsListedOnceForAllViewpoints(t *testing.T) {
	f, err := os.Open("../../integration/testdata/recordings/fresh.tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rec, err := capture.Open(f)
	if err != nil {
		t.Fatal(err)
	}
	s := collectors.Collect(t.Context(), rec, rec.Meta.StartedAt, 0, collectors.Options{}, etcd.Members, apiserver.Instances).Snapshot
	l := Read(s, s)
	var got, want []string
	for _, i := range l.Instances {
		got = append(got, fmt.Sprintf("%s %s %d", i.Program, i.Pod, len(i.Listed)))
	}
	for p, replicas := range map[c.Program]int{c.Etcd: 3, c.APIServer: 1, c.Scheduler: 2, c.Controllers: 2} {
		for n := range replicas {
			want = append(want, fmt.Sprintf("%s %[1]s-cp-%d 2", p, n+1))
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if diff := cmp.Diff(want, got); diff != "" || len(l.Nodes) != 3 {
		t.Errorf("on %d nodes (-want +got):\n%s", len(l.Nodes), diff)
	}
	if got := l.Nodes.NameOf("10.79.0.11"); got != "cp-1" {
		t.Errorf("10.79.0.11 is %q, want cp-1", got)
	}
}
