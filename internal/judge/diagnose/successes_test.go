package diagnose

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

// withCourse reads findings of which the first is a message that has not ended.
func withCourse(t *testing.T, s string) []checks.Finding {
	all := parseAll(t, s)
	o := &all[0].Observation
	o.Course = c.Course{Phase: c.PhaseOngoing, First: o.During.From, Last: o.During.To}
	return all
}

func TestASuccessEndsEarlierMessages(t *testing.T) {
	const (
		full    = "log:no-space-alarm critical role=etcd #from=0 #to=100"
		sandbox = "log:sandbox-failing nodes/n1@n1 #from=0 #to=100"
	)
	for _, tt := range []struct {
		name, findings string
		ended          bool
	}{
		{"a write since", full + "; seen:write ok #from=200", true},
		{"a write before", full + "; seen:write ok #from=50", false},
		{"a write just after", full + "; seen:write ok #from=105", false},
		{"only a read since", full + "; seen:read ok #from=200", false},
		{"a write since, and one that failed", full + "; seen:write ok #from=200; probed:write critical", false},
		{"a message that keeps coming", full + " ongoing; seen:write ok #from=200", false},
		{"a pod on that node", sandbox + "; seen:start-pods nodes/n1 ok #from=200", true},
		{"a pod elsewhere", sandbox + "; seen:start-pods nodes/n2 ok #from=200", false},
		{"a webhook takes only some requests", "log:webhook-failing #from=0 #to=100; seen:admit ok #from=200", false},
		{"a delay goes together with successes", "log:api-slow verb=PUT #from=0 #to=100; seen:write ok #from=200", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := EndWorking(withCourse(t, tt.findings))[0]; got.Observation.Ended() != tt.ended || got.Status.Bad() == tt.ended {
				t.Errorf("got %s, %+v; want ended: %t", got.Status, got.Observation.Course, tt.ended)
			}
		})
	}
}

func TestAWorkingFunctionOverrulesVagueMessages(t *testing.T) {
	const watch = "log:watch-failing role=kube-controller-manager #from=20 #to=100 "
	for _, tt := range []struct {
		name, findings string
		want           checks.Status
	}{
		{"it worked meanwhile", watch + "says=reason; seen:reconcile ok #from=50", checks.Info},
		{"an excerpt stands alone", watch + "says=reason", checks.Warning},
		{"another function worked", watch + "says=reason; seen:schedule ok #from=50", checks.Warning},
		{"it worked before", watch + "says=reason; seen:reconcile ok #from=10", checks.Warning},
		{"one controller is rejected while others work", watch + "says=reason blames=rbac-denied; seen:reconcile ok #from=50", checks.Warning},
		{"the message names a cause", watch + "says=cause; seen:reconcile ok #from=50", checks.Warning},
	} {
		t.Run(tt.name, func(t *testing.T) {
			all := withCourse(t, tt.findings)
			d := Diagnose(all)
			if got := d.Grade(all)[0].Status; got != tt.want || (len(d.Problems) > 0) != tt.want.Bad() {
				t.Errorf("got %s and the problems %q, want %s", got, brief(d), tt.want)
			}
		})
	}
}
