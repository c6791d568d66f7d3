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
		{"chronic/units-api-audiences-added", `authentication impaired`, `authentication works`},
		{"chronic/controller-manifest-removed", `controller manager:? does not act on changes`, `controller manager 1(/1)? up`},
		{"chronic/units-quota-requires-limits", `(Fix|Next) 1\. Set limits.cpu=1 .* 2\. Or delete the new ResourceQuota kube-system/budget`, `--wait-for replicaset-failedcreate[^@]`},
		{"chronic/second-quota", `(Fix|Next) (1\. )?raise the pods limit .*--wait-for replicaset-failedcreate@shop`, `delete the new`},
		{"chronic/cluster-dns-changed", `Then recreate the pods that started with the wrong value`, `take back`},
		{"postmortems/pm2-apf-level-starved", `(Fix|Next) (1\. )?.*revert the last change to PriorityLevelConfiguration global-default`, `slow down the client`},
		{"limitrange-default", `(Fix|Next) 1\. Correct the default cpu request to 100m in LimitRange shop/defaults.* 2\. Then replace the pods`, `delete the new`},
		{"webhook-everything", `(Fix|Next) 1\. Exempt the control plane and the backend's namespace shop .* 2\. .*restore the webhook's Service`, `cannot wait`},
		{"slow-fsync-40ms", `move etcd's data[^(]*\(on cp-1, cp-2 and cp-3, one at a time\)`, `move [^(]*\(on cp-2\)`},
		{"postmortems/pm2-authz-webhook-wrong", `no --authorization-config or --authorization-webhook.* (Fix|Next) (1\. )?repair the webhook`, `jsonpath`},
		{"kcm-forbidden", `Skip this if a default role or binding was removed on purpose\. ktriage fix rbac-defaults`, `API errors in|restarts the only API server`},
		{"etcd-node-cut-off", ` /maintenance/status .* no route`, `["“]`},
		{"postmortems/pm1-etcd-split-brain", `restart.*\(on cp-3\)\. Do this only if an API server used that member\. Also restart every other API server that used the etcd member on cp-3`, `restart[^(]*\((as root )?on cp-1\)`},
		{"kubeadm/webhook-uninstalled-probed", `CRITICAL An admission webhook or policy blocks changes`, `API is unavailable|accepts no changes`},
		{"kubeadm/no-controller-accounts-workstation", `(Fix|Next) (1\. )?.*--set-flag use-service-account-credentials=true`, `grant that`},
		{"slow/seats-taken", `Also WARNING Node cp-2: etcd requests are slow`, `take back`},
	} {
		var r report.Report
		judgeRecording(t, recordingsDir+tc.capture+".tar.gz", &r)
		got := functionsAndText(t, &r)
		if !regexp.MustCompile("(?is)"+tc.want).MatchString(got) || regexp.MustCompile("(?i)"+tc.wrong).MatchString(got) {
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
