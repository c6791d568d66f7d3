package identity

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/model/subject"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// The kinds of owners, beside those in package condition.
const (
	KindWorkload   c.RefKind = "workload" // of any kind, because the name of a pod does not give it
	KindRBACPolicy c.RefKind = "rbac-policy"
	KindPolicy     c.RefKind = "admission-policy"
	KindService    c.RefKind = "Service"
	KindNamespace  c.RefKind = "Namespace"
	KindAPIGroup   c.RefKind = "api-group"
)

var (
	wholeCluster = c.Ref{Kind: c.RefCluster}
	// DefaultRBAC is the owner of the roles and bindings that Kubernetes and kubeadm create.
	DefaultRBAC = c.Ref{Kind: KindRBACPolicy, Name: "default"}
)

var (
	// ofEtcdCluster are the conditions of an etcd cluster, whichever member or client reports them.
	ofEtcdCluster = []c.Kind{
		c.DBNearQuota, c.DBGrowing, c.DBLarge, c.DBFragmented, c.CompactionStalled, c.RequestTooLarge,
		c.QuorumLost, c.QuorumFragile, c.VotersEven, c.LeaderChanges, c.EtcdAuthDenied,
	}
	// leaderless are the conditions in which no instance works. The node of their finding is that of the last leader.
	leaderless = []c.Kind{c.NoLeader, c.LeaseNotRenewed, c.LeaseHolderGone}
	// ofAllInstances are the conditions that show in whichever instance leads, or gets the requests.
	ofAllInstances = []c.Kind{
		c.RBACDenied, c.ClientThrottled, c.ControllerDisabled, c.APIRemoved, c.LeaseOrphaned, c.LeaseTaken,
		c.SeatsExhausted, c.ServiceIPsExhausted, c.SigningKeyChanged, c.AuthProviderFailing, c.AuthzWebhookSlow,
		c.ObjectUndecodable, c.ExpensiveLists, c.WriteFlood, c.ClientCertExpired, c.AdmissionDenied, c.QuotaExceeded,
	}
)

// ownerOf returns the thing that has the condition of a finding.
func ownerOf(f checks.Finding, kind c.Kind) c.Ref {
	if owner, ok := ownerByCondition(f, kind); ok {
		return owner
	}
	if owner, ok := sharedWorkload(f); ok {
		return owner
	}
	return ownerBySubject(f, kind)
}

// ownerByCondition handles the conditions whose owner can be another thing than the finding's subject.
func ownerByCondition(f checks.Finding, kind c.Kind) (c.Ref, bool) {
	switch {
	case f.Has(OfDefaultRBAC):
		return DefaultRBAC, true
	case f.Has(OfNodes) && kind == c.PodsUnschedulable:
		return c.Ref{Kind: c.RefNode}, true
	case slices.Contains(ofEtcdCluster, kind):
		return etcdMember(f, ""), true
	}
	switch kind {
	case c.DiskSlow:
		return etcdMember(f, nodeOf(f)), true
	case c.CertExpired: // the certificates of a node are issued together, and so expire together
		return c.Ref{Kind: c.RefCertificate, Node: nodeOf(f)}, true
	case c.WebhookFailing, c.WebhookCertInvalid, c.ConversionFailing:
		return backendOf(f)
	case c.APIServiceDown:
		return apiGroupOf(f)
	case c.AdmissionDenied:
		return admissionRuleOf(f)
	case c.QuotaExceeded:
		namespace := cmp.Or(f.Subject.Namespace, cmp.Or(f.Values(c.Namespace)...))
		return c.Ref{Kind: KindNamespace, Name: namespace}, true
	case c.ProcessDown:
		return nodeServiceOf(f)
	}
	return c.Ref{}, false
}

func etcdMember(f checks.Finding, node string) c.Ref {
	return c.Ref{Kind: c.RefProcess, Program: c.Etcd, Node: node, Name: etcd.MarkedStore(f.Marks)}
}

// backendOf returns the server behind a webhook, or else the webhook itself.
func backendOf(f checks.Finding) (c.Ref, bool) {
	if services := f.Values(c.Service); len(services) > 0 {
		return namespaced(KindService, slices.Min(services)), true
	}
	if hosts := f.Values(BackendHost); len(hosts) > 0 {
		return c.Ref{Kind: c.RefAddress, Name: slices.Min(hosts)}, true
	}
	if names := f.Values(c.Webhook); len(names) > 0 {
		return c.Ref{Kind: c.RefWebhook, Name: slices.Min(names)}, true
	}
	return c.Ref{}, false
}

// apiGroupOf returns the group of an APIService, whose versions fail together.
func apiGroupOf(f checks.Finding) (c.Ref, bool) {
	group := cmp.Or(f.Values(c.Group)...)
	if groupVersions := f.Values(c.GroupVersion); group == "" && len(groupVersions) > 0 {
		group, _, _ = strings.Cut(groupVersions[0], "/")
	}
	if group == "" && f.Subject.Kind == "APIService" {
		_, group, _ = strings.Cut(f.Subject.Name, ".")
	}
	return c.Ref{Kind: KindAPIGroup, Name: group}, group != ""
}

