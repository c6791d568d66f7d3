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
//
// A step can also have parts, the clauses of its title: action, where, if, unless, source and sideEffect. A problem's
// rivals are the findings that were rejected as its cause, and behind says why it comes after the problem above it. A
// target in also that is a witness only reports the trouble of a peer. Its proposals are the repairs that were
// considered: action, evidence, outcome (chosen, outranked or rejected) and reason.
//
// Problems, symptoms and bad findings have a description, which summary joins into one line:
//
//   - subject: kind, program, node, namespace and name, as far as they are known.
//   - cause: the diagnosis, in the present tense. With predicate, it continues the subject's name.
//   - effect: what follows from it.
//   - measurements: each with a value and perhaps a limit, as a number in base units, a unit and a text. For a latency in
//     the lowest bucket of its histogram, below is that bucket's bound.
//   - quotes: the cluster's text, with writer, file, line and count.
//   - notes: each with a text and a role, which is reason, caveat, time, detail or ending.
//   - change: the setting that differs, with its old and new values.
//
// In -o problems, answer has what the text report says. It is absent with --upgrade-to.
//
//   - status, headline: the first line.
//   - rows: a list of lines for each label in lower case, such as cause or fix. A line can have a text, details, a command,
//     a step's number, another problem's status, and a stage's seconds and share.
//   - context: what was examined, and when.
//   - components: each with its name, instances, state and status, and its figures if there is no problem.
//
// # One assessment
//
// The functions are assessed first. Impact, severity and the exit code follow from them, so these hold in every format:
//
//   - A function that fails for the whole cluster has a critical problem, and the exit code is 2. One that fails only on
//     some nodes, or in a separate etcd, is impaired.
//   - An impaired function has a problem that explains it, and that problem is not called a risk.
//   - The impact is unavailable only if a function fails. It is blocking only if one fails or is impaired.
//   - The report has the status of its worst problem. An unexplained unknown outweighs a warning.
//   - A component is at least as bad as the problems that it causes, and no worse than the worst problem.
//   - In HTML, a cause has the badge of its problem.
//   - ktriage fix without an argument lists the steps of the problems.
//
// A suppression is the exception. It removes a problem, and leaves the function's state as it is.
package report
