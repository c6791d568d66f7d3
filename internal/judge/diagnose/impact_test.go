package diagnose

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

func TestImpact(t *testing.T) {
	const (
		quota   = `replicaset-failedcreate controllers/dev/a blames=quota-exceeded "owner=Deployment dev/a" queue=replicaset #pods=2`
		hook    = "webhook-backend-missing /validatingwebhookconfiguration/g critical webhook=g takes=pods"
		noFlag  = "log:config-invalid critical fatal role=kube-apiserver says=cause"
		refused = "log:api-unreachable says=failure"
	)
	for _, tt := range []struct{ name, findings, want string }{
		{"one member of three is degraded", "etcd-member-unreachable /cp-3 critical; etcd-quorum-lost ok", "critical degraded"},
		{"two are an outage", "etcd-member-unreachable /cp-3 critical; etcd-quorum-lost critical", "critical unavailable"},
		{"an isolated member is no outage", "etcd-no-leader /cp-3 critical; etcd-quorum-lost ok", "critical degraded"},
		{"NOSPACE is one despite a quorum", "etcd-nospace-alarm critical; etcd-quorum-lost ok", "critical unavailable"},
		{"the only API server in sight", "host-component-down /kube-apiserver@cp-1 critical role=kube-apiserver", "critical unavailable"},
		{"one of two", "host-component-down /kube-apiserver@cp-1 critical role=kube-apiserver; apiserver-unreachable /cp-2 ok", "critical degraded"},
		{"one that runs again after its restarts", "apiserver-restarting /cp-1 resumed; apiserver-unreachable /cp-2 ok", "warning limited"},
		{"one that has only just restarted", "apiserver-restarting /cp-1; apiserver-unreachable /cp-2 ok", "warning degraded"},
		{"the only one runs again", "apiserver-restarting /cp-1 resumed", "warning degraded"},
		{"delays that their metric accepts", "log:etcd-slow role=etcd says=failure slight", "warning limited"},
		{"one node", "node-notready /n1", "warning degraded"},
		{"most nodes", "node-notready cluster-wide #nodes=7", "critical blocking"},
		{"a webhook of one namespace", hook + " namespace=shop", "warning limited"},
		{"a webhook of kube-system", hook + " namespace=kube-system", "critical degraded"},
		{"a webhook of every namespace", hook + " cluster-wide #namespaces=9", "critical blocking"},
		{"a quota does not degrade the controller that retries", quota + "; kcm-retries-high /cp-1 queue=replicaset", "warning limited"},
		{"an application that crashes", "log:pod-failing critical fatal role=workload namespace=shop says=failure", "warning limited"},
		{"DNS that crashes", "log:config-invalid role=workload namespace=kube-system says=cause #rank=80", "warning degraded"},
		{"a kubelet that exits", "log:config-invalid critical fatal role=kubelet says=cause", "critical degraded"},
		{"an API server that exits", noFlag, "critical unavailable"},
		{"an unknown client that exits", "log:api-unreachable apiserver/x.log critical fatal says=suspect", "critical degraded"},
		{"undated lines without a leader", "log:etcd-no-leader role=etcd says=failure", "warning unmeasured"},
		{"a static pod that keeps crashing", "log:pod-failing role=etcd says=failure #from=0 #to=800", "critical unavailable"},
		{"one that crashed for a moment", "log:pod-failing role=etcd says=failure #from=0 #to=20", "warning degraded"},
		{"a controller manager that runs and does nothing", "kcm-controller-not-running /cp-1; seen:reconcile critical", "critical blocking"},
		{"no DNS", "seen:dns critical", "critical blocking"},
		{"no logs or exec", "seen:reach-kubelets critical", "critical degraded"},
		{"no pod starts on one node of two", "seen:start-pods nodes/n1 critical; seen:start-pods nodes/n2 ok", "critical degraded"},
		{"a webhook of one namespace impairs admission", hook + " namespace=shop; seen:admit", "warning limited"},
		{"a controller logs the rejections of one namespace", strings.Replace(quota, "quota-exceeded", "admission-denied", 1) +
			"; log:admission-denied controllers/cp-1 role=kube-controller-manager says=failure", "warning limited"},
		{"an unfinished recovery", "host-recovery-unfinished", "critical inconsistent"},
		{"an old version", "etcd-version-skew", "warning risk"},
		{"a quota that is nearly full", "etcd-db-quota-usage /cp-1 critical", "critical imminent"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p := Diagnose(parseAll(t, tt.findings)).Problems[0]
			if got := fmt.Sprint(p.Status(), " ", p.Impact.Level); got != tt.want {
				t.Errorf("got %s, want %s", got, tt.want)
			}
		})
	}

	// Each is a separate problem, and they are in order.
	for name, findings := range map[string]string{
		"the levels": "host-recovery-unfinished critical; host-flag-refused /kube-scheduler critical role=kube-scheduler; " + hook +
			"; cert-serving-expiring critical is=hazard; node-pressure /n1; " + quota + "; etcd-version-skew",
		"a cause in a message before a measured symptom":  "log:signing-key-changed says=cause #rank=80; etcd-apply-slow /cp-1",
		"a dead API server before any other cause":        "log:etcd-unreachable critical fatal role=kube-apiserver says=failure; log:cloud-denied says=cause #rank=80",
		"a function that suffers before a likelier cause": "log:api-slow says=failure; log:api-service-down says=reason #rank=56",
		"a vague failure of the API before one namespace": refused + "; " + quota,
		"one namespace before errors that are retried":    quota + "; log:tls-failing says=failure",
		"one namespace before a webhook that fails open":  quota + "; webhook-backend-missing /mutatingwebhookconfiguration/g webhook=g slight #namespaces=8",
		"critical before confirmed":                       "etcd-member-unreachable /cp-3 critical; log:cloud-denied says=cause #rank=80; etcd-quorum-lost ok",
		"the more specific message":                       "log:signing-key-changed says=cause #rank=90; log:cloud-denied says=cause #rank=80",
		"dated before undated":                            "log:signing-key-changed says=cause #rank=80; log:cloud-denied undated says=cause #rank=90",
		"the larger":                                      "workload-failedcreate controllers/a/b namespace=a #pods=5; replicaset-failedcreate controllers/c/d namespace=c #pods=2",
	} {
		t.Run(name, func(t *testing.T) {
			all := parseAll(t, findings)
			var want []string
			for i, f := range all {
				if f.Marked("undated") {
					all[i].Observation.Course.Phase = c.PhaseUndated
				}
				if f.Status.Bad() {
					want = append(want, string(f.Check))
				}
			}
			for range 2 {
				var got []string
				for _, p := range Diagnose(all).Problems {
					got = append(got, string(p.Root.Check))
				}
				if !slices.Equal(got, want) {
					t.Errorf("got  %s\nwant %s", strings.Join(got, " "), strings.Join(want, " "))
				}
				slices.Reverse(all)
			}
		})
	}
}

