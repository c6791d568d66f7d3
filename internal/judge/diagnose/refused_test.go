package diagnose

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
)

// refusedScheduler is a scheduler that the API server refuses, that share of
// whose requests.
func refusedScheduler(share float64, marks ...string) checks.Finding {
	f := finding("kcm-client-errors", checks.Warning, "scheduler/cp-1", marks...)
	if share >= 0.5 {
		f.Marks = append(f.Marks, "most")
	}
	return f
}

func TestARefusedComponentDoesNotRenewItsLease(t *testing.T) {
	gap := finding("scheduler-errors", checks.Unknown, "scheduler/cp-1")
	gap.Gap = collectors.Gapf(collectors.ServerError, `HTTP 500: "/metrics": Unauthorized`)
	gap.Gap.Message, gap.Gap.HTTPStatus = gap.Gap.Detail, 500
	other := finding("etcd-apply-slow", checks.Unknown, "etcd/cp-1")
	got := show(Diagnose([]checks.Finding{
		finding("client-cert-expiring", checks.Warning, "apiserver/cp-1", "is=client-cert-expired"),
		refusedScheduler(1, "code=401"),
		finding("lease-expired", checks.Critical, "leases/kube-system/kube-scheduler"),
		finding("lease-expired", checks.Critical, "leases/kube-system/kube-controller-manager"),
		gap, other,
	}))
	want := `warning client-cert-expiring apiserver/cp-1
  warning kcm-client-errors scheduler/cp-1
    critical lease-expired leases/kube-system/kube-scheduler
    unknown scheduler-errors scheduler/cp-1
critical lease-expired leases/kube-system/kube-controller-manager
unknown etcd-apply-slow etcd/cp-1
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestACertificateThatExpiredRefusesNobodyForItsRights(t *testing.T) {
	d := Diagnose([]checks.Finding{finding("client-cert-expiring", checks.Warning, "apiserver/cp-1", "is=client-cert-expired"), refusedScheduler(1, "code=403", "is=rbac-denied")})
	if len(d.Problems) != 2 {
		t.Error(show(d))
	}
}

func TestAFewRefusalsExplainNoLostLease(t *testing.T) {
	d := Diagnose([]checks.Finding{refusedScheduler(0.1, "code=403", "is=rbac-denied"), finding("lease-expired", checks.Critical, "leases/kube-system/kube-scheduler")})
	if len(d.Problems) != 2 {
		t.Error(show(d))
	}
}

func TestASchedulerThatMayNotBindLeavesPods(t *testing.T) {
	d := Diagnose([]checks.Finding{refusedScheduler(0, "resource=pods/binding"), finding("pod-pending-no-condition", checks.Critical, "pods")})
	if len(d.Problems) != 1 || d.Problems[0].Root.Check != "kcm-client-errors" {
		t.Error(show(d))
	}
	d = Diagnose([]checks.Finding{refusedScheduler(0.1, "code=403", "is=rbac-denied"), finding("pod-pending-no-condition", checks.Critical, "pods")})
	if len(d.Problems) != 2 {
		t.Error(show(d))
	}
}

func TestAFailingQueueExplainsItsOwnObjectsOnly(t *testing.T) {
	lag := finding("replicaset-scale-lag", checks.Warning, "controllers", "queue=replicaset")
	if d := Diagnose([]checks.Finding{finding("kcm-retries-high", checks.Warning, "controllers/cp-1", "queue=replicaset"), lag}); len(d.Problems) != 1 || d.Problems[0].Root.Check != "kcm-retries-high" {
		t.Error(show(d))
	}
	if d := Diagnose([]checks.Finding{finding("kcm-retries-high", checks.Warning, "controllers/cp-1", "queue=job"), lag}); len(d.Problems) != 2 {
		t.Error(show(d))
	}
}

func TestAnUnreadableObjectKeepsItsCacheEmpty(t *testing.T) {
	decode := finding("apiserver-decode-errors", checks.Warning, "apiserver/cp-1")
	if d := Diagnose([]checks.Finding{finding("apiserver-readyz-check-failing", checks.Critical, "apiserver/cp-1", "check=informer-sync"), decode}); len(d.Problems) != 1 || d.Problems[0].Root.Check != "apiserver-decode-errors" {
		t.Error(show(d))
	}
	if d := Diagnose([]checks.Finding{finding("apiserver-readyz-check-failing", checks.Critical, "apiserver/cp-1", "check=etcd"), decode}); len(d.Problems) != 2 {
		t.Error(show(d))
	}
}

func TestWhoIsTurnedAwayIsOneOfMany(t *testing.T) {
	many := finding("apiserver-429", checks.Warning, "apiserver/cp-1")
	if d := Diagnose([]checks.Finding{many, finding("kcm-client-errors", checks.Warning, "controllers/cp-2", "code=429")}); len(d.Problems) != 1 || d.Problems[0].Root.Check != "apiserver-429" {
		t.Error(show(d))
	}
	if d := Diagnose([]checks.Finding{many, finding("kcm-client-errors", checks.Warning, "controllers/cp-2", "code=403", "is=rbac-denied")}); len(d.Problems) != 2 {
		t.Error(show(d))
	}
}

func TestAComponentAsksItsOwnAPIServer(t *testing.T) {
	down := finding("apiserver-unreachable", checks.Warning, "apiserver/cp-2", "address=10.0.0.12:6443")
	gap := func(address string) checks.Finding {
		f := finding("kcm-client-errors", checks.Unknown, "scheduler/cp-2")
		f.Gap = collectors.Gapf(collectors.ServerError, `HTTP 500: "/metrics": Post "https://%s/apis/authorization.k8s.io/v1/subjectaccessreviews?timeout=10s": dial tcp: connection refused`, address)
		f.Gap.Message = f.Gap.Detail
		return f
	}
	if d := Diagnose([]checks.Finding{down, gap("10.0.0.12:6443")}); len(d.Unknown) != 0 {
		t.Error(show(d))
	}
	if d := Diagnose([]checks.Finding{down, gap("10.0.0.11:6443")}); len(d.Unknown) != 1 {
		t.Error(show(d))
	}
	late := func(node string) checks.Finding {
		f := finding("kcm-client-errors", checks.Unknown, "controllers/"+node)
		f.Gap = collectors.Gapf(collectors.Timeout, "no response").At("pod+https://" + node + "@kube-system/kcm:10257/metrics")
		return f
	}
	if d := Diagnose([]checks.Finding{down, late("cp-2"), late("cp-3")}); len(d.Unknown) != 1 || d.Unknown[0].Target.Name != "cp-3" {
		t.Error(show(d))
	}
}

func TestAForbiddenControllerFillsItsQueue(t *testing.T) {
	retries := finding("kcm-retries-high", checks.Warning, "controllers/cp-2", "queue=replicaset")
	wait := finding("kcm-queue-latency", checks.Warning, "controllers/cp-2", "queue=replicaset")
	got := show(Diagnose([]checks.Finding{wait, retries, finding("kcm-client-errors", checks.Warning, "controllers/cp-2", "code=403", "is=rbac-denied")}))
	want := `warning kcm-client-errors controllers/cp-2
  warning kcm-retries-high controllers/cp-2
    warning kcm-queue-latency controllers/cp-2
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	wait.Marks = []string{"queue=job"}
	if d := Diagnose([]checks.Finding{wait, retries, finding("kcm-client-errors", checks.Warning, "controllers/cp-2", "code=5xx")}); len(d.Problems) != 3 {
		t.Error(show(d))
	}
}
