package judge

import (
	"fmt"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/evidence"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/revise"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func measured(id checks.ID, component collectors.Component, name string, kind c.Kind) *checks.Verdict {
	v := &checks.Verdict{Check: id, Status: checks.Warning, Target: collectors.Target{Component: component, Name: name}}
	return v.Observes(kind)
}

func completed(verdicts ...*checks.Verdict) (findings []checks.Finding) {
	for _, v := range verdicts {
		findings = append(findings, new(checks.Check).Complete(checks.Finding(*v)))
	}
	return findings
}

func TestSeverityFollowsFromTheReachOfTheCause(t *testing.T) {
	changed := func(s setup.Suspect) *checks.Verdict { return s.Mark(measured("changed", collectors.Cluster, "x", "")) }
	proxyConfig := func() *checks.Verdict {
		return changed(setup.Suspect{Object: "ConfigMap kube-system/kube-proxy", Serves: []c.Kind{c.ServicesFail}})
	}
	noProxy := func() *checks.Verdict { return measured("services", collectors.Nodes, "w-1", c.ServicesFail) }
	ofLeader := func(kind c.Kind) *checks.Verdict {
		return measured("leader", collectors.Controllers, "cp-1", kind).On(c.Controllers, "cp-1")
	}
	stuck := func() *checks.Verdict { return measured("stuck", collectors.Controllers, "backup", c.NotReconciled) }
	for _, tt := range []struct {
		name           string
		cause, symptom *checks.Verdict
		want           checks.Status
	}{
		{"an object that every node's proxy needs", proxyConfig(), noProxy(), checks.Critical},
		{"the function still works in part", proxyConfig(), noProxy().Flag(function.InPart), checks.Warning},
		{"the function is only slow", proxyConfig(), noProxy().Measure(c.Latency, 3), checks.Warning},
		{"an object that serves another function", changed(setup.Suspect{Object: "ConfigMap kube-system/coredns", Serves: []c.Kind{c.ClusterDNSFails}}), noProxy(), checks.Warning},
		{"the setting of one kubelet among an unknown number", changed(setup.Suspect{Serves: []c.Kind{c.ServicesFail}}).On(c.Kubelet, "w-1"), noProxy(), checks.Warning},
		{"a disabled controller with one victim", ofLeader(c.ControllerDisabled), stuck(), checks.Critical},
		{"an admission setting rejects a pod", changed(setup.Suspect{Object: "binding", Serves: []c.Kind{c.AdmitFails}}), measured("rejected", collectors.Controllers, "a", c.PodsRejected), checks.Critical},
		{"a throttled controller", ofLeader(c.ClientThrottled), stuck(), checks.Warning},
	} {
		all := completed(tt.cause, tt.symptom)
		problem := diagnose.Problem{Root: all[0], Symptoms: []diagnose.Symptom{{Finding: all[1]}}}
		r := Result{Snapshot: &collectors.Snapshot{}, Findings: all, Diagnosis: diagnose.Diagnosis{Problems: []diagnose.Problem{problem}}}
		got := Judge{}.extendReach(r).Findings[1]
		if got.Status != tt.want || revise.Was(got, checks.RevisionGraded) != (tt.want == checks.Critical) {
			t.Errorf("%s: got %s with the revisions %v, want %s", tt.name, got.Status, got.Revisions, tt.want)
		}
	}
}

func TestTheSameFileOnOtherNodesIsFound(t *testing.T) {
	file := func(path, node string) *checks.Verdict {
		return setup.Suspect{Setting: path}.Mark(measured("cni", collectors.Host, "cni", "")).On(c.Runtime, node)
	}
	all := completed(file("/a", "cp-1"), file("/a", "cp-2"), file("/b", "cp-3"))
	if got := setup.OnOtherNodes(all[0], all); len(got) != 1 || got[0].Observation.Entity.Node != "cp-2" {
		t.Errorf("got %v, want the finding of cp-2", got)
	}
}

func TestASettingOfAllWorkersStopsItsFunction(t *testing.T) {
	const node = `{"apiVersion":"v1","kind":"Node","metadata":{"name":%q,"labels":{%s}},"spec":{"taints":[%s]}}`
	const role = "node-role.kubernetes.io/control-plane"
	list := fmt.Sprintf(`{"apiVersion":"v1","kind":"List","items":[%s,%s,%s]}`,
		fmt.Sprintf(node, "cp-1", `"`+role+`":""`, `{"key":"`+role+`","effect":"NoSchedule"}`), fmt.Sprintf(node, "w-1", "", ""), fmt.Sprintf(node, "w-2", "", ""))
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	e, err := evidence.New(t.Context(), []evidence.File{evidence.Bytes("nodes.json", now, []byte(list))}, evidence.Options{At: now})
	if err != nil {
		t.Fatal(err)
	}
	snap := collectors.Collect(t.Context(), e, e.At, 0, collectors.Options{}, cluster.NodeSummary).Snapshot
	file := func(node string) *checks.Verdict {
		s := setup.Suspect{Setting: "/etc/cni/net.d/05-old.conflist", Serves: []c.Kind{c.StartPodsFails}}
		return s.Mark(measured("cni", collectors.Host, "cni", "")).On(c.Runtime, node)
	}
	for other, want := range map[string]checks.Status{"w-2": checks.Critical, "cp-1": checks.Warning} {
		all := completed(file("w-1"), measured("sandbox", collectors.Nodes, "w-1", c.CNIFailing), file(other))
		problem := diagnose.Problem{Root: all[0], Symptoms: []diagnose.Symptom{{Finding: all[1]}}}
		r := Result{Snapshot: snap, Findings: all, Diagnosis: diagnose.Diagnosis{Problems: []diagnose.Problem{problem}}}
		if got := (Judge{}).extendReach(r).Findings[1].Status; got != want {
			t.Errorf("on w-1 and %s: got %s, want %s", other, got, want)
		}
	}
}

// ledBy returns the facts of a cluster with controller managers on cp-1 and cp-2, whose Lease a host renewed some time ago.
func ledBy(t *testing.T, host string, ago time.Duration) *collectors.Snapshot {
	t.Helper()
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	const pod = `{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"kube-system","name":"kube-controller-manager-%[1]s","uid":"%[1]s",
"labels":{"component":"kube-controller-manager","tier":"control-plane"}},"spec":{"nodeName":"%[1]s","containers":[{"name":"kube-controller-manager"}]},"status":{"phase":"Running"}}`
	const lease = `{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"namespace":"kube-system","name":"kube-controller-manager","uid":"1"},
"spec":{"holderIdentity":"%s_1","leaseDurationSeconds":15,"renewTime":%q}}`
	list := fmt.Sprintf(`{"apiVersion":"v1","kind":"List","items":[%s,%s,%s]}`,
		fmt.Sprintf(pod, "cp-1"), fmt.Sprintf(pod, "cp-2"), fmt.Sprintf(lease, host, now.Add(-ago).Format("2006-01-02T15:04:05.000000Z")))
	e, err := evidence.New(t.Context(), []evidence.File{evidence.Bytes("objects.json", now, []byte(list))}, evidence.Options{At: now})
	if err != nil {
		t.Fatal(err)
	}
	return collectors.Collect(t.Context(), e, e.At, 0, collectors.Options{}, leases.Leases, cluster.Instances).Snapshot
}

func TestAStandbysFaultStopsNoFunction(t *testing.T) {
	for _, tt := range []struct {
		name, holder string
		renewed      time.Duration // ago
		fault        c.Kind
		faulty       []string
		want         checks.Status
	}{
		{"the leader", "cp-1", time.Second, c.ControllerDisabled, []string{"cp-1"}, checks.Critical},
		{"a standby", "cp-2", time.Second, c.ControllerDisabled, []string{"cp-1"}, checks.Warning},
		{"a standby shows what all replicas share", "cp-2", time.Second, c.RBACDenied, []string{"cp-1"}, checks.Critical},
		{"both", "cp-2", time.Second, c.ControllerDisabled, []string{"cp-1", "cp-2"}, checks.Critical},
		{"the other instance no longer renews the Lease", "cp-2", time.Hour, c.ControllerDisabled, []string{"cp-1"}, checks.Critical},
		{"the holder may be the same node by another name", "cp-1.example.com", time.Second, c.ControllerDisabled, []string{"cp-1"}, checks.Critical},
	} {
		all := completed(measured("stuck", collectors.Controllers, "backup", c.NotReconciled))
		for _, node := range tt.faulty {
			all = append(all, completed(measured("fault", collectors.Controllers, node, tt.fault).On(c.Controllers, node))...)
		}
		problem := diagnose.Problem{Root: all[1], Siblings: all[2:], Symptoms: []diagnose.Symptom{{Finding: all[0]}}}
		r := Result{Snapshot: ledBy(t, tt.holder, tt.renewed), Findings: all, Diagnosis: diagnose.Diagnosis{Problems: []diagnose.Problem{problem}}}
		if got := (Judge{}).extendReach(r).Findings[0].Status; got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
	}
}
