package integration

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
)

// These captures are from the process lab, where the disks of all three etcd members stalled together.
func TestADiskStallIsOneProblemWheneverItComes(t *testing.T) {
	t.Parallel()
	for _, capture := range []string{"stall-in-window", "stall-just-ended", "stall-starts-again"} {
		var r report.Report
		judgeRecording(t, "testdata/episodes/"+capture+".tar.gz", &r)
		if len(r.Problems) != 1 || len(r.Ended) != 0 {
			t.Fatalf("%s: got %d problems and %d ended ones, want one problem", capture, len(r.Problems), len(r.Ended))
		}
		if p := r.Problems[0]; p.Condition != condition.WALFsyncSlow || len(p.Also) != 2 {
			t.Errorf("%s: got %s on %d members, want slow WAL fsyncs on 3", capture, p.Condition, 1+len(p.Also))
		}
	}
}

// In this capture of the kubeadm lab, the disk of cp-1's etcd stalls, and the controller managers' /healthz was not reached in time.
func TestAnExpiredLeaseDoesNotShowThatItsHolderIsDown(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/episodes/stall-expires-lease.tar.gz", &r)
	if len(r.Problems) != 1 {
		t.Fatalf("got %d problems, want one", len(r.Problems))
	}
	if p := r.Problems[0]; p.Condition != condition.WALFsyncSlow || !p.Involves("lease-expired") {
		t.Errorf("got %s, want slow WAL fsyncs that explain the expired Lease", p.Condition)
	}
	if got, want := unwrapped(asText(t, &r, tallScreen)), "controller manager 3/3 up does not act on changes"; !strings.Contains(got, want) {
		t.Errorf("want %q in:\n%s", want, got)
	}
}

func TestADiskThatStallsGetsItsRepairBetweenTwoStalls(t *testing.T) {
	t.Parallel()
	for _, capture := range []string{"stall-just-ended", "stall-starts-again", "stall-stops-both-leaders"} {
		var r report.Report
		judgeRecording(t, "testdata/episodes/"+capture+".tar.gz", &r)
		if got, want := unwrapped(asText(t, &r, render.Options{})), "etcd's data directory to a faster or dedicated disk"; !strings.Contains(got, want) {
			t.Errorf("%s: want %q in:\n%s", capture, want, got)
		}
	}
}

// In this capture of the kubeadm lab, a service writes to etcd's disk. The API server has closed its port to shut down, so
// etcd has logged no slow fsync for half a minute.
func TestAStallExplainsAnAPIServerThatRefusesConnections(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/episodes/stall-stops-api-server.tar.gz", &r)
	got := unwrapped(asText(t, &r, render.Options{}))
	if len(r.Problems) != 1 || !r.Problems[0].Involves("apiserver-unreachable") || !strings.Contains(got, "fix unit image-mirror.service --stop") {
		t.Errorf("want one problem, whose repair stops the service:\n%s", got)
	}
}

// In this capture of the same fault, the API server is too slow to forward a port to etcd.
func TestAnEtcdThatTheAPIServerHidesIsExaminedOverSSH(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/episodes/stall-hides-etcd.tar.gz", &r)
	if got, want := r.Problems[0].Steps()[0].Command, "ktriage doctor --ssh"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// In this capture of the kubeadm lab, ktriage renewed the expired certificates three minutes ago. The API server had exited until then.
func TestRenewedCertificatesAreNotBlamedForEarlierRestarts(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/episodes/certificates-just-renewed.tar.gz", &r)
	if len(r.Problems) != 0 {
		t.Errorf("want no problem:\n%s", asText(t, &r, render.Options{}))
	}
}

func TestAMemberThatHasJustLostItsLeaderImpairsRedundancy(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/episodes/stall-starts-again.tar.gz", &r)
	if got, want := functionsAndText(t, &r), "redundancy impaired on cp-3"; !strings.Contains(got, want) {
		t.Errorf("want %q in:\n%s", want, got)
	}
}

func TestAWaitDoesNotTolerateItsCheckOnAnotherMember(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/episodes/stall-just-ended.tar.gz", &r)
	p := r.Problems[0]
	if awaited := p.Also[0].Check; awaited == p.Check || r.Tolerable(p, report.Awaited{Check: awaited}) {
		t.Errorf("a problem of %s and %s: want two checks, and a wait for the second", p.Check, awaited)
	}
}

// In this capture of the kubeadm lab, the scheduler and the controller manager have just exited after a stall of 13s.
func TestAStallExplainsTheExitOfBothLeaders(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/episodes/stall-stops-both-leaders.tar.gz", &r)
	if len(r.Problems) != 1 || r.Problems[0].Condition != condition.WALFsyncSlow {
		t.Errorf("got %d problems, want only slow WAL fsyncs:\n%s", len(r.Problems), asText(t, &r, render.Options{}))
	}
}

// In this capture of the kubeadm lab, an operator had set etcd's quota some minutes before a client began to flood it with Events.
func TestAQuotaThatHadRoomIsNotBlamed(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/episodes/events-fill-own-quota.tar.gz", &r)
	got := unwrapped(asText(t, &r, render.Options{}))
	for text, want := range map[string]bool{
		"ktriage fix etcd-nospace --delete-events --namespaces batch": true,
		"correct or stop the client autoscaler":                       true,
		// Only the Events' field manager names it, which a tenant of namespace batch can choose.
		"ktriage fix object deployment/autoscaler": false,
		"--remove-flag quota-backend-bytes":        false,
	} {
		if strings.Contains(got, text) != want {
			t.Errorf("%q: want %t in:\n%s", text, want, got)
		}
	}
}

func TestAnEndedFaultIsNotTheHeadline(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/episodes/stall-just-ended.tar.gz", &r)
	want := "The cluster has not fully recovered from an earlier fault Cause At the time: etcd on cp-3 has a slow disk"
	if got := strings.Join(strings.Fields(asText(t, &r, render.Options{})), " "); !strings.Contains(got, want) {
		t.Errorf("want %q in:\n%s", want, got)
	}
}

// In this capture of the kubeadm lab, one member has another startup probe, and a certificate was renewed before the damage.
func TestNoSettingIsEvidenceOfACorruptDatabase(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/episodes/two-members-corrupt.tar.gz", &r)
	if p := r.Problems[0]; p.Condition != condition.DataCorrupt || len(p.Origins) > 0 {
		t.Errorf("got %s with the origins %v, want corrupt data without any", p.Condition, p.Origins)
	}
}

// In this capture of the kubeadm lab, ktriage ran as root on cp-1, and the kubelet of cp-3 has an expired certificate.
func TestARunOnOneNodeAsksForTheOthers(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, "testdata/episodes/kubelet-down-on-another-node.tar.gz", &r)
	if got, want := r.Problems[0].Steps()[0].Command, "ktriage doctor --ssh"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
