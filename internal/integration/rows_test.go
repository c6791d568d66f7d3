package integration

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
)

func TestRowsFitTheFault(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ capture, want, wrong string }{
		{"chronic/kube-proxy-context-dropped", `kube-proxy on cp-1 is not running`, `WARNING +namespace kube-system`},
		{"chronic/units-api-audiences-added", `IMPAIRED +authenticate`, `works +read, write, authenticate`},
		{"chronic/controller-manifest-removed", `· controllers CRITICAL`, `controllers 1/1`},
		{"chronic/units-quota-requires-limits", `1\. .*relax the new ResourceQuota kube-system/budget.* 2\. alternatively, add`, `--wait-for replicaset-failedcreate[^@]`},
		{"chronic/second-quota", `1\. raise pods .*--wait-for replicaset-failedcreate@shop`, `relax the new`},
		{"chronic/cluster-dns-changed", `keep the wrong value until they are recreated`, `take back`},
		{"postmortems/pm2-apf-level-starved", `1\. .*take back the change of PriorityLevelConfiguration global-default`, `slow down the client`},
		{"limitrange-default", `1\. correct LimitRange shop/defaults, then recreate`, `relax the new`},
		{"webhook-everything", `1\. .*set failurePolicy=Ignore, because.* 2\. .*restore its Service`, `cannot wait`},
		{"slow-fsync-40ms", `on cp-1, cp-2 and cp-3, one at a time, move etcd's data`, `on cp-2, move`},
		{"postmortems/pm2-authz-webhook-wrong", `no --authorization-config or --authorization-webhook.* 1\. repair the webhook`, `jsonpath`},
		{"kcm-forbidden", `this restarts the only API server`, `API errors in`},
		{"etcd-node-cut-off", `reason +/maintenance/status .* no route`, `quote`},
		{"postmortems/pm1-etcd-split-brain", `if cp-3 runs an API server, on cp-3, restart.* in any case, restart every other API server that used`, `on cp-1, restart`},
		{"kubeadm/webhook-uninstalled-probed", `impact +cluster-wide failure`, `workloads blocked|control plane unavailable`},
		{"kubeadm/no-controller-accounts-workstation", `1\. .*--set-flag use-service-account-credentials=true`, `grant that`},
		{"slow/seats-taken", `"request stats: /etcdserverpb`, `take back`},
	} {
		var r report.Report
		judgeRecording(t, recordingsDir+tc.capture+".tar.gz", &r)
		got := unwrapped(asText(t, &r, render.Options{}))
		if !regexp.MustCompile("(?s)"+tc.want).MatchString(got) || regexp.MustCompile(tc.wrong).MatchString(got) {
			t.Errorf("%s: want %s and no %s in:\n%s", tc.capture, tc.want, tc.wrong, got)
		}
	}
}

func TestACrashThatTheKubeletLogsIsThePods(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, recordingsDir+"chronic/kube-proxy-context-dropped.tar.gz", &r)
	got := unwrapped(asText(t, &r, render.Options{Full: true}))
	if !strings.Contains(got, "namespace kube-system: container kube-proxy of pod") || strings.Contains(got, "kubelet on cp-1: container") {
		t.Errorf("the symptom is not about the pod:\n%s", got)
	}
}
