package command_test

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

func TestRestoreCommandsNameTheirInput(t *testing.T) {
	for d, want := range map[cluster.Distribution]string{
		cluster.OpenShift: "cluster-restore.sh BACKUP_DIR ", "k0s": "k0s restore BACKUP_ARCHIVE ", cluster.RKE2: "-restore-path=SNAPSHOT",
	} {
		if got, _ := (command.Place{Kind: cluster.Identity{Distribution: d}}).Write("{restore-etcd}"); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", d, got, want)
		}
	}
}

func TestLocalFlagsStayOutOfContainers(t *testing.T) {
	c := command.Connection{Etcd: []command.Flag{{Name: "etcd-key", Value: "/my.key"}}}
	for _, hint := range []string{
		"promote it: kubectl exec etcd -- env -u ETCDCTL_ENDPOINTS etcdctl member promote 4",
		"promote it: crictl exec $(crictl ps -q --name '^etcd$') etcdctl member promote 4",
	} {
		if got := c.Text(hint); got != hint {
			t.Errorf("got %q", got)
		}
	}
}
