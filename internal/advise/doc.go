// Package advise is the planner. [Plan] decides which steps a report shows for a problem, and says why.
//
// # Propose
//
// Every step starts as a proposal with its grounds: a kind of evidence, and a clause that states it.
//
//   - The finding's check proposes its remedies. The producers in offer.go add to them or replace them, from what the
//     judge has attached to the finding: its pods, its controller, the taker of a resource, or a changed setting.
//   - Package repair proposes the edit of a fault in a node's file (propose.go).
//   - A service that has failed ever since an edit gets the revert of that edit (propose.go).
//   - A faulty certificate, kubeconfig or signing key gets its repair (propose_credentials.go).
//   - A quota, LimitRange, Pod Security label or APF object that was changed just before it began to hold up work is
//     reverted. A new APF object is taken to be deliberate, and so is one that holds back a flooding client.
//     In an outage, a new webhook, policy binding or APIService is deleted (propose_objects.go).
//   - An edit that keeps such an object comes before its deletion (propose_bypass.go).
//   - If the problem's own repair cannot be pasted, a linked setting or file is reverted (propose_changes.go).
//
// Package link decides which changes have to do with the problem.
//
// # Reject
//
// Package situation rejects the steps whose precondition the evidence contradicts. reject.go rejects the revert of an
// object that nothing ties to the failure, a guess among equal suspects, and dangerous steps for an unconfirmed cause.
// Each rejection has a reason.
//
// A step that loses data, by effect.Kind.LosesData, needs evidence that its members cannot return with their own.
// recovery.ReviewLoss is the one rule for that, so such a remedy has no condition about it.
//
// # Rank and choose
//
// The kind of evidence, [advice.Basis], ranks the steps. Steps with the same basis keep the order of their proposer.
// Relaxing Pod Security and removing a finalizer are never the first repair, whatever their basis (second_choice.go).
// The exception is the namespace of a provisioner that needs a hostPath volume, for which nothing narrower exists.
// [Choice] picks the few to show, and [Result.Candidates] says what became of each repair.
//
// One step undoes a changed setting together with those that depend on it, such as a certificate and its key.
// It keeps the file's other changes, because they may be deliberate. Such a step comes without a read-only step.
// An undo that lowers a capacity, such as maxPods, says what must fit first.
// It has a command only if ktriage fix measures the present use.
//
// If the run has other warnings, the verifying step gets --wait-for CHECK, so that they do not fail it.
// If the same check also warns about another namespace, it gets --wait-for CHECK@NAMESPACE.
//
// A chosen edit of an API object then gets that object's source, and what its owner does with the edit (owners.go).
// If the owner would revert it, the repair becomes two: the change of the source, and the edit after a pause of the owner.
// The pause comes first only in an outage (lasting.go).
//
// # What an owner reverts
//
// The owner of an API object is found through controller references and the tools' labels, annotations and field
// managers. The search ends at a repository, a Helm release or an object without an owner. These owners revert an edit
// by themselves, so the result of the edit alone is IMPROVED:
//
//   - Argo CD with selfHeal, or automated with a commit since its last sync.
//   - A Flux Kustomization, or a HelmRelease that corrects drift, within spec.interval.
//   - Argo CD or Flux, if its settings cannot be read. The label that makes a Kustomization skip an object is offered even then.
//   - kube-apiserver, for its default APF objects.
//   - An operator, OLM, Cluster API or the add-on manager.
//
// The result is FIXED in these cases:
//
//   - The owner is another Application or HelmRelease, Helm, k3s, RKE2, EKS or Kubespray.
//   - Argo CD or Flux is paused, skips the object, ignores the field, or no longer has the object in its source.
//   - By managedFields, the owner does not set the field.
//
// # Conditions of a step
//
// A step can start with "Do this only if" or "Skip this if". If the run can decide such a condition, a true one is not
// printed, and a false one removes the step. These facts decide:
//
//   - Stopping a workload that overloads the API server: whether a Service selects its pods. A host port or a Service
//     for metrics leaves the question open.
//   - Deleting an unavailable APIService: whether its Service, endpoints or workload remain.
//   - Setting --cluster-cidr: whether the range contains the pod CIDR of every node.
//   - Renewing the certificates of an API server that cannot reach etcd: whether the TLS error is about its own.
//   - Taking the scheduler's Lease from an unknown holder: whether pods wait without a scheduling attempt.
//   - Raising a client's rate limit: the latency and the free seats of the API server.
//   - Raising etcd's quota: a guard of the edit, which measures the free space on each member's disk.
//
// A revert asks whether the change was made on purpose (intent.go). It does not ask if the change is confirmed to have
// stopped its component, or to have taken away what a failing function needs. Nor does it ask if a setting is the only
// suspect of a critical problem, and an error on its node points to it. It still asks if the revert loses something or
// replaces a security setting, or if the change is a usual way to switch something off, such as a scale to 0.
//
// A revert is unproven if only time and place tie its change to the problem (unproven.go). It is offered to a person,
// and --yes alone does not apply it.
//
// # A full etcd
//
// If live objects fill the database, the choices are to delete them and to raise the quota. Deleting comes first for
// Events and old Helm revisions. During the alarm it also comes first for a scanner's reports, if that frees enough and
// is faster than restarting every member. For Jobs and other objects, the larger quota comes first, as it loses no data.
//
// # What a revert restores
//
// The earlier value comes from one of these sources:
//
//   - The last healthy run: files and objects.
//   - The healthy replicas: static pods and the kubelet.
//   - A backup on the node, made by kubeadm, ktriage or you: static pods and the kubelet.
//   - A workload's previous revision: the pod templates of Deployments and DaemonSets.
//   - Kubeadm's configuration and defaults: static pods, the kubelet, add-ons and the default roles.
//
// A revert restores the blamed setting, and those without which the component would not start, such as a certificate's
// key. It keeps the file's other changes, and names them. If the blamed setting is a protection, such as an admission
// plugin, the step says what you lose. Without a record, a systemd drop-in is taken back as a whole, apart from its
// routine and hardening flags.
//
// A list loses only its faulty entry. For example, an unknown plugin is removed from --enable-admission-plugins, and the
// others stay. A list of cipher suites or addresses goes back as a whole if no error names an entry.
//
// A program names only the first flag or feature gate that it rejects. The edit of a static pod therefore also takes out the
// others that its release certainly rejects, according to package lifecycle. A vendor's build keeps them.
//
// An API object goes back in one field, taint or line. That is the one that is invalid, that the failure points to, or
// that is the only difference. Otherwise the step opens an editor, and ktriage fix revert lists a command for each
// difference. A deleted object that is created again lacks the changes that were made after the last healthy run.
//
// A workload gets its previous revision only if its last edit never became ready. A revision that rolled out is kept. If
// an error names its image, only the image goes back. If CoreDNS or kube-proxy is OOM-killed at a lowered memory limit,
// only that limit does.
//
// # Whole files
//
// A file that cannot be parsed, was deleted or is named by a flag is repaired from the first of these sources that
// applies:
//
//  1. The file itself, if its syntax error has only one correction, such as a flag with the wrong indentation or a
//     repeated TOML table.
//  2. The last healthy run, unless the node has a newer copy.
//  3. A backup beside the file, such as config.toml.bak or config.toml.dpkg-old, made within a day before the edit. For a
//     missing or invalid file, a copy of the same name and kind in /root, /tmp, /home or /etc counts too.
//  4. The other nodes, if they have the same content. This needs --ssh.
//  5. An older backup.
//
// The file may have been changed on purpose since the copy was made, so ktriage takes as little from the copy as it can:
//
//   - Cannot be parsed: the line that causes the error.
//   - Has a value that its program rejects: the setting that the error names, or the only one that differs if no error is
//     known.
//   - Is truncated: the missing end.
//   - Is missing or empty: everything.
//
// For a manifest, fix revert also reads the mirror pod from etcd. If the pod last ran with settings that the copy lacks,
// the manifest is rebuilt from the mirror pod, without comments. A deleted mirror pod can be read until etcd compacts it,
// normally for 5 to 10 minutes.
//
// Lost content is not restored from a copy if the file was rewritten, or its program restarted, after the copy was made.
// A restart does not count if a reboot explains it, or an edit of the program's manifest or main configuration. The
// report then names the copy, and you write the file by hand. Without such a trace, the preview warns that later changes
// are lost.
//
// The command refuses in these cases:
//
//   - It cannot tell the fault from the file's other changes.
//   - The result would downgrade an image, or remove encryption, auditing, admission or other hardening.
//   - The mirror pod has other containers or limits than the copy, or another image that is no upgrade.
//   - The API server could not decrypt the newest Secret in etcd.
//   - The copy seems outdated. For example, /etc/kubernetes has a newer audit policy that a manifest does not name.
//   - The result has a setting that an edit would refuse. It is compared with what last ran, or else with the defaults.
//     This includes corrections.
//
// A file that may hold a secret stays on its node, so with --ssh only sources 1, 3 and 5 apply to it. Keys, the
// components' kubeconfigs and an EncryptionConfiguration are not restored this way. A broken manifest of etcd is only
// corrected, because an earlier version may name an earlier data directory. A deleted manifest is also looked for in
// places such as /root and /tmp.
//
// # Steps that are withheld
//
//   - A Deployment that fills etcd is scaled to 0 only if it still writes, it alone has the field manager's name, it is in
//     the namespace of the objects, and that namespace serves no webhook or APIService.
//   - A webhook or a policy is neither deleted nor bypassed if only Events name it, because a tenant can write those.
//   - A node is not reopened while the program that has closed it is at work, and a finalizer stays while its controller is alive.
//   - A pod that takes etcd's disk gets no command if its workload has several pods, or if it has a port, a Service or a
//     claim. A command of a login or of cron gets kill -STOP.
//   - A leftover CNI configuration is not moved out while the cluster has the DaemonSet of its plugin.
package advise
