package integration

import (
	"regexp"
	"testing"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
)

func TestRowsBearOutTheirProblem(t *testing.T) {
	t.Parallel()
	for capture, want := range map[string]string{
		"kubeadm/etcd-unit-pod-logs-read-only": `FAILS +start pods.* pods cannot start on this node`,
		"kcm-controllers-off":                  `does not disable them.* if the process has another value than its Pod`,
	} {
		var r report.Report
		judgeRecording(t, recordingsDir+capture+".tar.gz", &r)
		if got := unwrapped(asText(t, &r, render.Options{})); !regexp.MustCompile("(?s)" + want).MatchString(got) {
			t.Errorf("%s: want %s in:\n%s", capture, want, got)
		}
	}
}
