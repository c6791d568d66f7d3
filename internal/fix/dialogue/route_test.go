package dialogue

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/run"
)

func TestNodesBehindALoadBalancerAreFoundFromOneOfThem(t *testing.T) {
	const ofAll = "credentials --renew --ssh=ops@cp-1,ops@cp-2,ops@cp-3"
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{typed("ktriage doctor --ssh")}, cure: ofAll})
	s := c.session(t, true, "y", "ops@cp-1", "y", "y")
	s.Diagnose = func(ctx context.Context, view run.DoctorOptions) (*report.Report, error) {
		hosts := view.Node.SSH.Hosts
		if slices.Equal(hosts, []string{"ops@cp-1", "ops@cp-2", "ops@cp-3"}) {
			c.faults[0].overSSH = []report.Remedy{step(ofAll)}
		}
		rep, err := c.diagnose(ctx, view)
		rep.NoHosts = view.Node.SSH.On && len(hosts) == 0
		if len(hosts) == 1 {
			rep.UnnamedMembers = []string{"cp-2", "cp-3"}
		}
		return rep, err
	}
	s.expect(proof.Fixed, false, "Which hosts", "log in to ops@cp-2 and ops@cp-3", "Continue?", "FIXED")(s.Guide(t.Context()))
	c.wantApplied(t, ofAll)
}

func TestAPersonGetsThePlanOfTheWiderDiagnosis(t *testing.T) {
	const better = "revert 123456"
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step("manifest etcd --untab --ssh=cp-1")}, cure: better, overSSH: []report.Remedy{step(better)}})
	s := c.session(t, true, "y")
	s.View.Node.SSH = run.SSHOptions{On: true, Hosts: []string{"cp-1"}}
	s.expect(proof.Fixed, false, "The plan has changed")(s.Problem(t.Context(), c.planID()))
	c.wantApplied(t, better)
}

func TestAFirstLookAtASlowClusterIsCutShortAndNotUsed(t *testing.T) {
	const edit = "object a/1 --delete"
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step(edit)}, cure: edit})
	s := c.session(t, false)
	s.DryRun = true
	s.View.Source.Timeout = time.Minute
	var limits []time.Duration
	s.Diagnose = func(ctx context.Context, view run.DoctorOptions) (*report.Report, error) {
		limits = append(limits, view.Source.Timeout)
		rep, err := c.diagnose(ctx, view)
		rep.DurationSeconds = view.Source.Timeout.Seconds()
		return rep, err
	}
	if _, err := s.Problem(t.Context(), c.planID()); err != nil {
		t.Fatal(err)
	}
	if want := []time.Duration{glanceLimit, time.Minute}; !slices.Equal(limits, want) {
		t.Errorf("the diagnoses had the limits %s, want %s", limits, want)
	}
}
