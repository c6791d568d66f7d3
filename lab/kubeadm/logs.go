package kubeadm

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// SaveLogs copies each node's journals, pod logs and static pod manifests to dir/NODE. It needs no API server.
func (l *Lab) SaveLogs(ctx context.Context, dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return each(l.AllNodes(), func(m Machine) error {
		err := m.Run(ctx, `rm -rf /tmp/logs; mkdir -p /tmp/logs /var/log/pods; cd /tmp/logs
			for unit in `+strings.Join(l.Options.Layout.Services(), " ")+`; do journalctl -u $unit >$unit.log; done
			cp -r /var/log/pods .; [ ! -d /etc/kubernetes/manifests ] || cp -r /etc/kubernetes/manifests .`)
		if err == nil {
			_, err = output(exec.CommandContext(ctx, "cp", "-rT", m.path("root/tmp/logs"), filepath.Join(dir, m.Name)))
		}
		return err
	})
}
