// Package objectedit plans, applies, verifies and restores edits of API objects, as the transactions of ktriage fix.
//
// The diff is that of a server-side dry run, without status and the values of Secrets.
//
// # Verification
//
// All of this must hold for 10 seconds before the timeout, or for less in a plan (see pace.go):
//
//   - The fields that were set keep their values, and removed ones do not come back.
//   - A workload completes its rollout, or has ready new pods and no fewer available replicas than before.
//   - What worked before still works: /readyz, the APIServices, an edited Service's endpoints and a dry-run update of the
//     object. In kube-system and the object's namespace, so do the other Deployments and the dry-run creation of a Pod, a
//     ConfigMap and a Lease.
//
// The wait for new pods ends early if the kubelet refuses all that are not ready for a permanent reason ([txn.Blocked]).
//
// An edit is verified only if every changed field was seen to work. A pod template needs a complete rollout, replicas must
// be available, an APIService must report its backend available, and a claimRef must bind. Even a complete rollout is not
// verified in these cases:
//
//   - A container has no readiness probe. For kube-proxy and cluster DNS, the exercises below take its place.
//   - The workload runs no pod, a DaemonSet has left a node, or a new pod has restarted.
//   - The change acts later or on clients. Examples are a liveness probe, a lower limit, a port, a preStop hook and a pod
//     label.
//
// A pause of Argo CD or Flux changes no pod, so neither a rollout nor the exercises below are part of its verification.
// If a plan edits an object next, the pause is not tested against what worked before either.
//
// An undo of a workload is not verified if its rollout stalls for 30 seconds or is incomplete at the timeout.
//
// # Services and DNS
//
// kube-proxy, DNS servers and network plugins are recognised by what their pods run, mount and serve. Four exercises run
// before and after an edit of such a workload, or of its Service, ConfigMap, Secret, ServiceAccount or RBAC objects:
//
//   - The canary starts. After an edit of a DaemonSet, it takes a node that has lost its pod or has a new one.
//   - The kubelet connects to a new Service, as a readiness probe. An old Service would keep working under a broken proxy.
//   - Up to five DNS pods resolve the new Service, through a port-forward.
//   - The kubelet connects to TCP port 53 of the DNS Service.
//
// The edit is rolled back if an exercise that passed before fails twice for 20 seconds, or is failing at the timeout. An
// RBAC edit is also rolled back if the add-on can no longer list and watch what it needs, which takes SubjectAccessReviews
// to find out. The edit is not verified in these cases:
//
//   - An exercise also failed before, or cannot run. For example, since Kubernetes 1.34 the baseline Pod Security Standard
//     refuses the canary's probes.
//   - No exercise passed through the edited pods, as with a node-local DNS cache.
//   - It changes a ConfigMap, Secret, ServiceAccount or RBAC object, because the pods are not restarted. Mounted content is
//     exercised for 140 seconds, so that a failure after a reload is still rolled back. A revert can restart the pods. It is
//     then verified if an exercise passes that did not pass before.
//   - It changes a DNS server's dnsPolicy, dnsConfig or volumes, or anything but the selector of its Service.
//
// # Reverts
//
// ktriage fix revert has further operations. It can create a deleted object again, which an undo deletes. It can give a
// workload the pod template of an earlier revision, and change single settings of a file in a ConfigMap. It can also restart
// the workload that reads the object. An undo restarts that workload again.
//
// A template with older images has a [Edit.Risk], unless the rollout of the newer ones is incomplete and none has started.
//
// # Edits of several objects
//
// ktriage fix rbac-defaults, nodes and ca-bundle write several objects in one transaction, which one undo takes back.
// With --renew, ca-bundle writes the caBundles first, then the Secret, and restarts the Deployment last.
// ktriage fix finalizers is the only edit of objects that are being deleted, and has no undo.
// If such an edit has many objects, its preview has one line for each object that it creates or deletes.
//
// # Actions without a journal
//
// An [Eviction] and a [Retry] replace no content, so they have no undo.
//
// # Undo
//
// An undo restores only the fields of the edit, and never one that somebody else has changed since. It deletes a
// StatefulSet's unready pod of the withdrawn revision, which would block the rollback.
//
// For some fields, an undo restores the previous behaviour. These are a workload's replicas, strategy, scheduling
// constraints, ServiceAccount, resources and probes; admission, APF and RBAC rules; APIServices, quotas, LimitRanges,
// NetworkPolicies and PDBs; a Service's selector and target ports; and cordons and NoSchedule taints. Fields that change in
// only one direction, such as a claim's size, cannot be undone. For all others, an undo restores only the text.
//
// A failed edit is not rolled back, and stays unfinished, in these cases:
//
//   - A container has run with a new image, which may have migrated a database anywhere. The exceptions are kube-proxy,
//     CoreDNS, NodeLocal DNSCache, metrics-server and network plugins.
//   - A pod has run on a writable persistent volume with a template that changed in other fields than those above, such as
//     its arguments.
//   - A pod has run on such a volume after an edit that can start a staged template, such as unpausing or scaling up from
//     0.
//   - An image or version has changed in the spec of another kind, such as a database operator's resource.
//   - The rollback would delete a load balancer, or put a NoExecute taint back.
//
// A new pod counts as having run once it has a node, unless it shows an image or configuration error. A hostPath counts as
// a persistent volume, except for system, log, kubelet and CNI directories.
//
// Pods without a controller that end during the edit are reported as lost. Up to 100 are followed, among the first 500
// running pods.
//
// # Refused edits
//
//   - A change that the API server would drop, such as an unknown field.
//   - An object that changed, other than in its status, while the user was asked to confirm.
//   - The deletion of an object that a saved copy cannot recreate. Only admission, APF and RBAC objects, APIServices,
//     ConfigMaps, quotas, LimitRanges, NetworkPolicies, PDBs, HPAs and PriorityClasses are deleted, and only without
//     finalizers or dependents. Every resource must be listable. An extension API may be down, unless the object is a
//     ConfigMap or an RBAC object.
//   - The creation of anything but such configuration, a ServiceAccount or a Service of type ClusterIP.
//   - A revert that data may depend on, or that holds a redacted value.
//   - The deletion of a ConfigMap that kube-proxy, DNS or a network plugin needs to start.
//   - An edit of ownerReferences, or of an object that is being deleted.
//   - An edit that deletes a StatefulSet's claims, unbinds or reclaims a PersistentVolume, or releases a Service's load
//     balancer or cluster IP.
//   - A new NoExecute or out-of-service taint, making an object immutable, and a running Pod's activeDeadlineSeconds.
//   - Pods that fit only by preempting a pod that has no controller, or has an emptyDir or ephemeral volume. Pods with
//     a raised priority are also refused if nodes and pods cannot be listed. For an undo, the preview only warns.
//   - Labels or a selector that make a controller adopt a Pod or ReplicaSet, because it would delete the surplus pods.
//     They are also refused if the controllers cannot be listed.
//
// # What rbac-defaults leaves out
//
//   - An object annotated rbac.authorization.kubernetes.io/autoupdate: "false": the API server does not restore it
//     either.
//   - Anonymous subjects, and roles that are bound to them: hardening guides remove anonymous access.
//   - Kubeadm's bindings for administrators and joining nodes, unless you name them: they can be deleted to revoke
//     access.
//   - A gated rule for a resource that is not served, and a gated role without the evidence that defaults.Objects.WithGated
//     asks for: the cluster may not have the feature.
//   - Roles, on Kubernetes before 1.29: ktriage does not know those versions' defaults.
package objectedit
