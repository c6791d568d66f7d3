package diagnose

import (
	"fmt"
	"strings"
	"testing"
	"time"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/function"
)

const (
	deadHook    = "webhook-backend-missing /validatingwebhookconfiguration/g critical webhook=g takes=pods"
	teamQuota   = `replicaset-failedcreate controllers/dev/a blames=quota-exceeded "owner=Deployment dev/a" queue=replicaset #pods=2`
	threeNodes  = "node-lease-stale /n1 ok; node-lease-stale /n2 ok; node-lease-stale /n3 ok"
	busyHost    = "host-cpu-busy /cp-1@cp-1 chronic; etcd-apply-slow /cp-1"
	slowReads   = "apiserver-read-latency-slo /cp-1 verb=GET #p99=3.9"
	noScheduler = "scheduler-down /cp-1 critical"
)

func TestFunctions(t *testing.T) {
	for _, tt := range []struct{ name, findings, want string }{
		{"a passing check is no success", "etcd-quorum-lost ok; apiserver-unreachable /cp-1 ok; scheduler-down /cp-1 ok", ""},
		{"a success", "seen:dns ok", "dns=works"},
		{"a failed probe outweighs the cluster's own writes", "seen:write ok; probed:write critical", "write=fails"},
		{"one node of two", "seen:reach-kubelets nodes/n1 ok; seen:reach-kubelets nodes/n2 critical", "reach-kubelets=impaired n2:fails n1:works"},
		{"both nodes", "seen:reach-kubelets nodes/n1 critical; seen:reach-kubelets nodes/n2 critical", "reach-kubelets=fails n1:fails n2:fails"},
		{"one sample stands for the cluster", "probed:start-pods nodes/n1 critical; " + threeNodes, "start-pods=fails n1:fails"},
		{"lost quorum", "etcd-quorum-lost critical", "read=fails write=fails redundancy=fails"},
		{"NOSPACE leaves reads", "etcd-nospace-alarm critical; etcd-quorum-lost ok; seen:read ok", "read=works write=fails"},
		{"a member of three", "etcd-member-unreachable /cp-3 critical; etcd-quorum-lost ok; etcd-quorum-fragile", "redundancy=fails cp-3:impaired"},
		{"an API server of two", "apiserver-unreachable /cp-1; apiserver-unreachable /cp-2 ok", "redundancy=impaired cp-1:impaired"},
		{"the only scheduler", noScheduler, "schedule=fails cp-1:fails"},
		{"slow writes", "apiserver-write-latency-slo critical verb=PUT", "write=impaired"},
		{"a webhook of every namespace", deadHook + " cluster-wide #namespaces=9", "admit=fails"},
		{"a webhook of one", deadHook + " namespace=shop", "admit=impaired"},
		{"a quota is no fault of a function", teamQuota, ""},
		{"a controller lacks a permission", "log:rbac-denied role=kube-controller-manager", "reconcile=impaired"},
		{"a client of the API server does", "log:rbac-denied role=kube-apiserver", ""},
		{"a broken reference", "seen:dns ok; ha-flag-drift /x is=config-changed setting=clusterDNS serves=cluster-dns-fails", "dns=impaired"},
		{"one that running pods outlast", "seen:dns ok; setup-addon-defaults /x is=config-changed setting=m setting-of=m serves=cluster-dns-fails", "dns=works"},
		{"a difference", "seen:dns ok; ha-flag-drift /x info is=config-changed setting=clusterDNS serves=cluster-dns-fails", "dns=works"},
		{"a health check beside a success", "probed:reconcile ok; host-component-unhealthy /kube-controller-manager role=kube-controller-manager critical", "reconcile=impaired"},
		{"a node of three", "node-notready /n1; " + threeNodes, "start-pods=impaired n1:fails"},
		{"a log of an hour without a leader", "log:etcd-no-leader role=etcd #from=0 #to=3600", "read=fails write=fails"},
		{"an election", "log:etcd-no-leader role=etcd #from=0 #to=5", "read=impaired write=impaired"},
		{"a message that has ended", "log:etcd-no-leader role=etcd #from=0 #to=3600 ended", ""},
		{"one client's way to a server that responds", "log:api-unreachable role=kubelet; apiserver-unreachable /cp-1 ok", ""},
		{"a success from before what it needs failed", "seen:schedule ok #from=0; etcd-nospace-alarm critical #from=600", "write=fails"},
		{"a success before the run, while what it needs fails now", "seen:schedule ok before-run #from=0; etcd-nospace-alarm critical", "write=fails"},
		{"a crash after the last success", "seen:schedule ok before-run #from=0; log:process-restarting role=kube-scheduler #from=60 #to=240", "schedule=fails"},
		{"a success during the crashes", "seen:schedule ok before-run #from=200; log:process-restarting role=kube-scheduler #from=60 #to=240", "schedule=impaired"},
		{"a broken policy", "seen:admit ok; vap-errors /p policy=p " + string(c.Failure), "admit=impaired"},
		{"one that is skipped", "seen:admit ok; vap-errors /p policy=p", "admit=works"},
		{"slow writes at some time since startup", "seen:write ok; apiserver-write-latency-slo verb=PUT since-startup", "write=works"},
		{"a success since", "seen:dns ok #from=900; etcd-nospace-alarm critical #from=600", "write=fails dns=works"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			all := Functions(parseAll(t, tt.findings))
			var got []string
			for i, f := range all {
				if f.Name != function.All[i] || f.Summary == "" && len(f.Evidence) == 0 {
					t.Errorf("got %+v in place %d", f, i)
				}
				if f.State != function.Unknown {
					got = append(got, fmt.Sprintf("%s=%s", f.Name, f.State))
				}
				for _, n := range f.Nodes {
					got = append(got, fmt.Sprintf("%s:%s", n.Node, n.State))
				}
			}
			if s := strings.Join(got, " "); s != tt.want {
				t.Errorf("got %q, want %q", s, tt.want)
			}
		})
	}
}

