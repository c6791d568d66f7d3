package setup

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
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

func TestAPatternStandsForManyControllersUnlessOneIsHeld(t *testing.T) {
	var differences []difference
	for _, name := range []string{"a", "b", "c", "d"} {
		differences = append(differences, difference{ref: objects.Ref{Kind: "ClusterRoleBinding", Name: "system:controller:" + name}})
	}
	names := func() string {
		restoreTogether(differences, healthy.History{})
		return strings.Join(differences[0].sharedRepair[0].Action.Args()[2:], " ")
	}
	if got := names(); got != "clusterrolebinding/system:controller:*" {
		t.Errorf("got %q", got)
	}
	differences[3].hold = "protected"
	if got := names(); strings.Count(got, "clusterrolebinding/") != 3 || strings.ContainsAny(got, "*") {
		t.Errorf("with a held binding: got %q", got)
	}
}
