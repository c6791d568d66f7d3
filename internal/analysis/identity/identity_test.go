package identity_test

import (
	"regexp"
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/analysis/identity"
)

func finding(kind c.Kind, subject c.Ref, marks ...string) checks.Finding {
	f := checks.Finding{Check: checks.ID("check-of-" + kind), Status: checks.Warning, Marks: marks}
	f.Observation.Kind = kind
	f.Subject = subject
	return f
}

func process(program c.Program, node string) c.Ref {
	return c.Ref{Kind: c.RefProcess, Program: program, Node: node}
}

func object(kind c.RefKind, name string) c.Ref {
	return c.Ref{Kind: kind, Namespace: "shop", Name: name}
}

func blaming(f checks.Finding, cause c.Kind) checks.Finding {
	f.Observation.Blames = cause
	return f
}

func changed(program c.Program, node, flag string) checks.Finding {
	f := finding(c.ConfigChanged, process(program, node))
	f.Change = &c.Change{Setting: flag}
	return f
}

func changedObject(ref c.Ref) checks.Finding {
	f := finding(c.ConfigChanged, ref)
	f.Change = &c.Change{Setting: "args", Object: ref.String()}
	return f
}

func webhook(kind c.Kind, configuration, service string) checks.Finding {
	return finding(kind, c.Ref{Kind: "ValidatingWebhookConfiguration", Name: configuration}, c.Service.Mark(service))
}

func unschedulable(reason, workload string) checks.Finding {
	marks := []string{identity.Reason.Mark(reason), identity.Workload.Mark(workload)}
	return finding(c.PodsUnschedulable, c.Ref{Kind: c.RefPod}, marks...)
}

// faults has several findings for each fault.
var faults = map[string][]checks.Finding{
	"slow disk on cp-1": {
		finding(c.WALFsyncSlow, process(c.Etcd, "cp-1")),
		finding(c.BackendCommitSlow, process(c.Etcd, "cp-1")),
		finding(c.DiskSlow, c.Ref{Kind: c.RefDevice, Node: "cp-1", Name: "sda"}),
	},
	"slow disk on cp-2": {finding(c.WALFsyncSlow, process(c.Etcd, "cp-2"))},
	"full database": {
		finding(c.NoSpaceAlarm, process(c.Etcd, "")),
		finding(c.DBNearQuota, process(c.Etcd, "cp-2")),
		blaming(finding(c.StorageFailing, process(c.APIServer, "cp-3")), c.NoSpaceAlarm),
	},
	"lost quorum": {
		finding(c.QuorumLost, process(c.Etcd, "")),
		blaming(finding(c.EtcdNoLeader, process(c.Etcd, "cp-1")), c.QuorumLost),
	},
	"stopped kubelet": {
		finding(c.KubeletDown, process(c.Kubelet, "worker-1")),
		finding(c.NodeNotReady, c.Ref{Kind: c.RefNode, Name: "worker-1"}),
	},
	"stopped runtime": {
		finding(c.RuntimeDown, process(c.Runtime, "worker-1")),
		blaming(finding(c.NodeNotReady, c.Ref{Kind: c.RefNode, Name: "worker-1"}), c.RuntimeDown),
	},
	"bad flag of the scheduler": {
		finding(c.ConfigInvalid, process(c.Scheduler, "cp-1")),
		finding(c.FileMissing, process(c.Scheduler, "cp-1")),
		changed(c.Scheduler, "cp-1", "--kubeconfig"),
	},
	"invalid manifest of the scheduler": {finding(c.ManifestInvalid, process(c.Scheduler, "cp-1"))},
	"bad flag of a workload": {
		changedObject(object("Deployment", "web")),
		blaming(finding(c.WorkloadUnavailable, object("Deployment", "web")), c.ConfigInvalid),
	},
	"bad flag of the controller manager": {changed(c.Controllers, "cp-1", "--kubeconfig")},
	"scheduler out of memory":            {finding(c.OOMKilled, process(c.Scheduler, "cp-1"))},
	"denied requests of whichever instance leads": {
		finding(c.RBACDenied, process(c.Controllers, "cp-1")),
		finding(c.RBACDenied, process(c.Controllers, "cp-2")),
	},
	"default RBAC policy": {
		finding(c.ConfigChanged, c.Ref{Kind: "ClusterRole", Name: "system:node"}, string(identity.OfDefaultRBAC)),
		finding(c.ConfigChanged, c.Ref{Kind: "RoleBinding", Name: "kube-proxy"}, string(identity.OfDefaultRBAC)),
	},
	"dead backend": {
		webhook(c.WebhookBackendMissing, "mutate", "policy/admission"),
		webhook(c.WebhookFailing, "validate", "policy/admission"),
		webhook(c.WebhookSkipped, "audit", "policy/admission"),
	},
	"another dead backend": {webhook(c.WebhookBackendMissing, "inject", "mesh/injector")},
	"failing workload": {
		finding(c.PodFailing, object(c.RefPod, "web-7fbb84b947-x2x9z")),
		finding(c.PodFailing, object(c.RefPod, "web-c4bf66cbc-44l7b")),
		finding(c.PodFailing, object(c.RefPod, "web-s2c6g")),
		finding(c.PodFailing, object(c.RefPod, "web-2")),
		finding(c.PodFailing, object(c.RefPod, "web-29348160-s2c6g")),
		finding(c.WorkloadUnavailable, object("ReplicaSet", "web-54d84fc9bb")),
		finding(c.WorkloadUnavailable, object("Job", "web-29348160")),
		finding(c.WorkloadUnavailable, object("Deployment", "web")),
	},
	"another failing workload": {finding(c.PodFailing, object(c.RefPod, "web-cache-7fbb84b947-x2x9z"))},
	"full quota": {
		finding(c.QuotaExceeded, object("ReplicaSet", "web-54d84fc9bb")),
		blaming(finding(c.PodsRejected, object("DaemonSet", "agent")), c.QuotaExceeded),
	},
	"no room":        {unschedulable("resources", "Deployment shop/web")},
	"wrong selector": {unschedulable("placement", "Deployment shop/web")},
}

