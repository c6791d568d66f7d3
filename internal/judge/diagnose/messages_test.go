package diagnose

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/suite"
)

// message is a log finding, named after its condition, from that many minutes into a log.
func message(k c.Kind, p c.Program, s checks.Status, rank float64, minute int) checks.Finding {
	f := measured(finding(checks.ID(k), s, "cluster/file.log", "is="+string(k)), string(c.Rank), rank)
	f.Observation.Says = c.Restates
	if rank >= 70 {
		f.Observation.Says = c.NamesCause
	}
	at := time.Date(2026, 1, 2, 3, minute, 0, 0, time.UTC)
	f.Observation.Logged, f.Observation.Entity.Program, f.Observation.During = true, p, c.Interval{From: at, To: at}
	return f
}

func TestMessages(t *testing.T) {
	fsync := message(c.WALFsyncSlow, c.Etcd, checks.Warning, 70, 0)
	lost := func(minute int) checks.Finding { return message(c.LeaseLost, c.Scheduler, checks.Critical, 40, minute) }
	for _, tt := range []struct {
		name string
		a, b checks.Finding
		want string
	}{
		{"a cause explains another log without a topology", lost(1), fsync, "wal-fsync-slow(lease-lost)"},
		{"a cause that was last logged long before does not", lost(50), fsync, "lease-lost wal-fsync-slow"},
		{"nor does one that began long after", lost(-50), fsync, "lease-lost wal-fsync-slow"},
		{"a fatal symptom precedes an unrelated specific warning",
			lost(0), message(c.CloudDenied, c.Workload, checks.Warning, 80, 0), "lease-lost cloud-denied"},
		{"a confirmed cause in a message precedes a present fault of the same impact",
			fsync, finding("host-kubelet-down", checks.Warning, "host/kubelet"), "wal-fsync-slow host-kubelet-down"},
	} {
		if got := brief(Diagnose([]checks.Finding{tt.a, tt.b})); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
	}
}

func TestConfidence(t *testing.T) {
	const slowDisk = "etcd-wal-fsync-slow /cp-1; etcd-apply-slow /cp-1; "
	for given, want := range map[string]Confidence{
		slowDisk + "etcd-cpu-high /cp-1 info is=cpu-throttled inferred":              Likely,
		slowDisk + "etcd-cpu-high /cp-2 info is=cpu-throttled inferred":              Confirmed,
		slowDisk + "etcd-cpu-high /cp-1 gap=not-asked gap=timeout":                   Likely,
		slowDisk + "etcd-cpu-high /cp-1 gap=not-asked":                               Confirmed,
		slowDisk + "host-cpu-busy /cp-1@cp-1":                                        Likely,
		"etcd-version-skew critical":                                                 Risk,
		"apiserver-event-flood":                                                      Risk,
		"apiserver-event-flood; etcd-db-growth /cp-1":                                Risk,
		"apiserver-relist-storm level=a; apf-requests-rejected /cp-1 level=a":        Confirmed,
		"host-disk-full /etcd-data":                                                  Risk,
		"host-disk-full /etcd-data failure":                                          Confirmed,
		"log:fatal-error says=reason":                                                SymptomOnly,
		"log:fatal-error says=reason fatal":                                          Likely,
		"log:disk-failing says=cause":                                                Likely,
		"log:disk-failing says=cause failure":                                        Confirmed,
		"log:config-invalid says=suspect fatal failure":                              Likely,
		"log:image-unavailable says=failure failure":                                 SymptomOnly,
		"etcd-wal-fsync-slow /cp-1; etcd-apply-slow /cp-1":                           Confirmed,
		"etcd-wal-fsync-slow /cp-1 info #mean=0.08; etcd-apply-slow /cp-1":           Likely,
		"etcd-apply-slow /cp-1":                                                      SymptomOnly,
		"admission-blocks-control-plane inferred":                                    Likely,
		"kcm-client-errors is=api-unreachable address=a:1":                           SymptomOnly,
		"kcm-client-errors is=api-unreachable address=a:1; apiserver-unreachable ok": Likely,
		"node-notready /n1 blames=cni-not-ready":                                     Confirmed,
	} {
		if got := Diagnose(parseAll(t, given)).Problems[0].Confidence; got != want {
			t.Errorf("%s: got %s, want %s", given, got, want)
		}
	}
}

