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
//
// # Fields
//
// A function has these fields:
//
//   - name: read, write, authenticate, admit, schedule, reconcile, start-pods, services, dns, reach-kubelets or
//     redundancy.
//   - state: works, impaired, fails or unknown; a suppression does not change it.
//   - summary: the deciding finding, or what could not be exercised.
//   - lastSuccess: the latest success that was seen.
//   - nodes: the state and summary on each node with evidence of its own, if it is bad on any.
//   - evidence: up to ten findings, the deciding one first.
//
// A step has these:
//
//   - title, command, risk: what to do; the command is empty for an instruction.
//   - role: inspect, repair or verify.
//   - place: the kind of machine to run it on, as root; absent if it runs where ktriage ran.
//   - nodes, on: the nodes that it acts on, if known; on only if it is typed on exactly one.
//   - decision: it is a change that needs a decision.
//   - restarts, givesUp, undo: what works now and restarts, what is lost, and how it is taken back.
//   - placeholders: the words of the command to replace.
//   - then: it completes the step before it.
//   - manual: it cannot be run once, as printed: it needs a value or a decision, or runs on several or unnamed nodes.
//   - recipe: the ktriage fix recipe that it runs.
//   - noRepair, of the problem: why a confirmed cause has no repair.
//
// An origin has these:
//
//   - kind, namespace, name: the object, or File and a path; absent if the source was not found.
//   - effect: what it did.
//   - possible: it could have done so, but nothing records that it did.
//   - injected: editing the pod template cannot remove the value.
//   - field, manager: from managedFields; writers of status or unrelated fields do not count.
//   - action, time: created, written, modified (a file) or missing.
//   - firstSymptom, secondsBeforeSymptom: absent if no symptom has a timestamp; negative if the change came later.
//
// The episodes of a problem have these:
//
//   - periods: the dated episodes of a problem, symptom or finding, as from and to; approximate means at some time in
//     between.
//   - dormant: a recurring problem is between two episodes.
//   - leads: activities that coincide with the episodes: kind, name, summary, the episodes that the lead's source covers,
//     how many of them it met, and its idle runs, which had none.
package report
