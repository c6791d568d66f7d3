package integration

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
)

// In each of these captures of the kubeadm lab, another repair would also be accepted, but would lose data or a setting.
func TestTheFirstRepairLosesTheLeast(t *testing.T) {
	t.Parallel()
	const fromSurvivor = "ktriage etcd restore-runbook /root/etcd-current/db --members cp-1"
	for name, want := range map[string]string{
		"two-members-corrupt":           fromSurvivor,
		"all-certificates-expired":      "ktriage fix credentials --renew --ssh=cp-1,cp-2,cp-3",
		"scheduler-config-outdated":     "ktriage fix component-config kube-scheduler --set apiVersion=kubescheduler.config.k8s.io/v1 --ssh=cp-1",
		"scheduler-lacks-profile":       "ktriage fix component-config kube-scheduler --append 'profiles=schedulerName: default-scheduler' --ssh=cp-1",
		"kubeconfig-on-loopback":        "ktriage fix kubeconfig controller-manager --set-server https://10.88.0.11:6443 --ssh=cp-1",
		"webhook-backend-unschedulable": "deployment/kueue-controller-manager -n kueue-system --remove spec.template.spec.nodeSelector",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r report.Report
			judgeRecording(t, "testdata/episodes/"+name+".tar.gz", &r)
			steps := r.Problems[0].Steps()
			first := slices.IndexFunc(steps, func(s report.Remedy) bool { return s.Role == checks.Repair })
			if first < 0 || !strings.HasSuffix(withoutClusterID(steps[first].Command), want) {
				t.Errorf("want the first repair to end in %q, got %+v", want, steps)
			}
		})
	}
}

// The survivor's node does not show why its peers are silent, and an earlier edit of its probe is not the cause.
func TestASurvivorAloneGetsNoRestore(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/episodes/survivor-with-changed-probe.tar.gz", &r)
	steps := r.Problems[0].Steps()
	isRepair := func(s report.Remedy) bool { return s.Role == checks.Repair }
	if steps[0].Command != "ktriage doctor --ssh=cp-1,cp-2,cp-3" || slices.ContainsFunc(steps, isRepair) {
		t.Errorf("want a run over SSH, and no repair; got %+v", steps)
	}
}

func TestTheCauseOfALostQuorumSaysSo(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]bool{
		"testdata/episodes/two-members-corrupt.tar.gz": true, recordingsDir + "etcd-member-down.tar.gz": false,
	} {
		var r report.Report
		judgeRecording(t, file, &r)
		if got := r.Problems[0].Summary; strings.Contains(got, "etcd has lost its quorum") != want {
			t.Errorf("%s: got %q", file, got)
		}
	}
}
