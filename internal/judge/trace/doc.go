// Package trace follows a problem, or a group of pending pods, to the configuration
// behind it. It reads only the objects that the problem points at, and produces no
// findings: an object that cannot be read never makes a result unknown.
//
// The origin of each kind of problem is:
//
//   - a webhook fails or denies: its entry in the webhook configuration; caBundle counts only for certificate errors.
//   - an admission policy denies: the policy and its bindings.
//   - requests are queued or throttled: the priority level and its FlowSchemas, unless they are the defaults.
//   - an APIService or CRD fails: its spec.
//   - the scheduler or a controller gets 403s: its bootstrap ClusterRole or ClusterRoleBinding, if edited or missing.
//   - pods are rejected: the ResourceQuota, the LimitRange, or the namespace's Pod Security label.
//   - a component is misconfigured: the mtime of its static pod manifest, when run on its node.
//   - an add-on or an instance fails with a specific error: its objects or settings that were changed in the last ten
//     minutes: those that the error names, or else the one or two of the latest edit.
//   - any problem that names an object: its change since the last healthy run.
//   - a pod keeps a finalizer: the webhooks that see its updates.
//   - a taint or cordon blocks a pod: the first such node.
//   - a pod would fit with its template's requests: the LimitRange, RuntimeClass overhead or mutation.
//   - a blocking selector, affinity, gate, scheduler name or image is not in the template: the RuntimeClass, namespace or
//     mutation.
//   - a blocking request, selector, affinity, toleration, image or reference differs from the last working ReplicaSet: the
//     Deployment and its revision.
//   - a blocking value is in a pod of an earlier revision, and no longer in the template: the StatefulSet.
//   - a pod that has run before selects a label that a node lacks: that node, if it was deleted when the pod began to wait,
//     and has registered again.
//   - a claim without a class stays unbound: the default StorageClass.
//   - a pod has a negative or non-preempting priority by default: the default PriorityClass.
//
// doctor and pending leave out scheduling fixes that edit an injected value in the template.
//
// A run sends at most 60 lists in 3 seconds, most for a single object, and shows up to six origins per problem.
// The method has these limits:
//
//   - Removing a field leaves no record. A list such as spec.taints has one manager, its last writer.
//   - The first recorded symptom is the oldest condition or log line that was read. The real onset can be earlier. Metrics
//     date nothing.
//   - A pod does not record who mutated it. ktriage names the webhooks and policies whose rules and selectors match,
//     without evaluating CEL. That needs the unchanged template of a ReplicaSet, StatefulSet, DaemonSet or Job.
package trace
