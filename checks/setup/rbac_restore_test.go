package setup

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/model/healthy"
)

func TestTheSharedRepairLeavesOutWhatMayBeDeliberate(t *testing.T) {
	differences := []difference{
		{ref: objects.Ref{Kind: "ClusterRole", Name: "system:aggregate-to-edit"}},
		{ref: objects.Ref{Kind: "ClusterRoleBinding", Name: "system:controller:ttl-controller"}},
		{ref: objects.Ref{Kind: "ClusterRole", Name: "system:kube-scheduler"}},
	}
	differences[2].Needed = true
	restoreTogether(differences, healthy.History{})
	if got := differences[0].sharedRepair; got != nil {
		t.Errorf("a trimmed role of users has the shared repair %+v", got)
	}
	const want = "fix rbac-defaults clusterrolebinding/system:controller:ttl-controller clusterrole/system:kube-scheduler"
	if got := strings.Join(differences[1].sharedRepair[0].Action.Args(), " "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
