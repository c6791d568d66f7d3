package kubeadm

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/collectors/kubeadm/stored"
)

var programs = []string{etcd, apiServer, controllerManager, scheduler}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func clusterConfiguration(api, rest string) string {
	return "apiVersion: kubeadm.k8s.io/" + api + "\nkind: ClusterConfiguration\n" + rest
}

func parsed(t *testing.T, api, rest string) Config {
	t.Helper()
	c, err := stored.ParseCluster([]byte(clusterConfiguration(api, rest)))
	must(t, err)
	return Config{true, c}
}

func TestWhatIsUnknownIsFree(t *testing.T) {
	const optional, absent = "(optional)", "(absent)"
	known, node := Config{Known: true}, Node{Name: "cp-1", Address: "10.0.0.5"}
	for _, c := range []struct {
		name, program string
		minor         int
		cfg           Config
		node          Node
		flag, want    string
	}{
		{"unread Service range", apiServer, 34, Config{}, node, "service-cluster-ip-range", Any},
		{"default Service range", apiServer, 34, known, node, "service-cluster-ip-range", "10.96.0.0/12"},
		{"unread issuer", apiServer, 34, Config{}, node, "service-account-issuer", Any},
		{"unread cluster name", controllerManager, 34, Config{}, node, "cluster-name", Any},
		{"unread paths are the defaults", apiServer, 34, Config{}, node, "client-ca-file", "/etc/kubernetes/pki/ca.crt"},
		{"unread pod range", controllerManager, 34, Config{}, node, "cluster-cidr", optional},
		{"no pod range", controllerManager, 34, known, node, "allocate-node-cidrs", absent},
		{"unknown address", etcd, 34, known, Node{Name: "cp-1"}, "listen-client-urls", Any},
		{"unknown name", etcd, 34, known, Node{Address: "10.0.0.5"}, "name", Any},
		{"family of the Service range", apiServer, 34, parsed(t, "v1beta4", `networking: {serviceSubnet: "fd02::/112"}`), Node{}, "etcd-servers", "https://[::1]:2379"},
		{"secret", apiServer, 34, parsed(t, "v1beta3", `apiServer: {extraArgs: {oidc-client-secret: hunter2x9}}`), node, "oidc-client-secret", Any},
		{"newer than the table", etcd, newest + 3, known, node, "feature-gates", "InitialCorruptCheck=true"},
		{"older than the table", etcd, oldest - 3, known, node, "feature-gates", absent},
		{"unknown version, flag of some", etcd, 0, known, node, "feature-gates", optional},
		{"unknown version, flag of all", etcd, 0, known, node, "data-dir", "/var/lib/etcd"},
	} {
		p, _ := Expected(c.program, c.minor, c.cfg, c.node)
		got, set := p.Flags[c.flag]
		if slices.Contains(p.Optional, c.flag) {
			got += optional
		} else if !set {
			got = absent
		}
		if got != c.want {
			t.Errorf("%s: got --%s=%q, want %q", c.name, c.flag, got, c.want)
		}
	}
}

func TestOtherProgramsHaveNoPod(t *testing.T) {
	for _, program := range []string{kubelet, "kube-proxy", ""} {
		if _, ok := Expected(program, 34, Config{}, Node{}); ok {
			t.Errorf("got a pod for %q", program)
		}
	}
}

func TestKubeletFollowsTheClusterConfiguration(t *testing.T) {
	for _, c := range []struct {
		cfg  Config
		want [3]string
	}{
		{Config{}, [3]string{Any, Any, "/etc/kubernetes/pki/ca.crt"}},
		{Config{Known: true}, [3]string{"[10.96.0.10]", "cluster.local", "/etc/kubernetes/pki/ca.crt"}},
		{parsed(t, "v1beta4", "certificatesDir: /srv/pki\n"+`networking: {serviceSubnet: "fd02::/112,10.96.0.0/16", dnsDomain: prod.internal}`),
			[3]string{"[fd02::a]", "prod.internal", "/srv/pki/ca.crt"}},
	} {
		s := Kubelet(34, c.cfg)
		if got := [3]string{s["clusterDNS"], s["clusterDomain"], s["authentication.x509.clientCAFile"]}; got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
