package kubeadm

import (
	"context"
	"fmt"
)

// installSSH lets the workstation log in to every node, by name or address, as the unprivileged user ops, who may
// use sudo without a password. Host keys are checked. The default key exchange would take 0.4 s of the shared CPUs per login.
func (l *Lab) installSSH(ctx context.Context) error {
	key, err := l.Workstation.Output(ctx, `mkdir -p -m 700 .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
		printf 'User ops\nStrictHostKeyChecking yes\nHashKnownHosts no\nKexAlgorithms curve25519-sha256\n' >.ssh/config
		chmod 755 /shared # where /usr/local/bin/ktriage leads
		cat .ssh/id_ed25519.pub`)
	if err != nil {
		return err
	}
	return each(l.AllNodes(), func(m Machine) error {
		hostKey, err := m.Output(ctx, fmt.Sprintf(`rm -f /etc/ssh/ssh_host_*; ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
			id sshd &>/dev/null || useradd --system --no-log-init --home-dir /run/sshd --shell /usr/sbin/nologin sshd
			useradd --no-log-init --shell /bin/bash --password '*' ops
			mkdir -p /home/ops/.ssh; echo '%s' >/home/ops/.ssh/authorized_keys; chown -R ops: /home/ops
			chmod 440 /etc/sudoers
			systemctl --quiet enable --now ssh
			cat /etc/ssh/ssh_host_ed25519_key.pub`, key))
		if err != nil {
			return err
		}
		return l.Workstation.Run(ctx, fmt.Sprintf("echo '%s,%s %s' >>.ssh/known_hosts; ssh -n %[1]s sudo -n true", m.Name, m.IP, hostKey))
	})
}
