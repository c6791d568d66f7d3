package ending

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/impact"
)

func TestMeasurementsEndMessages(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	type measurement struct {
		kind   c.Kind
		status checks.Status
		node   string
	}
	for _, tt := range []struct {
		name     string
		kind     c.Kind
		phase    c.Phase
		flag     c.Flag
		ago      time.Duration
		measured []measurement
		ended    bool
	}{
		{"an alarm was disarmed", c.NoSpaceAlarm, c.PhaseOngoing, "", time.Second, []measurement{{c.NoSpaceAlarm, checks.OK, "a"}}, true},
		{"a standby's log ends with its retries", c.NoSpaceAlarm, c.PhaseOngoing, c.Ongoing, 12 * time.Second, []measurement{{c.NoSpaceAlarm, checks.OK, "a"}}, true},
		{"its retries go on during the run", c.NoSpaceAlarm, c.PhaseOngoing, c.Ongoing, -time.Second, []measurement{{c.NoSpaceAlarm, checks.OK, "a"}}, false},
		{"quorum is back", c.QuorumLost, c.PhaseOngoing, c.Ongoing, 5 * time.Second, []measurement{{c.QuorumLost, checks.OK, "a"}}, true},
		{"it is still raised", c.NoSpaceAlarm, c.PhaseOngoing, "", time.Minute, []measurement{{c.NoSpaceAlarm, checks.Critical, "a"}}, false},
		{"etcd did not answer", c.NoSpaceAlarm, c.PhaseOngoing, "", time.Minute, []measurement{{c.NoSpaceAlarm, checks.Unknown, "a"}}, false},
		{"nothing was measured", c.NoSpaceAlarm, c.PhaseOngoing, "", time.Minute, nil, false},
		{"it was raised during the run", c.NoSpaceAlarm, c.PhaseOngoing, "", -time.Second, []measurement{{c.NoSpaceAlarm, checks.OK, "a"}}, false},
		{"a disk is fast again", c.WALFsyncSlow, c.PhaseOngoing, "", time.Minute, []measurement{{c.WALFsyncSlow, checks.OK, "a"}}, true},
		{"it stalled just before the window", c.WALFsyncSlow, c.PhaseOngoing, "", time.Second, []measurement{{c.WALFsyncSlow, checks.OK, "a"}}, false},
		{"it stalls every hour", c.WALFsyncSlow, c.PhaseRecurring, "", time.Minute, []measurement{{c.WALFsyncSlow, checks.OK, "a"}}, false},
		{"another node's disk is fast", c.WALFsyncSlow, c.PhaseOngoing, "", time.Minute, []measurement{{c.WALFsyncSlow, checks.OK, "b"}}, false},
		{"the log contradicts the measurement", c.CertExpired, c.PhaseOngoing, c.Ongoing, time.Minute, []measurement{{c.CertExpired, checks.OK, "a"}}, false},
		{"a denied watch was not retried", c.WatchFailing, c.PhaseOngoing, c.Ongoing, 70 * time.Second, []measurement{{c.ProcessDown, checks.OK, "a"}}, true},
		{"its retry may be yet to come", c.WatchFailing, c.PhaseOngoing, c.Ongoing, 50 * time.Second, []measurement{{c.ProcessDown, checks.OK, "a"}}, false},
		{"its process has exited", c.WatchFailing, c.PhaseOngoing, c.Ongoing, 70 * time.Second, []measurement{{c.ProcessDown, checks.Critical, "a"}}, false},
		{"the kubelet runs again", c.ConfigInvalid, c.PhaseOngoing, c.Fatal, time.Minute, []measurement{{c.KubeletDown, checks.OK, "a"}}, true},
		{"the address listens again", c.EtcdUnreachable, c.PhaseOngoing, c.Refused, time.Minute, []measurement{{c.ProcessDown, checks.OK, "b"}}, true},
		{"another address does", c.EtcdUnreachable, c.PhaseOngoing, c.Refused, time.Minute, []measurement{{c.ProcessDown, checks.OK, "c"}}, false},
		{"a timeout may be the client's own path", c.EtcdUnreachable, c.PhaseOngoing, "", time.Minute, []measurement{{c.ProcessDown, checks.OK, "b"}}, false},
		{"the node is Ready", c.CNINotReady, c.PhaseOngoing, "", time.Second, []measurement{{c.NodeNotReady, checks.OK, "a"}}, true},
		{"it is not", c.CNINotReady, c.PhaseOngoing, "", time.Minute, []measurement{{c.NodeNotReady, checks.Warning, "a"}}, false},
		{"an error of the run before", c.MembershipMismatch, c.PhaseOngoing, c.Previous, time.Minute, []measurement{{c.ProcessDown, checks.OK, "a"}}, true},
		{"an error of this run", c.MembershipMismatch, c.PhaseOngoing, "", time.Minute, []measurement{{c.ProcessDown, checks.OK, "a"}}, false},
		{"it runs again, but neither leads nor answers", c.ConfigInvalid, c.PhaseOngoing, c.Fatal, time.Minute,
			[]measurement{{c.ProcessRestarting, checks.OK, "a"}, {c.NoLeader, checks.Critical, "a"}}, false},
		{"it runs between two crashes", c.ConfigInvalid, c.PhaseOngoing, c.Fatal, time.Minute,
			[]measurement{{c.ProcessDown, checks.OK, "a"}, {c.ProcessRestarting, checks.Warning, "a"}}, false},
	} {
		var check checks.Check
		on := func(k c.Kind, s checks.Status, node string) checks.Finding {
			return check.Complete(checks.Finding{Status: s, Marks: []string{c.Address.Mark(node + ":2379")}, Observation: c.Observation{Kind: k, Entity: c.Entity{Program: c.Etcd, Node: node}}})
		}
		message := on(tt.kind, checks.Warning, "a")
		message.Observation.Logged, message.Marks = true, []string{string(tt.flag), c.Address.Mark("b:2379")}
		message.Observation.Course = c.Course{Phase: tt.phase, Last: now.Add(-tt.ago)}
		if tt.kind == c.WatchFailing {
			message.Marks = append(message.Marks, string(c.Denied), string(c.OnRead))
		}
		findings := []checks.Finding{message}
		for _, m := range tt.measured {
			findings = append(findings, on(m.kind, m.status, m.node))
			if last := &findings[len(findings)-1]; m.kind == c.NoLeader {
				last.Marks = append(last.Marks, string(c.InstancesUnseen))
			}
		}
		got := Evidence{Start: now}.ByState(findings)[0]
		if got.Observation.Ended() != tt.ended || got.Status.Bad() == tt.ended {
			t.Errorf("%s: got %s and %s, want ended: %t", tt.name, got.Status, got.Observation.Course.Phase, tt.ended)
		}
	}
}

