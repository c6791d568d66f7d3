package distro

import "strings"

// recoveryWords offers ktriage's own recovery where etcd is an unmodified kubeadm static pod.
func (p *Profile) recoveryWords(s Situation) Words {
	if p.Hosting != StaticPods || p.Commands != nil || s.ExternalEtcd || s.Unlocated || s.SeparateEtcd || s.SQL {
		return Words{"remove-corrupt-member": "{etcdctl} member remove {corrupt-member}", "rejoin-guide": "{ktriage explain etcd-split-brain}"}
	}
	return Words{
		// It stops only the member {1}, and can be repeated. flock returns when etcd has exited.
		"stop-member": `(test ! -e {etc manifests}/etcd.yaml || (grep -A1 -e --name {etc manifests}/etcd.yaml | grep -E '[^-._[:alnum:]]{1}[^-._[:alnum:]]*$' && ` +
			`mv -b {etc manifests}/etcd.yaml {etc ktriage-stopped-etcd.yaml} && (flock {etcd-data}/member/snap/db true || sleep 40)))`,
		"replace-member":  "{ktriage fix etcd-member-replace}",
		"restore-runbook": "{ktriage etcd restore-runbook {snapshot}}",
		"restore-alone":   "{ktriage fix etcd-restore {snapshot}}",
		// It restores the members {1} from the data of the one on this node.
		"restore-survivor": "{ktriage fix etcd-snapshot --file /root/etcd-current.db} && " +
			"{ktriage etcd restore-runbook /root/etcd-current.db --members {1}}",
		// The same for a member that may have started without quorum. It serves no snapshot, but does not write either.
		// mkdir refuses to replace the copy that an unfinished restore needs. A partial copy must not keep the disk full.
		"restore-survivor-file": "mkdir /root/etcd-current && (cp {etcd-data}/member/snap/db /root/etcd-current && " +
			"cmp {etcd-data}/member/snap/db /root/etcd-current/db || ! rm -r /root/etcd-current) && " +
			"{ktriage etcd restore-runbook /root/etcd-current/db --members {1}}",
	}
}

// WithoutEtcdAccess returns the definition that replaces a ktriage command, such as "fix etcd-defrag", where the
// distribution has no etcd or lets no client reach it. An empty one does not apply.
func (p *Profile) WithoutEtcdAccess(s Situation, subcommand []string) (definition string, replaced bool) {
	closed := s.Hosted || s.SQL || p.Hosting == Provider || p.Etcd.Datastore == SQL || p.Etcd.Datastore == EtcdPrivate
	return p.Etcd.Commands[strings.Join(subcommand, " ")], closed
}
