package controllers

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/leases"
)

func TestTheControllerManagersOwnBindingIsRestored(t *testing.T) {
	const user = "system:kube-controller-manager"
	got := restoreBindings(leases.Rights{User: user, Asked: 7, Denied: []string{"list pods", "create serviceaccounts/token"}})
	if len(got) != 1 || strings.Join(got[0].Action.Args(), " ") != "fix rbac-defaults clusterrolebinding/"+user {
		t.Errorf("without its binding: got %+v", got)
	}
	if got := restoreBindings(leases.Rights{User: user, Asked: 7, Denied: []string{"list pods"}}); got != nil {
		t.Errorf("with one permission missing from its role: got %+v", got)
	}
}
