package integration

import (
	"regexp"
	"testing"

	"github.com/ktriage/ktriage/internal/report"
)

func TestASlowReportEndsAtANameAndItsStep(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ capture, want, wrong string }{
		{"leader-at-cpu-limit", `a limit of 17m .* (Fix|Next) (1\. )?raise or remove the cgroup's limit[^(]*\((as root )?on cp-1\)`, `is down|checks? of [^.]*certificates`},
		{"follower-at-cpu-limit", `etcd on cp-1 pauses`, `confirmed`},
		{"leader-defragments", `works on cp-2 and cp-3.*Time The average of \S+ is made up of: defragmentation on cp-1 2.5s.* service that defragments etcd, so that it runs only when the database is fragmented`, `writes are blocked|wait for the defragmentation`},
		{"backups-on-two-followers", `on cp-2, backup.service .* on cp-3, backup.service .* Fix 1\. stop backup.service \(on cp-2\).* fix unit backup.service --stop --ssh=cp-2 2\.`, `the API server itself`},
		{"large-objects-rewritten", `is rewritten .* by state-sync \(user state-sync\).* will reach its 2.0 GiB quota in \d`, `slow disk`},
		{"collector-starved", `WARNING +node cp-2: another process competes for the CPUs and causes CPU starvation.* (Fix|Next) (1\. )?.*give virus-scan.service less work`, `kube-apiserver on cp-1([^:]|: \D)|slow disk`},
		{"scanner-beside-chronic-trouble", `node cp-2: another process competes for the CPUs and causes CPU starvation.* (Fix|Next) (1\. )?.*give virus-scan.service less work`, `port-forward`},
		{"two-followers-at-cpu-limit", `a limit of 14m .* (Fix|Next) (1\. )?raise or remove[^(]*\((as root )?on cp-2 and cp-3, one at a time`, `MTU`},
		{"rate-limit-after-stall", `controllers impaired.* kube-api-qps=40 .*--ssh=cp-1,cp-2,cp-3`, `peer RTT|slow disk|fsync p99`},
		{"follower-loses-packets", `slow network.*round trips to peers.* Next 1\. [^.]* ktriage doctor --ssh Fix 2\. .*network link`, `cause of this was not found`},
		{"service-defragments", `4 defragmentations ended .* unit etcd-maintenance.service\) ran at the same time.* (Fix|Next) (1\. )?.*defragment less often.*only if that process is what starts the defragmentations`, `get cronjobs`},
		{"follower-far-away", `API reads impaired on cp-2`, `(Evidence|\.) etcd on cp-1:`},
		{"scanner-takes-cpus", `CPU starvation.* virus-scan.service .* (Fix|Next) (1\. )?.*give virus-scan.service less work`, `no effect on users|CPU weight`},
		{"apiserver-at-cpu-limit", `API writes impaired on cp-2.* cp-2 pauses.* waiting to be read by the API server.* remove any CPU limit`, `slow network`},
		{"seats-taken", `(Fix|Next) (1\. )?slow down the client that authenticates as uploader`, `its effects go on`},
	} {
		var r report.Report
		judgeRecording(t, recordingsDir+"slow/"+tc.capture+".tar.gz", &r)
		got := withoutClusterID(functionsAndText(t, &r))
		if !regexp.MustCompile("(?is)"+tc.want).MatchString(got) || regexp.MustCompile("(?i)"+tc.wrong).MatchString(got) {
			t.Errorf("%s: want %s and no %s in:\n%s", tc.capture, tc.want, tc.wrong, got)
		}
	}
}

// A member that is starved of CPU also logs slow fsyncs. Its disk may be listed as not ruled out, and nowhere else.
func TestAStalledMemberIsNotBlamedOnItsDisk(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, recordingsDir+"slow/follower-at-cpu-limit.tar.gz", &r)
	text := functionsAndText(t, &r)
	if claims := regexp.MustCompile(`Also check for [^.]*\.`).ReplaceAllString(text, ""); containsFold(claims, "slow disk") {
		t.Errorf("the report blames the disk:\n%s", text)
	}
}
