package distro

import "strings"

// recoveryWords offers ktriage's own recovery where etcd is an unmodified kubeadm static pod.
func (p *Profile) recoveryWords(s Situation) Words {
	if p.Hosting != StaticPods || p.Commands != nil || s.ExternalEtcd || s.SeparateEtcd || s.SQL {
		return Words{"remove-corrupt-member": "{etcdctl} member remove {corrupt-member}"}
	}
	return Words{
		"replace-member":  "{ktriage fix etcd-member-replace}",
		"restore-runbook": "{ktriage etcd restore-runbook {snapshot}}",
	}
}

// WithoutEtcdAccess returns the definition that replaces a ktriage command, such as "fix etcd-defrag", where the
// distribution has no etcd or lets no client reach it. An empty one does not apply.
func (p *Profile) WithoutEtcdAccess(s Situation, subcommand []string) (definition string, replaced bool) {
	closed := s.Hosted || s.SQL || p.Hosting == Provider || p.Etcd.Datastore == SQL || p.Etcd.Datastore == EtcdPrivate
	return p.Etcd.Commands[strings.Join(subcommand, " ")], closed
}
