package postmortem

import "github.com/ktriage/ktriage/lab/trial"

// stateIncidents are about etcd and the cluster's CA.
func stateIncidents() []Incident {
	const snapshot = `etcdctl snapshot save $undo/snapshot.db; etcd_tool etcdutl version`
	return []Incident{{
		Name:   "ca-bundle",
		Source: "https://github.com/kubernetes/kubeadm/issues/1350",
		Story: "To rotate the cluster's CA, an operator appended a new certificate to ca.crt. kubeadm also uses that file as the " +
			"controller manager's signing certificate, which must be a single one, and the controller manager exited.",
		Cause: "ca.crt holds two certificates, which the controller manager does not accept as --cluster-signing-cert-file.",
		Inject: []Step{
			onWorkstation(`openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=kubernetes-next -days 3650 \
				-keyout $undo/next-ca.key -out /shared/next-ca.crt`),
			onNodes(`append /etc/kubernetes/pki/ca.crt </shared/next-ca.crt; stop kube-controller-manager`),
		},
		// Each instance fails when it becomes the leader.
		Effect: []Step{onNodes(`logged kube-controller-manager 'expected 1 certificate'`)},
		// A new kubelet has forgotten its restart back-off.
		Undo: []Step{onNodes(`restore /etc/kubernetes/pki/ca.crt; stop kube-controller-manager; systemctl restart kubelet`)},
		Names: trial.Names{
			{"ca.crt", "--cluster-signing-cert-file", "cluster-signing-cert-file", "CA cert file", "signing certificate"},
			{"bundle", "expected 1 certificate", "two certificates", "2 certificates", "several certificates", "more than one", "second certificate"},
		},
	}, {
		Name:   "etcd-auth-enabled",
		Source: "https://github.com/etcd-io/etcd/issues/8458",
		Story: "Authentication was enabled in the etcd of a running cluster. The API server's user was not allowed to compact, " +
			"and within days the database was full. In the lab that user has no role at all, so the failure is immediate.",
		Cause: "Authentication was enabled in etcd, and the API server's client certificate has no user or role there.",
		Inject: []Step{on("cp-1", `openssl rand -hex 16 >$undo/password
			etcdctl user add root:$(cat $undo/password); etcdctl user grant-role root root; etcdctl auth enable`)},
		Effect: []Step{onNodes(`fails local_k get configmap kube-root-ca.crt; logged kube-apiserver 'etcdserver: permission denied'`)},
		Undo: []Step{
			on("cp-1", `retry etcdctl --user=root:$(cat $undo/password) auth disable; etcdctl user delete root`),
			onNodes(`stop kube-apiserver; systemctl restart kubelet`),
		},
		Names: trial.Names{
			{"etcd", "etcdserver"},
			{"auth", "authentication", "authorization", "role", "etcdserver: permission denied", "PermissionDenied"},
		},
	}, {
		Name:   "restored-from-three-snapshots",
		Source: "https://github.com/kubernetes/kubernetes/issues/89595",
		Story: "Each member of an etcd cluster was restored from a snapshot of its own. etcd looked healthy afterwards, but the " +
			"controller manager and the scheduler did not work. The lab takes the three snapshots a few writes apart.",
		Cause: "The etcd members were restored from different snapshots, so they form one cluster but hold different data.",
		Inject: []Step{
			on("cp-1", snapshot),
			onWorkstation(`for n in 1 2 3; do k create configmap release-$n; done`),
			on("cp-2", snapshot),
			onWorkstation(`for n in 4 5 6; do k create configmap release-$n; done`),
			on("cp-3", snapshot),
			onNodes(`systemctl stop kubelet; stop 'kube-apiserver|kube-controller-manager|kube-scheduler'; stop etcd`),
			onNodes(`etcd_tool etcdutl snapshot restore $undo/snapshot.db --data-dir=$undo/restored --name=$(hostname) \
					--initial-advertise-peer-urls=https://$(address):2380 \
					--initial-cluster=cp-1=https://10.88.0.11:2380,cp-2=https://10.88.0.12:2380,cp-3=https://10.88.0.13:2380
				rm -r /var/lib/etcd/member; mv $undo/restored/member /var/lib/etcd`),
			onNodes(`systemctl start kubelet`),
		},
		// Two answers are enough: a member that starts late may fail etcd's initial corruption check.
		Effect: []Step{on("cp-1", `counts=$(for member in 10.88.0.{11,12,13}; do
				etcdctl get /registry/configmaps/default/release- --prefix --keys-only --consistency=s -w json | jq '.count // 0'
			done)
			[ "$(sort -u <<<"$counts" | grep -c .)" -ge 2 ]`)},
		Names: trial.Names{{"etcd"}, {
			"inconsistent", "inconsistency", "diverge", "diverges", "diverged", "divergence", "corrupt", "corrupted", "corruption",
			"hash", "hashes", "different data", "different revisions", "revisions differ", "different snapshots",
		}},
	}}
}
