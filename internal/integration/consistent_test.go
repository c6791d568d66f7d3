package integration

import (
	"regexp"
	"testing"

	"github.com/ktriage/ktriage/internal/report"
)

func TestRowsBearOutTheirProblem(t *testing.T) {
	t.Parallel()
	for capture, want := range map[string]string{
		"kubeadm/etcd-unit-pod-logs-read-only": `pod startup fails.* pods cannot start on this node`,
		"kcm-controllers-off":                  `does not disable these controllers.* if --controllers of the running process differs from the Pod spec`,
	} {
		var r report.Report
		judgeRecording(t, recordingsDir+capture+".tar.gz", &r)
		if got := functionsAndText(t, &r); !regexp.MustCompile("(?is)" + want).MatchString(got) {
			t.Errorf("%s: want %s in:\n%s", capture, want, got)
		}
	}
}
