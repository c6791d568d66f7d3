package fileedit

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/remediate/txn"
)

func TestAUnitThatReadsAnEditedKubeconfigIsNamed(t *testing.T) {
	t.Parallel()
	const file = "/etc/kubernetes/scheduler.conf"
	node := &Node{found: host.Node{Units: []host.Unit{
		{Role: host.Scheduler, Name: "scheduler.service", Args: []string{"kube-scheduler", "--kubeconfig=" + file}},
		{Role: host.Controllers, Name: "controllers.service", Args: []string{"kube-controller-manager", "--kubeconfig=/other.conf"}},
	}}}
	e, err := node.newEdit(edit.Kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	e.Entry = new(journal.Entry)
	e.setMainFile(file)
	if notes := e.kind.preview(txn.Forward).Notes; len(notes) != 1 || !strings.HasSuffix(notes[0], "run: systemctl restart scheduler") {
		t.Errorf("got %q, want the restart of the scheduler's unit", notes)
	}
}
