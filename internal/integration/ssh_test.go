package integration

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/report"
)

// These captures are of doctor --ssh on three kubeadm nodes with chronic trouble and a busy host.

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
