package interpret

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

func TestTypedEntriesIgnoreTheDisplayText(t *testing.T) {
	type state = logline.State
	tested := map[string]bool{}
	check := func(l logline.Line, want string) {
		l.Format, l.Level, l.Text = logline.Status, logline.Warning, "no space left on device"
		got := ""
		if ms, _ := new(Scanner).Scan(Events, &l); len(ms) > 0 {
			got = ms[0].Entry.ID
		}
		if tested[want] = true; got != want {
			t.Errorf("%+v: got %q, want %q", l.State, got, want)
		}
	}
	for s, want := range map[state]string{
		{Reason: "Init:OOMKilled"}:                                                 "status-oom-killed",
		{Kind: "pod", Name: "etcd-cp-1", Reason: "Error"}:                          "status-control-plane-crashing",
		{Kind: "pod", Namespace: "shop", Name: "etcd-0", Reason: "Error"}:          "status-crashing",
		{Reason: "OutOfmemory"}:                                                    "status-rejected-by-kubelet",
		{Reason: "Evicted"}:                                                        "status-evicted",
		{Reason: "Terminating"}:                                                    "status-terminating",
		{Reason: "Pending", PodRow: true, Age: time.Hour}:                          "status-pending",
		{Reason: "ContainerCreating", PodRow: true, Age: time.Hour}:                "status-not-starting",
		{Reason: "Pending", PodRow: true, Age: 4 * time.Second}:                    "",
		{Reason: "Init:0/2", PodRow: true}:                                         "",
		{Reason: "PostStartHookError", PodRow: true}:                               "status-other-failure",
		{Kind: "persistentvolumeclaim", Reason: "Lost"}:                            "status-claim-unbound",
		{Kind: "certificatesigningrequest", Reason: "Pending"}:                     "status-csr-pending",
		{Kind: "certificatesigningrequest", Reason: "Pending", KubeletWaits: true}: "status-client-csr-pending",

		{Kind: "apiservice", Condition: "Available", Status: "False"}:                  "status-api-service-unavailable",
		{Kind: "machineconfigpool", Condition: "NodeDegraded", Status: "True"}:         "operator-pool-degraded",
		{Kind: "clusteroperator", Condition: "Available", Status: "False"}:             "operator-degraded",
		{Kind: "clusteroperator", Name: "dns", Condition: "Degraded", Status: "True"}:  "operator-control-plane-degraded",
		{Kind: "clusteroperator", Name: "dns", Condition: "Degraded", Status: "False"}: "",

		{Kind: "machine", Condition: "Ready", Message: "Kubelet stopped posting node status."}: "node-silent",
		{Kind: "node", Condition: "Ready", Message: "Kubelet stopped posting node status."}:    "",
	} {
		check(logline.Line{State: &s}, want)
	}
	for _, m := range []Measurement{SlowFsync, SlowWrites, QueuedByAPF, UnitStopped, MemberStopped, UnitFailed, UnitStuck, DiskFull, DiskLow, DiskHigh, MemoryLow,
		ServiceExits, UnitRestarted, PodRestarts, LogRequestsFail} {
		check(logline.Line{Entry: string(m)}, string(m))
	}
	for _, m := range []Measurement{LargeEtcdRange, LargeAPIList, VersionNewer, VersionOlder, VersionOfTool, EtcdMinorSkipped, KubernetesMinorSkipped,
		"kubeadm-on-cgroup-v1"} {
		check(logline.Line{Entry: string(m)}, string(m))
	}
	for _, e := range entries() {
		if e.Has(Typed) && !tested[e.ID] {
			t.Errorf("%s has no case", e.ID)
		}
	}
}
