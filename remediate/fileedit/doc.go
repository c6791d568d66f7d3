// Package fileedit edits a static pod manifest, a kubeconfig, the kubelet's configuration, or the systemd service of
// the kubelet or the container runtime on a kubeadm node, as a target of package txn.
//
// # Kinds
//
// [Edit] runs the steps that all edits share: it observes the node, looks up the hazards of the changed settings,
// writes the files and verifies the result. The rest is behind the interface in kind.go, which has one type for each
// edit.Kind. The files of that type begin with its name, such as manifest.go and manifest_plan.go.
//
// # Changes
//
// Comments, quotes, order, line endings, mode, owner and SELinux label are preserved. An entry that is removed or
// replaced loses the comments inside it. For a symbolic link, its target is edited. A flag edit applies to the
// component's own container. A repeated flag is changed everywhere, but --set-flag refuses a flag whose values
// accumulate.
//
// If several files define the pod, the edit starts from the one that the kubelet runs, and moves the others out. A
// rollback puts them back. The exception is a copy of etcd's manifest that would start a new cluster, because it has
// --force-new-cluster or its data directory has no WAL.
//
// # kubeadm's ConfigMaps
//
// An edit that is kept is also made in kubeadm-config or kubelet-config (package kubeadmconfig), if all of this holds:
//
//   - The preview has said so, and the program has run with the edit.
//   - The ConfigMap would have generated the previous flags or fields, so that the edit depends on nothing that it lacks.
//   - It can hold all of the edit, and the undo would restore it.
//   - The mirror pod of every other control-plane node is ready with the new values, or the /configz of every other kubelet.
//   - The node has admin.conf, which leads to the same ConfigMap as the kubelet's kubeconfig.
//   - Remediation is not halted by then, and no other run has the lock.
//
// Otherwise the change of the ConfigMap is printed. An undo takes a stored edit out again.
//
// # Services
//
// A flag, directive or variable is changed in the last file that has it: the unit file, a drop-in or an environment
// file. An override is removed if the value below it is the wanted one, and a drop-in that then sets nothing is moved
// out. A setting that no file has goes into an environment file, ExecStart, or the drop-in 90-ktriage.conf. A key of
// the runtime's TOML configuration or of the CNI configuration is changed in place. The result is parsed again, and the
// edit is refused if another setting has changed. The service is then reloaded and restarted, except after an edit of
// the CNI configuration alone.
//
// A flag of the kubelet has the guards of the field that it sets. For example, removing --max-pods=200 is a change of
// maxPods from 200 to the value in the configuration file. The runtime has these guards:
//
//   - containerd restarts only with KillMode=process. Like the kubelet, it is not restarted into a file that cannot be
//     parsed.
//   - A key such as root, state or snapshotter changes only while the runtime is down. The present root or state
//     directory must not hold containers.
//
// # Manifests that are put back
//
// A copy replaces a manifest that is missing or cannot be parsed. It must belong to the owner of /etc/kubernetes, and
// have the minor version of the node's other manifests. A copy of etcd's must lead to the node's most recently written
// WAL, and have the minor version of that data. A copy must have the flags of the broken file on which data or
// credentials depend. If the kubelet or the runtime is down, the file is written but not verified.
//
// # Credentials
//
// Package pki decides which certificates and kubeconfigs to issue, and with which subject and names. This package signs
// them with the CA's key on the node, if that CA still has the fingerprint that the diagnosis saw. The preview
// describes the files, and shows no key. A CA's certificate is put back only if it has signed one of the node's
// certificates, and its key only if it matches.
//
// A running etcd is not restarted for a leaf certificate, nor a healthy API server for its serving or front-proxy
// certificate. The components get 90 seconds to recover. If one that was down before stays down, the edit is kept as
// not verified.
//
// The ~/.kube/config of root and of the user of sudo gets the certificate of admin.conf, if its own is replaced or expired.
//
// A renewal needs no diagnosis. The node reads its own certificates, and issues each again with its subject and names.
//
// A worker installs a certificate that the cluster has signed for its kubelet (package kubeletcert).
//
// # Restarts
//
// A restart changes no file. It has the guards and the verification of an edit that restarts the same program. A static
// pod must also have one manifest, run with that manifest's flags, and name no configuration file that cannot be
// parsed. No edit of the program's files may be unfinished. The journal has an entry only while the restart runs, or if
// ktriage was killed meanwhile. An undo of that entry only ends it.
//
// # Verification
//
// An edit that restarts a working kubelet gets at most 4 minutes, because Kubernetes evicts the pods of a node that is
// NotReady for five. First, all of this must hold for 10 seconds:
//
//   - The pod was recreated, or the container or kubelet restarted. A manifest's container has the new arguments.
//   - It passes its HTTP probes, and the API server accepts an edited kubeconfig.
//   - What was healthy before still is: the other static pods, the kubelet, the other etcd members, and API access with
//     the components' kubeconfigs.
//
// A kubelet that started while the API server was down does not replace a static pod. It is restarted once, after 40
// seconds, unless one of its own files or another manifest has changed since it started. It is never restarted to replace
// a healthy pod, or a running one that may keep data.
//
// If the scheduler or controller manager exits meanwhile, its exited containers are removed once, which ends the
// kubelet's back-off. The exercises that ran just before the edit are repeated (package exercise). Those that create a
// pod start during the 10 seconds, and count if they pass and no process changes. The others follow.
//
// In a plan, the repair of something that was down ends the 10 seconds once its required exercises have passed. See
// late_crash.go for the exceptions, and together.go for the edits that all nodes make at once.
//
// The edit fails if the first step times out or the instance exits three times. It also fails if an exercise that
// passed before keeps failing for 20 seconds, or for 60 if the exercise waits for another component. It is kept, but
// not verified, in these cases:
//
//   - No exercise covers a setting, such as a feature gate, or the setting is unknown.
//   - A limit is lowered, because it may be reached only under load.
//   - An exercise cannot run, also failed before, or was skipped. For example, the node has no admin.conf.
//   - The instance cannot become ready because of an earlier fault. For example, etcd was down, or there is a second
//     bad flag.
//   - The timeout passes before an exercise has waited 20 seconds for a controller, the scheduler or the kubelet's
//     heartbeat.
//   - A pod of the node that has something to lose ends meanwhile. Pods on other nodes are not watched.
//
// A failed edit is not rolled back, and stays unfinished, in these cases:
//
//   - The rollback would cost etcd's quorum, start etcd in a way that is refused, or set a limit below present use.
//   - The rollback would point the API server or the kubelet at other data, as after the repair of a wrong
//     --etcd-prefix.
//   - The API server has run with another encryption configuration or minor version. It may have stored objects that
//     the previous one cannot read.
//   - A new image of a pod outside the control plane has run with a writable directory of the node. It may have
//     migrated the data.
//
// An undo that breaks something which worked before the edit is itself reverted, unless that is unsafe.
//
// # Edits that can lose data or pods
//
// A table says what a change can destroy, for each flag and kubelet setting of Kubernetes 1.29 to 1.38 and etcd 3.5 to
// 3.7. Such an edit or undo is refused unless it is seen to be safe. A pod has something to lose if it has no
// controller, or has files in an emptyDir volume. As with kubectl drain, DaemonSet pods do not count.
//
//   - --etcd-servers and --etcd-prefix change only if each new server holds the cluster's current objects under that
//     prefix.
//   - The kubelet's kubeconfig changes only if the new server lists the node's pods. If that server does not answer, the
//     kubeconfig must trust the node's CA.
//   - A new encryption configuration must keep every provider and key. The first one needs identity. With several API
//     servers, a new key must start in second place.
//   - An API server is not restarted if its encryption configuration was replaced after its start, and not reloaded.
//   - A stopped kubelet or runtime is brought up only if a changed manifest of a running etcd leads to the same data.
//   - An API server that is down is repaired only if its etcd has this Node. If that etcd does not answer, the node's
//     own member or its database file is read.
//   - A running etcd gets another image only if both tags name the same minor version.
//   - A path that the program overwrites or cleans up, such as podLogsDir, must hold nothing else.
//   - A new staticPodPath must have the same manifests for the running pods.
//   - A limit must leave room for present use. That covers etcd's quota, memory limits, maxPods, podsPerCore, eviction
//     thresholds and reserved resources. Allocatable memory must cover the pods' requests, and their working set plus
//     25%.
//   - etcd gets a higher quota only if its disk has room for the database to grow to that size.
//   - A static pod's requests must fit in what the node has free, or the kubelet would evict other pods. A limit
//     without a request counts as a request, so --set-limit keeps the old request when it raises a memory limit.
//   - A kubelet setting that can reject or evict pods, such as topologyManagerPolicy, changes only if no pod has
//     something to lose.
//   - A kubelet setting that restarts containers, such as cgroupDriver, changes only if no such pod has restartPolicy
//     Never.
//   - A working kubelet restarts only if each such pod still matches the node's labels, which the kubelet checks again
//     at its start.
//   - A running static pod is edited only if etcd's data is on a hostPath volume. A pod outside the control plane must
//     have no files in an emptyDir.
//   - Eviction is made faster, as by --node-eviction-rate, only if all nodes are Ready.
//   - --use-data moves a sole etcd member to a directory with a database and a WAL, if its data directory is on no
//     volume.
//   - A few changes are always refused. Examples are --unsafe-no-fsync, --etcd-servers-overrides for more than Events,
//     and a --node-monitor-grace-period below 20 seconds.
//
// A guard that gets no answer refuses the edit, unless a failure can cost neither data nor quorum (package safety). The
// preview then says what is unknown.
//
// A restart also loads what was changed by hand since the kubelet started, so those changes are checked too. On a
// worker, only its limits are. A setting on which the kubelet exits is repaired without a drain, because a NotReady
// node loses all its pods anyway.
//
// The preview only warns of a change that can invalidate credentials, such as a new issuer. The exercises roll it back
// if present tokens stop working. The preview also warns of a shorter retention, such as a lower --audit-log-maxage.
//
// # When a restart is refused
//
//   - A configuration file that a static pod or a running service would load cannot be parsed.
//   - Several files define the static pod, or it runs with other flags than its manifest has.
//   - A working static pod has a certificate and key that do not load as a pair, or a working kubelet's kubeconfig does
//     not load.
//   - A running API server's EncryptionConfiguration is unusable, or is newer than the process and is not reloaded
//     automatically.
//   - The kubelet or the runtime is down, and a running etcd has a changed manifest, has --force-new-cluster, or lacks
//     its data on the node.
//   - An edit of the static pod's files is unfinished, or the journal cannot be read. For a service, any unfinished edit
//     counts.
//
// # When a renewal leaves files alone
//
//   - A certificate would gain less than a day. It is left as it is.
//   - The certificate is a CA's or the kubelet's, or is not at kubeadm's path. It is left as it is.
//   - The node lacks the key of a CA, or a CA was replaced. Nothing is renewed.
//   - An edit is unfinished, or the journal cannot be read. Nothing is renewed.
//   - A running component must restart, and its configuration or encryption keys forbid that. Nothing is renewed.
//   - A component's certificate is missing, damaged or from another CA. Nothing is renewed. Run ktriage doctor on the
//     node for the repair.
package fileedit
