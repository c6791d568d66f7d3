// Package evidence makes a Source of loose files: metrics bodies, kubectl and
// etcdctl output, health reports, logs, as they are attached to a ticket. The
// same facts ask it, and the same checks judge, as on a live cluster.
//
// # Design
//
// Reading goes in three steps, each with its own kind of value:
//
//	File      a name and a way to open it; of a folder, an archive, or stdin
//	document  one output within a file, found by package segment: objects, a
//	          scrape, a table … All other lines are the file's log (text.go)
//	Evidence  the index of all documents, which is the Source
//
// Events and statuses, in any form, become messages (messages.go). Those that
// still apply once all files are read go to the error interpreter like log lines.
//
// Facts begin with discovery: they ask for the control plane's pods, then for
// those pods' ports. Evidence has ports without pods: a metrics body is proof
// that a process runs, and of no more. So each body, status and health report
// is given to an instance (instances.go): to the real pod if the evidence has
// it and they can be told to belong together, else to a pod that is made up
// and named after the file. Such pods are shown to the one request that
// discovers instances, and to no other. All of them carry cluster.LooseLabel:
// what the evidence does not hold is then not asked rather than absent, so
// that nobody concludes from a missing file that there is no scheduler.
//
// Everything else is a Gap with the reason NotAsked that begins "the evidence
// holds no", with the command that would get it. Of the two looks of a run
// there is one, the last: counters have no window, and what is judged by a
// lifetime is capped at a warning by the checks themselves.
//
// Time is the evidence's own: the latest timestamp in it, or what the caller
// gives. A metrics body and a list of leases are dated by themselves where
// they can be, since files of one ticket may be hours apart. The clock of the
// machine that reads is never asked.
//
// Memory is bounded: files of a folder are opened again when they are asked
// for, logs are read line by line and lists item by item, the most numerous
// objects are packed (packed.go), and the rest is limited in file.go.
//
// Files are read in parallel until they change the index, which they do in
// order (sequence.go). The lines of a log do not change it before the log ends.
//
// # Who wrote a line, and when
//
// A file of several logs is split at the headers of minikube logs, tail and kubectl cluster-info dump. In a journal or a
// central syslog, each daemon on each host has its own starts, exits and recoveries. kubectl's own errors in a saved log
// are not the component's. In a paste of up to 500 lines, the pieces of different programs' logs are read as separate logs.
//
// An error of a command that collected a bundle is advice if it concerns only the request: a resource type or an object
// that does not exist, a missing permission or kubeconfig, or an unclassified error.
//
// In a terminal session, a user's mistakes are advice too. These are a flag or a command that the client rejects, an
// unclassified error or an unknown resource type if the corrected command succeeds, and a TLS error of etcdctl while kubectl works.
//
//   - pod and container: the path in /var/log/pods, /var/log/containers or a bundle (kind, must-gather, troubleshoot.sh,
//     Sonobuoy, Talos, Rancher), a section's header, a line's prefix, or a pod's name in the path.
//   - node: the pod, the host in a line's prefix, or a node's name or address in the path.
//   - a previous container: previous or exited in the file's name, crictl ps -a, or a fatal last line. Its exit has ended
//     if the successor runs without it; a control-plane component must also have outlived it.
//   - time zone: two times in one line or in successive lines, or a Go time in the message. Otherwise, a log that ends
//     within three minutes of a zone's offset from the other files is taken to be in that zone. A host's log in an unknown
//     zone never makes objects older by whole hours.
//   - when leases were read: for each file by its latest renewal, if that is within a minute of the other files' (ten
//     minutes in a bundle).
//
// A finding's target is its object (pods/shop/web-0), or else the process that wrote it (etcd/cp-2, nodes/worker-1). The
// file's name is the target only for one of several instances that nothing else tells apart. Suppressions that name a file
// still match. The errors of an application whose pod is Ready are advice, and so are those of a Ready add-on that point
// at no cause or node. Beside objects that an API server stored, manifests (no UID, resource version or creation time) are
// ignored, except those of pods and nodes.
//
// # Host commands
//
// The node is the host in the journal lines under a status, in the command (ssh, talosctl -n, Ansible's output) or in the
// prompt, or else a Node that the file's path names. Of several outputs for one unit or file system, the last counts.
//
// # Partial objects
//
// The row, the description and the YAML of one object are merged field by field. If its state differs between them, the
// later one counts. Tables and descriptions supply these fields:
//
//   - Pending pod: node selector, tolerations, requests, claims, owner; not shown by either: affinity, topology spread,
//     schedulerName.
//   - node: conditions, cordon, labels, taints, allocatable resources, versions.
//   - claim: phase, StorageClass, volume, provisioner; not shown by either: the size, access modes and selector that it
//     requests.
//   - volume, StorageClass: capacity, access modes, labels, claim; provisioner, binding mode.
//   - ResourceQuota: usage and limits, also from describe namespace.
//   - workload: desired and current pods, conditions; as a row, only a ReplicaSet; not shown by either: when a condition
//     began.
//
// # What is current
//
// An object's status is current state, in a table of any length. An Event holds while its object fails at that stage. It
// has ended if the object is healthy or missing from a list of its kind, or if a later Event shows success: Scheduled ends
// FailedScheduling, and SuccessfulCreate ends FailedCreate. In a terminal session, a pod is gone if the same command no
// longer lists it. A Ready pod does not end an exit of etcd, as its status is stale while etcd is down.
//
// klog and syslog lines have no year: it comes from an envelope, the text or another file, or else is guessed and not
// shown. A relative --since without --until reads the input twice. Once --timeout has ended the reading, diagnosing what
// was read takes a fraction of that for lists, a few seconds for the log lines that were held
// for sorting, and as long again for tens of thousands of small files that are
// all errors.
//
// # Limits
//
// Beyond each limit, this happens:
//
//   - --timeout (1m), Ctrl-C, a truncated archive, 4 GiB per file, 32 GiB or 100,000 files in all: what was read is
//     diagnosed; the status is never ok.
//   - a compressed file that fails its checksum: all files are read again without it; the status is never ok.
//   - a list that breaks off: its objects are dropped, because a part would pass for the whole; its messages still count.
//     After --timeout or Ctrl-C its pods count as a partial list.
//   - per object: 16 MiB of text, 500,000 keys and values, or 32 MiB in memory: its list is dropped and the rest of the
//     file is skipped.
//   - 500,000 objects of a kind, or 400 MiB of objects in memory: the list is dropped.
//   - 16 MiB per JSON value (a Loki or Elasticsearch response is one), 64 MiB per table: the value or table is skipped,
//     with the rest of its file.
//   - 256 KiB per log line: the rest of the line is skipped; of a line over 32 KiB, the start and the end are searched.
//   - 200 findings per check of logs: the most important are kept, and the first gives the number of the others.
//
// # Files beside a capture
//
// An undated line in a Markdown, HTML, reStructuredText or AsciiDoc file counts only if other evidence belongs to the same
// problem. So does an undated critical error in any file, if the capture shows its component as healthy.
package evidence
