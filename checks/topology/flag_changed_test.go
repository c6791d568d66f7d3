package topology

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/sibling"
)

func TestOnlyADistinctiveValueTiesAFlagToAnError(t *testing.T) {
	const message = "kube-apiserver on master-1: webhook at hooks.example fails"
	for value, want := range map[string]bool{"hooks.example": true, "kube-apiserver": false, "master-1": false, "webhook": false} {
		x := sibling.Change{Program: condition.APIServer, Nodes: []string{"master-1"}, Edit: setup.Added}
		x.Difference = sibling.Difference{Aspect: sibling.Flags, Name: "--oidc-client-id", Value: value}
		f, _ := OfChange(x, time.Time{})
		if s, _ := setup.SuspectOf(f); s.MentionedIn(message) != want {
			t.Errorf("%s: got %t", value, !want)
		}
	}
}
