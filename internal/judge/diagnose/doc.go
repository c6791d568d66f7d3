// Package diagnose separates causes from symptoms.
//
// Each finding observes a condition on an entity (topology.go). The model says
// which condition causes which, over which relation (model.go), with general
// mechanisms such as rejected requests written once (mechanisms.go).
//
// One solver (solver.go) asks four sources for the possible causes of each finding, the best first:
//
//   - The latency budget, for the slow requests of the window (leads.go and package bottleneck). It is asked before the
//     diagnosis, because its choice changes the status of other findings.
//   - The model. From every condition that is present it predicts effects, crossing conditions that are unobserved and
//     stopping at those that are absent (predict.go).
//   - The path of each function that fails (functions.go).
//   - The changed settings that package link ties to the failure (settings.go).
//
// Each possible cause fits, or has a [Misfit]: its place, kind, time or size is wrong. A source decides what only it knows, and
// fit.go has the test that all share. A finding goes under the first cause that fits; the others are its problem's rivals.
// The roots become problems with a confidence and a rank.
//
// Nothing here branches on a particular check or on ktriage's own wording. A finding refers to a setting only by its
// quotations and typed attributes (setup.Mentions).
//
// # Functions
//
// Functions need each other: write needs admit and authenticate, schedule and reconcile need write, and DNS needs
// Services. A failing function is the symptom of a condition on its path, or of a function that it needs, if that fits. By
// each kind of fit, these explain no failing function:
//
//   - place: another node; one node of several; an instance beside others that serve; one namespace's own workloads.
//   - time: what has ended or began later; what is a day old, unless it shows the same failure.
//   - size: a delay of under 5 seconds; an impaired function.
//   - kind: another cause than the one that the function's own error names.
//
// If nothing explains it, it is a problem itself. The run then reads the logs of the components that carry it out, and
// quotes the last error on its path.
//
// Messages are evidence for functions, and stand alone in an excerpt. A warning that points at no cause and explains
// nothing becomes advice if every function on its path worked meanwhile, unless it reports a delay or a rejected request.
//
// # Causes
//
// A condition is present if a warning or critical finding observes it, and absent if an ok finding with enough samples
// does; a quiet log never makes it absent.
//
// Cause and symptom must agree on attributes such as the resource, status code or webhook. If both are dated, they must be
// within 10 minutes of each other. A symptom with two possible causes goes to the one on the same entity; the other is
// listed in alsoPossible.
//
// These rules hold on every row of the model:
//
//   - A delay explains a latency only if it is of that order, and a timeout only if it is as long (example: etcd requests
//     of 0.6 s do not explain writes of 29 s).
//   - A slow API server's request time is split into APF wait, admission webhooks, etcd and the rest, and a cause must lie
//     in a part that covers half of the delay (example: host load does not explain time in a webhook).
//   - A cause whose start is known starts no later than its effect (example: a node that failed two minutes ago does not
//     explain a pod that has been stuck for hours).
//   - A condition that is 10 minutes older than a symptom yields to one that began with it (example: a disk that has been
//     slow for hours, and new peer latency).
//   - A condition that only lies on a function's path does not explain its failure if the function worked 10 minutes after
//     it began (example: a node under memory pressure for an hour, which started a pod a minute ago).
//   - A count that is only dated to a period of over 10 minutes explains no present trouble (example: slow fsyncs since
//     startup, and a leader election just now).
//   - A delay does not explain rejected requests (example: host load, and a policy that denies Lease updates).
//   - An unclassified line explains nothing outside its pod, unless a known component exits with it (example: an
//     installer's timeout).
//   - An unclassified fatal line is the effect of a failed connection in the second before it (example: no route to etcd,
//     and then "cluster join failed").
//   - A pod that cannot reach the API server does not explain why that server, its etcd, its kubelet or its installer fails.
//
// A finding that the latency budget leads to (package bottleneck) explains the other delays, and none of them explains it.
//
// Demand comes before saturation: a client that gives the API servers most of their work explains busy CPUs and slow
// requests.
//
// A delay below its warning threshold is still reported as the likely cause if it is large enough for an otherwise
// unexplained symptom. That holds for WAL fsync, backend commit, peer RTT, webhook latency, APF queue wait and CPU
// throttling. An 80 ms fsync accounts for an etcd request p99 of up to 1.3 s, and the latencies of mutating webhooks add
// up.
//
// A minor error that keeps recurring can be the likely cause in the same way. So can a condition inside its grace period,
// unless the symptom is older.
//
// A log line explains an exit only if it is fatal and from the last minute before it, and never if a signal killed the
// process. Failures that begin within a minute and share a node, a server address or a topology label (zone, region, rack,
// node pool) are one problem, whose summary names what they share.
//
// # Siblings
//
// Roots are one problem if they have the same cause and owner (package identity), or if one check finds the same
// condition on several targets. They stay apart if they name different reasons, policies or backends (siblings.go).
//
// # Settings
//
// A setting on a node counts only if its file or mirror pod changed after the node was set up. It becomes the cause of a
// problem if both hold:
//
//   - It is on the failure's path. It serves a function that fails or whose pods wait, belongs to the instance that fails, or is named in the
//     error. A setting of the API server or etcd can also explain its client's error, if it serves a function that can give that error.
//     A fault of hardware, load or the network is blamed
//     only on a setting that its error names.
//   - It came first: within an hour before the failure or the run; ten minutes for a client's error. If only the time of
//     an edit is known, two minutes, or ten if a function that it serves fails. The kubelet's configuration counts from
//     its restart. A removed setting that the function cannot do without has no limit.
//
// The cause is confirmed if the error names the setting, or the function cannot do without it, and no other change fits as
// well. Otherwise it is likely, with up to two rivals. Its repair undoes the difference, and is a decision unless it
// restores a flag that the function cannot do without. It does not remove a flag whose name suggests that security, stored
// data or issued credentials depend on it.
//
// The settings of systemd units, of the container runtime and of the CNI configuration count in the same way (package sibling).
//
// A flag that another replaces, as --service-account-signing-endpoint does the key files, is not one that a function
// cannot do without. An added mount is no change of its own if a flag names a path in it.
//
// The record of the last healthy run is used in two ways:
//
//   - A change since then can be a cause whatever its age, if the error names it or a function that it serves fails. The
//     repair restores the recorded value, unless the instance has another version by now. Where the change may be a
//     migration or a hardening, it opens an editor.
//   - A difference from the defaults that the healthy run had too is blamed only if the error names it, or the function
//     cannot do without it.
//
// # Order
//
// A critical problem precedes a warning. Problems of one severity are ordered by their concern (novelty.go):
//
//  1. the control plane, a node or an add-on fails or is slow;
//  2. a few workloads wait, as for a node, a volume or room in a quota;
//  3. nothing fails because of it now, as with a risk, a webhook that fails open or a cause that has ended;
//  4. the containers of one application fail, as with a wrong image or a crash;
//  5. messages of unknown programs are unclassified;
//  6. it would be in one of the classes 2 to 4, but is old.
//
// A warning is old if the last healthy run had it, if it was there ten minutes before a harmful change, or if it has lasted
// a day. If a healthy run is recorded, the third class also has problems between two episodes, and delays that impair no function.
//
// Within a class, a new problem precedes an old one. Then the impact decides (package impact), and the remaining keys of rank.go.
//
// # Confidence
//
// A message is specific if its catalogue entry names one cause: a loose pattern, a list of alternatives or a restated
// failure is not. An effect is a symptom that has not ended, or the failure itself: an exit, a rejected request, an
// object's status. A rival would give the same observation, as a CPU limit gives slow fsyncs.
//
// Without a confirmed cause, the summary quotes an error that the same process keeps logging, even one that ktriage does
// not know. candidates lists up to four causes that were not ruled out, and nextCommand is the read-only command that
// decides the most of them. Remedies labelled dangerous are then left out, as they are for a recurring problem; ktriage
// explain CHECK still describes them. For a message, etcd is a candidate only if some finding at that time points at it.
//
// # Recent edits
//
// An edit can break something that no check exercises. So if the first problem is only a warning, the report also names the
// settings that were edited in the last five minutes. It leaves out edits that are older than the warning's own origin.
//
// A limit on pods, etcd's size or requests in flight is not blamed for stuck work if it was raised, or is seen to have
// room.
package diagnose
