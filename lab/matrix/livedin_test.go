package matrix

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ktriage/ktriage/lab/faults"
)

func warning(check, target, summary string, symptoms ...Problem) Problem {
	p := Problem{Finding: Finding{Check: check, Target: target, Summary: summary, Status: "warning"}}
	for _, s := range symptoms {
		p.Symptoms = append(p.Symptoms, s.Finding)
	}
	return p
}

var (
	fullQuota  = warning("replicaset-failedcreate", "controllers/dev-preview/preview-1", "1 pod not created")
	neverFits  = warning("scheduler-unschedulable-pods", "pods", "1 pod unschedulable (dev-training/trainer-1)")
	bothWait   = warning("scheduler-unschedulable-pods", "pods", "3 pods unschedulable (shop/too-big-1), (dev-training/trainer-1)")
	memberDown = warning("etcd-member-unreachable", "etcd/cp-3", "is down")
	restarted  = warning("kcm-restarts", "controllers/cp-1", "restarted 50s ago")
)

func find(t *testing.T, name string) faults.Fault {
	t.Helper()
	f, err := faults.Find(name)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestJudgeLivedIn(t *testing.T) {
	covering := fullQuota
	covering.Also = []Finding{warning("replicaset-failedcreate", "controllers/shop/over-quota-1", "").Finding}
	for _, tt := range []struct {
		name, fault string
		problems    []Problem
		grade       Grade
		extra       int
		wrong       string
	}{
		{"chronic trouble is no false alarm", "etcd-member-down", []Problem{memberDown, fullQuota, neverFits}, Exact, 0, ""},
		{"it may not come first", "etcd-member-down", []Problem{fullQuota, memberDown}, Wrong, 0, "chronic trouble comes first"},
		{"unless the fault is as small", "pending-resources", []Problem{fullQuota, bothWait}, Exact, 0, ""},
		{"it does not stand in for the fault", "pending-resources", []Problem{neverFits}, Missed, 0, "no problem found"},
		{"it may not cover the fault", "quota-blocks-pods", []Problem{covering}, Missed, 0, "filed under chronic trouble"},
		{"a false alarm beside it counts", "etcd-member-down", []Problem{memberDown, fullQuota, restarted}, Exact, 1, "stands alone"},
		{
			"nor may it cover a false alarm", "etcd-member-down",
			[]Problem{memberDown, warning(fullQuota.Check, fullQuota.Target, "", restarted)}, Exact, 0, "filed under chronic trouble",
		},
	} {
		r := Result{Fault: find(t, tt.fault), Report: Report{Exit: 1, Problems: tt.problems}}
		r.judgeLivedIn()
		s, wrong := r.Score(), strings.Join(r.Wrong, "\n")
		if s.Grade != tt.grade || len(s.Extra) != tt.extra || !strings.Contains(wrong, tt.wrong) || (wrong == "") != (tt.wrong == "") {
			t.Errorf("%s: got %s with %d extra and %q, want %s with %d and %q", tt.name, s.Grade, len(s.Extra), wrong, tt.grade, tt.extra, tt.wrong)
		}
	}
}

func TestAwaitClearance(t *testing.T) {
	const run, never = 11 * time.Second, time.Hour
	looked := []Finding{{Check: "etcd-no-leader", Status: "ok"}}
	slowApply := func(lastSeen time.Duration) func(time.Time) Report {
		return func(recovered time.Time) Report {
			p := warning("etcd-log-slow-apply", "etcd/cp-1", "")
			p.LastSeen = recovered.Add(lastSeen)
			return Report{Problems: []Problem{p}, Findings: looked}
		}
	}
	always := func(r Report) func(time.Time) Report { return func(time.Time) Report { return r } }
	stale := always(Report{Problems: []Problem{restarted, fullQuota}, Findings: looked})
	for _, tt := range []struct {
		name    string
		report  func(recovered time.Time) Report
		until   time.Duration // from then on only chronic trouble is reported
		after   time.Duration
		cleared bool
	}{
		{"gone at once", stale, 0, 0, true},
		{"gone in the third run", stale, 20 * time.Second, 24 * time.Second, true},
		{"the last run starts at the limit", stale, ClearWithin, ClearWithin, true},
		{"a second later is too late", stale, ClearWithin + time.Second, ClearWithin, false},
		{"a busy machine is not the fault", slowApply(time.Second), never, 0, true},
		{"lines from before the recovery are", slowApply(-time.Second), never, ClearWithin, false},
		{"a run that saw nothing proves nothing", always(Report{}), never, ClearWithin, false},
		{"nor one with unknowns", always(Report{Exit: exitUnknown, Findings: []Finding{{Status: "unknown"}}}), never, ClearWithin, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			recovered := time.Now()
			got := awaitClearance(t.Context(), find(t, "etcd-member-down"), recovered, func(ctx context.Context) (Report, error) {
				r := tt.report(recovered)
				if time.Since(recovered) >= tt.until {
					r = Report{Exit: 1, Problems: []Problem{fullQuota}, Findings: looked}
				}
				select {
				case <-ctx.Done():
					return Report{}, errors.New("killed")
				case <-time.After(run):
					return r, nil
				}
			})
			if got.Cleared() != tt.cleared || got.After != tt.after {
				t.Errorf("%s: got %+v, want cleared %v after %s", tt.name, got, tt.cleared, tt.after)
			}
		})
	}
}
