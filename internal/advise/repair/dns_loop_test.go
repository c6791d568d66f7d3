package repair

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
)

func TestAForwardingLoopIsRepairedWithTheNodesUpstreamFile(t *testing.T) {
	f := marked(condition.Owner, "Deployment kube-system/coredns")
	stub := host.Resolver{Path: "/etc/resolv.conf", Loopback: "127.0.0.53", Upstream: "/run/systemd/resolve/resolv.conf", Configurable: true}
	got := endLoop(f, map[string]host.Resolver{"a": stub, "b": stub})
	if len(got) != 2 || got[0].On != "a,b" || strings.Join(got[1].Action.Args(), " ") != "fix restart-workload deployment/coredns -n kube-system" {
		t.Fatalf("got %+v", got)
	}
	if args := strings.Join(got[0].Action.Args(), " "); args != "fix kubelet-config --set resolvConf="+stub.Upstream {
		t.Errorf("got %q", args)
	}

	stub.Upstream = ""
	got = endLoop(f, map[string]host.Resolver{"a": stub})
	if len(got) != 4 || !strings.Contains(got[0].Title, "/etc/resolv.conf on a has the loopback address 127.0.0.53") {
		t.Errorf("without an upstream file, got %+v", got)
	}

	stub.Configurable = false
	if got = endLoop(f, map[string]host.Resolver{"a": stub}); len(got) != 1 {
		t.Errorf("with --resolv-conf, got %+v, want only the edit of the Corefile", got)
	}
}
