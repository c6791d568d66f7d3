// Package remediate plans changes to a cluster, such as an etcd defragmentation, and applies them one guarded
// step at a time. It does no I/O itself: it reads a snapshot, and changes the cluster through an [Actuator].
//
// # Where to start
//
// A program that plans a remediation takes three steps, which the example shows:
//
//  1. Choose a [Recipe], such as [Defrag]. [Recipes] lists all of them.
//  2. Pass [Recipe.Facts] to [collectors.Collect], which returns a snapshot.
//  3. Call [Recipe.Make] on the snapshot of a live cluster, or [Recipe.Preview] on that of a capture.
//
// The resulting [Plan] lists steps in order. Each step has its reason, its effect on clients, the equivalent
// manual command and the way back. Making a plan changes nothing.
//
// To apply a plan, fill in a [Run]. Package [github.com/ktriage/ktriage/remediate/live] has the actuator, the
// locks and the journal that it needs. "ktriage plan" and "ktriage apply" do this for you.
//
// # Applying a plan
//
// A plan records the state of the cluster that it was made for. It is refused if that state has changed, or
// if the plan has expired.
//
// A Run applies a plan:
//
//	guard on fresh facts → act → wait until the cluster is whole again → clear → next
//
// Guards and clears are checks like any other. One that has no answer stops a run,
// unless a failure can cost neither data nor quorum (cannotTell). They come from the code, by the kind of a step,
// and never from the file that a plan was read from. Every event goes to a
// Journal before the next thing is done, so that a run that was killed can be
// taken up where it stood.
//
// etcd stores no timestamps, so a compaction needs a revision that an earlier run saw or that the API server's
// compact_rev_key dates. A measured defragmentation rate replaces the estimate for two weeks. The keys under
// /ktriage/defragmented/ hold the times for --min-interval. The journal has a snapshot's appended hash as sha256, and
// that of the whole file as fileSHA256.
//
// Under an alarm, a run holds a role in place of the lock key. It reads the key before each step, refuses if another run
// holds it, and takes it after the disarm. A key whose lease has expired is ignored, as etcd cannot delete it under CORRUPT.
//
// An etcd belongs to the selected cluster if the kube-system UID and the revisions of its Leases match. Every command
// compares them first, and refuses an etcd whose data differs. If no comparison is possible, [Identify] needs one of these:
//
//   - etcd holds the API server's kube-system UID, or the CA that the kubeconfig trusts.
//   - etcd was found on this machine, and the kubeconfig trusts this node's cluster CA.
//   - The selected cluster's pods name it, and it holds no other cluster. An etcd for Events is such a one.
//   - There is no kubeconfig.
//
// # Guards and resumption
//
// A member may be at most 1,000 entries behind and must serve a read within 2s. The next leader may be at most 100
// entries behind. Leases that were active in the last hour must still be renewed. Events, webhook configurations and
// APIServices are changed only if they still match the saved copy. A plan of etcd-nospace notes the members' versions.
//
// The journal is synced before and after each action. An action whose exec stream was dropped is not retried. A resumed
// run first checks whether the snapshot, defragmentation, leader transfer or removal succeeded; the other steps are
// idempotent. Through exec, the alarms are listed just before a disarm, and a snapshot is copied out of the member's pod.
// If the image cannot do that, the snapshot is verified there, and the plan's last step deletes it.
//
// # Recovery
//
// The membership recipes and the restore runbook keep the invariants of package recovery as follows:
//
//   - The local database is compared with the cluster or the snapshot. After a compaction, only the current state of each
//     key can be compared. If the cluster lacks one of the node's newest objects and nothing shows that it ever had it,
//     ktriage names the key and asks for consent.
//   - Members are collected from the running members, the node's manifests and databases, an unfinished plan, and the
//     snapshot.
//   - Membership does not change while a member runs outside the cluster. A restore stops the members that it leaves out,
//     and does not switch while one of them listens. Their data is compared again when they rejoin.
//
// A replacement moves leadership and disarms CORRUPT where needed, and a step that waits says what for. It ends when the
// new member votes, serves linearizable reads and has the others' KV hash. A removal requires that the leader has received
// no traffic from the member for 3 seconds. A snapshot to restore must have the kube-system UID of the surviving data, or
// else this node's cluster CA and peer URL. Each block of the runbook finds the data directory through the hostPath in
// its node's etcd manifest. The node's files record how far a recovery got.
//
// # The fault that a recipe repairs
//
// A guard does not refuse a recipe for the fault that the recipe repairs, unless the recipe would then be unsafe:
//
//   - etcd-move-leader accepts a slow leader and whatever waits for it. It refuses a slow successor, or a quorum that
//     depends on the slow member.
//   - etcd-nospace and etcd-disarm accept NOSPACE, late Leases, an unfinished upgrade and a missing API server. They refuse
//     another alarm, or a member that lags. A slow read stops every step but the disarming and the test write.
//   - etcd-snapshot accepts alarms, members that are down, an unfinished upgrade and a missing API server. It refuses a
//     source that lags.
//   - etcd-member-replace and etcd-member-remove accept the member's fault, NOSPACE, an unfinished upgrade and a missing
//     API server. They refuse if the other members have no quorum.
//   - events-prune accepts NOSPACE. It refuses if the API server is overloaded, because deletions add load.
//   - webhook-open accepts a dead webhook that blocks the lock Lease. It refuses if the webhook has had a backend in the
//     last minute.
//
// restart-leader refuses under coordinated leader election.
//
// # The next leader
//
// The next leader is the member with the least sum of WAL fsync latency, RTT to a majority, and mean RTT to the other
// members. Without metrics, it is the one with the fewest free pages. etcd-defrag prefers a member that it has
// defragmented, unless that one is clearly slower.
//
// # Locks
//
// A run locks a file, the etcd key /ktriage/lock and the Lease kube-system/ktriage. The last two expire after 60 seconds.
// etcd-snapshot holds only the file lock. An etcd recipe that may not write the Lease or its Event goes on without them.
package remediate
