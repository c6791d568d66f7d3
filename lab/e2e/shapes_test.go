package e2e

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/matrix"
)

var (
	whichShapes  = flag.String("shapes", ".", "regular expression for the shapes that TestShapes starts")
	recordShapes = flag.String("record-shapes", "", "directory for the captures of TestShapes")
)

// A shape combines traits as a distribution does. Its paths and ports are upstream's, not read from ktriage's profile.
type shape struct {
	name string
	cluster.Shape
	stacked bool // the API server knows only the loopback address
	auth    bool
	refusal string // why NOSPACE cannot be fixed with the node's own files
}

const rke2TLS = "/var/lib/rancher/rke2/server/tls/"

var shapes = []shape{
	{name: "kops", stacked: true, Shape: cluster.Shape{
		NodeLabel: "kops.k8s.io/instancegroup", PodLabel: "k8s-app", HostEtcd: true, Settings: cluster.ByEnv,
		ClientPort: 4001, EventsPort: 4002,
		Files: cluster.NodeFiles{
			CA: "/srv/kubernetes/ca.crt", EtcdCA: "/srv/kubernetes/kube-apiserver/etcd-ca.crt",
			EtcdCert: "/srv/kubernetes/kube-apiserver/etcd-client.crt",
			EtcdKey:  "/srv/kubernetes/kube-apiserver/etcd-client.key",
		},
	}},
	// Authentication is not kubespray's default.
	{name: "kubespray", auth: true, refusal: "root role", Shape: cluster.Shape{
		HostEtcd: true, Settings: cluster.ByEnv,
		Files: cluster.NodeFiles{
			CA: "/etc/kubernetes/ssl/ca.crt", EtcdCA: "/etc/ssl/etcd/ssl/ca.pem", EtcdEnv: "/etc/etcd.env",
			EtcdCert: "/etc/ssl/etcd/ssl/node-cp-1.pem", EtcdKey: "/etc/ssl/etcd/ssl/node-cp-1-key.pem",
		},
	}},
	{name: "rke2", stacked: true, Shape: cluster.Shape{
		Version: "+rke2r1", Settings: cluster.ByFile, GRPCOnly: true,
		Files: cluster.NodeFiles{
			CA: rke2TLS + "server-ca.crt", EtcdCA: rke2TLS + "etcd/server-ca.crt",
			EtcdCert: rke2TLS + "etcd/server-client.crt", EtcdKey: rke2TLS + "etcd/server-client.key",
		},
	}},
	{name: "k0s", stacked: true, refusal: "open a tunnel to each member", Shape: cluster.Shape{
		Version: "+k0s", NoPods: true, Loopback: true,
		Files: cluster.NodeFiles{
			CA: "/var/lib/k0s/pki/ca.crt", EtcdCA: "/var/lib/k0s/pki/etcd/ca.crt",
			EtcdCert: "/var/lib/k0s/pki/apiserver-etcd-client.crt", EtcdKey: "/var/lib/k0s/pki/apiserver-etcd-client.key",
		},
	}},
	// Seen from a workstation. The variables in the pod, SNI and the short-lived CA are OpenShift's traits.
	{name: "eks-anywhere", stacked: true, Shape: cluster.Shape{
		Version: "-eks-61789d8", Settings: cluster.ByEnv, SNI: true, ShortLivedCA: true,
	}},
}

// In each shape a healthy cluster exits 0, NOSPACE is fixed or refused before the first change, and a dead member is
// named.
func TestShapes(t *testing.T) {
	long(t)
	ktriage(t)
	for _, s := range shapes {
		if !regexp.MustCompile(*whichShapes).MatchString(s.name) {
			continue
		}
		t.Run(s.name, func(t *testing.T) {
			l := startShape(t, s)
			t.Run("healthy", l.testHealthy)
			if s.EventsPort != 0 {
				t.Run("events NOSPACE", l.testEventsNoSpace)
			}
			t.Run("NOSPACE", l.testNoSpace)
			t.Run("dead member", l.testDeadMember)
			if s.HostEtcd {
				t.Run("without the API", l.testWithoutAPI)
			}
		})
	}
}

