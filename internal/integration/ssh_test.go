package integration

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/report"
)

// These captures are of doctor --ssh on kubeadm nodes with chronic trouble and a busy host.

func TestANodesLogEndsWithTheObjectThatItNames(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/ssh/apiservice-deleted.tar.gz", &r)
	about := func(p report.Problem) bool { return p.Check == "apiserver-log-apiservice" }
	if slices.ContainsFunc(r.Problems, about) {
		t.Error("a deleted APIService is still a problem")
	}
	if !slices.ContainsFunc(r.Findings, func(f report.Finding) bool { return strings.HasSuffix(f.Summary, "the APIService no longer exists") }) {
		t.Error("no finding says that it was deleted")
	}
}

func TestOneServersCertificateExplainsTheLoadBalancer(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/ssh/one-san-missing.tar.gz", &r)
	if got, want := r.Problems[0].Target.String(), "certificates/apiserver/cp-3"; got != want {
		t.Errorf("the first problem is of %s, want %s", got, want)
	}
	if slices.ContainsFunc(r.Problems, func(p report.Problem) bool { return p.Check == "ha-route-failing" }) {
		t.Error("the load balancer is a problem of its own")
	}
}

// etcd's data is in a custom directory here. To take that change back would start an empty member.
func TestAnAPIServerTakesTimeToReconnectToEtcd(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/ssh/etcd-is-back.tar.gz", &r)
	p := r.Problems[0]
	if p.Check != "apiserver-log-etcd-dial" || !strings.Contains(p.Summary, "has not yet reconnected to etcd") {
		t.Errorf("got the cause %s: %s", p.Check, p.Summary)
	}
	for _, step := range p.Remedies {
		if strings.Contains(step.Title, "hostPath") {
			t.Errorf("got the step %q", step.Title)
		}
	}
}