func TestEachFaultHasOneIDOfItsOwn(t *testing.T) {
	faultOf := map[string]string{}
	for fault, findings := range faults {
		want := identity.Of(findings[0])
		if !regexp.MustCompile(`^[0-9a-f]{8}$`).MatchString(want.ID()) {
			t.Errorf("%s: the ID is %q", fault, want.ID())
		}
		if other, isTaken := faultOf[want.ID()]; isTaken {
			t.Errorf("%q and %q have the same identity, %+v", fault, other, want)
		}
		faultOf[want.ID()] = fault
		for _, f := range findings[1:] {
			if got := identity.Of(f); got != want {
				t.Errorf("%s: %s of %s has the identity %+v, want %+v", fault, f.Check, f.Subject, got, want)
			}
		}
	}
}

func identityOf(p identity.Problem, entities *entity.List) identity.Identity {
	return identity.Assign([]identity.Problem{p}, entities)[0]
}

func TestSeveralOwners(t *testing.T) {
	var members []checks.Finding
	for _, node := range []string{"cp-1", "cp-2", "cp-3"} {
		members = append(members, finding(c.WALFsyncSlow, process(c.Etcd, node)))
	}
	three := identityOf(identity.Problem{Root: members[0], Siblings: members[1:]}, nil)
	two := identityOf(identity.Problem{Root: members[2], Siblings: members[1:2]}, nil)
	if three != two {
		t.Errorf("three members have the identity %+v, and two have %+v", three, two)
	}
	one := identity.Of(members[0])
	if !three.Overlaps(one) || !one.Overlaps(three) {
		t.Errorf("%+v does not overlap with %+v", three, one)
	}
	otherCause := identity.Of(finding(c.ProcessDown, process(c.Etcd, "cp-1")))
	if one.Overlaps(identity.Of(members[1])) || three.Overlaps(otherCause) {
		t.Error("another member or another cause overlaps")
	}
}

func TestASettingHasTheIdentityOfItsFault(t *testing.T) {
	killed := finding(c.OOMKilled, process(c.Etcd, "cp-1"))
	p := identity.Problem{Root: changed(c.Etcd, "cp-1", "MemoryMax"), Effects: []checks.Finding{killed}}
	if got, want := identityOf(p, nil), identity.Of(killed); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestTheOnlyInstanceNeedsNoName(t *testing.T) {
	entities := &entity.List{Instances: []*entity.Instance{
		{Target: collectors.Target{Component: collectors.Scheduler, Node: "cp-1"}, Program: c.Scheduler},
	}}
	got := identityOf(identity.Problem{Root: finding(c.NoLeader, process(c.Scheduler, ""))}, entities)
	if want := identity.Of(finding(c.ProcessDown, process(c.Scheduler, "cp-1"))); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestProblemsOfOneReportDiffer(t *testing.T) {
	down := finding(c.ProcessDown, process(c.Etcd, "cp-1"))
	problems := []identity.Problem{
		{Root: changed(c.APIServer, "cp-1", "--client-ca-file")},
		{Root: changed(c.APIServer, "cp-1", "--etcd-servers")},
		{Root: down},
		{Root: down, Ended: true},
	}
	ids := identity.Assign(problems, nil)
	if ids[2] != identity.Of(down) {
		t.Errorf("an ended problem changed the identity of a present one to %+v", ids[2])
	}
	if ids[0].Overlaps(ids[1]) || !ids[0].Overlaps(identity.Of(problems[0].Root)) {
		t.Errorf("%+v should overlap only with its identity in a report without %+v", ids[0], ids[1])
	}

	slices.Reverse(problems)
	reversed := identity.Assign(problems, nil)
	slices.Reverse(reversed)
	if !slices.Equal(ids, reversed) {
		t.Errorf("the order of the problems changed their identities from %+v to %+v", ids, reversed)
	}

	seen := map[string]bool{}
	for _, id := range identity.Assign(slices.Concat(problems, problems), nil) {
		if seen[id.ID()] {
			t.Errorf("two problems have the identity %+v", id)
		}
		seen[id.ID()] = true
	}
}