func (l *shapeLab) testHealthy(t *testing.T) {
	for view, flags := range l.views {
		r := l.doctor(t, "healthy"+view, flags...)
		if r.Exit != 0 || r.Cluster.Distribution != l.name {
			t.Errorf("%s: got exit %d on %s:\n%s", view, r.Exit, r.Cluster.Distribution, r)
		}
		if !slices.ContainsFunc(r.Findings, func(f matrix.Finding) bool {
			return f.Target == "etcd/cp-1" && strings.Contains(f.Summary, "heartbeat interval 250ms")
		}) {
			t.Errorf("%s: cp-1's settings were not read", view)
		}
	}
}

func (l *shapeLab) testNoSpace(t *testing.T) {
	etcd := l.dial(t, l.ClientPort)
	fillUntilNoSpace(t, etcd)
	if l.refusal != "" {
		l.fix(t, 4, l.refusal)
		wantUnchanged(t, etcd)
	}
	l.fix(t, 0, "etcd-nospace has finished", l.fullAccess...)
	_, err := etcd.Put(t.Context(), "/after", "")
	must(t, err)
}

func (l *shapeLab) testEventsNoSpace(t *testing.T) {
	etcd := l.dial(t, l.EventsPort)
	fillUntilNoSpace(t, etcd)
	r := l.doctor(t, "events-nospace", "--only", "etcd")
	if len(r.Problems) == 0 || !strings.HasPrefix(r.Problems[0].Target, "etcd/events") ||
		!strings.Contains(r.Problems[0].Remedies[0].Command, "--etcd-store events") {
		t.Errorf("want the events etcd first, with a command for it:\n%s", r)
	}
	l.fix(t, 4, "--etcd-store events")
	l.fix(t, 4, "has only events", "--etcd-store", "evnts")
	wantUnchanged(t, etcd)
	l.fix(t, 0, "etcd-nospace has finished", "--etcd-store", "events")
	_, err := etcd.Put(t.Context(), "/after", "")
	must(t, err)
}

func (l *shapeLab) testDeadMember(t *testing.T) {
	o := l.lab.Options
	node := l.follower(t, l.ClientPort)
	want := []string{"etcd/" + o.NodeName(node)}
	must(t, l.lab.Kill(t.Context(), o.Components(cluster.Etcd)[node]))
	if l.EventsPort != 0 {
		node = l.follower(t, l.EventsPort)
		want = append(want, "etcd/events/"+o.NodeName(node))
		must(t, l.lab.Supervisor.Hold(t.Context(), o.EventsName(node), syscall.SIGKILL))
	}
	for view, flags := range l.views {
		r := l.doctor(t, "dead"+view, append([]string{"--only", "etcd"}, flags...)...)
		var got []string
		for _, p := range r.Problems {
			if p.Check == "etcd-member-unreachable" {
				got = append(got, p.Target)
			}
		}
		if slices.Sort(got); r.Exit != 2 || !slices.Equal(got, want) {
			t.Errorf("%s: got exit %d and %q down, want 2 and %q:\n%s", view, r.Exit, got, want, r)
		}
	}
}

// The node's files alone lead to each etcd, and show that one should be running.
func (l *shapeLab) testWithoutAPI(t *testing.T) {
	onNode := []string{"doctor", "--node", "--window", "1s", "--only", "host-component-down,host-manifest-missing"}
	l.says(t, 0, "", onNode...)
	o := l.lab.Options
	must(t, l.lab.Kill(t.Context(), o.Components(cluster.APIServer)...))
	snapshot := append([]string{"plan", "etcd-snapshot", "-v"}, l.fullAccess...)
	l.says(t, 0, fmt.Sprintf(":%d", l.ClientPort), snapshot...)
	if l.EventsPort != 0 {
		l.says(t, 0, fmt.Sprintf(":%d", l.EventsPort), append(snapshot, "--etcd-store", "events")...)
	}
	must(t, l.lab.Kill(t.Context(), o.Components(cluster.Etcd)[0]))
	r, err := matrix.ParseReport(l.run(t, append(onNode, "-o", "json")...))
	must(t, err)
	etcdIsDown := func(f matrix.Finding) bool {
		return f.Target == "host/etcd" && f.Status == "critical" && strings.Contains(f.Summary, "not running")
	}
	if r.Exit != 2 || !slices.ContainsFunc(r.Findings, etcdIsDown) {
		t.Errorf("got exit %d, want 2 and that host/etcd is not running:\n%s", r.Exit, r)
	}
}
