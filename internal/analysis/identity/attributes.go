package identity

import "github.com/ktriage/ktriage/checks/condition"

// A check sets these attributes if the condition and the subject of a finding do not give its identity.
const (
	// Reason tells apart the causes that one condition covers, such as a taint and a lack of resources.
	Reason condition.Key = "cause-reason"
	// Constraint is what the pods of a finding ask for in vain. Two constraints are two causes.
	Constraint condition.Key = "cause-constraint"
	// Workload is each workload that has the cause, as "Deployment shop/web".
	Workload condition.Key = "cause-workload"
	// OtherWorkload is each further workload that the finding covers, after its reason: "taint Deployment shop/web".
	OtherWorkload condition.Key = "other-workload"
	// BackendHost is the host of a webhook that is called by URL.
	BackendHost condition.Key = "backend-host"

	// OfNodes marks a cause that lies with the nodes, whichever workloads suffer from it.
	OfNodes condition.Flag = "cause-of-nodes"
	// OfDefaultRBAC marks a difference in a role or binding that Kubernetes or kubeadm creates.
	OfDefaultRBAC condition.Flag = "default-rbac"
)