func TestAFailingFunctionKeepsItsLastSuccess(t *testing.T) {
	got := Functions(parseAll(t, "seen:read ok #from=10 #to=70; seen:read nodes/n1 ok #from=20; probed:read critical #from=100"))[0]
	if want := time.Unix(1e9+70, 0); got.State != function.Fails || !got.LastSuccess.Equal(want) || got.Evidence[0].Check != "probed:read" {
		t.Errorf("got %+v, want the probe's failure and a success at %s", got, want)
	}
}

func TestWhatExplainsAFunction(t *testing.T) {
	const coreDNS = `deployment-replicas-mismatch controllers/kube-system/coredns "owner=Deployment kube-system/coredns"`
	for _, tt := range []struct{ name, findings, want string }{
		{"its program", noScheduler + "; seen:schedule critical", "scheduler-down(seen:schedule)"},
		{"two measurements are one problem", "seen:dns critical; probed:dns critical", "seen:dns(probed:dns)"},
		{
			"one outage is one problem", "etcd-nospace-alarm critical; seen:write critical; seen:schedule critical; seen:dns critical",
			"etcd-nospace-alarm(seen:write seen:schedule seen:dns)",
		},
		{"a function that it needs", "seen:dns critical; seen:services critical", "seen:services(seen:dns)"},
		{"but not one that is only impaired", "seen:dns critical; seen:services", "seen:dns seen:services"},
		{"nor one that needs it", "seen:admit critical; " + noScheduler, "scheduler-down seen:admit"},
		{"its add-on", coreDNS + "; seen:dns critical", "deployment-replicas-mismatch(seen:dns)"},
		{"not another add-on", strings.ReplaceAll(coreDNS, "coredns", "metrics-server") + "; seen:dns critical", "seen:dns deployment-replicas-mismatch"},
		{"the node", "host-kubelet-down /kubelet@n1 critical; seen:start-pods nodes/n1 critical", "host-kubelet-down(seen:start-pods)"},
		{"not another node", "node-notready /n1; probed:start-pods nodes/n2 critical; " + threeNodes, "probed:start-pods node-notready"},
		{
			"every node, beside a stuck namespace", "host-pod-network /r@n1 failure; etcd-member-unreachable /n1 ok; kcm-namespace-stuck controllers/old info; seen:dns critical",
			"host-pod-network(seen:dns)",
		},
		{"not one node of three", "node-notready /n1; seen:services critical; " + threeNodes, "seen:services node-notready"},
		{"not a member of three", "etcd-member-unreachable /cp-3 critical; etcd-quorum-lost ok; probed:write critical", "probed:write etcd-member-unreachable"},
		{"which costs redundancy", "etcd-member-unreachable /cp-3 critical; etcd-quorum-lost ok; seen:redundancy critical", "etcd-member-unreachable(seen:redundancy)"},
		{"not one team's quota", teamQuota + "; kcm-retries-high /cp-1 queue=replicaset; seen:reconcile critical", "seen:reconcile replicaset-failedcreate(kcm-retries-high)"},
		{"not one team's webhook", deadHook + " namespace=shop; probed:admit critical", "probed:admit webhook-backend-missing"},
		{"unless it names that webhook", deadHook + " namespace=shop; probed:admit critical webhook=g", "webhook-backend-missing(probed:admit)"},
		{"not chronic trouble", "node-pressure /n1 #age=400000; probed:start-pods nodes/n1 critical", "probed:start-pods node-pressure"},
		{"but the same when it is new", "node-pressure /n1 #age=400; probed:start-pods nodes/n1 critical", "node-pressure(probed:start-pods)"},
		{
			"not what it has worked despite", "node-pressure /n1 #age=3600; seen:start-pods nodes/n1 ok #from=0; probed:start-pods nodes/n1 critical",
			"probed:start-pods node-pressure",
		},
		{
			"but what began after its last success", "node-pressure /n1 #age=60; seen:start-pods nodes/n1 ok #from=0; probed:start-pods nodes/n1 critical #from=300",
			"node-pressure(probed:start-pods)",
		},
		{
			"or if that was on another node", "node-pressure /n1 #age=3600; seen:start-pods nodes/n2 ok #from=0; probed:start-pods nodes/n1 critical",
			"node-pressure(probed:start-pods)",
		},
		{
			"a new policy, not a quota that was full before", teamQuota + " #lasted=270; seen:start-pods resource=pods/status policy=p; " +
				"seen:admit resource=pods/status policy=p blames=admission-denied", "seen:admit(seen:start-pods) replicaset-failedcreate",
		},
		{"not host load, if requests are rejected", busyHost + "; seen:write resource=leases", "seen:write host-cpu-busy(etcd-apply-slow)"},
		{"nor if they fail without a timeout", busyHost + " #p99=0.6; probed:write", "probed:write host-cpu-busy(etcd-apply-slow)"},
		{"but if they are slow", busyHost + " #p99=0.6; probed:write #p99=1", "host-cpu-busy(etcd-apply-slow(probed:write))"},
		{
			"it comes before chronic trouble of the same impact", "etcd-member-unreachable /cp-3 #age=400000; etcd-quorum-lost ok; seen:services",
			"seen:services etcd-member-unreachable",
		},
		{"not a restart that is over", "kcm-restarts /cp-1 resumed; seen:reconcile critical", "seen:reconcile kcm-restarts"},
		{"full nodes, even for one namespace", "scheduler-unschedulable-pods namespace=shop; seen:schedule critical no-node-fits", "scheduler-unschedulable-pods(seen:schedule)"},
		{"not what has ended", "log:webhook-failing says=cause ended; seen:admit critical", "seen:admit"},
		{"not a delay that is too short", "etcd-wal-fsync-slow /cp-1 leader #p99=0.6; probed:write critical", "probed:write etcd-wal-fsync-slow"},
		{"but one of that size", "etcd-wal-fsync-slow /cp-1 leader #p99=0.6; probed:write #p99=1.5", "etcd-wal-fsync-slow(probed:write)"},
		{"slow reads, if a request timed out", slowReads + "; seen:reach-kubelets nodes/n1 silent", "apiserver-read-latency-slo(seen:reach-kubelets)"},
		{"even on the only node", slowReads + "; seen:reach-kubelets nodes/n1 critical silent", "apiserver-read-latency-slo(seen:reach-kubelets)"},
		{"or a stall of etcd's leader", "etcd-wal-fsync-slow /cp-1 leader #p99=3; seen:reach-kubelets critical silent", "etcd-wal-fsync-slow(seen:reach-kubelets)"},
		{"but not of one follower", "etcd-wal-fsync-slow /cp-1 #p99=3; seen:reach-kubelets critical silent", "seen:reach-kubelets etcd-wal-fsync-slow"},
		{"but not if it was refused", slowReads + "; seen:reach-kubelets nodes/n1 critical", "seen:reach-kubelets apiserver-read-latency-slo"},
		{"not another cause than it names", "apiserver-audit-errors /cp-1; probed:write critical blames=admission-denied", "probed:write apiserver-audit-errors"},
		{"a message that names a cause", "log:rbac-denied role=kube-scheduler says=cause; seen:schedule critical", "log:rbac-denied(seen:schedule)"},
		{"one that does not is its symptom", "log:watch-failing role=kube-scheduler says=failure; seen:schedule critical", "seen:schedule(log:watch-failing)"},
		{"it comes before trouble of the same impact", "etcd-member-unreachable /cp-3 critical; etcd-quorum-lost ok; seen:reach-kubelets critical", "seen:reach-kubelets etcd-member-unreachable"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := brief(Diagnose(parseAll(t, tt.findings))); got != tt.want {
				t.Errorf("got  %s\nwant %s", got, tt.want)
			}
		})
	}
}

func TestAnUnexplainedFunctionHasTheLastErrorOnItsPath(t *testing.T) {
	p := Diagnose(parseAll(t, "seen:schedule critical; log:watch-failing info ongoing role=kube-scheduler says=failure; "+
		"log:rbac-denied info ongoing role=kube-controller-manager says=cause")).Problems[0]
	if p.Recurring == nil || p.Recurring.Check != "log:watch-failing" {
		t.Errorf("got %+v, want the scheduler's error", p.Recurring)
	}
	if !p.Concerns("kube-scheduler", "cp-1") || p.Concerns("etcd", "cp-1") {
		t.Error("want the scheduler's log to be read, and not etcd's")
	}
}

func TestTheSiblingWithACriticalEffectHeadsTheProblem(t *testing.T) {
	p := Diagnose(parseAll(t, "host-cpu-busy /cp-1@cp-1; host-cpu-busy /cp-2@cp-2; "+
		"host-component-unhealthy /kube-scheduler@cp-2 role=kube-scheduler silent critical")).Problems[0]
	if p.Root.Target.Name != "cp-2" || len(p.Siblings) != 1 {
		t.Errorf("got %s with %d siblings, want host/cp-2 with one", p.Root.Target, len(p.Siblings))
	}
}
