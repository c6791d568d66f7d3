package integration

import (
	"regexp"
	"testing"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
)

func TestASlowReportEndsAtANameAndItsStep(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ capture, want, wrong string }{
		{"leader-at-cpu-limit", `a limit of 17m .* 1\. on cp-1, raise or remove the limit`, `is down|UNKNOWN +certificates`},
		{"follower-at-cpu-limit", `etcd on cp-1: member pauses`, `confirmed|symptom slow disk`},
		{"leader-defragments", `works on cp-2, cp-3.*\(defragmentation on cp-1 2.5s.* service that repeats it.* run it only when the database is fragmented`, `writes are blocked|wait for the defragmentation`},
		{"backups-on-two-followers", `on cp-2 and cp-3, one at a time, stop backup.service`, `the API server itself`},
		{"large-objects-rewritten", `state-sync \(user state-sync\) rewrites it .* will reach its 2.0 GiB quota in \d`, `slow disk`},
		{"collector-starved", `WARNING +node cp-2: CPU starvation.* 1\. .*limit virus-scan.service`, `kube-apiserver on cp-1([^:]|: \D)|slow disk`},
		{"scanner-beside-chronic-trouble", `node cp-2: CPU starvation.* 1\. .*limit virus-scan.service`, `port-forward`},
		{"two-followers-at-cpu-limit", `a limit of 14m .* 1\. on cp-2 and cp-3, one at a time, raise or remove`, `MTU`},
		{"rate-limit-after-stall", `IMPAIRED +reconcile.* kube-api-qps=40 .*--ssh=cp-1,cp-2,cp-3`, `peer RTT|slow disk|fsync p99`},
		{"follower-loses-packets", `slow network.*round trips to peers.* 1\. .*packet loss`, `symptom only`},
		{"service-defragments", `4 defragmentations ended .* unit etcd-maintenance.service\) ran meanwhile.* 1\. .*this process starts the defragmentations.*defragment less often`, `get cronjobs`},
		{"follower-far-away", `IMPAIRED +read \(on cp-2`, `symptom etcd on cp-1`},
		{"scanner-takes-cpus", `CPU starvation.* virus-scan.service .* 1\. .*limit virus-scan.service`, `no effect seen`},
		{"apiserver-at-cpu-limit", `IMPAIRED .*write \(on cp-2.* cp-2: pauses.* before the API server reads it.* remove any CPU limit`, `slow network`},
		{"seats-taken", `1\. slow down the client that authenticates as uploader`, `effects of an ended fault`},
	} {
		var r report.Report
		judgeRecording(t, recordingsDir+"slow/"+tc.capture+".tar.gz", &r)
		got := unwrapped(asText(t, &r, render.Options{}))
		if !regexp.MustCompile("(?s)"+tc.want).MatchString(got) || regexp.MustCompile(tc.wrong).MatchString(got) {
			t.Errorf("%s: want %s and no %s in:\n%s", tc.capture, tc.want, tc.wrong, got)
		}
	}
}
