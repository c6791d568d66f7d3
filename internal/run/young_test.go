package run

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/functions"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/report"
)

func TestARunLooksAgainIfOneNodeHasJustBegunToFail(t *testing.T) {
	withFailure := func(waited time.Duration) *report.Report {
		head, _, _ := strings.Cut(pendingPod("web", "nodeName: w-1, "+smallPod, "", waited), "status:")
		script := clusterOf(twoWorkers(), head+fmt.Sprintf(`status: {phase: Pending, startTime: %q,
  containerStatuses: [{name: app, state: {waiting: {reason: ContainerCreating}}}]}
`, stampAgo(waited))) + fmt.Sprintf(`-- list kube:/api/v1/events?fieldSelector=involvedObject.kind%%3DPod%%2Ctype%%3DWarning%%2Creason%%21%%3DFailedScheduling --
metadata: {name: web.1, namespace: shop}
involvedObject: {kind: Pod, namespace: shop, name: web-5d4c9b7c6d-x2x7z}
type: Warning
reason: FailedCreatePodSandBox
message: failed to create shim task
lastTimestamp: %q
-- list kube:/api/v1/events?fieldSelector=involvedObject.kind%%3DPod%%2Creason%%3DPulling --
`, stampAgo(time.Second))
		r := Evaluate(t.Context(), Spec{
			Source: capture.NewScript(operatorNow, 0, txtar.Parse([]byte(script))), Started: operatorNow, Timeout: time.Minute,
			Checks: []*checks.Check{functions.StartPods},
		})
		return report.New(new(Env).ReportOf(&Origin{}, r, 0, collectors.Cost{}))
	}
	for waited, want := range map[time.Duration]time.Duration{3 * time.Second: 0, 20 * time.Second: 28 * time.Second, 50 * time.Second: 0} {
		rep := withFailure(waited)
		if got := (DoctorOptions{}).secondLook(rep); got != want {
			t.Errorf("after %s: got a pause of %s, want %s", waited, got, want)
		}
		if isReported := len(rep.Problems) > 0; isReported != (waited > 45*time.Second) {
			t.Errorf("after %s: got the problems %+v", waited, rep.Problems)
		}
	}
}