func TestACauseThatIsRuledOutIsNoCandidate(t *testing.T) {
	for status, want := range map[string]bool{"gap=forbidden": true, "ok": false} {
		got := false
		for _, x := range Diagnose(parseAll(t, "etcd-apply-slow /cp-1; etcd-wal-fsync-slow /cp-1 "+status)).Problems[0].Candidates {
			got = got || x.Kind == c.WALFsyncSlow || x.Kind == c.DiskSlow
		}
		if got != want {
			t.Errorf("fsync %s: the disk is a candidate: got %t, want %t", status, got, want)
		}
	}
}

func TestTheOtherPossibleCauseIsNamed(t *testing.T) {
	d := Diagnose(parseAll(t, "scheduler-down critical; etcd-nospace-alarm critical; lease-expired /kube-system/kube-scheduler"))
	if p := d.Problems[1]; p.Root.Check != "scheduler-down" || len(p.AlsoPossible) != 1 || p.AlsoPossible[0].Check != "etcd-nospace-alarm" {
		t.Error(show(d))
	}
}

func TestEveryCheckObservesACondition(t *testing.T) {
	for _, check := range suite.All() {
		if check.Observes == "" {
			t.Errorf("%s does not set Observes", check.ID)
		}
	}
}

func TestTheNextStepIsNotTheLogThatWasRead(t *testing.T) {
	p := Diagnose([]checks.Finding{message(c.EtcdUnreachable, c.APIServer, checks.Warning, 41, 0)}).Problems[0]
	if got := p.Separators()[0]; got.Entity.Program != c.Etcd {
		t.Errorf("got %+v, want a look at etcd", got)
	}
}

func TestARecurringErrorIsQuoted(t *testing.T) {
	const api, kcm = " role=kube-apiserver", " role=kube-controller-manager"
	for given, want := range map[string]bool{
		"apiserver-5xx-ratio /cp-1; log:anomaly info ongoing" + api:                            true,
		"apiserver-5xx-ratio /cp-1; log:anomaly info" + api:                                    false,
		"apiserver-5xx-ratio /cp-1; log:anomaly info ongoing" + kcm:                            false,
		"apiserver-5xx-ratio /cp-1; log:tls-failing info ongoing" + api:                        false,
		"apiserver-5xx-ratio /cp-1; log:object-missing info ongoing" + api:                     false,
		"apiserver-write-latency-slo /cp-1 #p99=2; log:anomaly info ongoing" + api:             false,
		"apiserver-audit-errors /cp-1; log:anomaly info ongoing" + api:                         false,
		"apiserver-audit-errors /cp-1; log:audit-failing ongoing says=reason" + api:            true,
		"kcm-client-errors is=rbac-denied inferred; log:rbac-denied ongoing says=reason" + kcm: true,
	} {
		if got := Diagnose(parseAll(t, given)).Problems[0].Recurring != nil; got != want {
			t.Errorf("%s: got %t, want %t", given, got, want)
		}
	}
}

func TestTheRejectedClientIsNamed(t *testing.T) {
	d := Diagnose(parseAll(t, "log:cert-untrusted role=kube-apiserver; apiserver-auth-failures /cp-1; "+
		"kcm-client-errors scheduler/cp-2 code=401; kcm-client-errors controllers/cp-1 code=5xx"))
	if got := d.Problems[0].RejectedClients(); len(got) != 1 || got[0].String() != "scheduler/cp-2" {
		t.Errorf("got %q, want scheduler/cp-2:\n%s", got, show(d))
	}
}
