//go:build kubeadm

package e2e

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

const metricsUser = "system:serviceaccount:ktriage:ktriage-metrics"

// metricsChecks have no result without the metrics of the scheduler or the controller manager.
var metricsChecks = []string{"scheduler-active-queue-backlog", "kcm-queue-depth"}

// TestChartToken shows that the chart's reports have the metrics of the scheduler and the controller manager,
// and that the token which those receive can do nothing else.
func TestChartToken(t *testing.T) {
	long(t)
	lab := up(t, kubeadm.Options{Nodes: 1})
	must(t, lab.InstallChart(t.Context(), `schedule: "0 0 29 2 *"`))
	run := func(t *testing.T, script string) string {
		t.Helper()
		out, err := lab.Workstation.Output(t.Context(), script)
		must(t, err)
		return out
	}
	findings := func(t *testing.T) []matrix.Finding {
		t.Helper()
		out, err := lab.RunJob(t.Context(), "ktriage")
		must(t, err)
		stored := run(t, `kubectl -n ktriage get configmap report -o json | jq -r '.binaryData["report.json.gz"]' | base64 -d | gunzip`)
		report, err := matrix.ParseReport([]byte(stored), "", out.Exit)
		must(t, err)
		found := slices.DeleteFunc(report.Findings, func(f matrix.Finding) bool { return !slices.Contains(metricsChecks, f.Check) })
		if len(found) != len(metricsChecks) {
			t.Fatalf("got %v, want one finding for each of %q", found, metricsChecks)
		}
		return found
	}
	wantRefusalOf := func(t *testing.T, user string) {
		t.Helper()
		for _, f := range findings(t) {
			if f.Status != "unknown" || f.Gap == nil || !strings.Contains(f.Gap.Detail, `"`+user+`"`) || !strings.Contains(f.Gap.Remedy, "--metrics-service-account") {
				t.Errorf("got %s %v with the gap %+v, want a refusal of %s", f.Status, f, f.Gap, user)
			}
		}
	}

	t.Run("the report has the metrics", func(t *testing.T) {
		for _, f := range findings(t) {
			if f.Status != "ok" {
				t.Errorf("got %s %v with the gap %+v, want ok", f.Status, f, f.Gap)
			}
		}
	})
	t.Run("the token may do no more than any other, except read metrics", func(t *testing.T) {
		extra := run(t, `server=$(kubectl config view -o jsonpath='{.clusters[0].cluster.server}')
			kubectl config view --raw -o jsonpath='{.clusters[0].cluster.certificate-authority-data}' | base64 -d >/shared/ca.crt
			may() {
				kubectl --kubeconfig=/dev/null --server=$server --certificate-authority=/shared/ca.crt \
					--token=$(kubectl -n ktriage create token $1) auth can-i --list -n $2 | tr -s ' ' | sort
			}
			for namespace in ktriage kube-system default; do
				comm -23 <(may ktriage-metrics $namespace) <(may default $namespace)
			done`)
		if got, want := strings.Join(strings.Fields(extra), " "), strings.TrimSpace(strings.Repeat("[/metrics] [] [get] ", 3)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
	t.Run("that is the token which the components receive", func(t *testing.T) {
		run(t, "kubectl delete clusterrolebinding ktriage-metrics; sleep 10") // a component caches an authorization for 10 s
		wantRefusalOf(t, metricsUser)
	})
	t.Run("without it they receive none", func(t *testing.T) {
		run(t, "kubectl -n ktriage delete rolebinding ktriage-metrics-token")
		wantRefusalOf(t, "system:anonymous")
	})
}
