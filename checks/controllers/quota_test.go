package controllers

import (
	"testing"

	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/scheduling/pending"
)

func TestOnlyAPatchRaisesAQuota(t *testing.T) {
	for command, want := range map[string]int{
		`kubectl -n shop patch resourcequota small --type=merge -p '{"spec":{"hard":{"pods":"3"}}}'`: 1,
		"kubectl -n shop set resources deployment/web --limits=cpu=1,memory=512Mi":                   0,
		"kubectl -n shop describe quota small":                                                       0,
	} {
		g := pending.Group{By: controllers.ByQuota, Changes: []pending.Change{{Commands: []string{command}}}}
		if got := raiseQuota(g); len(got) != want {
			t.Errorf("%s: got %+v", command, got)
		}
	}
}