func TestALogShowsAnOutageOnlyIfItLasts(t *testing.T) {
	start := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	for _, tt := range []struct {
		lasted time.Duration
		beside string
		want   checks.Status
	}{
		{time.Hour, "", checks.Critical},
		{8 * time.Second, "", checks.Warning},
		{time.Hour, "; etcd-quorum-lost ok", checks.Warning},
	} {
		all := parseAll(t, "log:etcd-no-leader role=etcd says=failure"+tt.beside)
		all[0].Observation.During = c.Interval{From: start, To: start.Add(tt.lasted)}
		if got := Diagnose(all).Grade(all)[0].Status; got != tt.want {
			t.Errorf("%s without a leader%s: got %s, want %s", tt.lasted, tt.beside, got, tt.want)
		}
	}
}

func TestEndedSymptomsHaveNoImpact(t *testing.T) {
	all := parseAll(t, "admission-blocks-control-plane /validatingadmissionpolicy/p policy=p resource=leases; "+
		"lease-expired /kube-system/kube-scheduler critical component=kube-scheduler")
	if d := Diagnose(all); len(d.Problems) != 1 || d.Problems[0].Impact.Level != "unavailable" {
		t.Fatalf("got %s, want a policy with the impact of the expired lease", brief(d))
	}
	all[1].Status, all[1].Observation.Course.Phase = checks.Info, c.PhaseEnded
	if p := Diagnose(all).Problems[0]; p.Impact.Level != "degraded" || p.Status() != checks.Warning {
		t.Errorf("got %s %s, want a warning for a degraded cluster", p.Status(), p.Impact.Level)
	}
}