func TestAFailedCreateEndsWhenItsWorkloadHasItsPods(t *testing.T) {
	now := controllers.Shortage{Of: []controllers.Short{{Kind: "ReplicaSet", Namespace: "kube-system", Name: "dns"}}}
	partial := controllers.Shortage{Over: 1}
	for _, tt := range []struct {
		workload string
		seen     controllers.Shortage
		ended    bool
	}{
		{"replicaset/kube-system/dns", now, false},
		{"daemonset/kube-system/dns", now, true},
		{"replicaset/kube-system/other", now, true},
		{"replicaset/kube-system/other", partial, false},
		{"cronjob/kube-system/backup", now, false},
	} {
		f := checks.Finding{Status: checks.Warning, Marks: []string{c.Creator.Mark(tt.workload)}}
		if got := (Evidence{HasAllPods: tt.seen.Complete}).ByState([]checks.Finding{f})[0].Observation.Ended(); got != tt.ended {
			t.Errorf("%s in %+v: ended is %t, want %t", tt.workload, tt.seen, got, tt.ended)
		}
	}
}

func TestEtcdsHealthCheckEndsAnAlarm(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	message := checks.Finding{Status: checks.Warning, Observation: c.Observation{
		Kind: c.NoSpaceAlarm, Logged: true, Course: c.Course{Phase: c.PhaseOngoing, Last: now.Add(-time.Minute)},
	}}
	for mark, want := range map[string]bool{string(c.NoAlarm): true, "role=kube-scheduler": false} {
		healthy := checks.Finding{Status: checks.OK, Marks: []string{mark}, Observation: c.Observation{Kind: c.ProcessUnhealthy, State: c.Absent}}
		got := Evidence{Start: now}.ByState([]checks.Finding{message, healthy})
		if ended := got[0].Observation.Ended(); ended != want {
			t.Errorf("beside a healthy process marked %s: ended is %t, want %t", mark, ended, want)
		}
	}
}

func TestMetricsJudgeTheSlightDelaysOfTheirWindow(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for _, tt := range []struct {
		latency  float64
		measured checks.Status
		slight   bool
	}{{0.8, checks.Info, true}, {0.8, checks.Warning, false}, {0.8, checks.Unknown, false}, {3, checks.Info, false}} {
		message := checks.Finding{Status: checks.Warning, Numbers: map[string]float64{string(c.Latency): tt.latency}, Observation: c.Observation{
			Kind: c.EtcdSlow, Logged: true, Course: c.Course{Phase: c.PhaseOngoing, Last: now.Add(time.Second)},
		}}
		metric := checks.Finding{Status: tt.measured, Observation: c.Observation{Kind: c.EtcdSlow}}
		got := Evidence{Start: now}.ByState([]checks.Finding{message, metric})
		if got[0].Has(impact.Slight) != tt.slight || got[0].Status != checks.Warning {
			t.Errorf("%+v: got %s with marks %v", tt, got[0].Status, got[0].Marks)
		}
	}
}

func TestAConversionErrorEndsOnceNoCRDNeedsAWebhook(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	message := checks.Finding{Status: checks.Warning, Observation: c.Observation{
		Kind: c.ConversionFailing, Logged: true, Course: c.Course{Phase: c.PhaseOngoing, Last: now.Add(-10 * time.Second)},
	}}
	for status, want := range map[checks.Status]bool{checks.OutOfScope: true, checks.Unknown: false} {
		listed := checks.Finding{Status: status, Gap: &collectors.Gap{}, Observation: c.Observation{Kind: c.ConversionFailing}}
		got := Evidence{Start: now}.ByState([]checks.Finding{message, listed})[0]
		if got.Observation.Ended() != want {
			t.Errorf("beside a finding that is %s: got %+v, want ended: %t", status, got.Observation.Course, want)
		}
	}
}
