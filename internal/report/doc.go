// Package report makes one versioned document of a run. Every renderer reads
// that alone, so that a saved report renders into any form.
//
// The status is that of the worst problem that the component causes, or of the worst finding about it from any source:
// metrics, a pod, a lease, a certificate, the host or a log. It is never OK while an instance is down. A component has no
// line if the only evidence is logs without errors.
//
// Instances come from etcd's member list, the endpoints of the kubernetes Service, the control-plane pods and the local
// node. Where their number is unknown, as on a managed cluster or with --node, the line has no count.
//
// A process has one name: apiserver/cp-1, scheduler/cp-1, controllers/cp-1, etcd/MEMBER, or nodes/cp-1 for a kubelet. That
// is the target of findings from its metrics and from its current log, previous log and journal. A finding about its pod,
// lease or host process keeps that target, such as host/etcd, and names the process in instance. A log file that does not
// say which instance wrote it is named by its path.
package report
