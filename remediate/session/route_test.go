package session

import (
	"testing"

	"github.com/ktriage/ktriage/remediate"
)

func TestAPlanWhoseSnapshotIsInAPodContinuesOnlyThroughExec(t *testing.T) {
	inPod := map[string]string{remediate.ArgNodeFile: "/var/lib/etcd/x.db"}
	for _, action := range []remediate.Action{{Kind: remediate.Snapshot, Args: inPod}, {Kind: remediate.DeleteSnapshot, Args: inPod}} {
		routes := routesOfPlan(nil, &remediate.Plan{Steps: []remediate.Step{{Action: action}}})
		if len(routes) != 1 || !routes[0].Exec || routes[0].SSH {
			t.Errorf("%s: got the routes %+v, want only exec", action.Kind, routes)
		}
	}
}