func admissionRuleOf(f checks.Finding) (c.Ref, bool) {
	if policies := f.Values(c.Policy); len(policies) > 0 {
		return c.Ref{Kind: KindPolicy, Name: slices.Min(policies)}, true
	}
	if names := f.Values(c.Webhook); len(names) > 0 {
		return c.Ref{Kind: c.RefWebhook, Name: slices.Min(names)}, true
	}
	return c.Ref{}, false
}

// nodeServiceOf returns the kubelet or the container runtime, whose failure a workstation sees as that of the Node.
func nodeServiceOf(f checks.Finding) (c.Ref, bool) {
	switch kind := observed(f); {
	case kind == c.RuntimeDown:
		return subject.Process(c.Runtime, nodeOf(f)), true
	case trait.HarmOf(kind) == trait.Nodes:
		return subject.Process(c.Kubelet, nodeOf(f)), true
	}
	return c.Ref{}, false
}

func ownerBySubject(f checks.Finding, kind c.Kind) c.Ref {
	about := cmp.Or(f.Subject, subject.Of(f.Target, f.Observation.Entity))
	target := entity.Of(f.Target)
	node := nodeOf(f)
	if isOfAllInstances(kind) || slices.Contains(leaderless, observed(f)) {
		node = ""
	}
	program := cmp.Or(about.Program, target.Program)
	isPartOfProgram := about.Kind == c.RefPod || about.Kind == c.RefLease
	isFaultOfProgram := about.Kind == c.RefHost && trait.Has(kind, trait.PerProgram|trait.InManifest)
	switch {
	case trait.HarmOf(kind) == trait.Nodes:
		return c.Ref{Kind: c.RefNode, Node: node}
	case about.Kind == c.RefProcess && program == c.Etcd:
		return etcdMember(f, node)
	case about.Kind == c.RefProcess:
		return subject.Process(program, node)
	case (isPartOfProgram || isFaultOfProgram) && slices.Contains(entity.ControlPlane, program):
		return subject.Process(program, node)
	case f.Target.Component == collectors.Leases && target.Kind == entity.Object:
		// The subject is the holder's workload only in a run that could examine it.
		return c.Ref{Kind: c.RefLease, Namespace: target.Scope, Name: target.Name}
	case isWorkload(about.Kind):
		return workloadOf(about)
	case about.Kind == c.RefNode, about.Kind == c.RefHost:
		return c.Ref{Kind: c.RefNode, Node: node}
	case about.Kind == c.RefCertificate:
		return c.Ref{Kind: about.Kind, Program: about.Program, Node: node}
	case slices.Contains([]c.RefKind{c.RefFile, c.RefDevice, c.RefUnit}, about.Kind):
		return c.Ref{Kind: about.Kind, Node: node, Name: about.Name}
	case kind == c.RunawayWriter && about.Namespace != "": // which of the writer's objects is the busiest varies
		return c.Ref{Kind: about.Kind, Namespace: about.Namespace}
	case about.Kind != "":
		return c.Ref{Kind: about.Kind, Namespace: about.Namespace, Name: about.Name}
	case f.Observation.Logged: // the name of its target can be that of a file
		return c.Ref{Kind: c.RefKind(f.Target.Component)}
	}
	return c.Ref{Kind: c.RefKind(f.Target.Component), Name: f.Target.Name}
}

// isOfAllInstances reports whether it varies from run to run in which instances a condition is seen.
func isOfAllInstances(kind c.Kind) bool {
	harm := trait.HarmOf(kind)
	followsRequests := trait.ClassOf(kind) == trait.Symptom && (harm == trait.Service || harm == trait.Requests)
	return followsRequests || slices.Contains(ofAllInstances, kind) || slices.Contains(ofEtcdCluster, kind)
}

// nodeOf returns the node that a finding is about, or "". An instance whose node is unknown stands for that node.
func nodeOf(f checks.Finding) string {
	node := cmp.Or(f.Subject.Node, f.Observation.Entity.Node, f.Target.Node, f.Target.Of)
	switch {
	case node != "":
		return node
	case f.Subject.Kind == c.RefNode:
		return f.Subject.Name
	case f.Observation.Logged: // the name of its target can be that of a file
		return ""
	}
	return entity.Of(entity.InStore(f.Target, etcd.MarkedStore(f.Marks))).Node
}

// namespaced refers to an object that is given as NAMESPACE/NAME.
func namespaced(kind c.RefKind, id string) c.Ref {
	namespace, name, hasNamespace := strings.Cut(id, "/")
	if !hasNamespace {
		return c.Ref{Kind: kind, Name: id}
	}
	return c.Ref{Kind: kind, Namespace: namespace, Name: name}
}
