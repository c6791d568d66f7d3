package session

import (
	"testing"

	"github.com/ktriage/ktriage/remediate"
)

func TestAPlanWhoseSnapshotIsInAPodContinuesOnlyThroughExec(t *testing.T) {
	snapshot := remediate.Action{Kind: remediate.Snapshot, Args: map[string]string{remediate.ArgNodeFile: "/var/lib/etcd/x.db"}}
	routes := routesOfPlan(nil, &remediate.Plan{Steps: []remediate.Step{{Action: snapshot}}})
	if len(routes) != 1 || !routes[0].Exec || routes[0].SSH {
		t.Errorf("got the routes %+v, want only exec", routes)
	}
}
